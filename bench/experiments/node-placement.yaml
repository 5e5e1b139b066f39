name: node-placement
title: The link between two sites fails for five minutes
question: >
  The east has two masters and the west has one. Each site has a producer and a member of one consumer group. Which
  placement of three nodes over the two sites hurts least? `hearsay experiment sweep node-placement` tries all four.
answer: [sendsFailed, consumedTwice]
duration: 7m

brokers: [{group: broker-a}, {group: broker-b}, {group: broker-c}]
topics:
  - name: Orders
clients:
  producers: {client: java, count: 2}
  consumers: {client: java, group: billing, count: 2}
# These two stand for all that stays at its site while the nodes move.
machines:
  in-east: [broker-a, broker-b, producer-1, consumer-1]
  in-west: [broker-c, producer-2, consumer-2]
sites:
  east: [in-east, ns-1, ns-2]
  west: [in-west, ns-3]

arms: [stock, protect]

faults:
  - {at: 30s, for: 5m, partition: sites}

checks:
  # No placement keeps a producer from trying a master at the other site.
  - sendsFailed: at least 1

vary:
  sites:
    - name: all three in the east
      value: {east: [in-east, nodes], west: [in-west]}
    - name: two east and one west
      value: {east: [in-east, ns-1, ns-2], west: [in-west, ns-3]}
    - name: one east and two west
      value: {east: [in-east, ns-1], west: [in-west, ns-2, ns-3]}
    - name: all three in the west
      value: {east: [in-east], west: [in-west, nodes]}
