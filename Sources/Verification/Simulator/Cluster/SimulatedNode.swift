import AccessControl
import Basics
import ClusterSettings
import FailureDetector
import FoundationEssentials
import GossipCore
import NameServerCore
import NameServerNode
import Platform
import Remoting
import Serving

/// One NameServer host: the production node on it, and its stock shadow.
public final class SimulatedNode: SimulatedMachine {
    /// From 0.
    public let index: Int
    /// Where brokers and clients connect.
    public let address: Address
    /// The running process; nil while it is down.
    package private(set) var node: NameServerNode?
    /// The same production code in stock mode, fed with the same bytes.
    package private(set) var shadow: NameServerNode?
    /// Lives so far.
    public private(set) var starts = 0
    /// True time of the last start.
    public private(set) var startedAt: Int64 = 0
    /// What its clock showed then.
    private(set) var startedByItsClock = Instant.zero
    /// Durable writes fail, in this life and later ones.
    public var isDiskFull = false {
        didSet { platform?.failsFileWrites = isDiskFull }
    }
    /// Changes what the process is told at its next starts; not its shadow.
    package var adjust: ((inout NodeOptions) -> Void)?

    /// What is wrong with that.
    var mistake: Mistake?
    /// The options of the running process, from its start or its last reload.
    private(set) var startedWith: NodeOptions?
    /// The groups with a master in its files of brokers when the running process started.
    private(set) var rememberedBrokers: [String] = []
    /// The milliseconds that earlier processes had waited for each of them.
    private(set) var earlierWaits: [String: Int64] = [:]
    /// How often its configuration was edited and reloaded, over all its lives.
    private(set) var reloads = 0
    /// Whether it does anything.
    var runs: Bool { isUp && host.pause == nil }

    private let hasShadow: Bool
    private let makeOptions: (SimulatedNode, _ isShadow: Bool) -> NodeOptions

    /// A node that is down; `options` says at each start what it is told.
    package init(
        index: Int, on host: Host, seed: UInt64, hasShadow: Bool = false,
        options: @escaping (SimulatedNode, _ isShadow: Bool) -> NodeOptions
    ) {
        (self.index, self.hasShadow, makeOptions) = (index, hasShadow, options)
        address = Address(host: host.ip, port: 9_876)
        super.init(on: host, seed: seed)
    }

    /// Starts the node, and its shadow before it.
    public override func launch(on platform: SimulatedPlatform, seed: UInt64) {
        starts += 1
        (startedAt, startedByItsClock, firstContact) = (host.world.time, host.now, .distantFuture)
        readBrokerFiles()
        platform.owner = owner
        platform.failsFileWrites = isDiskFull
        host.world.touch(owner)
        if hasShadow {
            let twin = SimulatedPlatform(on: host, seed: seed, isShadow: true)
            twin.owner = owner
            shadow = makeNode(on: twin)
            platform.shadow = twin
            platform.mirroredPorts = [address.port]
        }
        node = makeNode(on: platform)
        let shadowFollowsApache = shadow?.inspectTables { $0.detector.policy == .apache } == true
        platform.shadow?.keepsConnections = shadowFollowsApache && startedWith?.removesAsStock == false
    }

    /// The phase of the running process.
    var phase: ServingPhase? { node?.inspectTables { $0.serving.phase } }

    /// When the running process has had its first contact with a node or a broker, by its clock. `Wire` sets it.
    private var firstContact = Instant.distantFuture

    func noteContact(at instant: Instant) { firstContact = min(firstContact, instant) }

    /// When the waits of its start begin at the latest. Only a node that expects brokers may put them off until its first contact,
    /// and one that has another node's name.
    private var waitsBegin: Instant {
        if mistake == .name { return firstContact }
        return rememberedBrokers.isEmpty || startedWith?.otherNodes.isEmpty != false ? startedByItsClock : firstContact
    }

    /// Whether the node may still put off its waits.
    var isAlone: Bool { isUp && host.now < waitsBegin }

    /// For how long the waits of its start have run at least, by its own clock.
    var waited: Duration { isUp ? host.now - min(host.now, waitsBegin) : .zero }

    /// How long after the start those waits began at the latest, in nanoseconds. It allows for a slow clock, but not for a paused one.
    var timeAlone: Int64 { (host.now - startedByItsClock - waited).wholeNanoseconds / 1_000 * 1_001 }

    private func readBrokerFiles() {
        struct List: Decodable { var brokers: [String] }
        let list = host.files["kvConfig.json.brokers"].flatMap { try? JSONDecoder().decode(List.self, from: Data($0)) }
        struct Waits: Decodable {
            var withoutMaster: [String]
            var waitedMillis: [String: Int64]
        }
        let waits = host.files["kvConfig.json.waits"].flatMap { try? JSONDecoder().decode(Waits.self, from: Data($0)) }
        earlierWaits = waits?.waitedMillis ?? [:]
        rememberedBrokers = (list?.brokers ?? []).filter { waits?.withoutMaster.contains($0) != true }
    }

