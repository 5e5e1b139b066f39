import TerminalText

/// A scenario file to begin with, which says everything that such a file can say.
package enum ScenarioTemplate {
    /// The file's text; `name` is the experiment's.
    package static func text(name: String) -> String {
        let run = ShellCommand("hearsay experiment run", [name + ".yaml"])
        return """
            # A scenario describes a cluster, its faults and the checks that must pass. See docs/lab/experiments.md.
            #
            #   \(run)                   in virtual time, within seconds
            #   \(run) --driver live     on real processes
            #
            # Only name, title, brokers and topics are required. Values shown here are the defaults unless a comment gives one.
            # A duration is a whole number and ms, s, m, h or d (300ms, 2m). Durations are in scenario time, which uses
            # RocketMQ's usual timings.

            name: \(name)
            title: A broker is cut off from one of three nodes
            question: Does a node lose the broker, and does any node report it?
            # answer: [brokerMissing, timeToNotice]   # up to two figures that open the report; default: what clients got

            timeScale: 10      # a live run is this many times faster than scenario time, 1 to 100
            duration: 10m      # counted from when the cluster is ready, 1s to 1d
            seed: 1            # the random seed; --seed overrides it

            # --- Cluster ------------------------------------------------------------------------------------------------

            nodes: 3           # NameServers, 1 to 25, named ns-1, ns-2, …
            brokers:           # groups of a master and its slaves: broker-a:0 is the master, broker-a:1 a slave
              - group: broker-a
                replicas: 2    # 1 to 4, default 1
                # elections: controller    # or dledger, with 3 replicas or more; only with --driver simulated
              - group: broker-b
                # heartbeat: 60s                  # this group's registration period; default: timings.heartbeat
            topics:
              - name: Orders
                queues: 4      # on each broker, 1 to 64
                # groups: [broker-a, broker-b]    # the groups that have the topic; default: all
            clients:           # default: none. For several kinds of producers or consumers, write a list of such sections.
              producers:       # named producer-1, producer-2, …
                client: java   # behaves as RocketMQ's Java producer; default: hearsay, which is more forgiving
                count: 2       # default 1
                rate: 5        # messages per second and producer, sent on schedule without waiting for answers; default 1
                topic: Orders  # default: the first topic
                avoidFaults: false      # sendLatencyFaultEnable: avoid a broker after a failure; default true with hearsay
                # proxy: true           # treat routes as RocketMQ's 5.x proxy does: sends fail after "no such topic"
                # keyed: true           # choose the queue by a key, and do not retry; needs client: java
                # asks: [ns-1, ns-2]    # the client's NameServer list; default: all nodes
              consumers:       # named consumer-1, …; each reads every message, unless it has a group
                # client: java          # behaves as RocketMQ's push consumer; needs a group
                # group: billing        # its members divide the queues
                count: 1
                # topic: Orders         # a client or group has exactly one; default: the first topic
                # readFromSlaves: true  # while the master is down; default false with java, as a real push consumer
              # firstNodes: even        # Java clients begin at all nodes in turn; default: random, and even in a survey
            # machines: {m1: [ns-1, broker-a]}    # a fault that names m1 hits everything on it
            # sites: {dc1: [m1, producer-1], dc2: [ns-2, ns-3, broker-b, producer-2, consumer-1]}
            # measure: dc2                        # figures and checks cover only these nodes and clients; default: all
            timings:
              heartbeat: 30s   # how often brokers register with every node
              scan: 10s        # how often nodes scan for expired brokers
              expiry: 2m       # the heartbeat timeout
              routePoll: 30s   # how often clients poll routes
            gossip:            # as in cluster.yaml, except that the arm sets the mode
              period: 1s       # how often two nodes compare tables; at least 100ms times timeScale
              # unreachableAfter: 34s
              # closeGrace: 1s
              # witnesses: 1
              # outageShare: 50
              # gateUnknownTopics: true         # default: not set
            # probes:          # in all arms except stock and apache
            #   drainAfter: 8s # drain a broker that is silent for this long
            # nameserver:      # Apache's properties for every node, as in cluster.yaml
            #   deleteTopicWithBrokerRegistration: false

            # Each arm runs the nodes in a different way, under the same faults:
            #   stock      no gossip, and Apache's removal rule (hearsay serve --stock-removal)
            #   off        no gossip (hearsay serve)
            #   observe    nodes compare tables and report divergence
            #   protect    nodes also keep brokers that a peer reaches, and exclude brokers that no node reaches
            #   replicate  nodes also serve brokers that are registered only at a peer
            #   apache     a real Apache NameServer; needs --apache-command and real processes
            arms: [stock, off, observe, protect, replicate]

            # --- Faults -------------------------------------------------------------------------------------------------
            #
            # Each entry has a start time (at), one fault, and that fault's options:
            #   for: 5m            the duration; default: until the end of the run
            #   every: 1m          repeat the fault, up to the time in until: 8m (default: the end of the run)
            #   apart: 30s         hit the named processes one by one instead of together
            #
            # Names: ns-1, broker-a (all its replicas), broker-a:0, producer-1, a machine, a site, nodes, brokers, masters,
            # slaves, clients, producers, consumers, majority (the first nodes), minority (the other nodes), everybody.
            # Separate names with commas, or with `and` inside braces.
            # Links: A -> B is one way, and A <-> B is both ways. `others` is everything that is not on the other side.

            faults:
              - at: 1m
                for: 5m
                cut: broker-a:0 -> ns-2        # packets are dropped silently; TCP delivers the data after the cut

              # To use one of these examples, remove the first '#' of its line. Links:
              # - {at: 1m, for: 5m, partition: halves}                  # one | halves | ring | bridge | sites
              # - {at: 1m, for: 5m, partition: {isolate: ns-2}, oneWay: true}    # ns-2 can receive but not send
              # - {at: 1m, for: 5m, partition: [[ns-1, broker-a], [ns-2, ns-3]]}  # separates only these two sets
              # - {at: 1m, for: 5m, partition: halves, of: nodes}       # separates only the nodes
              # - {at: 1m, for: 5m, delay: ns-1 <-> others, by: 200ms, jitter: 50ms}
              # - {at: 1m, for: 5m, loss: brokers -> ns-2, percent: 30}
              # - {at: 1m, for: 5m, duplicate: nodes <-> nodes, percent: 10}     # simulated driver only
              # - {at: 1m, for: 5m, bandwidth: brokers -> ns-1, bytesPerSecond: 20KiB}
              # - {at: 1m, for: 10s, reject: nodes <-> brokers}         # a firewall sends resets; simulated or netns
              # - {at: 1m, reset: broker-a -> ns-2}                     # open connections are reset; new ones work
              # - {at: 1m, halfOpen: broker-a -> ns-2}                  # open connections die silently; new ones work
              # Processes:
              # - {at: 1m, kill: broker-a:0}                            # kill -9; the kernel closes the connections
              # - {at: 1m, for: 10s, kill: ns-2, keepsState: false}     # restarts after 10 s with an empty disk
              # - {at: 1m, for: 5s, stop: nodes, apart: 1m}             # a graceful rolling restart
              # - {at: 1m, powerLoss: broker-a:0}                       # no connection is closed
              # - {at: 1m, for: 3m, pause: ns-2}                        # SIGSTOP
              # Clocks:
              # - {at: 1m, clockJump: ns-2, by: -1h}                    # real processes need libfaketime
              # - {at: 1m, for: 5m, clockDrift: ns-2, perMillion: 500}  # simulated driver only
              # Brokers:
              # - {at: 1m, for: 10s, stop: broker-b, every: 1m}         # a flapping broker
              # - {at: 1m, move: broker-a:0}                            # restarts at another address
              # - {at: 1m, unregister: broker-a:0, reaches: ns-1}       # stops and unregisters only at ns-1 (or: nobody)
              # - {at: 1m, strayUnregister: broker-a:0, reaches: ns-2}  # a late unregistration of a live broker
              # - {at: 1m, createTopic: broker-a:0, topic: Payments}
              # Operator commands; reaches names the nodes that receive one, by default all:
              # - {at: 1m, putKeyValue: {namespace: ORDER_TOPIC_CONFIG, key: Orders, value: "broker-a:4"}, reaches: majority}
              # - {at: 1m, deleteKeyValue: {namespace: ORDER_TOPIC_CONFIG, key: Orders}, reaches: ns-1}
              # - {at: 1m, wipeWritePermission: broker-a, reaches: ns-1}
              # - {at: 1m, for: 5m, diskFull: ns-1}                     # key-value writes fail; real processes need prlimit
              # Recovery:
              # - {at: 8m, heal: all}                                   # ends all active and repeating faults

            # --- Checks -------------------------------------------------------------------------------------------------
            #
            # A check is a figure and a bound: `12` or `at most 12`, `at least 12`, or `at most 50% of stock` (another arm).
            # `in` names the arms; default: all arms that run and have it. docs/lab/experiments.md defines the figures:
            #   brokerMissing, falseEvictions, deadServed, zombies, routeGap, timeToNotice, timeToConverge, gossipBytes,
            #   divergence, alarms, wrongAnswers, unanswered, sendsFailed, sendFailureRate, sendsRetried, sendLatencyMedian,
            #   sendLatencyP99, longestSendOutage, unread, routeLacking, routeStale, sendTimeLost, deadListed,
            #   queuesUnowned, queuesShared, consumedTwice, lateMessages, longestWait, keysMoved

            checks:
              - brokerMissing: 0
                in: [protect, replicate]
              - brokerMissing: at least 60s    # proves that the fault causes the problem
                in: [stock, off]
              - timeToNotice: 45s
              - zombies: 0

            # --- Axes for `hearsay experiment sweep` --------------------------------------------------------------------
            #
            # vary:                                  # paths in this file; list entries count from 1
            #   timings.expiry: [60s, 120s, 240s]
            #   faults.1.for: [20s, 1m, 3m]
            #   nodes: [{name: few, value: 3}, {name: many, value: 5}]    # reports use these names

            """
    }
}
