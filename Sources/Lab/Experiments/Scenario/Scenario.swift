// An experiment as its file describes it, validated. ScenarioReading.swift makes it from YAML.

import Basics

/// What runs, what goes wrong when, and what must come of it. Every time is in the scenario's own time: RocketMQ's
/// timings as people know them, `timeScale` times slower than a live run goes.
package struct Scenario: Hashable, Sendable {
    /// A NameServer.
    package struct Node: Hashable, Sendable {
        /// `ns-1`, `ns-2`, ….
        package var name: String
    }

    /// A broker replica.
    package struct Replica: Hashable, Sendable, Codable {
        /// Its group.
        package var group: String
        /// 0 = master.
        package var id: Int64
        /// How often it registers, if that is not `Timings.heartbeat`, which is what the nodes expect.
        package var heartbeat: Duration?
        /// Who chooses another master if its group loses one. `id` is then only the id that it starts with.
        package var elections: Elections?
        /// `broker-a:0`.
        package var name: String { "\(group):\(id)" }
    }

    /// How a broker group elects its master.
    package enum Elections: String, Hashable, Sendable, Codable, CaseIterable {
        case controller, dledger
    }

    /// The versions of the real programs that run a scenario.
    package struct RealPrograms: Hashable, Sendable, Codable {
        /// Such as `5.5.1`.
        package var rocketMQ: String
        /// Such as `17.0.15`.
        package var java: String
    }

    /// A topic that a group's replicas register.
    package struct Topic: Hashable, Sendable, Codable {
        /// Its name.
        package var name: String
        /// The groups that hold it, by name, sorted.
        package var groups: [String]
        /// Queues for reading and for writing, on each broker.
        package var queues: Int
    }

    /// A producer or consumer.
    package struct Client: Hashable, Sendable {
        /// What it does.
        package enum Role: Hashable, Sendable {
            /// Sends `rate` messages a second of scenario time, each at its time whether or not others were answered.
            case producer(rate: Double, avoidsFaults: Bool)
            /// Reads everything, from slaves while a master is gone when `readsFromSlaves`.
            case consumer(readsFromSlaves: Bool)
        }

        /// `producer-1`, `consumer-1`, ….
        package var name: String
        /// What it does.
        package var role: Role
        /// The topic it works on.
        package var topic: String
        /// The nodes in its NameServer list, by index; nil for all nodes.
        package var nodes: [Int]?
        /// Whether a producer treats routes as RocketMQ's 5.x proxy does: it polls every 20 s instead of 30, and after "no such
        /// topic" every send fails until a poll finds the topic again.
        package var isProxy = false
        /// Whether it behaves as RocketMQ's Java client (`client: java`), and not as `hearsay produce` or `consume`.
        package var isJava = false
        /// Whether a Java producer chooses the queue by a key.
        package var isKeyed = false
        /// The consumer group of a Java consumer. Its members divide the queues.
        package var group: String?

        /// Whether it is a producer that behaves as `hearsay produce`.
        var isForgiving: Bool { isProducer && !isJava }
    }

    /// The rhythm, in scenario time.
    package struct Timings: Hashable, Sendable, Codable {
        /// How often brokers register.
        package var heartbeat: Duration
        /// How often nodes look for silent brokers.
        package var scan: Duration
        /// After how long a silence a broker is dead.
        package var expiry: Duration
        /// How often clients pull routes.
        package var routePoll: Duration
        /// How often nodes compare.
        package var gossipPeriod: Duration
    }

    /// A word for files and the command line: letters, digits and `-`.
    package var name: String
    /// One line.
    package var title: String
    /// What the experiment asks, in a sentence or two.
    package var question: String
    /// How many times faster than written a live run goes, 1 to 100. A simulated run needs no hurry.
    package var timeScale: Int
    /// From the moment when everybody is up and agrees to the end.
    package var duration: Duration
    /// Decides what chance decides.
    package var seed: UInt64
    /// 1 to 25.
    package var nodes: [Node]
    /// In the order of the file, masters first within a group.
    package var replicas: [Replica]
    /// What the groups register.
    package var topics: [Topic]
    /// Producers, then consumers.
    package var clients: [Client]
    /// The rhythm.
    package var timings: Timings
    /// Further lines of the nodes' section `gossip` of cluster.yaml, key and YAML value, as the file gives them.
    package var gossipSettings: [Setting]
    /// RocketMQ's own properties of the nodes, key and value.
    package var nodeProperties: [Setting]
    /// What is compared, at least one.
    package var arms: [Arm]
    /// In the order of their beginning.
    package var faults: [PlannedFault]
    /// What must hold.
    package var checks: [Check]
    /// The text of its file; nil when it has none.
    package var yaml: String?
    /// What a sweep varies.
    package var variations: [Variation] = []
    /// Up to two figures that answer the question. `ExperimentAnswer` chooses any that are missing.
    package var answer: [Figure] = []
    /// The nodes and clients that the figures cover; nil for all.
    package var measured: [Party]?
    /// `probes.drainAfter` of the nodes, in all arms except `stock` and `apache`; nil for no automatic drain.
    package var drainAfter: Duration?
    /// Whether Java clients begin at all nodes in turn (`clients.firstNodes: even`), and not each at a random one.
    package var spreadsClients = false
    /// Set if the brokers and clients are RocketMQ's own; nil if they are Hearsay's models.
    package var realPrograms: RealPrograms?

    /// What the file probably does not mean, a sentence each.
    package var warnings: [String] = []

    /// How its clients differ from those of a usual deployment with every driver, a sentence each.
    package var shortcomings: [String] {
        var found: [String] = []
        if realPrograms == nil, clients.contains(where: \.isForgiving) {
            found.append(
                "producers without client: java are more forgiving than RocketMQ's Java producer, so fewer sends fail. "
                    + "Set client: java under clients.producers to predict real failures")
        }
        let bound = clients.count { $0.nodes?.count == 1 }
        if bound > 0, nodes.count > 1 {
            found.append(
                "\(bound) of \(clients.count) clients \(bound == 1 ? "knows" : "know") only one node (asks), and cannot "
                    + "move to another. Clients that list all nodes can get other results")
        }
        return found
    }

    /// Whether the figures cover this node or client.
    func measures(_ party: Party) -> Bool { measured?.contains(party) ?? true }

    /// A key and its value, as written.
    package struct Setting: Hashable, Sendable, Codable {
        /// Of cluster.yaml.
        package var key: String
        /// As written.
        package var value: String
    }

    /// Nodes, brokers, clients.
    var everybody: [Party] {
        nodes.indices.map(Party.node) + replicas.indices.map(Party.broker) + clients.indices.map(Party.client)
    }

    /// What people call somebody.
    package func name(of party: Party) -> String {
        switch party {
        case .node(let index): nodes[index].name
        case .broker(let index): replicas[index].name
        case .client(let index): clients[index].name
        }
    }
}

/// One way to run the nodes; all arms of an experiment meet the same faults.
package enum Arm: String, Hashable, Sendable, CaseIterable {
    /// `hearsay serve --stock-removal`: no gossip, and Apache's rule for removing brokers.
    case stock
    /// A plain `hearsay serve`: no gossip.
    case off
    /// Compares and reports.
    case observe
    /// Also puts removals off.
    case protect
    /// Also fills gaps.
    case replicate
    /// Apache's NameServer, from the user's installation or command; real processes only.
    case apache
}
