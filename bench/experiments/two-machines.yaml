name: two-machines
title: One of two machines loses power
question: >
  Each machine runs one node and one broker. The surviving node has no majority, so it keeps the dead broker readable
  until its timeout (deadListed), and a consumer that starts meanwhile waits for it. How long do producers get the
  broker, and how many sends fail?
answer: [deadServed, sendsFailed]
duration: 4m

nodes: 2
brokers:
  - {group: broker-a}
  - {group: broker-b}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 2, rate: 5}
  consumers: {count: 1}
machines:
  m1: [ns-1, broker-a]
  m2: [ns-2, broker-b]

arms: [stock, off, protect]

faults:
  - {at: 30s, powerLoss: m2}

checks:
  # A producer loses a send every 3 to 5 s, until the broker has left its route.
  - sendsFailed: at least 36
    in: [stock, off]
  # A poll that goes to the dead node delays the new route by another 30 s.
  - sendsFailed: at most 64
    in: [protect]
  # Exclusion needs no majority of nodes.
  - deadServed: 35s
    in: [protect]
  - deadServed: at least 85s
    in: [stock, off]
