# This set-up was also measured with RocketMQ 5.5.1; docs/lab/experiment-results.md compares the results.
name: consumer-group-cut
title: One member of a consumer group asks a node that has lost a broker
question: >
  For five minutes broker-a cannot reach ns-1, while all clients reach all brokers. One of three members of a consumer
  group asks ns-1. Each client knows only one node. How many messages are consumed twice, and how long does a message wait?
answer: [consumedTwice, longestWait]
duration: 390s

brokers:
  - {group: broker-a}
  - {group: broker-b, replicas: 2}
topics:
  - name: Orders
clients:
  producers:
    - {client: java, count: 3, asks: ns-1}
    - {client: java, count: 3, asks: ns-2}
  consumers:
    - {client: java, group: billing, asks: ns-1}
    - {client: java, group: billing, asks: ns-2}
    - {client: java, group: billing, asks: ns-3}
timings:
  # The scan interval of Apache's NameServer 5.x.
  scan: 5s

arms: [stock, off, protect]

faults:
  - {at: 16s, for: 5m, cut: broker-a <-> ns-1}

checks:
  - {consumedTwice: 0, in: [protect]}
  - {queuesUnowned: 0, in: [protect]}
  - {queuesUnowned: at least 60s, in: [stock, off]}
