# This set-up was also measured with RocketMQ 5.5.1; docs/lab/experiment-results.md compares the results.
name: failed-sends
title: A master loses power, with Java producers at their default settings
question: >
  One of two masters loses power for 170 s, while five Java producers each start two sends a second.
  How many sends fail?
answer: [sendsFailed, routeStale]
duration: 210s

brokers:
  - {group: broker-a}
  - {group: broker-b}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 5, rate: 2}
timings:
  # The scan interval of Apache's NameServer 5.x.
  scan: 5s

arms: [stock, off, protect]

faults:
  - {at: 14s, for: 170s, powerLoss: broker-a}

# Five times the fewest and the most sends that a real producer lost.
checks:
  - {sendsFailed: at least 95, in: [stock, off]}
  - {sendsFailed: at most 165, in: [stock, off]}
  - {sendsFailed: at least 35, in: [protect]}
  - {sendsFailed: at most 75, in: [protect]}
