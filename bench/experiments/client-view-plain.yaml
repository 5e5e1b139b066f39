name: client-view-plain
title: A master loses power; clients use neither fault avoidance nor slaves
question: >
  The master of broker-a loses power while the consumer lags behind. How many sends are retried, and how many messages
  stay unread? Compare with client-view-avoiding.
answer: [sendsRetried, unread]
duration: 4m

brokers:
  - {group: broker-a, replicas: 2}
  - {group: broker-b, replicas: 2}
topics:
  - name: Orders
clients:
  producers: {count: 4, rate: 5, avoidFaults: false}
  consumers: {count: 1, readFromSlaves: false}

arms: [stock, off, protect]

faults:
  # The consumer falls behind on broker-a before the master fails.
  - {at: 50s, for: 15s, cut: consumers <-> broker-a:0}
  - {at: 60s, powerLoss: broker-a:0}

checks:
  - sendsFailed: 0
  # Producers keep trying the dead master until it leaves their routes.
  - sendsRetried: at least 600
    in: [stock, off]
  - sendsRetried: at most 600
    in: [protect]
  # Messages that the master had not delivered stay unread.
  - unread: at least 40
