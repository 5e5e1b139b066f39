name: slow-node
title: A node pauses for 150 s
question: >
  ns-2 gets no CPU time for longer than the heartbeat timeout, as under heavy swapping. When it resumes, every
  heartbeat looks overdue. Does it remove live brokers?
answer: [brokerMissing, wrongAnswers]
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
    for: 150s
    pause: ns-2

checks:
  # How many brokers Apache's rule removes depends on timing, so there is only an upper bound.
  - brokerMissing: 2m
    in: [stock, off, observe]
  # The node reads its sockets and asks its peers before it removes a broker.
  - brokerMissing: 5s
    in: [protect, replicate]
  - sendsFailed: 0
  - zombies: 0
  - timeToConverge: 60s
