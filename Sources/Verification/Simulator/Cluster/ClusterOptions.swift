import Basics
import BrokerAgent
import ClusterSettings
import GossipCore
import NameServerNode

/// What one simulated cluster consists of.
public struct ClusterOptions: Sendable {
    /// Decides everything that chance decides.
    public var seed: UInt64
    /// NameServer nodes.
    public var nodes = 3
    /// Brokers: every third one is the slave of the one before it.
    public var brokers = 6
    /// Brokers besides these, which change who they are.
    public var nomads = 0
    /// What else the world has; see `drawWorld`.
    package var traits: Set<Trait> = []
    /// The drawn traits that `useInitSettings` has removed. They still count when the faults are drawn.
    var removedTraits: Set<Trait> = []
    /// Clients that pull routes.
    public var clients = 2
    /// Topics of each broker group, besides RocketMQ's own.
    public var topicsPerBroker = 4
    /// How the nodes gossip.
    public var mode = GossipMode.off
    /// Whose brokers they behave like on their connections.
    package var release = BrokerRelease.v5
    /// From one registration of a broker to the next.
    public var heartbeat: Duration = .seconds(30)
    /// What brokers ask for as their timeout; nil = RocketMQ's 120 s.
    public var brokerTimeout: Duration?
    /// Whether each broker has timings of its own, drawn from `BrokerPace.drawn`, instead of the two above.
    public var hasOwnTimeouts = false
    /// How many peers each node lists, an even number: its neighbours in `degree / 2` random cycles through all nodes.
    /// Nil = every other node.
    public var degree: Int?
    /// At how many nodes, drawn at random, each broker registers. Nil = at all.
    public var nameServersPerBroker: Int?
    /// How often nodes look for silent brokers.
    public var scan: Duration = .seconds(10)
    /// How often clients pull each route.
    public var poll: Duration = .seconds(30)
    /// Whether brokers answer probes at their listen ports.
    public var brokersListen = true
    /// Whether a shadow runs beside each node and gets the same bytes from brokers and clients: a node with Apache's rule, or,
    /// in modes off and observe with the trait `noProbes`, one in mode off.
    public var hasShadows = true
    /// Whether machines differ: clock drift up to 200 ppm, any uptime, wall clocks some seconds off.
    public var hasUnevenClocks = true

    /// Changes what a node is told at its start; the second argument is true for its shadow.
    package var adjustNode: (@Sendable (inout NodeOptions, Bool) -> Void)?

    /// The defaults around a seed.
    public init(seed: UInt64) { self.seed = seed }

    /// Each node's peers, in ascending order.
    func peersOfNodes() -> [[Int]] {
        guard let degree, degree < nodes - 1 else {
            return (0..<nodes).map { node in (0..<nodes).filter { $0 != node } }
        }
        var random = SeededGenerator(seed: seed ^ 0x4F56_4552_4C41_59)
        var peers = Array(repeating: Set<Int>(), count: nodes)
        for _ in 0..<max(1, degree / 2) {
            let cycle = Array(0..<nodes).shuffled(using: &random)
            for (place, node) in cycle.enumerated() {
                let next = cycle[(place + 1) % nodes]
                peers[node].insert(next)
                peers[next].insert(node)
            }
        }
        return peers.map { $0.sorted() }
    }

    /// Whether nodes must answer exactly as their shadows do. With probes they cannot, because a shadow dials nobody.
    var hasExactShadows: Bool { mode <= .observe && traits.contains(.noProbes) }

    /// Whether invariant 39 compares the nodes with Apache's rule.
    package var comparesWithApache: Bool { hasShadows && !hasExactShadows }

    /// The settings that a node would have in a cluster.yaml, except for `drawnProperties`.
    package func setup(name: String, afterReloads reloads: Int, isShadow: Bool) -> NodeSetup {
        var setup = NodeSetup(name: name)
        (setup.timings.heartbeat, setup.timings.scan, setup.timings.expiry) = (heartbeat, scan, timeout)
        (setup.gossip.mode, setup.gossip.label) = (isShadow ? .off : GossipConfiguration.Mode(mode), "simulated")
        setup.removesAsStock = isShadow && !hasExactShadows
        applyTraits(to: &setup)
        setup.views = views(afterReloads: reloads)
        return setup
    }

