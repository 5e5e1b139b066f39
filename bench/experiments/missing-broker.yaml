name: missing-broker
title: A broker restarts while it is cut off from one node
question: >
  broker-b unregisters and restarts while its link to ns-2 is cut, so ns-2 does not receive the new registration. How
  long does ns-2 lack the broker, and when is that reported?
answer: [brokerMissing, timeToNotice]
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
  # After an unregistration, a node ignores heartbeats at its peers for 3 s of real time, which is 30 s in a live run.
  - at: 1m
    for: 35s
    stop: broker-b
  - at: 65s
    for: 5m
    cut: broker-b -> ns-2

checks:
  - brokerMissing: at least 200s
    in: [stock, off, observe]
  # Two of the three nodes have the broker, so mode protect adds it too.
  - brokerMissing: 15s
    in: [protect, replicate]
  - timeToNotice: 45s
  - zombies: 0
  - timeToConverge: 60s
