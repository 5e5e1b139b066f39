import Basics
import Remoting

@testable import NameServerCore

/// One seed's run.
struct TableChangeRun {
    /// A broker as it is: its table, in its order.
    struct Broker {
        var registration: Registration
        var former: [[TopicConfig]] = []
        var counter: Int64 = 1
    }

    let quick = CoreNode(tracking: ImageModel.hash)
    let whole: CoreNode
    private var generator: SeededGenerator
    private var brokers: [Broker] = []
    private var names = 0

    init(seed: UInt64) {
        var limits = NameServerLimits()
        limits.inlineBodyBytes = 0
        whole = CoreNode(limits: limits, tracking: ImageModel.hash)
        generator = SeededGenerator(seed: seed)
        for (index, address) in ["10.0.0.1:10911", "10.0.0.2:10911", "10.0.0.3:10911"].enumerated() {
            var registration = Registration()
            registration.address = address
            // The second is a slave of the first, the third a group of its own with the same topics.
            registration.name = index == 2 ? "broker-b" : "broker-a"
            registration.id = index == 1 ? "1" : "0"
            registration.actingMaster = seed % 3 == 0 ? nil : "false"
            registration.requestVersion = seed % 3 == 0 ? RemotingVersion.v4_9_8 : RemotingVersion.v5_3_3
            registration.compressed = seed % 4 == 1
            registration.topics = []
            brokers.append(Broker(registration: registration))
            for _ in 0..<(20 + any(120)) { add(to: index) }
        }
        for index in brokers.indices { _ = register(index) }
    }

    private mutating func any(_ count: Int) -> Int { Int.random(in: 0..<count, using: &generator) }
    private mutating func chance(_ percent: Int) -> Bool { any(100) < percent }

    // MARK: Steps

    mutating func act() -> String {
        let duration = Duration.milliseconds(chance(5) ? 70_000 : any(20_000))
        for node in [quick, whole] { node.pass(duration) }
        let index = chance(70) ? 0 : any(3)
        switch any(100) {
        case 0..<50: return change(index) + register(index)
        case 50..<62: return changeAlone(index)
        case 62..<67: return change(index) + registerPieces(index)
        case 67..<72: return register(index, isNewVersion: false)
        case 72..<76: return unusual(index)
        case 76..<80: return goBack(index)
        case 80..<84: return change(index) + register(index, isNewVersion: false)
        case 84..<88: return administer()
        case 88..<90: return queryVersion(index)
        case 90..<96:
            for node in [quick, whole] { node.scan() }
            return "scan"
        default: return changeSettings()
        }
    }

    private mutating func add(to index: Int) {
        names += 1
        var topic = Registration.topic(
            "topic-\(any(200))", Int32(1 + any(16)), Int32(1 + any(16)), perm: [6, 4, 2][any(3)])
        if chance(10) { topic.attributes = ["message.type": "FIFO", "note": chance(20) ? "a\"}{b" : "x"] }
        if chance(2) { topic.attributes["long"] = String(repeating: "ab", count: 2_500) }
        if chance(3) { topic.topicName += "-thé" }
        topic.order = chance(10)
        guard !brokers[index].registration.topics.contains(where: { $0.topicName == topic.topicName }) else { return }
        let place = any(brokers[index].registration.topics.count + 1)
        brokers[index].registration.topics.insert(topic, at: place)
    }

    private mutating func change(_ index: Int) -> String {
        brokers[index].former.append(brokers[index].registration.topics)
        if brokers[index].former.count > 5 { brokers[index].former.removeFirst() }
        let count = brokers[index].registration.topics.count
        switch count < 10 ? 30 : any(100) {
        case 0..<30:
            for _ in 0...any(3) {
                let place = any(count)
                brokers[index].registration.topics[place].readQueueNums = Int32(1 + any(20))
                if chance(20) { brokers[index].registration.topics[place].order.toggle() }
            }
            return "queues changed, "
        case 30..<50:
            for _ in 0...any(4) { add(to: index) }
            return "topics added, "
        case 50..<70:
            let place = any(count)
            brokers[index].registration.topics.removeSubrange(place..<min(count, place + 1 + any(chance(20) ? 30 : 3)))
            return "topics removed, "
        case 70..<78:
            let place = any(count - 1)
            brokers[index].registration.topics.swapAt(place, place + 1)
            return "neighbours swapped, "
        case 78..<82:
            // As Java's map grows: of two sequences one comes after the other.
            let topics = brokers[index].registration.topics
            let bits = topics.map { $0.topicName.utf8.reduce(0) { $0 &* 31 &+ Int($1) } >> 3 & 1 }
            brokers[index].registration.topics =
                zip(topics, bits).filter { $0.1 == 0 }.map(\.0) + zip(topics, bits).filter { $0.1 == 1 }.map(\.0)
            return "the map grown, "
        case 82..<86:
            let (from, to) = (any(count), any(count))
            let topic = brokers[index].registration.topics.remove(at: from)
            brokers[index].registration.topics.insert(topic, at: min(to, count - 1))
            return "a topic moved, "
        default: return "nothing changed, "
        }
    }

