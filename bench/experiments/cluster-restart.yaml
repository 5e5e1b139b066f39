name: cluster-restart
title: All nodes restart together
question: >
  All nodes lose power for ten seconds, so no peer can supply the tables. How often are clients told that their topic
  does not exist, and how long are the routes missing?
answer: [wrongAnswers, routeGap]
duration: 5m

brokers:
  - {group: broker-a, replicas: 2}
  - {group: broker-b, replicas: 2}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 8, rate: 1}
  consumers: {count: 4}
gossip:
  # A node that is warming up answers "not ready" instead of "no such topic", so clients keep their routes.
  gateUnknownTopics: true

faults:
  - at: 1m
    for: 10s
    powerLoss: nodes
  # The cut makes the brokers miss one registration, which gives the longest wait.
  - at: 1m
    for: 35s
    cut: brokers -> nodes

checks:
  - wrongAnswers: at least 1
    in: [stock]
  - wrongAnswers: 0
    in: [off, observe, protect, replicate]
  # Under Apache's rule, a node that knows only slaves so far returns a route without a writable queue.
  - sendsFailed: 0
    in: [off, observe, protect, replicate]
  - zombies: 0
  - timeToConverge: 60s
