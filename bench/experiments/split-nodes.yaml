name: split-nodes
title: The network is partitioned for five minutes
question: >
  ns-1, broker-a and two clients are on one side. ns-2, ns-3, broker-b and two clients are on the other. How many
  sends fail, and how soon do the nodes agree after the partition?
answer: [sendsFailed, timeToConverge]
duration: 10m

brokers:
  - {group: broker-a, replicas: 2}
  - {group: broker-b, replicas: 2}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 2, rate: 2}
  consumers: {count: 2}

faults:
  - at: 1m
    for: 5m
    partition: halves

checks:
  # No evidence crosses a partition, so every arm removes the other side's brokers.
  - falseEvictions: at least 300s
  - zombies: 0
  - timeToConverge: 60s
