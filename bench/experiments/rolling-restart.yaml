name: rolling-restart
title: The nodes restart one by one
question: >
  As in an upgrade, each node stops for five seconds, one minute after the previous one. How long do nodes lack
  brokers, and how often do they give a wrong answer?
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
    for: 5s
    apart: 1m
    stop: nodes
  # Each cut makes the brokers miss one registration, which gives the longest wait.
  - {at: 60s, for: 30s, cut: brokers -> ns-1}
  - {at: 120s, for: 30s, cut: brokers -> ns-2}
  - {at: 180s, for: 30s, cut: brokers -> ns-3}

checks:
  - brokerMissing: at least 200s
    in: [stock, off, observe]
  - brokerMissing: 100s
    in: [protect, replicate]
  - wrongAnswers: 0
    in: [protect, replicate]
  - sendsFailed: 0
  - zombies: 0
  - timeToConverge: 60s
