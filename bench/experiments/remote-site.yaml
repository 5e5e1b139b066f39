name: remote-site
title: A data centre without a NameServer is cut off for 90 s
question: >
  All nodes and broker-a are in dc1, and broker-b is in dc2. The figures cover the clients in dc1; use --set
  measure=dc2 for the others. How many sends fail, and how long do routes lack a live broker?
answer: [sendsFailed, routeLacking]
duration: 4m

brokers:
  - {group: broker-a}
  - {group: broker-b}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 2, rate: 5}
  consumers: {count: 2}
sites:
  dc1: [nodes, broker-a, producer-1, consumer-1]
  dc2: [broker-b, producer-2, consumer-2]
measure: dc1

arms: [stock, off, protect]

faults:
  - {at: 30s, for: 90s, partition: sites}

checks:
  # A producer loses a send every 3 to 5 s, until the broker has left its route.
  - sendsFailed: at least 18
    in: [stock, off]
  - sendsFailed: at most 22
    in: [protect]
