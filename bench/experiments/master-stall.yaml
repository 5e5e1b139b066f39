name: master-stall
title: A master without a slave stalls for a minute
question: >
  The process of broker-a pauses for 60 s. Mode protect excludes it after 34 s, and consumers get its queues back
  only at their next poll. How long does a message wait, and how many sends fail?
answer: [longestWait, sendsFailed]
duration: 150s

brokers: [{group: broker-a}, {group: broker-b}]
topics:
  - name: Orders
clients:
  producers: {client: java, count: 3, rate: 2}
  consumers: {client: java, group: billing, count: 3}
timings:
  # The scan interval of Apache's NameServer 5.x.
  scan: 5s

arms: [stock, protect]

faults:
  - {at: 10s, for: 60s, pause: broker-a}

checks:
  # One route poll and one rebalance.
  - {longestWait: 50s, in: [protect]}

# `hearsay experiment sweep master-stall --runs 20` shows the waits for other pauses.
vary:
  faults.1.for: [30s, 45s, 60s, 80s]
