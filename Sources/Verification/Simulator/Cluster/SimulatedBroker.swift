import Basics
import BrokerAgent
import Platform
import Remoting

/// One broker host: the production registration agent with real topics, and a port that answers probes.
public final class SimulatedBroker: SimulatedMachine {
    /// From 0.
    public let index: Int
    /// Who it is.
    package let identity: BrokerIdentity
    /// Who it is to a node's tables.
    public let replica: ReplicaIdentity
    /// After how long a silence it is dead.
    public let timeout: Duration
    /// What it registers; kept over restarts, as a broker's disk keeps it.
    package var topics: TopicTable { table }
    private var table: TopicTable { didSet { topicsChangedAt = host.world.time } }
    /// True time of the last change of its topics or its role.
    private(set) var topicsChangedAt: Int64 = 0
    /// The running agent; nil while it is down.
    package private(set) var agent: RegistrationAgent?
    /// True time since which it is down or stopping; nil while it is up.
    public private(set) var downSince: Int64? = 0
    /// True time when its last process ended.
    private(set) var endedAt: Int64?
    /// True time of its last start.
    private(set) var startedAt: Int64 = 0

    /// Topics it has dropped, and when in true time; its next full registration no longer names them.
    public private(set) var dropped: [String: Int64] = [:]

    /// Whether nodes can reach its listen port.
    let listens: Bool
    /// Whether it answers probes with the exception of ACL 1.0, so that nodes probe it only when it is overdue or in doubt.
    let deniesProbes: Bool
    /// Whether it sends request 904 between its registrations.
    var sendsLightHeartbeats: Bool { timings.heartbeatPeriod != nil }
    /// The time between two of its full registrations.
    var registrationPeriod: Duration { timings.period }
    /// `replica`, and in a group with elections also the same under its other id.
    let roles: [ReplicaIdentity]
    /// The id that it registers now.
    private(set) var brokerID: Int64
    /// Whether it has ever been read-only.
    private(set) var wasReadOnly = false

    private let nameServers: [Address]
    private let timings: RegistrationTimings
    private var topicNumber = 0
    private var isReadOnly = false
    /// Under which name it starts, if not its own.
    private var guise: BrokerIdentity?

    init(
        index: Int, host: Host, identity: BrokerIdentity, nameServers: [Address], options: ClusterOptions, seed: UInt64
    ) {
        self.index = index
        self.identity = identity
        self.nameServers = nameServers
        listens = options.brokersListen && !options.has(.closedPorts, index)
        deniesProbes = options.has(.accessControl, index - Int(identity.brokerID))
        replica = ReplicaIdentity(
            cluster: identity.cluster, name: identity.name, id: identity.brokerID, address: "\(identity.address)")
        brokerID = identity.brokerID
        var other = replica
        other.id = 1 - replica.id
        roles = options.electedBrokers.contains(index) ? [replica, other] : [replica]
        let period = options.pace(of: index).heartbeat
        let isLight = identity.release == .v5 && options.has(.lightHeartbeats, index) && period < options.heartbeat
        timings = RegistrationTimings(
            release: identity.release, period: isLight ? options.heartbeat : period,
            heartbeatPeriod: isLight ? period : nil)
        timeout = identity.heartbeatTimeout ?? options.timeout
        var topics = TopicTable(identity: identity, limit: 10_000, wallTime: host.wallTime)
        for number in 0..<options.topicsPerBroker {
            _ = topics.put(SimulatedBroker.topic("topic-\(number)"), wallTime: host.wallTime)
        }
        _ = topics.put(SimulatedBroker.topic("only-\(identity.name)"), wallTime: host.wallTime)
        table = topics
        super.init(on: host, seed: seed)
    }

    /// It has the type FIFO, which only brokers of 5.x register.
    package static let orderedTopic = "topic-3"

    private static func topic(_ name: String) -> TopicConfig {
        var topic = TopicConfig(name, readQueues: 4, writeQueues: 4)
        if name == orderedTopic { topic.attributes = ["message.type": "FIFO"] }
        return topic
    }

