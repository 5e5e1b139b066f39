name: one-way-cut
title: Traffic from a broker to one node is lost for five minutes
question: >
  The link from the master of broker-a to ns-2 is cut in one direction. The other two nodes still receive its
  heartbeats. How long does ns-2 lack the broker, and when is the problem reported?
answer: [brokerMissing, timeToNotice]
duration: 8m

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
    for: 5m
    cut: broker-a:0 -> ns-2

checks:
  # These arms remove a broker after two minutes without a heartbeat.
  - brokerMissing: at least 60s
    in: [stock, off, observe]
  - brokerMissing: 0
    in: [protect, replicate]
  # The report comes long before the timeout.
  - timeToNotice: 45s
  - zombies: 0
  - timeToConverge: 45s
