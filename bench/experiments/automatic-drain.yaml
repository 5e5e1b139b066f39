name: automatic-drain
title: Automatic drain under three false alarms and one power loss
question: >
  Nodes drain a broker that is silent for 8 s. Three times the nodes cannot reach broker-b for 20 s, although producers
  can. Then broker-a loses power. How many retries does the drain save, and for how long do producers avoid the healthy
  broker?
answer: [sendsRetried, routeLacking]
duration: 7m
# A drain needs at least 5 real seconds.
timeScale: 1

brokers:
  - {group: broker-a}
  - {group: broker-b}
topics:
  - name: Orders
clients:
  producers: {count: 5, rate: 2}
probes:
  drainAfter: 8s

arms: [stock, off, protect]

faults:
  - {at: 20s, for: 20s, every: 70s, until: 200s, cut: broker-b <-> nodes}
  - {at: 4m, powerLoss: broker-a}

checks:
  - sendsFailed: 0
  # The silence of 8 s, and one route poll.
  - routeStale: 39s
    in: [off, protect]
  - routeStale: at least 85s
    in: [stock]
  # The price: each false alarm can last for one route poll.
  - routeLacking: 91s
    in: [off, protect]
