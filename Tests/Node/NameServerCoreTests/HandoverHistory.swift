import Basics
import FailureDetector
import NameServerCore
import Remoting

/// A seeded history of three broker groups and an operator. After `handOver`, a second node gets the same requests as the first.
struct HandoverHistory {
    static let topics = (0..<6).map { "T\($0)" }

    struct Queues: Hashable {
        var topic: String
        var group: String
    }

    private struct Broker {
        var registration: Registration
        /// 0 while the broker is stopped.
        var connection: UInt64 = 0

        var name: String { registration.identity.name }
        var isMaster: Bool { registration.identity.id == 0 }
    }

    let source: CoreNode
    private(set) var restarted: CoreNode?
    /// The queues that their master lacked at the handover, and has not registered since.
    private(set) var stale: Set<Queues> = []
    /// What has happened, for the message of a failure.
    private(set) var log: [String] = []

    /// The two brokers of a group are neighbours.
    private var brokers: [Broker] = []
    private var generator: SeededGenerator
    private var lastConnection: UInt64 = 1
    private var lastVersion: Int64 = 1
    private let properties: NamesrvProperties

    init(seed: UInt64) {
        generator = SeededGenerator(seed: seed)
        var properties = NamesrvProperties()
        (properties.supportActingMaster, properties.deleteTopicWithBrokerRegistration) = (seed % 2 == 0, seed % 7 == 0)
        self.properties = properties
        source = Self.node(properties)
        for (group, name) in ["a", "b", "c"].enumerated() {
            var master = Registration()
            (master.name, master.zone) = (name, chance(30) ? "z\(group)" : nil)
            master.actingMaster = [nil, "false", "true"][any(3)]
            master.topics = [Registration.topic("SELF_TEST_TOPIC", 1, 1), Registration.topic(name, 1, 1, perm: 7)]
            master.topics += Self.topics.filter { _ in chance(50) }.map { Registration.topic($0) }
            for id in 0...1 {
                brokers.append(
                    Broker(registration: master.with { ($0.id, $0.address) = ("\(id)", "10.0.\(group).\(id):10911") }))
            }
        }
    }

    private static func node(_ properties: NamesrvProperties) -> CoreNode {
        CoreNode(properties: properties, tracking: Hearsay.key, detector: FailureDetector(policy: .protect))
    }

    private var nodes: [CoreNode] { [source] + (restarted.map { [$0] } ?? []) }

    mutating func any(_ count: Int) -> Int { Int.random(in: 0..<count, using: &generator) }
    private mutating func chance(_ percent: Int) -> Bool { any(100) < percent }

    /// Whether the group's master does not have the topic.
    func isLacking(_ queues: Queues) -> Bool {
        brokers.contains { broker in
            broker.name == queues.group && broker.isMaster
                && !broker.registration.topics.contains { $0.topicName == queues.topic }
        }
    }

    mutating func handOver() {
        let node = Self.node(properties)
        (node.now, node.wallTime, restarted) = (source.now, source.wallTime, node)
        node.takeHandover(from: source)
        stale = Set(brokers.flatMap { broker in Self.topics.map { Queues(topic: $0, group: broker.name) } })
            .filter(isLacking)
        log.append("HANDOVER")
    }

    /// Makes one change.
    mutating func act() {
        let (index, topic) = (any(brokers.count), Self.topics[any(Self.topics.count)])
        let master = brokers[index].isMaster ? index : index ^ 1
        switch any(100) {
        case 0..<22: register(index)
        case 22..<27: registerInPieces(master)
        case 27..<39: change(topic, at: master)
        case 39..<46: drop(topic, at: master)
        case 46..<52: replicate(to: master ^ 1)
        case 52..<58: stop(index, unregisters: chance(50))
        case 58..<62: reconnect(index)
        case 62..<65: elect(master ^ 1)
        case 65..<85: command(brokers[index].name, topic)
        default:
            pass(.seconds(30))
            for index in brokers.indices.shuffled(using: &generator) where brokers[index].connection != 0 {
                register(index)
            }
        }
        pass(.milliseconds(10))
    }

    // MARK: Brokers

    /// Starts the broker if it is stopped, and registers these topics; nil for all.
    private mutating func register(_ index: Int, _ topics: [TopicConfig]? = nil) {
        if brokers[index].connection == 0 {
            lastConnection += 1
            brokers[index].connection = lastConnection
        }
        let registration = brokers[index].registration.with { $0.topics = topics ?? $0.topics }
        for node in nodes { node.register(registration, from: brokers[index].connection) }
        let table = registration.topics.map { "\($0.topicName):\($0.readQueueNums):\($0.perm)" }
        log.append(
            "\(registration.identity.label) (\(registration.actingMaster ?? "4.x")) registers "
                + "version \(registration.version.counter ?? 0) \(table)")
        guard brokers[index].isMaster, source.token(of: registration) != nil else { return }
        stale.subtract(registration.topics.map { Queues(topic: $0.topicName, group: brokers[index].name) })
    }

