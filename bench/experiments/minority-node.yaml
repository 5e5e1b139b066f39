name: minority-node
title: A broker loses power while one node is cut off from its peers
question: >
  ns-1 reaches no other node, so it keeps the dead broker-a readable while ns-2 and ns-3 exclude it. One of three members
  of a consumer group asks ns-1. Each member knows only one node. How many messages are consumed twice, and
  how many sends fail?
answer: [consumedTwice, sendsFailed]
duration: 200s

brokers: [{group: broker-a}, {group: broker-b}]
topics:
  - name: Orders
clients:
  producers: {client: java, count: 3, rate: 2}
  consumers:
    - {client: java, group: billing, asks: ns-1}
    - {client: java, group: billing, asks: ns-2}
    - {client: java, group: billing, asks: ns-3}
timings:
  # The scan interval of Apache's NameServer 5.x.
  scan: 5s

arms: [stock, protect]

faults:
  - {at: 5s, cut: ns-1 <-> ns-2 and ns-3}
  - {at: 20s, powerLoss: broker-a}

checks:
  # Producers lose the broker at all nodes, also without a majority.
  - {deadServed: 35s, in: [protect]}
