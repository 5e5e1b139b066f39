name: client-view-plain
title: A master loses power; clients use neither fault avoidance nor slaves
question: >
  The master of broker-a loses power while the consumer lags behind. How many sends fail, and how many messages
  stay unread? Compare with client-view-avoiding.
answer: [sendsFailed, unread]
duration: 4m

brokers:
  - {group: broker-a, replicas: 2}
  - {group: broker-b, replicas: 2}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 4, rate: 5, avoidFaults: false}
  consumers: {count: 1, readFromSlaves: false}

arms: [stock, off, protect]

faults:
  # The consumer falls behind on broker-a before the master fails.
  - {at: 50s, for: 15s, cut: consumers <-> broker-a:0}
  - {at: 60s, powerLoss: broker-a:0}

checks:
  # A producer loses a send every 3 to 5 s, until the broker has left its route.
  - sendsFailed: at least 72
    in: [stock, off]
  - sendsFailed: at most 60% of stock
    in: [protect]
  # Messages that the master had not delivered stay unread.
  - unread: at least 40
