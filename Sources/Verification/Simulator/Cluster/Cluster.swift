import Basics
import BrokerAgent
import GossipCore

/// A whole cluster in one world: nodes, brokers, clients and an operator. `world` runs it, and tears it down.
public final class Cluster {
    /// As given.
    public let options: ClusterOptions
    /// Where it lives.
    public let world: World
    /// The NameServers.
    public private(set) var nodes: [SimulatedNode] = []
    /// The brokers.
    public private(set) var brokers: [SimulatedBroker] = []
    /// `brokers`, and after them those of the group with elections. The checks of gossip follow only the former.
    private(set) var allBrokers: [SimulatedBroker] = []
    /// Those that change who they are.
    private(set) var nomads: [Nomad] = []
    /// The clients.
    public private(set) var clients: [SimulatedClient] = []
    /// The administrator.
    package private(set) var administrator: Operator!
    /// In worlds with the traits `strangers` and `tampering`.
    private(set) var stranger: Stranger?, tamperer: Tamperer?
    /// What really happened, for the checks.
    package private(set) var truth: Truth!
    /// Which nodes each node lists as its peers, in ascending order.
    public let peers: [[Int]]

    /// Makes everything; nothing runs before `start`.
    public init(options: ClusterOptions) {
        self.options = options
        peers = options.peersOfNodes()
        var random = SeededGenerator(seed: options.seed)
        world = World(seed: random.next())
        world.gossipPorts = [SimulatedNode.gossipPort]
        world.describe = { FrameText.describe($0) }
        for index in 0..<options.nodes {
            let host = makeHost(SimulatedNode.name(index), "10.0.\(index / 250).\(index % 250 + 1)", &random)
            let node = SimulatedNode(index: index, on: host, seed: random.next(), hasShadow: options.hasShadows) {
                [options, peers] in options.options(of: $0, peers: peers[index], isShadow: $1)
            }
            nodes.append(node)
        }
        world.names[SimulatedNode.commonName] = nodes.map(\.host)
        let nameServers = nodes.map(\.address)
        for index in 0..<options.brokers {
            brokers.append(makeBroker(index, &random))
        }
        for index in 0..<options.clients {
            let host = makeHost("client-\(index + 1)", "10.2.\(index / 250).\(index % 250 + 1)", &random)
            clients.append(
                SimulatedClient(
                    host: host, nameServers: nameServers, topics: ["topic-0", "topic-1"], options: options,
                    seed: random.next()))
        }
        let host = makeHost("admin", "10.3.0.1", &random)
        administrator = Operator(host: host, nameServers: nameServers, seed: random.next())
        for index in 0..<options.nomads {
            let host = makeHost("nomad-\(index + 1)", "10.4.\(index / 250).\(index % 250 + 1)", &random)
            nomads.append(Nomad(index, on: host, nameServers: nameServers, options: options, seed: random.next()))
        }
        addOddities(&random)
        allBrokers = brokers + options.electedBrokers.map { makeBroker($0, &random) }
        truth = Truth(self)
    }

    private func makeBroker(_ index: Int, _ random: inout SeededGenerator) -> SimulatedBroker {
        let host = makeHost("b-\(index + 1)", ClusterOptions.ip(ofBroker: index), &random)
        let all = nodes.map(\.address)
        let nameServers = options.nameServersPerBroker.map { Array(all.shuffled(using: &random).prefix($0)) } ?? all
        return SimulatedBroker(
            index: index, host: host, identity: options.identity(ofBroker: index), nameServers: nameServers,
            options: options, seed: random.next())
    }

    /// The two brokers of the group with elections; empty without one.
    var electedBrokers: ArraySlice<SimulatedBroker> { allBrokers[options.electedBrokers] }

    /// Makes the slave of the group with elections its master, if it runs.
    func elect() {
        guard let slave = electedBrokers.first(where: { $0.brokerID != 0 }), slave.isUp, slave.host.pause == nil else {
            return
        }
        // A controller counts its terms in `stateVersion`. DLedger changes no DataVersion.
        let hasController = slave.identity.release == .v5 && options.has(.roleSwitches, 0)
        for broker in electedBrokers { broker.changeRole(to: broker === slave ? 0 : 1, beginsTerm: hasController) }
    }

    private func addOddities(_ random: inout SeededGenerator) {
        if options.traits.contains(.strangers) {
            stranger = Stranger(on: makeHost("stranger", "10.8.0.1", &random), seed: random.next())
        }
        if options.traits.contains(.tampering) { tamperer = Tamperer(self) }
    }

    private func makeHost(_ name: String, _ ip: String, _ random: inout SeededGenerator) -> Host {
        guard options.hasUnevenClocks else { return world.makeHost(name, ip: ip) }
        return world.makeHost(
            name, ip: ip, origin: Int64.random(in: 60_000_000_000...10_000_000_000_000_000, using: &random),
            driftPPM: Int64.random(in: -200...200, using: &random),
            wallSkew: Int64.random(in: -5_000_000_000...5_000_000_000, using: &random))
    }

    /// Starts nodes, then brokers and clients within the first seconds, in a drawn order.
    public func start() {
        var random = SeededGenerator(seed: options.seed ^ 0x5354_4152_5400)
        for node in nodes { node.start() }
        for broker in allBrokers {
            world.at(Int64.random(in: 0..<3_000_000_000, using: &random)) { broker.start() }
        }
        for client in clients { client.start() }
    }

    /// Who is meant.
    public subscript(machine: Machine) -> SimulatedMachine {
        switch machine {
        case .node(let index): nodes[index]
        case .broker(let index): allBrokers[index]
        case .client(let index): clients[index]
        }
    }

    /// Every machine, nodes first.
    public var hosts: [Host] { world.hosts }
}
