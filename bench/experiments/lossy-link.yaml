name: lossy-link
title: The link between two sites is slow and loses 30 % of its packets
question: >
  For two minutes, packets between the sites take 200 ms each way, and TCP must send many of them again.
  Each producer uses the brokers of both sites. How many sends time out, and how many messages are late?
answer: [sendsFailed, lateMessages]
duration: 3m
# The kernel's retransmission timers cannot be shortened.
timeScale: 1
arms: [stock, protect]

brokers:
  - {group: broker-a}
  - {group: broker-b}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 2, rate: 2}
  consumers: {client: java, group: billing, count: 2}
sites:
  east: [ns-1, ns-2, broker-a, producer-1, consumer-1]
  west: [ns-3, broker-b, producer-2, consumer-2]

faults:
  - {at: 30s, for: 2m, delay: east <-> west, by: 200ms, jitter: 10ms}
  - {at: 30s, for: 2m, loss: east <-> west, percent: 30}

checks:
  - zombies: 0