    /// For those who look after each event; -1 when nobody does.
    private var owner: Int { host.world.afterEvent == nil ? -1 : index }

    /// SIGHUP after an edit of the configuration, for the node and its shadow. Does nothing unless the node runs.
    func reload() {
        guard runs else { return }
        reloads += 1
        do throws(PlatformError) {
            try shadow?.reconfigure(currentOptions(isShadow: true), level: .info)
            let options = currentOptions(isShadow: false)
            try node?.reconfigure(options, level: .info)
            startedWith = options
            host.world.answerChecks?.reloaded(self, options.properties)
        } catch {
            preconditionFailure("\(host.name) does not reload: \(error)")
        }
        host.world.touch(owner)
    }

    private func currentOptions(isShadow: Bool) -> NodeOptions {
        var options = makeOptions(self, isShadow)
        if isShadow { return options }
        adjust?(&options)
        if var gossip = options.gossip, let mistake {
            mistake.apply(to: &gossip, ofNode: index)
            options.gossip = gossip
        }
        return options
    }

    private func makeNode(on platform: SimulatedPlatform) -> NameServerNode {
        let options = currentOptions(isShadow: platform.isShadow)
        if !platform.isShadow { startedWith = options }
        do throws(PlatformError) {
            let node = try NameServerNode(
                platform: platform, options: options, logger: host.world.logger(for: host, platform.isShadow))
            try node.start()
            return node
        } catch {
            preconditionFailure("\(host.name) does not start: \(error)")
        }
    }

    /// Ends the node in order.
    public override func leave(_ done: @escaping () -> Void) {
        shadow?.shutdown {}
        node?.shutdown(completion: done)
    }

    /// The process is gone, and all it knew.
    public override func forget() {
        node = nil
        shadow = nil
        host.world.touch(owner)
    }

    /// Where other nodes connect.
    public static let gossipPort: UInt16 = 9_877
    /// What DNS knows all nodes by.
    static let commonName = "nameservers"
    /// The cluster's.
    static let hash = KeyedHash(low: 0x6865_6172, high: 0x7361_7921)
    static func name(_ index: Int) -> String { "ns-\(index + 1)" }
}

extension SimulatedNode {
    /// The options of a node with the default settings and without gossip.
    package func options(scan: Duration, properties text: PropertiesText = PropertiesText()) -> NodeOptions {
        var setup = NodeSetup(name: host.name)
        setup.timings.scan = scan
        return options(setup, properties: text, peers: [])
    }

    /// The default options for gossip with these peers, whose hosts are names or addresses.
    package func gossip(_ mode: GossipMode, label: String, with peers: [(name: String, host: String)]) -> GossipOptions
    {
        var setup = NodeSetup(name: host.name)
        (setup.gossip.mode, setup.gossip.label) = (GossipConfiguration.Mode(mode), label)
        return gossip(setup, with: peers)
    }

    /// The options that `hearsay serve` would have, without HTTP. Every host may send every request, because operators have their own.
    package func options(
        _ setup: NodeSetup, properties: PropertiesText, peers: [(name: String, host: String)]
    ) -> NodeOptions {
        var setup = setup
        setup.otherNodes = peers.map { ($0.name, Address(host: $0.host, port: address.port)) }
        var options = setup.options(listen: address, kvConfigPath: "kvConfig.json", properties: properties)
        options.access.rules = .open
        if setup.gossip.mode != .off { options.gossip = gossip(setup, with: peers) }
        return options
    }

    private func gossip(_ setup: NodeSetup, with peers: [(name: String, host: String)]) -> GossipOptions {
        var setup = setup
        setup.gossip.insecure = true
        return setup.gossipOptions(
            listen: Address(host: host.ip, port: Self.gossipPort),
            peers: peers.map { ($0.name, Address(host: $0.host, port: Self.gossipPort)) },
            keys: [GossipKey(hash: Self.hash, salt: 7)], seed: random.next())
    }
}

extension GossipConfiguration.Mode {
    /// The setting that selects a mode.
    init(_ mode: GossipMode) {
        self =
            switch mode {
            case .off: .off
            case .observe: .observe
            case .protect: .protect
            case .replicate: .replicate
            }
    }
}

extension GossipOptions {
    /// Replaces the cluster's key by one that no other node has.
    mutating func useWrongKey() {
        settings.salt += 1
        settings.keys = [GossipKey(hash: settings.hash, salt: settings.salt)]
    }
}
