name: slow-link
title: The links between the brokers and one node have 35 s of latency
question: >
  For four minutes, packets between the brokers and ns-2 take 30 to 40 s each way. Registrations arrive, but brokers
  time out and close their connections. How long does ns-2 lack brokers, and how often does it give a wrong answer?
answer: [brokerMissing, wrongAnswers]
duration: 8m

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
    for: 4m
    delay: brokers <-> ns-2
    by: 35s
    jitter: 5s

checks:
  - brokerMissing: at least 60s
    in: [stock, off, observe]
  - brokerMissing: 30s
    in: [protect, replicate]
  - zombies: 0
  - timeToConverge: 90s
