# The scenario of expected.txt.
name: restart
title: A broker restarts
duration: 16s
seed: 1
nodes: 2
brokers: [{group: broker-a}, {group: broker-b, replicas: 2, heartbeat: 12s}]
topics: [{name: Orders}, {name: Audit, groups: [broker-b], queues: 2}]
clients:
  producers: {client: java, rate: 2}
  consumers:
    - {client: java, group: billing, count: 2, asks: ns-2}
    - {count: 1}
timings: {heartbeat: 10s, routePoll: 2s, scan: 5s}
arms: [stock, off, protect]
faults:
  - {at: 1s, for: 1s, kill: broker-a}
checks:
  - {zombies: 0, in: [stock, off]}
  - {zombies: at most 100% of stock, in: [protect]}
  - {unanswered: 0}
