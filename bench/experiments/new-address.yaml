name: new-address
title: A master moves to another address, and a late unregistration follows
question: >
  broker-b restarts at another address. Later, a stale unregistration for it reaches ns-2. How long does a node lack
  the live broker, and when do the nodes agree again?
answer: [routeGap, timeToConverge]
duration: 6m

brokers:
  - {group: broker-a}
  - {group: broker-b}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 3, rate: 2}
  consumers: {count: 1}

faults:
  - {at: 1m, move: broker-b}
  - {at: 195s, strayUnregister: broker-b, reaches: ns-2}

checks:
  # Every mode obeys an unregistration. The next heartbeat restores the broker.
  - routeGap: 40s
  - zombies: 0
  - timeToConverge: 60s
