name: cut-from-all-nodes
title: A broker is cut off from all nodes, but not from clients
question: >
  For 80 s no node can reach broker-b, while clients still can. Mode protect excludes it after 34 s, and Apache's
  timeout is 120 s. How long is the working broker missing from the nodes and from the clients' routes?
answer: [brokerMissing, routeLacking]
duration: 3m

brokers:
  - {group: broker-a}
  - {group: broker-b}
topics:
  - name: Orders
clients:
  producers: {client: java, count: 1, rate: 1}
  consumers: {count: 1}

arms: [stock, off, protect]

faults:
  - {at: 10s, for: 80s, cut: broker-b <-> nodes}

checks:
  # This is the cost of protect: three nodes exclude the broker from 34 s until at most 6 s after the end of the cut.
  - brokerMissing: at least 135s
    in: [protect]
  - brokerMissing: 165s
    in: [protect]
  - sendsFailed: 0

vary:
  faults.1.for: [25s, 50s, 80s]
