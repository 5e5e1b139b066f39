name: automatic-drain
title: Automatic drain under three false alarms and one power loss
question: >
  Nodes drain a broker that is silent for 8 s. Three times the nodes cannot reach broker-b for 20 s, although producers
  can. Then broker-a loses power. How many failed sends does the drain save, and for how long do producers avoid the
  healthy broker?
answer: [sendsFailed, routeLacking]
duration: 7m

brokers:
  - {group: broker-a}
  - {group: broker-b}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 5, rate: 2}
probes:
  drainAfter: 8s

arms: [stock, off, protect]

faults:
  - {at: 20s, for: 20s, every: 70s, until: 200s, cut: broker-b <-> nodes}
  - {at: 4m, powerLoss: broker-a}

checks:
  # Every producer loses a send before the drain begins.
  - sendsFailed: at least 5
  - sendsFailed: at most 33% of stock
    in: [off, protect]
  # The silence of 8 s, and one route poll.
  - routeStale: 39s
    in: [off, protect]
  - routeStale: at least 85s
    in: [stock]
  # The price: each false alarm can last for one route poll.
  - routeLacking: 91s
    in: [off, protect]
