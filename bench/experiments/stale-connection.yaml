name: stale-connection
title: A connection dies silently, and the broker reconnects
question: >
  A firewall drops the state of the connection between broker-a and ns-2. The broker registers over a new connection.
  Does the node remove the broker when it later closes the dead one?
answer: [brokerMissing, timeToNotice]
duration: 6m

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
    halfOpen: broker-a -> ns-2

checks:
  - brokerMissing: 0
  - routeGap: 0
  - wrongAnswers: 0
  - zombies: 0
