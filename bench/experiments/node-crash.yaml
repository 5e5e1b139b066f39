name: node-crash
title: A node is killed and restarts with empty tables
question: >
  ns-2 is killed and restarts after ten seconds. How long does it lack brokers, and how often does it give a wrong
  answer?
answer: [routeGap, wrongAnswers]
duration: 4m

brokers:
  - {group: broker-a, replicas: 2}
  - {group: broker-b, replicas: 2}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 3, rate: 2}
  consumers: {count: 1}

faults:
  - at: 1m
    for: 10s
    kill: ns-2
  # The cut makes the brokers miss one registration, which gives the longest wait.
  - at: 1m
    for: 35s
    cut: brokers -> ns-2

checks:
  - brokerMissing: at least 80s
    in: [stock, off, observe]
  # The node loads its tables from its peers.
  - brokerMissing: 40s
    in: [protect, replicate]
  - sendsFailed: 0
  - zombies: 0
  - timeToConverge: 60s
