# This set-up was also measured with RocketMQ 5.5.1; docs/lab/experiment-results.md compares the results.
name: failed-sends-drain
title: A master loses power, and the nodes drain it after 8 s
question: >
  One of two masters loses power for 170 s, while five Java producers each start two sends a second.
  Nodes drain a broker that is silent for 8 s. How many sends fail?
answer: [sendsFailed, routeStale]
duration: 210s

brokers:
  - {group: broker-a}
  - {group: broker-b}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 5, rate: 2}
probes:
  drainAfter: 8s
timings:
  # The scan interval of Apache's NameServer 5.x.
  scan: 5s

arms: [protect]

faults:
  - {at: 14s, for: 170s, powerLoss: broker-a}

# Five times the fewest and the most sends that a real producer lost.
checks:
  - {sendsFailed: at least 10, in: [protect]}
  - {sendsFailed: at most 45, in: [protect]}