    /// What a node is told at its start.
    func options(of node: SimulatedNode, peers: [Int], isShadow: Bool) -> NodeOptions {
        let setup = setup(name: node.host.name, afterReloads: node.reloads, isShadow: isShadow)
        let names = setup.gossip.discovery == nil ? peers.map { SimulatedNode.name($0) } : []
        var options = node.options(setup, properties: drawnProperties, peers: names.map { ($0, $0) })
        applyTraits(to: &options)
        // A shadow dials nobody, so the node would know more than it.
        if hasShadows, hasExactShadows { options.otherNodes = [] }
        // Apache's NameServer keeps no history, and no check reads that of a shadow with its rule.
        if setup.removesAsStock { options.history = nil }
        adjustNode?(&options, isShadow)
        return options
    }

    /// After how long a silence a broker is dead that has no timeout of its own.
    public var timeout: Duration { brokerTimeout ?? .seconds(120) }

    /// How long a node without a ready peer waits for the slowest brokers.
    var warmUp: Duration { max(heartbeat * 7 / 6, min(heartbeat * 13 / 6, timeout * 13 / 24)) }

    /// After how long a silence every broker is dead.
    public var longestTimeout: Duration {
        hasOwnTimeouts ? max(timeout, BrokerPace.drawn.compactMap(\.timeout).max() ?? .zero) : timeout
    }

    /// The host address of a broker, by its number.
    static func ip(ofBroker index: Int) -> String { "10.1.\(index / 250).\(index % 250 + 1)" }

    /// Who a broker is at its first start, by its number. Those of the group with elections follow all others.
    func identity(ofBroker index: Int) -> BrokerIdentity {
        let isSlave = index < brokers ? index % 3 == 2 : index > brokers
        let group = isSlave ? index - 1 : index
        var identity = BrokerIdentity(
            name: "broker-\(group + 1)", brokerID: isSlave ? 1 : 0,
            address: Address(host: Self.ip(ofBroker: index), port: 10_911), heartbeatTimeout: pace(of: index).timeout)
        identity.release = has(.oldBrokers, group) ? .v4 : release
        if identity.release == .v5, has(.actingMasters, group) { identity.enableActingMaster = true }
        if has(.secondCluster, group) { identity.cluster = "SecondCluster" }
        if has(.zones, group) { identity.zone = "zone-\(group % 2)" }
        return identity
    }

    /// The numbers of the two brokers of the group with elections; empty without one.
    var electedBrokers: Range<Int> { brokers..<brokers + (traits.contains(.roleSwitches) ? 2 : 0) }

    /// How a broker registers.
    func pace(of broker: Int) -> BrokerPace {
        guard hasOwnTimeouts else { return BrokerPace(heartbeat: heartbeat, timeout: brokerTimeout) }
        var random = SeededGenerator(seed: seed ^ 0x5041_4345 &+ UInt64(broker) << 32)
        return BrokerPace.drawn[Int(random.next() % UInt64(BrokerPace.drawn.count))]
    }
}

/// How often a broker registers, and what it asks for as its timeout.
struct BrokerPace {
    var heartbeat: Duration
    /// Nil = the node's.
    var timeout: Duration?

    /// RocketMQ's acting masters, its defaults, and what its settings allow at most and between.
    static let drawn = [
        BrokerPace(heartbeat: .seconds(1), timeout: .seconds(10)),
        BrokerPace(heartbeat: .seconds(10), timeout: .seconds(45)),
        BrokerPace(heartbeat: .seconds(30), timeout: nil),
        BrokerPace(heartbeat: .seconds(60), timeout: nil),
        BrokerPace(heartbeat: .seconds(60), timeout: .seconds(300)),
    ]
}
