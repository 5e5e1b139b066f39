import Basics
import Remoting
import Testing

@testable import NameServerCore

/// The building blocks of the tables, each against a plain stand-in.
@Suite struct TableTests {
    @Test("Names: random retains and releases against a dictionary", arguments: [1, 2, 3] as [UInt64])
    func internsNames(_ seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        var table = NameTable<TopicKind>()
        var expected: [String: (id: TopicID, references: Int)] = [:]
        for _ in 0..<5_000 {
            let name = "name-\(Int.random(in: 0..<300, using: &generator))"
            let found = name.withBytes { table.lookup($0) }
            #expect(found == expected[name]?.id)
            if Bool.random(using: &generator), let known = expected[name] {
                table.release(known.id)
                expected[name] = known.references == 1 ? nil : (known.id, known.references - 1)
            } else {
                let id = name.withBytes { table.retain($0) }
                #expect(table.text(of: id) == name)
                expected[name] = (id, (expected[name]?.references ?? 0) + 1)
            }
        }
        #expect(table.count == expected.count)
        #expect(Set(expected.values.map(\.id)).count == expected.count, "no two names share a number")
        #expect(table.bound <= 300, "numbers are used again")
        for (name, known) in expected { #expect(name.withBytes { table.lookup($0) } == known.id) }
    }

    @Test("Names of every length, and none", arguments: [0, 1, 7, 8, 9, 16, 1_000])
    func internsLengths(_ length: Int) {
        var table = NameTable<TopicKind>()
        let name = String(repeating: "n", count: length)
        let id = name.withBytes { table.retain($0) }
        let other = (name + "x").withBytes { table.retain($0) }
        #expect(id != other)
        #expect(table.text(of: id) == name)
        let isOrdered = table.precedes(id, other)
        #expect(isOrdered)
        table.release(id)
        #expect(table.bytes(of: id).isEmpty)
        #expect(name.withBytes { table.lookup($0) } == nil)
    }

    @Test("Expiry queue: random changes against a sorted list", arguments: [4, 5] as [UInt64])
    func ordersExpiry(_ seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        var queue = ExpiryQueue()
        var expected: [UInt32: Int64] = [:]
        for _ in 0..<5_000 {
            let number = UInt32.random(in: 0..<60, using: &generator)
            let due = Int64.random(in: 0..<1_000, using: &generator)
            let entry = LiveID(number: number)
            switch Int.random(in: 0..<4, using: &generator) {
            case 0:
                queue.remove(entry)
                expected[number] = nil
            case 1:
                queue.setNoLater(entry, due: Instant(nanoseconds: due))
                expected[number] = min(expected[number] ?? .max, due)
            default:
                queue.set(entry, due: Instant(nanoseconds: due))
                expected[number] = due
            }
            #expect(queue.first?.due.nanoseconds == expected.values.min())
            if let first = queue.first { #expect(expected[first.entry.number] == first.due.nanoseconds) }
        }
    }

    @Test("A heartbeat leaves the queue alone; the scan puts the entry back once") func requeuesLazily() {
        let node = CoreNode()
        node.register()
        let due = node.core.nextDeadline
        for _ in 0..<3 {
            node.pass(.seconds(30))
            node.register()
        }
        #expect(node.core.nextDeadline == due)
        node.pass(.seconds(31))
        node.scan()
        #expect(node.core.nextDeadline == node.now + .seconds(89))
    }

    /// A replica cannot have registered after its last heartbeat.
    @Test func theTestsBuildAssertsTheInvariants() async {
        await #expect(processExitsWith: .success) { Self.restoreRecord(secondsAfterHeartbeat: 0) }
        await #expect(processExitsWith: .failure) { Self.restoreRecord(secondsAfterHeartbeat: 1) }
    }

    private static func restoreRecord(secondsAfterHeartbeat seconds: Int) {
        let node = CoreNode()
        node.register()
        let id = node.core.registry.tables.live.ids[0]
        let record = node.core.registry.tables.takeRecord(of: id)
        node.core.registry.tables.restoreRecord(record, of: id, registeredAt: node.now + .seconds(seconds), hash: nil)
    }

    @Test("A queue entry takes 8 bytes, and its list little more than its entries") func packsEntries() {
        #expect(MemoryLayout<KeptEntry>.stride == 8)
        var table = TopicTable()
        var names = NameTable<TopicKind>()
        let id = "Orders".withBytes { names.retain($0) }
        for group in 0..<300 {
            let entry = QueueEntry(
                group: GroupID(number: UInt32(group)), readQueues: 4, writeQueues: 4, permission: 6, systemFlag: 0)
            _ = table.put(entry, in: id, at: 1, &names)
            let entries = table[id].entries
            #expect(entries.count == group + 1 && entries.capacity <= entries.count + entries.count / 8 + 4)
        }
    }

    /// Retains and releases of a few settings against a plain count.
    @Test(arguments: [1, 2, 3] as [UInt64]) func internsSettings(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var table = SettingsTable()
        var held: [QueueSettings: (id: SettingsID, count: Int)] = [:]
        for step in 0..<5_000 {
            let settings = QueueSettings(
                readQueues: Int32.random(in: 1...5, using: &random) * 16, writeQueues: 8,
                permission: Int32.random(in: 4...6, using: &random), systemFlag: step % 7 == 0 ? .min : 0)
            if Bool.random(using: &random) {
                let id = table.retain(settings)
                #expect(table[id] == settings)
                if let known = held[settings] { #expect(known.id == id) }
                held[settings] = (id, (held[settings]?.count ?? 0) + 1)
            } else if let known = held[settings] {
                table.release(known.id)
                held[settings] = known.count > 1 ? (known.id, known.count - 1) : nil
            }
            #expect(table.count == held.count)
            #expect(Set(held.values.map(\.id)).count == held.count)
        }
    }

    @Test("A group that churns keeps a short topic list") func boundsTopicLists() {
        let node = CoreNode()
        node.register()
        for round in 0..<2_000 {
            _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "A"])
            node.register(Registration().with { $0.version.counter = Int64(round + 2) })
        }
        let lists = node.core.registry.tables.groups.ids.map { node.core.registry.tables.groups[$0].topics.count }
        #expect(lists.max() ?? 0 < 100)
        #expect(node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])["wipeTopicCount"] == "2")
        #expect(node.core.registry.tables.topics.directory.ids.count < 1_100)
        #expect(node.topicList() == #"{"topicList":["A","B"]}"#)
    }
}
