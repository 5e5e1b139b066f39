# The price of fast-failover.yaml; docs/gossip-modes.md explains it.
name: fast-failover-stalls
title: Short stalls move keys under fast failover
question: >
  A master pauses for 2, 8 and 20 s, and is then cut from the nodes for 15 s. Nodes drain a broker that is silent for
  5 s, and clients fetch their route every 3 s. How many of 100 keys change their queue, and how many sends fail?
answer: [keysMoved, sendsFailed]
duration: 230s

brokers: [{group: broker-a}, {group: broker-b}]
topics:
  - name: Orders
clients:
  producers:
    - {client: java, count: 2, rate: 2}
    - {client: java, rate: 2, keyed: true}
  consumers: {client: java, group: billing, count: 2}
probes:
  drainAfter: 5s
timings: {routePoll: 3s, scan: 5s}

arms: [stock, protect]

faults:
  - {at: 10s, for: 2s, pause: broker-a}
  - {at: 40s, for: 8s, pause: broker-a}
  - {at: 90s, for: 20s, pause: broker-a}
  - {at: 160s, for: 15s, cut: broker-a <-> nodes}

checks:
  # A drain removes half of the queues, so about half of the keys move.
  - {keysMoved: at least 40, in: [protect]}
  - {keysMoved: at most 60, in: [protect]}
  - {sendsFailed: at most 100% of stock, in: [protect]}
