name: dledger-return
title: A DLedger master returns from a partition
question: >
  The master of a DLedger group is cut off for 45 s, and another replica is elected. When it returns, it registers with
  id 0 once more. How many sends fail, and how long do routes lack a live replica?
answer: [sendsFailed, routeLacking]
duration: 3m

# Elections run only in the simulator.
brokers:
  - {group: broker-a, replicas: 3, elections: dledger}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 5, rate: 2}

arms: [stock, off, protect]

faults:
  - {at: 20s, for: 45s, cut: broker-a:0 <-> others}

checks:
  - {sendsFailed: at least 1}
