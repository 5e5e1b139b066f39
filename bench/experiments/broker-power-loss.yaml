name: broker-power-loss
title: A master loses power
question: >
  The master of broker-a loses power for five minutes, so no connection is closed. How long do producers get
  it, and how many sends fail?
answer: [deadServed, sendsFailed]
duration: 8m

brokers:
  - {group: broker-a, replicas: 2}
  - {group: broker-b, replicas: 2}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 3, rate: 5}
  consumers: {count: 1}

faults:
  - at: 1m
    for: 5m
    powerLoss: broker-a:0

checks:
  # A producer loses a send every 3 to 5 s, until the broker has left its route.
  - sendsFailed: at least 54
    in: [stock, off, observe]
  - sendsFailed: at most 60% of stock
    in: [protect, replicate]
  # Gossip never keeps a dead broker beyond its timeout.
  - zombies: 0
  - alarms: 0
  - brokerMissing: 15s
  - timeToConverge: 45s
