name: broker-power-loss
title: A master loses power
question: >
  The master of broker-a loses power for five minutes, so no connection is closed. How long does it stay in the
  routes, and how many sends must be retried?
answer: [deadServed, sendsRetried]
duration: 8m

brokers:
  - {group: broker-a, replicas: 2}
  - {group: broker-b, replicas: 2}
topics:
  - name: Orders
clients:
  producers: {count: 3, rate: 5}
  consumers: {count: 1}

faults:
  - at: 1m
    for: 5m
    powerLoss: broker-a:0

checks:
  # Gossip never keeps a dead broker beyond its timeout.
  - zombies: 0
  - alarms: 0
  - brokerMissing: 15s
  - timeToConverge: 45s
