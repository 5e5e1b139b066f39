name: clock-jump
title: Wall clocks jump by hours
question: >
  Apache's NameServer stamps heartbeats with the wall clock, so a jump of more than two minutes expires every broker.
  Hearsay uses a monotonic clock in every arm. Does a jump remove a broker?
answer: [brokerMissing, wrongAnswers]
duration: 5m

brokers:
  - {group: broker-a, replicas: 2}
  - {group: broker-b, replicas: 2}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 3, rate: 2}
  consumers: {count: 1}

# Real processes need libfaketime (Debian's package faketime).
faults:
  - {at: 60s, clockJump: ns-2, by: 1h}
  - {at: 120s, clockJump: ns-2, by: -2h}
  - {at: 180s, clockJump: nodes, by: 1h}

checks:
  - brokerMissing: 0
  - wrongAnswers: 0
  - sendsFailed: 0
  - zombies: 0