    private func version(_ index: Int) -> DataVersion {
        DataVersion(counter: brokers[index].counter, timestamp: 1_700_000_000_000 + brokers[index].counter)
    }

    private mutating func send(_ registration: Registration, of index: Int, _ edit: (String) -> String = { $0 }) {
        var registration = registration
        registration.version = version(index)
        let body = RegistrationBody.encode(
            topics: registration.topics, dataVersion: registration.version, compressed: registration.compressed,
            version: registration.requestVersion,
            mappingDataVersion: DataVersion(counter: 0, timestamp: quick.wallTime.milliseconds))
        registration.body =
            registration.compressed ? body : Array(edit(String(decoding: body, as: UTF8.self)).utf8)
        for node in [quick, whole] { node.register(registration, from: UInt64(index + 1)) }
    }

    private mutating func register(_ index: Int, isNewVersion: Bool = true) -> String {
        if isNewVersion { brokers[index].counter += 1 }
        send(brokers[index].registration, of: index)
        return "registration of broker \(index), version \(brokers[index].counter)"
    }

    /// Some changes, each registered alone, and mostly the table afterwards.
    private mutating func changeAlone(_ index: Int) -> String {
        for _ in 0...any(3) {
            if chance(50) || brokers[index].registration.topics.isEmpty { add(to: index) }
            guard !brokers[index].registration.topics.isEmpty else { continue }
            let place = any(brokers[index].registration.topics.count)
            brokers[index].registration.topics[place].writeQueueNums = Int32(1 + any(20))
            brokers[index].counter += 1
            var alone = brokers[index].registration
            alone.topics = [alone.topics[place]]
            send(alone, of: index)
        }
        guard chance(80) else { return "changes alone" }
        return "changes alone, " + register(index, isNewVersion: chance(20))
    }

    private mutating func registerPieces(_ index: Int) -> String {
        brokers[index].counter += 1
        let size = 5 + any(40)
        var rest = brokers[index].registration
        while !rest.topics.isEmpty {
            var piece = rest
            piece.topics = Array(rest.topics.prefix(size))
            rest.topics.removeFirst(piece.topics.count)
            if chance(95) { send(piece, of: index) }
        }
        return "pieces of \(size)"
    }

    /// The table as no broker writes it.
    private mutating func unusual(_ index: Int) -> String {
        brokers[index].counter += 1
        var registration = brokers[index].registration
        guard registration.topics.count > 3 else { return "nothing" }
        let place = any(registration.topics.count)
        var again = registration.topics[place]
        switch any(6) {
        case 0:
            again.readQueueNums = 17
            registration.topics.insert(again, at: any(registration.topics.count + 1))
            send(registration, of: index)
            return "\(again.topicName) twice"
        case 1:
            send(registration, of: index) {
                $0.replacing("\"order\":false", with: "\"order\" : false", maxReplacements: 3)
            }
            return "blanks"
        case 2:
            let text = "\"topicName\":\"\(again.topicName)\""
            send(registration, of: index) { $0.replacing(text, with: "\"topicName\":\"another\"") }
            return "\(again.topicName) under a key that is not its name"
        case 3:
            let text = ",\"topicName\":\"\(again.topicName)\""
            send(registration, of: index) { $0.replacing(text, with: "") }
            return "\(again.topicName) without a name"
        case 4:
            send(registration, of: index) { String($0.dropLast(5)) }
            return "a body without end"
        default:
            send(registration, of: index) { $0.replacing("}},\"", with: "}, /* ... */ },\"", maxReplacements: 1) }
            return "a comment"
        }
    }

