import Basics
import FailureDetector
import Remoting
import Serving

@testable import NameServerCore

/// A node, and a seeded history of all that its routes depend on: six broker groups with a master and a slave each, what peers
/// report about them, and an operator's orders.
struct SiteHistory {
    static let groups = ["a", "b", "c", "d", "e", "f"]
    /// Among them are names that brokers give to their own topics, and one that RocketMQ keeps for itself.
    static let topics =
        (0..<14).map { "T\($0)" } + ["a", "D", "D_REPLY_TOPIC", "%RETRY%g", "rmq_sys_SYNC_BROKER_MEMBER_a"]

    let node: CoreNode
    private var generator: SeededGenerator
    /// By group.
    private var tables: [[TopicConfig]] = []
    private var version: Int64 = 0
    /// Topics of the first group that never change.
    private let filler: [TopicConfig]
    private let hasActingMasters: Bool

    init(seed: UInt64, fillerTopics: Int = 0) {
        var timeouts = DetectorTimeouts()
        (timeouts.unreachable, timeouts.closeGrace) = (.zero, .zero)
        if seed % 2 == 0 { (timeouts.drain, timeouts.unreachable) = (.seconds(8), .seconds(40)) }
        node = CoreNode(
            tracking: Hearsay.key, detector: FailureDetector(policy: .protect, timeouts: timeouts, outageShare: 100))
        node.caller.slot = node.core.addCaller(
            at: Address(host: "10.0.0.9", port: 1), language: 0, version: 515, view: .mainPort, now: node.now)
        node.core.change(views: [
            AddressView(
                name: "outside", port: 1,
                addresses: ["a:0": Address(host: "x", port: 1), "b:0": Address(host: "y", port: 1)])
        ])
        generator = SeededGenerator(seed: seed)
        filler = (0..<fillerTopics).map { Registration.topic("filler-\($0)") }
        hasActingMasters = seed % 3 == 0
        for _ in Self.groups { tables.append(Self.topics.filter { _ in chance(35) }.map { Registration.topic($0) }) }
    }

    mutating func any(_ count: Int) -> Int { Int.random(in: 0..<count, using: &generator) }
    private mutating func chance(_ percent: Int) -> Bool { any(100) < percent }

    /// Makes one change, and returns its description.
    mutating func act() -> String {
        let (group, id) = (any(Self.groups.count), chance(70) ? 0 : 1)
        let (name, topic) = (Self.groups[group], Self.topics[any(Self.topics.count)])
        let (broker, connection) = (registration(of: group, id), UInt64(2 + 2 * group + id))
        defer { _ = node.takeDirectives() }
        let action: String
        switch any(100) {
        case 0..<22: action = register(broker, from: connection, "registers")
        case 22..<36:
            change(topic, at: group)
            var changed = registration(of: group, id)
            if chance(50) { changed.topics = changed.topics.filter { $0.topicName == topic } }
            action = register(changed, from: connection, "changes \(topic)")
        case 36..<40:
            node.unregister(broker.address!, name: name, cluster: broker.cluster!, id: Int64(id), from: connection)
            action = "unregisters"
        case 40..<44:
            node.close(connection)
            action = "loses its connection"
        case 44..<54: action = learn(broker)
        case 54..<57:
            node.forget(broker.identity)
            action = "is no longer learned"
        case 57..<67: action = report(on: broker)
        case 67..<85: action = order(about: name, topic)
        case 85..<88: action = changeNode(awaiting: name)
        case 88..<94:
            for _ in 0..<4 { _ = node.route(Self.topics[any(Self.topics.count)]) }
            action = "lookups"
        default:
            node.pass(.seconds([1, 5, 10, 35, 35, 130, 4_000, 700_000][any(8)]))
            node.core.removeDue(now: node.now, wallTime: node.wallTime, directives: &node.directives)
            node.scan()
            _ = node.core.serving.handle(.timer, now: node.now)
            action = "time passes"
        }
        return "\(name):\(id) \(action)"
    }

    private mutating func registration(of group: Int, _ id: Int) -> Registration {
        var registration = id == 0 ? Registration() : .slave()
        (registration.name, registration.address) = (Self.groups[group], "10.0.\(group).\(id + 1):10911")
        registration.cluster = group < 4 ? "C" : "D"
        registration.actingMaster = hasActingMasters ? "true" : nil
        registration.topics = tables[group] + (group == 0 ? filler : [])
        if group == 5, chance(20) { registration.filterServers = ["10.0.5.1:7000"] }
        registration.version = DataVersion(counter: version, timestamp: 1_700_000_000_000)
        return registration
    }

