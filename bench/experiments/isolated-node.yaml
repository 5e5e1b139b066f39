name: isolated-node
title: A master dies while one node reaches only its clients
question: >
  For five minutes ns-1 reaches no broker and no peer, so its clients keep their routes. After 50 s broker-a is killed, and
  only the other nodes notice. How many sends fail, and how many messages are consumed twice?
answer: [sendsFailed, consumedTwice]
duration: 7m

brokers: [{group: broker-a}, {group: broker-b}, {group: broker-c}]
topics: [{name: Orders}]
timings: {scan: 5s}
clients:
  producers: {client: java, count: 3, rate: 1}
  consumers: {client: java, group: billing, count: 3}

arms: [stock, protect]

faults:
  - {at: 10s, for: 5m, cut: ns-1 <-> brokers and nodes}
  - {at: 60s, kill: broker-a}

checks:
  # The producers at ns-1 keep all brokers, and retry at one that lives.
  - {sendsFailed: 0, in: [protect], quantile: median}
