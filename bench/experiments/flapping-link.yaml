name: flapping-link
title: The link between a broker and one node flaps
question: >
  Every 45 s the link between broker-a and ns-2 fails for 20 s, and its connections are reset. How long does ns-2 lack
  the broker, and how many warnings do the nodes log?
answer: [brokerMissing, alarms]
duration: 8m

brokers:
  - {group: broker-a}
  - {group: broker-b}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 3, rate: 2}
  consumers: {count: 1}

faults:
  - at: 60s
    for: 20s
    every: 45s
    until: 6m
    cut: broker-a <-> ns-2
  - at: 61s
    every: 45s
    until: 6m
    reset: broker-a -> ns-2

checks:
  - brokerMissing: at least 60s
    in: [stock, off, observe]
  - brokerMissing: 5s
    in: [protect, replicate]
  # A repeating problem is logged once in five minutes.
  - alarms: 4
    in: [protect, replicate]
  - alarms: 6
    in: [observe]
  - zombies: 0
  - timeToConverge: 45s
