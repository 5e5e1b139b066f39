name: kv-partial-write
title: A key-value write reaches two of three nodes
question: >
  RocketMQ's admin tool writes to the nodes one by one and stops at the first failure. Is the divergence reported, and
  is it repaired?
answer: [timeToNotice, timeToConverge]
duration: 5m

brokers:
  - {group: broker-a}
  - {group: broker-b}
topics:
  - name: Orders

faults:
  - at: 1m
    putKeyValue: {namespace: ORDER_TOPIC_CONFIG, key: Orders, value: "broker-a:4;broker-b:4"}
    reaches: [ns-1, ns-2]

checks:
  # Modes protect and replicate repair the entry before a report is due.
  - timeToNotice: 15s
    in: [observe]
  - timeToConverge: at least 60s
    in: [stock, off, observe]
  - timeToConverge: 20s
    in: [protect, replicate]
  - brokerMissing: 0
