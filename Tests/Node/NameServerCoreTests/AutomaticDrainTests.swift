import Basics
import FailureDetector
import NameServerCore
import Remoting
import Testing

/// What routes offer to producers while a master is silent.
@Suite struct AutomaticDrainTests {
    private let node: CoreNode
    private static let first = Registration().with {
        $0.topics = (["both", "only-a"] + (0..<100).map { "filler-\($0)" }).map { Registration.topic($0) }
    }
    private static let second = Registration().with {
        ($0.name, $0.address) = ("broker-b", "10.0.0.3:10921")
        $0.topics = [Registration.topic("both"), Registration.topic("only-b")]
    }

    init() {
        var timeouts = DetectorTimeouts()
        timeouts.drain = .seconds(8)
        node = CoreNode(
            tracking: Hearsay.key, detector: FailureDetector(policy: .protect, timeouts: timeouts, outageShare: 100))
        node.register(Self.first, from: 1)
        node.register(Self.second, from: 3)
    }

    /// The brokers answer a peer once, and then not for 8 s.
    private func silence(_ brokers: ReplicaIdentity...) throws {
        let ids = try brokers.map { node.core.brokerID(of: $0) }.map { try #require($0) }
        let last = node.now
        node.pass(.seconds(8))
        for id in ids { node.detect(.broker(id, .peer(.sign(last, portAnswer: last)))) }
    }

    /// The last letters of the brokers that take sends.
    private func writable(_ topic: String) -> String {
        let queues = node.routeData(topic)?.queueDatas ?? []
        return queues.filter { $0.perm & PermissionBits.write != 0 }.map { $0.brokerName.suffix(1) }.joined()
    }

    @Test func aSilentMasterLosesTheWriteBitUntilItAnswers() throws {
        let before = node.route("both").text
        _ = node.takeDirectives()
        try silence(Self.first.identity)
        #expect(node.routeData("both")?.queueDatas.map(\.perm) == [4, 6])
        #expect(writable("only-a") == "a" && node.core.autoDrainedBrokers == ["broker-a"])
        node.register(Self.first, from: 1)
        #expect(node.route("both").text == before && node.core.autoDrainedBrokers.isEmpty)
        #expect(node.eventKinds == [.autoDrained, .autoUndrained])
    }

    @Test func aSilentSlaveChangesNothing() throws {
        node.register(Registration.slave(), from: 2)
        _ = node.takeDirectives()
        try silence(Registration.slave().identity)
        #expect(writable("both") == "ab" && node.eventKinds.isEmpty)
    }

    @Test func whenAllAreSilentAllStayWritable() throws {
        try silence(Self.first.identity, Self.second.identity)
        #expect(writable("both") == "ab")
    }

    @Test(arguments: [("1", "b"), ("1 force", "a")])
    func aDrainedBrokerTakesOverUnlessItWasForced(mark: String, expected: String) throws {
        node.setMark(mark, of: "broker-b")
        #expect(writable("both") == "a")
        try silence(Self.first.identity)
        #expect(writable("both") == expected)
    }

    @Test(arguments: ["order", "FIFO", "orderTopicConf"]) func orderedTopicsAreSpared(kind: String) throws {
        var changed = Self.first.with { $0.version.counter = 7 }
        changed.topics[0].order = kind == "order"
        if kind == "FIFO" { changed.topics[0].attributes = ["message.type": "FIFO"] }
        if kind == "orderTopicConf" {
            _ = node.call(RequestCode.putKVConfig, ["namespace": "ORDER_TOPIC_CONFIG", "key": "both", "value": "x:4"])
        }
        node.register(changed, from: 1)
        try silence(Self.second.identity)
        #expect(writable("both") == "ab" && node.core.autoDrainedBrokers == ["broker-b"])
    }

    @Test func aTopicThatIsCreatedAgainIsNotOrdered() throws {
        var ordered = Self.first.with { $0.version.counter = 7 }
        ordered.topics[0].order = true
        node.register(ordered, from: 1)
        _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "both"])
        node.register(Self.first.with { $0.version.counter = 8 }, from: 1)
        node.register(Self.second.with { $0.version.counter = 8 }, from: 3)
        try silence(Self.first.identity)
        #expect(writable("both") == "b")
    }

    @Test func aLearnedMasterIsDrainedToo() throws {
        let learned = ["c", "d"].map { letter in
            Hearsay().with {
                ($0.name, $0.address) = ("broker-\(letter)", "host-\(letter):10911")
                $0.topics = [Hearsay.topic("both"), Hearsay.topic("learned")]
            }
        }
        for broker in learned { #expect(node.learn(broker) == .learned) }
        try silence(learned[0].identity)
        #expect(writable("both") == "abd" && writable("learned") == "d")
    }

    /// The node hands its brokers to a second one, which hands them to a third.
    @Test(arguments: [1, 2], [0, 1_100]) func aHandoverNamesTheOrderedTopics(hops: Int, others: Int) throws {
        let topics = ["plain", "order", "FIFO"]
        let ordered = (0..<others).map { TopicConfig(topicName: "keyed-\($0)") }.map { topic in
            var topic = topic
            topic.order = true
            return topic
        }
        for (connection, broker) in [(1, Self.first), (3, Self.second)] as [(UInt64, Registration)] {
            var changed = broker.with { ($0.version.counter, $0.topics) = (7, topics.map { Registration.topic($0) }) }
            (changed.topics[1].order, changed.topics[2].attributes) = (true, ["message.type": "FIFO"])
            node.register(changed.with { $0.topics += ordered }, from: connection)
        }
        try silence(Self.first.identity)
        var last = node
        for _ in 0..<hops { last = handOver(from: last) }
        let writers = topics.map { last.routeData($0)?.queueDatas.count { $0.perm & PermissionBits.write != 0 } }
        #expect(writers == [1, 2, 2])
    }

    private func handOver(from source: CoreNode) -> CoreNode {
        let target = CoreNode(
            tracking: Hearsay.key, detector: FailureDetector(policy: .protect, timeouts: source.core.detector.timeouts))
        target.pass(source.now - target.now)
        #expect(target.takeHandover(from: source) == [.learned, .learned])
        return target
    }
}
