name: client-view-avoiding
title: A master loses power; clients use fault avoidance and read from slaves
question: >
  The master of broker-a loses power while the consumer lags behind. How many sends fail, and how many messages
  stay unread? Compare with client-view-plain.
answer: [sendsFailed, unread]
duration: 4m

brokers:
  - {group: broker-a, replicas: 2}
  - {group: broker-b, replicas: 2}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 4, rate: 5, avoidFaults: true}
  consumers: {count: 1, readFromSlaves: true}

arms: [stock, off, protect]

faults:
  # The consumer falls behind on broker-a before the master fails.
  - {at: 50s, for: 15s, cut: consumers <-> broker-a:0}
  - {at: 60s, powerLoss: broker-a:0}

checks:
  # After a failure a producer avoids the broker for 10 s, so it loses a send about every 13 s.
  - sendsFailed: at least 8
  - sendsFailed: at most 48
    in: [stock, off]
  - sendsFailed: at most 20
    in: [protect]
  # The consumer reads the rest from the slave.
  - unread: 20
