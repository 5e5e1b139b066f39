name: broker-crash
title: A master is killed
question: >
  The master of broker-a is killed with kill -9 and restarts after two minutes. Its kernel closes the connections.
  Does gossip delay its removal?
answer: [deadServed, sendsRetried]
duration: 5m

brokers:
  - {group: broker-a, replicas: 2}
  - {group: broker-b, replicas: 2}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 3, rate: 5}
  consumers: {count: 1}

faults:
  - at: 1m
    for: 2m
    kill: broker-a:0

checks:
  - zombies: 0
  # A failure that all nodes see is not a divergence.
  - alarms: 0
  # The port refuses at once, so producers have time to retry at the other broker.
  - sendsFailed: 0
  - brokerMissing: 15s
  - timeToConverge: 45s