    private func register(_ broker: Registration, from connection: UInt64, _ description: String) -> String {
        node.register(broker, from: connection)
        if broker.id == "0" { _ = node.core.serving.handle(.master(broker.name!, isFirstHand: true), now: node.now) }
        return description
    }

    private mutating func change(_ topic: String, at group: Int) {
        version += 1
        tables[group].removeAll { $0.topicName == topic }
        if chance(25) { return }
        var config = Registration.topic(topic, [4, 4, 2][any(3)], [4, 4, 8, 0][any(4)], perm: [6, 6, 4, 2][any(4)])
        config.order = chance(10)
        tables[group].append(config)
    }

    private mutating func learn(_ broker: Registration) -> String {
        let topics = broker.topics.filter { _ in chance(90) }.map {
            Hearsay.topic($0.topicName, $0.readQueueNums, $0.writeQueueNums, perm: $0.perm)
        }
        node.learn(
            Hearsay(
                cluster: broker.cluster!, name: broker.name!, id: broker.identity.id, address: broker.address!,
                actingMaster: hasActingMasters ? true : nil, stateVersion: version, topics: topics))
        return "is learned"
    }

    /// What a peer has found by probing the broker.
    private mutating func report(on broker: Registration) -> String {
        guard let id = node.core.brokerID(of: broker.identity) else { return "is unknown" }
        let last = node.now
        switch any(3) {
        case 0:
            node.detect(.broker(id, .peer(.sign(last, portAnswer: nil))))
            return "is alive"
        case 1:
            node.exclude(id)
            return "is unreachable"
        default:
            node.pass(.seconds(8))
            node.detect(.broker(id, .peer(.sign(last, portAnswer: last))))
            return "is silent"
        }
    }

    private mutating func order(about group: String, _ topic: String) -> String {
        func send(_ code: Int32, _ fields: KeyValuePairs<String, String>) -> String {
            _ = node.call(code, fields)
            return "request \(code) \(fields)"
        }
        let (drains, orders) = (DrainMark.namespace, KeyValueStore.orderTopicNamespace)
        switch any(9) {
        case 0: return send(RequestCode.wipeWritePermOfBroker, ["brokerName": group])
        case 1: return send(RequestCode.addWritePermOfBroker, ["brokerName": group])
        case 2:
            return send(RequestCode.deleteTopicInNameServer, ["topic": topic, "clusterName": ["", "C", "D"][any(3)]])
        case 3:
            let mark = "\(1 + any(3))" + (chance(30) ? " force" : "")
            return send(RequestCode.putKVConfig, ["namespace": drains, "key": group, "value": mark])
        case 4, 5: return send(RequestCode.deleteKVConfig, ["namespace": drains, "key": group])
        case 6: return send(RequestCode.putKVConfig, ["namespace": orders, "key": topic, "value": "\(group):4;b:4"])
        case 7: return send(RequestCode.deleteKVConfig, ["namespace": orders, "key": topic])
        default:
            var route = TopicRouteData()
            route.queueDatas.append(QueueData(brokerName: group, readQueueNums: 3, writeQueueNums: 3, perm: 6))
            let body = String(decoding: route.encoded(), as: UTF8.self)
            _ = node.call(RequestCode.registerTopicInNameServer, ["topic": topic], body: body)
            return "gets \(topic) from an operator"
        }
    }

    private mutating func changeNode(awaiting group: String) -> String {
        switch any(4) {
        case 0:
            node.core.hasMajority.toggle()
            return "the majority changes"
        case 1:
            node.core.serving = ServingState(
                ServingSettings(), known: KnownGroups(names: [group]), peers: PeerProgress(), now: node.now)
            _ = node.core.serving.handle(.timer, now: node.now)
            return "is awaited"
        default:
            let key = ["orderMessageEnable", "supportActingMaster", "deleteTopicWithBrokerRegistration"][any(3)]
            let setting = "\(key)=\(chance(70))"
            _ = node.call(RequestCode.updateNameServerConfig, body: setting)
            return setting
        }
    }
}