    /// An older table returns, under its own DataVersion or a new one.
    private mutating func goBack(_ index: Int) -> String {
        guard let topics = brokers[index].former.randomElement(using: &generator) else { return "nothing" }
        brokers[index].registration.topics = topics
        return "an older table, " + register(index)
    }

    private mutating func administer() -> String {
        let (topic, name) = ("topic-\(any(200))", chance(80) ? "broker-a" : "broker-b")
        let kind = any(4)
        for node in [quick, whole] {
            switch kind {
            case 0: _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": name])
            case 1: _ = node.call(RequestCode.addWritePermOfBroker, ["brokerName": name])
            case 2: _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": topic])
            default:
                var route = TopicRouteData()
                route.queueDatas.append(QueueData(brokerName: name, readQueueNums: 3, writeQueueNums: 3, perm: 6))
                let body = String(decoding: route.encoded(), as: UTF8.self)
                _ = node.call(RequestCode.registerTopicInNameServer, ["topic": topic], body: body)
            }
        }
        return "an administrator's change \(kind) of \(topic) or \(name)"
    }

    private func queryVersion(_ index: Int) -> String {
        let registration = brokers[index].registration
        for node in [quick, whole] {
            _ = node.call(
                RequestCode.queryDataVersion,
                [
                    "brokerName": registration.name!, "brokerAddr": registration.address!, "clusterName": "C",
                    "brokerId": registration.id!,
                ], body: String(decoding: version(index).encoded(), as: UTF8.self))
        }
        return "query of the version"
    }

    private mutating func changeSettings() -> String {
        let deletes = chance(30)
        for node in [quick, whole] {
            _ = node.call(
                RequestCode.updateNameServerConfig, body: "deleteTopicWithBrokerRegistration=\(deletes)")
        }
        return "settings"
    }

    // MARK: Comparison

    /// What the two nodes say differently; empty when all is well.
    var difference: String {
        var difference = ""
        func compare<Value: Equatable>(_ what: String, _ get: (CoreNode) -> Value) {
            let (left, right) = (get(quick), get(whole))
            if left != right { difference += "\(what):\n  \(left)\ninstead of\n  \(right)\n" }
        }
        compare("directives") { node in node.takeDirectives().map { "\($0)" } }
        compare("status") { $0.call(RequestCode.getNodeStatus).text }
        compare("topics") { $0.topicList() }
        for broker in brokers {
            compare("summary of \(broker.registration.address!)") { $0.summary(of: broker.registration) }
        }
        compare("queues") { node in (0..<200).map { node.queues(ofTopic: "topic-\($0)") } }
        for node in [quick, whole] {
            for broker in brokers { if let fault = node.imageFault(of: broker.registration) { difference += fault } }
        }
        return difference
    }

    func drain() {
        for node in [quick, whole] {
            node.pass(.seconds(200))
            node.scan()
        }
    }

    var leftovers: [Int] {
        [
            quick.core.registry.tables.names.topics.count, quick.core.registry.tables.names.groups.count,
            quick.core.registry.tables.live.count,
            quick.core.registry.tables.topics.count, quick.core.registry.tables.topics.settings.count,
        ]
    }
}

extension CoreNode {
    /// The tables' entries of a topic, without a request.
    fileprivate func queues(ofTopic name: String) -> [QueueSettings] {
        guard let id = name.withBytes({ core.registry.tables.topic(named: $0) }) else { return [] }
        return core.registry.tables.topics[id].entries.map { core.registry.tables.topics.settings[$0.settings] }
    }

    /// Whether the image's hash, which is kept by differences, is that of its topics.
    fileprivate func imageFault(of registration: Registration) -> String? {
        guard let token = token(of: registration), let summary = core.summary(of: token) else { return nil }
        var output = ByteWriter()
        core.encodeImages(of: [token], into: &output)
        guard let images = try? RegistrationImages.decode(output.array(), replicas: 1) else {
            return "an image that does not decode"
        }
        let hash = images.registrationHash(of: 0, RegistrationFields(summary), under: ImageModel.hash)
        var count = 0
        images.forEachTopic(of: 0) { _, topic in count += topic.marks.isExtra ? 0 : 1 }
        return hash == summary.registrationHash && count == summary.topicCount
            ? nil : "an image of \(registration.address!) with another hash\n"
    }
}