    /// The topic that no other group has, and no operator touches by name.
    var ownTopic: String { "only-\(identity.name)" }

    /// Whether it registers at this node.
    public func registers(at node: SimulatedNode) -> Bool { nameServers.contains(node.address) }

    /// Starts the agent.
    public override func launch(on platform: SimulatedPlatform, seed: UInt64) {
        (downSince, startedAt) = (nil, host.world.time)
        if listens {
            let responder = ProbeResponder(nodes: nameServers, denies: deniesProbes)
            _ = try? platform.listen(at: identity.address, options: StreamOptions(), handler: responder)
        }
        var identity = identity
        identity.brokerID = brokerID
        let agent = RegistrationAgent(
            platform: platform, identity: guise ?? identity, nameServers: nameServers, timings: timings,
            seed: random.next()
        ) { [unowned self] in topics }
        self.agent = agent
        agent.start()
    }

    /// Unregisters everywhere.
    public override func leave(_ done: @escaping () -> Void) {
        downSince = host.world.time
        agent?.stop(done)
    }

    /// The process is gone.
    public override func forget() {
        agent = nil
        endedAt = host.world.time
        downSince = downSince ?? host.world.time
    }

    /// Its disk is wiped while it is down: it will register its topics anew, under a DataVersion that starts anew.
    public func reinstall() {
        table = TopicTable(identity: identity, limit: 10_000, wallTime: host.wallTime)
        _ = table.put(SimulatedBroker.topic("only-\(identity.name)"), wallTime: host.wallTime)
    }

    /// Starts under another broker's name and id, at its own address.
    package func start(as other: BrokerIdentity) {
        var renamed = identity
        (renamed.name, renamed.brokerID) = (other.name, other.brokerID)
        table = TopicTable(identity: renamed, limit: 10_000, wallTime: host.wallTime)
        _ = table.put(SimulatedBroker.topic("only-\(renamed.name)"), wallTime: host.wallTime)
        guise = renamed
        start()
        guise = nil
    }

    /// Creates a topic, or changes the number of queues of one.
    public func changeTopics(creates: Bool) {
        let name = creates ? "extra-\(index)-\(topicNumber)" : "only-\(identity.name)"
        topicNumber += 1
        var topic = SimulatedBroker.topic(name)
        topic.writeQueueNums = Int32(1 + topicNumber % 8)
        if isReadOnly { topic.perm &= ~PermissionBits.write }
        if table.put(topic, wallTime: host.wallTime) { register([name]) }
    }

    /// Clears or restores the write bit of all its topics and registers them, as a change of `brokerPermission` does.
    func setReadOnly(_ isReadOnly: Bool) {
        guard isReadOnly != self.isReadOnly else { return }
        (self.isReadOnly, wasReadOnly) = (isReadOnly, true)
        for var topic in topics.all where topic.perm & PermissionBits.read != 0 {
            topic.perm = isReadOnly ? topic.perm & ~PermissionBits.write : topic.perm | PermissionBits.write
            _ = table.put(topic, wallTime: host.wallTime)
        }
        register(topics.all.map(\.topicName))
    }

    /// A paused process sends nothing, so its change goes with the next periodic registration.
    private func register(_ changed: [String]) {
        if host.pause != .process { agent?.topicsChanged(changed) }
    }

    /// Registers under another id from now on.
    ///
    /// - Parameter beginsTerm: whether `stateVersion` rises.
    func changeRole(to id: Int64, beginsTerm: Bool) {
        brokerID = id
        var version = topics.dataVersion
        if beginsTerm { version.stateVersion += 1 }
        _ = table.replace(with: topics.all, dataVersion: version)
        agent?.changeRole(to: id)
    }

    /// Drops the topic that it created last, or else one of its first ones.
    public func dropTopic() {
        let own = topics.all.map(\.topicName).filter { $0.hasPrefix("extra-") || $0.hasPrefix("topic-") }
        guard let name = own.first, table.remove(name, wallTime: host.wallTime) else { return }
        dropped[name] = host.world.time
    }
}
