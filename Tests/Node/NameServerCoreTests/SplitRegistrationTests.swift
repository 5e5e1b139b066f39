import Basics
import Remoting
import Testing

@testable import NameServerCore

/// Tables that come in pieces (`enableSplitRegistration`, protocol.md 6.3), changes that come alone, and what is missed of both.
@Suite struct SplitRegistrationTests {
    private static func version(_ counter: Int64) -> DataVersion {
        DataVersion(counter: counter, timestamp: 1_700_000_000_000 + counter)
    }

    /// `AB` are two topics; a digit behind one is its number of queues.
    private static func topics(_ text: String) -> [TopicConfig] {
        text.reduce(into: []) { topics, character in
            if let queues = character.wholeNumberValue {
                topics[topics.count - 1].readQueueNums = Int32(queues)
            } else {
                topics.append(Registration.topic(String(character)))
            }
        }
    }

    private func register(_ node: CoreNode, _ counter: Int64, _ topics: String, of base: Registration = Registration())
    {
        let registration = base.with { ($0.version, $0.topics) = (Self.version(counter), Self.topics(topics)) }
        #expect(node.register(registration).code == 0)
    }

    private func topicCount(_ node: CoreNode) -> Int? {
        let status = node.call(RequestCode.getNodeStatus).text
        return status.split(separator: #""topics":"#).last { $0.contains(#""dataVersion""#) }
            .flatMap { Int($0.prefix { $0.isNumber }) }
    }

    struct Story: Sendable, CustomTestStringConvertible {
        var testDescription: String
        /// DataVersion, topics, and how many the broker has then.
        var registrations: [(Int64, String, Int)]
    }

    static let stories = [
        Story(testDescription: "pieces under one version", registrations: [(1, "AB", 2), (1, "CD", 4), (1, "AB", 4)]),
        Story(
            testDescription: "pieces each under its own",
            registrations: [(1, "AB", 2), (2, "CD", 4), (3, "E", 5), (4, "AB", 5), (5, "CD", 5), (6, "E", 5)]),
        Story(
            testDescription: "a small piece first",
            registrations: [(1, "AB", 2), (1, "CDEFGH", 8), (1, "AB", 8), (1, "CDEFGH", 8)]),
        Story(
            testDescription: "one topic is a change, not the table",
            registrations: [(1, "ABCD", 4), (2, "A9", 4), (3, "E", 5), (3, "ABCDE", 5)]),
        Story(testDescription: "a deleted topic", registrations: [(1, "ABCD", 4), (2, "ACD", 3), (2, "ACD", 3)]),
        Story(
            testDescription: "a topic deleted between pieces",
            registrations: [
                (1, "AB", 2), (1, "CD", 4), (1, "EF", 6), (2, "AC", 6), (2, "DE", 6), (2, "F", 6), (2, "AC", 5),
            ]),
        Story(testDescription: "another order", registrations: [(1, "ABCD", 4), (2, "DCBA", 4), (2, "BCDA", 4)]),
        Story(testDescription: "no topics at the end", registrations: [(1, "AB", 2), (1, "CD", 4), (1, "", 4)]),
    ]

    @Test("How many topics a broker has", arguments: stories, [false, true]) func counts(_ story: Story, isSlave: Bool)
    {
        let node = CoreNode()
        // A slave's topics do not enter the tables while its master is there.
        if isSlave { register(node, 1, "ABCDEFGH") }
        let base = isSlave ? Registration.slave() : Registration()
        for (index, (counter, topics, count)) in story.registrations.enumerated() {
            register(node, counter, topics, of: base)
            #expect(topicCount(node) == count, "registration \(index + 1)")
        }
    }

    @Test("A change that was missed comes with the table, whatever was named under its version before")
    func mendsMissedChanges() {
        for pieces in [["A9BCD"], ["A9B", "CD"], ["CD", "A9B"]] {
            let node = CoreNode()
            register(node, 1, "ABCD")
            // The change of A did not arrive, the next one did.
            register(node, 3, "C5")
            #expect(node.routeData("A")?.queueDatas[0].readQueueNums == 4)
            for piece in pieces { register(node, 3, piece.replacing("C", with: "C5")) }
            #expect(node.routeData("A")?.queueDatas[0].readQueueNums == 9, "\(pieces)")
            #expect(node.routeData("C")?.queueDatas[0].readQueueNums == 5)
        }
    }

    @Test("Wiped permissions stay when a topic is created, until the table is another") func keepsWipedPermissions() {
        let node = CoreNode()
        register(node, 1, "ABCD")
        _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        register(node, 2, "E")
        register(node, 2, "AB")
        register(node, 2, "C9DE")
        #expect("ABCDE".map { node.routeData("\($0)")?.queueDatas[0].perm } == [4, 4, 4, 4, 6])
        #expect(node.routeData("C")?.queueDatas[0].readQueueNums == 9)
        register(node, 3, "AB")
        register(node, 3, "C9DE")
        // As with RocketMQ, only the piece that brings the new DataVersion brings its permissions.
        #expect("ABCDE".map { node.routeData("\($0)")?.queueDatas[0].perm } == [6, 6, 4, 4, 6])
        register(node, 4, "ABC9DE")
        #expect("ABCDE".map { node.routeData("\($0)")?.queueDatas[0].perm } == [6, 6, 6, 6, 6])
    }

    @Test("Mappings come with the last piece, under a version that is known by then") func takesLateMappings() {
        let node = CoreNode()
        register(node, 1, "AB")
        var info = TopicQueueMappingInfo()
        (info.topic, info.bname, info.totalQueues) = ("A", "broker-a", 2)
        node.register(
            Registration().with {
                $0.body = RegistrationBody.encode(
                    topics: Self.topics("CD"), dataVersion: Self.version(1),
                    mappingInfos: [TopicQueueMapping(topic: "A", info: info)])
            })
        #expect(node.route("A").text.contains("topicQueueMappingByBroker"))
    }

    // MARK: Heartbeats

    /// How many of the registrations were taken for heartbeats.
    private func heartbeats(_ node: CoreNode, _ counter: Int64, _ pieces: String...) -> Int {
        let before = node.core.counters.heartbeats
        for piece in pieces { register(node, counter, piece) }
        return node.core.counters.heartbeats - before
    }

    @Test(
        "Each piece is a heartbeat when it comes again, unless somebody touched the topics", arguments: [false, true])
    func repeatsPieces(isTracking: Bool) {
        let node = isTracking ? CoreNode.tracking() : CoreNode()
        #expect(heartbeats(node, 1, "AB", "CD", "EF") == 0)
        for _ in 0..<4 {
            node.pass(.seconds(30))
            node.scan()
            #expect(heartbeats(node, 1, "AB", "CD", "EF") == 3)
        }
        #expect(visible(node) == "ABCDEF" && topicCount(node) == 6)
        _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "A"])
        #expect(heartbeats(node, 1, "CD", "AB", "EF") == 0 && visible(node) == "ABCDEF")
        #expect(heartbeats(node, 1, "AB", "CD", "EF") == 3)
        #expect(heartbeats(node, 2, "AB", "CD", "EF") == 0)
        #expect(heartbeats(node, 2, "AB", "CD", "E9F") == 2 && node.routeData("E")?.queueDatas[0].readQueueNums == 4)
    }

    @Test("A topic alone is a change: the table that follows it is read") func readsAfterChange() {
        let node = CoreNode()
        #expect(heartbeats(node, 1, "ABCD", "A", "ABCD", "ABCD") == 1)
    }

    @Test("Pieces stay in what peers are told, and go with their DataVersion") func keepsImage() {
        let node = CoreNode.tracking()
        for counter: Int64 in [1, 1, 1, 2] {
            node.pass(.seconds(30))
            for piece in counter == 1 ? ["AB", "CD"] : ["AB", "C"] { register(node, counter, piece) }
            node.scan()
            #expect(node.summary(of: Registration())?.topicCount == 4)
        }
        node.pass(.seconds(66))
        node.scan()
        #expect(node.summary(of: Registration())?.topicCount == 3)
    }

    // MARK: What was learned

    private func learned(_ node: CoreNode, _ topics: String) {
        node.learn(Hearsay().with { $0.topics = topics.map { Hearsay.topic("\($0)") } })
        _ = node.takeDirectives()
    }

    private func visible(_ node: CoreNode) -> String {
        String("ABCDEFGH".filter { node.routeData("\($0)") != nil })
    }

    /// Pieces share a DataVersion or have each their own, as releases differ.
    @Test("The first piece does not take away what was learned of the rest", arguments: [[1, 1, 1], [2, 3, 4]])
    func keepsTheRest(versions: [Int64]) {
        let node = CoreNode.tracking()
        learned(node, "ABCDE")
        register(node, versions[0], "ABC")
        #expect(node.drops.map(\.1) == [.heardFirstHand] && node.core.learnedCount == 0 && node.core.learned.isEmpty)
        #expect(visible(node) == "ABCDE" && node.group() == [0: "10.0.0.1:10911"])
        register(node, versions[1], "D")
        #expect(visible(node) == "ABCDE")
        register(node, versions[2], "E")
        #expect(visible(node) == "ABCDE" && node.drops.count == 1)
        // All of it is first-hand now.
        node.unregister()
        #expect(visible(node).isEmpty)
    }

    @Test("What never comes stays after two periods, and goes with the replica") func endsTheRest() {
        let node = CoreNode.tracking()
        for isGone in [false, true] {
            learned(node, "ABCD")
            register(node, 1, "AB")
            for _ in 0..<2 {
                node.pass(.seconds(30))
                register(node, 1, "AB")
                node.scan()
            }
            #expect(visible(node) == "ABCD")
            if isGone { node.unregister() } else { node.pass(.seconds(6)) }
            node.scan()
            #expect(visible(node) == (isGone ? "" : "ABCD"))
            node.unregister()
        }
        #expect(node.core.nextDeadline == nil)
    }

    @Test("While a large table enters in steps, what was learned of it shows") func showsDuringSteps() {
        var limits = NameServerLimits()
        limits.inlineBodyBytes = 0
        let node = CoreNode.tracking(limits: limits)
        node.stepTopics = 2
        learned(node, "ABCDEF")
        var seen: [String] = []
        node.betweenSteps = { seen.append(visible(node)) }
        register(node, 2, "ABCDEF")
        #expect(seen == ["ABCDEF", "ABCDEF"])
    }

    @Test("A topic deleted by request does not come back as learned", arguments: ["A", "C"])
    func staysDeleted(topic: String) {
        let node = CoreNode.tracking()
        learned(node, "ABCD")
        register(node, 1, "AB")
        _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": topic])
        #expect(node.routeData(topic) == nil)
    }
}
