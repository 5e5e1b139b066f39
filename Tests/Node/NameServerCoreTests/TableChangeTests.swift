import Basics
import Remoting
import TestTraits
import Testing

@testable import NameServerCore

/// Changed registrations, of which only the difference is read, beside a node that reads every body as a whole: after each step of
/// thousands both say the same.
@Suite struct TableChangeTests {
    static let seeds: [UInt64] = Array(1...8)
    static let steps = 250

    @Test("Drawn changes of a table, read in part and as a whole", .slow, arguments: seeds) func agrees(_ seed: UInt64)
    {
        var run = TableChangeRun(seed: seed)
        for step in 0..<Self.steps {
            let action = run.act()
            let difference = run.difference
            guard difference.isEmpty else {
                Issue.record("seed \(seed), step \(step), after \(action):\n\(difference)")
                return
            }
        }
        let counters = run.quick.core.counters
        #expect(counters.partlyReadBodies > 15, "\(counters)")
        #expect(run.whole.core.counters.partlyReadBodies == 0)
        run.drain()
        #expect(run.leftovers.allSatisfy { $0 == 0 }, "seed \(seed): names or entries are left: \(run.leftovers)")
    }

    private static func table(_ count: Int) -> [TopicConfig] { (0..<count).map { Registration.topic("topic-\($0)") } }

    private static func version(_ counter: Int64) -> DataVersion {
        DataVersion(counter: counter, timestamp: 1_700_000_000_000 + counter)
    }

    /// What becomes of a table of 100 topics, and whether only the difference is to be read then.
    static let changes: [(String, Bool, @Sendable (inout [TopicConfig]) -> Void)] = [
        ("nothing but the DataVersion", true, { _ in }),
        ("one topic's queues", true, { $0[50].readQueueNums = 9 }),
        ("the first topic", true, { $0[0].readQueueNums = 9 }),
        ("the last topic", true, { $0[99].writeQueueNums = 9 }),
        ("one added in front", true, { $0.insert(Registration.topic("new"), at: 0) }),
        ("one added in between", true, { $0.insert(Registration.topic("new"), at: 33) }),
        ("one added behind", true, { $0.append(Registration.topic("new")) }),
        ("one removed", true, { $0.remove(at: 41) }),
        ("twenty removed", true, { $0.removeSubrange(30..<50) }),
        ("neighbours in another order", true, { $0.swapAt(47, 48) }),
        ("the ends in another order", true, { $0.swapAt(0, 99) }),
        ("a topic twice, far apart", false, { $0.append($0[3]) }),
        ("all topics", false, { for index in $0.indices { $0[index].readQueueNums = 9 } }),
    ]

    /// As which releases write them.
    enum Form: CaseIterable { case v4, v5, compressed }

    @Test("What a change costs", arguments: changes.indices, Form.allCases)
    func reads(_ index: Int, form: Form) {
        let (name, isPartly, change) = Self.changes[index]
        let node = CoreNode(tracking: ImageModel.hash)
        let first = Registration().with {
            ($0.topics, $0.version) = (Self.table(100), Self.version(1))
            $0.requestVersion = form == .v4 ? RemotingVersion.v4_9_8 : RemotingVersion.v5_3_3
            $0.compressed = form == .compressed
        }
        node.register(first)
        var second = first.with { $0.version = Self.version(2) }
        change(&second.topics)
        node.register(second)
        #expect(node.core.counters.partlyReadBodies == (isPartly ? 1 : 0), "\(name)")
        for topic in second.topics {
            let queue = node.routeData(topic.topicName)?.queueDatas.first
            #expect(
                queue?.readQueueNums == topic.readQueueNums && queue?.writeQueueNums == topic.writeQueueNums, "\(name)")
        }
        // And so on: what is remembered is the new table.
        second.version = Self.version(3)
        second.topics[5].readQueueNums = 3
        node.register(second)
        #expect(node.core.counters.partlyReadBodies == (isPartly ? 2 : name == "all topics" ? 1 : 0), "\(name)")
        #expect(node.routeData(second.topics[5].topicName)?.queueDatas.first?.readQueueNums == 3)
    }

    /// The record keeps the replaced topics for a while, in front of the others.
    @Test func onlyTheDifferenceIsReadAfterManyReplacements() {
        let node = CoreNode()
        var table = Registration().with { $0.topics = Self.table(1_000) }
        node.register(table)
        for round in 1...90 {
            for step in 0..<10 { table.topics[100 * step + round] = Registration.topic("new-\(round)-\(step)") }
            table.version = Self.version(Int64(1 + round))
            node.register(table)
        }
        #expect(node.core.counters.partlyReadBodies == 90)
    }

    /// How many topics are read depends on where the change lies in the table.
    @Test("A whole table with one changed topic is not refused as an increment", arguments: 2...20, [false, true])
    func acceptsOneChange(count: Int, isAdded: Bool) {
        let node = CoreNode(tracking: ImageModel.hash)
        _ = node.call(RequestCode.updateNameServerConfig, body: "deleteTopicWithBrokerRegistration=true")
        node.register(Registration().with { $0.topics = Self.table(count + 1) }, from: 2)
        var slave = Registration.slave().with { ($0.topics, $0.version) = (Self.table(count), Self.version(1)) }
        node.register(slave)
        // With this setting, the increment of a broker that is still listed after its timeout is refused.
        node.now = node.now + .seconds(121)
        slave.version = Self.version(2)
        if isAdded { slave.topics = Self.table(count + 1) } else { slave.topics[count - 1].readQueueNums = 9 }
        #expect(node.register(slave).code == ResponseCode.success)
    }

    @Test("A slave's table is read in part, too, though its master changes the group's first")
    func readsSlaves() {
        let node = CoreNode(tracking: ImageModel.hash)
        let table = Self.table(100)
        for counter in Int64(1)...5 {
            var topics = table
            topics[Int(counter) * 9].readQueueNums = 9
            let master = Registration().with { ($0.topics, $0.version) = (topics, Self.version(counter)) }
            let slave = Registration.slave(acting: "false").with {
                ($0.topics, $0.version) = (topics, Self.version(counter))
            }
            node.register(master)
            node.register(slave, from: 2)
            // The slave's coming was a change of the group, after which the master's table is read once as a whole.
            #expect(node.core.counters.partlyReadBodies == max(0, 2 * Int(counter) - 3))
            #expect(node.summary(of: slave)?.topicCount == 100)
        }
    }

    @Test("A topic that is registered alone first leaves what is remembered of the table")
    func remembersTable() {
        let node = CoreNode(tracking: ImageModel.hash)
        var registration = Registration().with { ($0.topics, $0.version) = (Self.table(100), Self.version(1)) }
        node.register(registration)
        for counter in Int64(2)..<12 {
            registration.version = Self.version(counter)
            let changed = Int(counter) * 7
            registration.topics[changed].readQueueNums = 20 + Int32(counter)
            node.register(registration.with { $0.topics = [$0.topics[changed]] })
            node.pass(.seconds(10))
            node.register(registration)
            #expect(node.core.counters.partlyReadBodies == Int(counter) - 1)
            #expect(node.routeData("topic-\(changed)")?.queueDatas.first?.readQueueNums == 20 + Int32(counter))
            #expect(node.summary(of: registration)?.topicCount == 100)
        }
    }
}
