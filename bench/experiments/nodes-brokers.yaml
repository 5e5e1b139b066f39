name: nodes-brokers
title: All nodes lose all brokers
question: >
  For five minutes no broker reaches any node, while the clients reach everything. Under Apache's rule the brokers leave
  one by one, and each client keeps the last part of the route that it saw. How many messages are consumed twice, or late?
answer: [consumedTwice, lateMessages]
duration: 390s

brokers: [{group: broker-a}, {group: broker-b}, {group: broker-c}]
topics:
  - name: Orders
clients:
  producers: {client: java, count: 3, rate: 1}
  consumers:
    - {client: java, group: billing, count: 3}
    - {client: java, group: shipping, count: 3}
timings:
  # The scan interval of Apache's NameServer 5.x.
  scan: 5s

arms: [stock, protect]

faults:
  - {at: 10s, for: 300s, cut: nodes <-> brokers}

checks:
  - {sendsFailed: 0, in: [protect]}
  # No node answers "no such topic".
  - {wrongAnswers: 0, in: [protect]}
  - {wrongAnswers: at least 1, in: [stock]}
  # After the cut the brokers return one by one, so a message can wait for a heartbeat, a route poll and a rebalance.
  - {longestWait: 80s, in: [protect]}
