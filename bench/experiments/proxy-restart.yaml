name: proxy-restart
title: All nodes restart while a proxy sends
question: >
  RocketMQ's 5.x proxy drops a route when a NameServer answers "no such topic"; Java producers keep it. All nodes
  restart, and the broker misses one registration. How many sends fail?
answer: [sendsFailed, wrongAnswers]
duration: 3m

brokers:
  - {group: broker-a}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 2, rate: 2, proxy: true}

arms: [stock, off, protect]

faults:
  - {at: 1m, for: 3s, kill: nodes}
  - {at: 1m, for: 35s, cut: brokers -> nodes}

checks:
  # One poll interval of both producers, at least.
  - sendsFailed: at least 78
    in: [stock]
  # A restarted node answers "not ready" until its brokers are back.
  - sendsFailed: 0
    in: [off, protect]
