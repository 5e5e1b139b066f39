name: remote-slaves
title: One of three sites is cut off, and each master has a slave at another site
question: >
  Each site has a node, a master, another master's slave, a producer and a member of one consumer group. dc1 is cut off for
  five minutes. How many sends fail, and how many messages are consumed twice?
answer: [sendsFailed, consumedTwice]
duration: 7m

# The default cluster of `hearsay experiment survey`, with slaves.
brokers: [{group: broker-a, replicas: 2}, {group: broker-b, replicas: 2}, {group: broker-c, replicas: 2}]
topics: [{name: Orders}]
timings: {scan: 5s}
clients:
  producers: {client: java, count: 3, rate: 1}
  consumers: {client: java, group: billing, count: 3}
sites:
  dc1: [ns-1, "broker-a:0", "broker-c:1", producer-1, consumer-1]
  dc2: [ns-2, "broker-b:0", "broker-a:1", producer-2, consumer-2]
  dc3: [ns-3, "broker-c:0", "broker-b:1", producer-3, consumer-3]

arms: [stock, protect]

faults:
  - {at: 10s, for: 5m, cut: dc1 <-> others}

checks:
  - {sendsFailed: at least 1}
  - {sendsFailed: at most 100% of stock, in: [protect], quantile: median}
