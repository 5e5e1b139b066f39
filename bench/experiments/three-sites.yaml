name: three-sites
title: One link between three sites fails
question: >
  Each of three sites has a node, a broker, a producer and a member of one consumer group. The link between dc1 and dc2
  fails for five minutes, and dc3 reaches both. Each client knows only one node, that of its site.
  How many sends fail, and how many messages are consumed twice?
answer: [sendsFailed, consumedTwice]
duration: 7m

brokers: [{group: broker-a}, {group: broker-b}, {group: broker-c}]
topics:
  - name: Orders
clients:
  producers:
    - {client: java, rate: 2, asks: ns-1}
    - {client: java, rate: 2, asks: ns-2}
    - {client: java, rate: 2, asks: ns-3}
  consumers:
    - {client: java, group: billing, asks: ns-1}
    - {client: java, group: billing, asks: ns-2}
    - {client: java, group: billing, asks: ns-3}
sites:
  dc1: [ns-1, broker-a, producer-1, consumer-1]
  dc2: [ns-2, broker-b, producer-2, consumer-2]
  dc3: [ns-3, broker-c, producer-3, consumer-3]

arms: [stock, off, protect]

faults:
  - {at: 30s, for: 5m, cut: dc1 <-> dc2}

checks:
  - {sendsFailed: at least 1}
  - {sendsFailed: at most 100% of stock, in: [protect]}
