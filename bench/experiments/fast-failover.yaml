# This set-up was also measured with real RocketMQ; docs/comparison.md has the results.
name: fast-failover
title: A master loses power, with a drain after 5 s and a route poll of 3 s
question: >
  One of two masters loses power for 170 s, while five Java producers each start two sends a second and fetch their
  route every 3 s. Nodes drain a broker that is silent for 5 s. How many sends fail, and for how long?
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
  drainAfter: 5s
timings:
  routePoll: 3s
  # The scan interval of Apache's NameServer 5.x.
  scan: 5s

arms: [stock, off, protect]

faults:
  - {at: 14s, for: 170s, powerLoss: broker-a}

# Real clients do not report drained groups, so no check uses routeStale.
checks:
  # The drain and one route poll take 3 to 9 s. Meanwhile a producer loses at most one send in 3 s.
  - {sendsFailed: at least 3, in: [off, protect]}
  - {sendsFailed: at most 15, in: [off, protect]}
  # Half of ten sends a second go to the dead master in that time, and wait for about 1.5 s.
  - {sendTimeLost: at least 20s, in: [off, protect]}
  - {sendTimeLost: at most 70s, in: [off, protect]}
  # The fast poll alone helps little, because the broker stays until its timeout.
  - {deadServed: at least 85s, in: [stock]}
  - {sendsFailed: at least 80, in: [stock]}