    /// Each piece has its own DataVersion, as with `enableSplitRegistration`.
    private mutating func registerInPieces(_ index: Int) {
        let topics = brokers[index].registration.topics
        guard topics.count >= 4, !properties.deleteTopicWithBrokerRegistration else { return }
        for piece in [topics[..<2], topics[2...]] {
            nextVersion(index)
            register(index, Array(piece))
        }
    }

    private mutating func nextVersion(_ index: Int) {
        lastVersion += 1
        brokers[index].registration.version.counter = lastVersion
    }

    private mutating func change(_ topic: String, at index: Int) {
        let queues = Int32(1 + any(3))
        let config = Registration.topic(topic, queues, queues, perm: chance(80) ? 6 : 4)
        brokers[index].registration.topics.removeAll { $0.topicName == topic }
        brokers[index].registration.topics.append(config)
        nextVersion(index)
        // With this setting an increment would remove the other topics, so brokers must not send any.
        let mayBeIncrement = brokers[index].connection != 0 && !properties.deleteTopicWithBrokerRegistration
        register(index, mayBeIncrement && chance(60) ? [config] : nil)
    }

    private mutating func drop(_ topic: String, at index: Int) {
        brokers[index].registration.topics.removeAll { $0.topicName == topic }
        nextVersion(index)
        register(index)
    }

    private mutating func replicate(to slave: Int) {
        let master = brokers[slave ^ 1].registration
        (brokers[slave].registration.topics, brokers[slave].registration.version) = (master.topics, master.version)
        register(slave)
    }

    private mutating func stop(_ index: Int, unregisters: Bool) {
        let (broker, connection) = (brokers[index].registration.identity, brokers[index].connection)
        guard connection != 0 else { return }
        log.append("\(broker.label) \(unregisters ? "unregisters" : "is killed")")
        for node in nodes where unregisters {
            node.unregister(broker.address, name: broker.name, id: broker.id, from: connection)
        }
        close(index)
        pass(.seconds(2))
    }

    /// The broker closes its connections, and registers before any node has removed it.
    private mutating func reconnect(_ index: Int) {
        log.append("\(brokers[index].registration.identity.label) reconnects")
        close(index)
        register(index)
    }

    /// The source reports the close to the restarted node, as gossip does.
    private mutating func close(_ index: Int) {
        let connection = exchange(&brokers[index].connection, with: 0)
        guard connection != 0 else { return }
        for node in nodes { node.close(connection) }
        guard let id = restarted?.core.brokerID(of: brokers[index].registration.identity) else { return }
        restarted?.detect(.broker(id, .peer(.doubt(.closed))))
    }

    /// The slave becomes the master, and the former master stops or becomes its slave.
    private mutating func elect(_ slave: Int) {
        log.append("election")
        stop(slave ^ 1, unregisters: false)
        let term = brokers[slave ^ 1].registration.version.stateVersion + 1
        for (index, id) in [(slave, "0"), (slave ^ 1, "1")] {
            (brokers[index].registration.id, brokers[index].registration.version.stateVersion) = (id, term)
        }
        register(slave)
    }

    // MARK: The operator, and time

    private mutating func command(_ group: String, _ topic: String) {
        var route = TopicRouteData()
        route.queueDatas = [QueueData(brokerName: group, readQueueNums: 7, writeQueueNums: 7, perm: 6)]
        let body = String(decoding: route.encoded(), as: UTF8.self)
        let code = [
            RequestCode.wipeWritePermOfBroker, RequestCode.wipeWritePermOfBroker, RequestCode.addWritePermOfBroker,
            RequestCode.deleteTopicInNameServer, RequestCode.registerTopicInNameServer,
        ][any(5)]
        // Tools add topics with request 217. An image does not show whether the next registration would overwrite other values.
        let isRegistered = brokers.contains {
            $0.name == group && $0.registration.topics.contains { $0.topicName == topic }
        }
        if code == RequestCode.registerTopicInNameServer, isRegistered { return }
        for node in nodes { _ = node.call(code, ["brokerName": group, "topic": topic], body: body) }
        log.append("request \(code) for \(group), \(topic)")
    }

    /// A copy keeps its lease for as long as the source has the broker, as with gossip.
    private func pass(_ time: Duration) {
        for node in nodes {
            for copy in node.core.learned.map(\.summary.identity) {
                let isListed = source.core.token(of: copy) != nil
                node.setState(
                    isListed ? .witnessed(until: node.now + .seconds(120)) : .withdrawn(hasUnregistered: false),
                    of: copy)
            }
            node.pass(time)
            node.scan()
            node.directives = []
        }
    }
}
