import Basics
import NodeReport

/// Why topics left the tables: the last 10,000 at least, and twice as many at most.
struct TopicRemovals {
    enum Cause: String {
        /// By request (216).
        case deleted
        /// Its last broker left the tables.
        case brokerLeft
        /// Its last broker registered without it.
        case dropped
    }

    struct Removal {
        var cause: Cause
        var broker: String?
        var at: WallTime?
        /// Of the last broker that has left.
        var address: String?
    }

    static let limit = 10_000

    private var recent: [String: Removal] = [:]
    private var older: [String: Removal] = [:]

    /// A group that has left, with the address of its last broker, and some of its `count` topics.
    struct Departure {
        var broker: String, address: String
        var queues: [(topic: String, settings: QueueSettings)]
        var count: Int
        /// By `TopicReport.key`, the queues of up to `departedKeyLimit` topics. Names would need too much memory.
        var byKey: [UInt32: QueueSettings]
    }

    /// The last groups that have left, for the console and the outages of views.
    private(set) var departed: [Departure] = []
    static let departedTopicLimit = 200
    /// With 64 groups, they take about 40 MB at most.
    static let departedKeyLimit = 20_000

    mutating func record(_ departure: Departure) {
        departed.removeAll { $0.broker == departure.broker }
        if departed.count == 64 { departed.removeFirst() }
        departed.append(departure)
    }

    /// Whether some may have been forgotten.
    var isIncomplete: Bool { !older.isEmpty }

    subscript(topic: String) -> Removal? { recent[topic] ?? older[topic] }

    mutating func record(_ topic: String, _ removal: Removal) {
        recent[topic] = removal
        if recent.count >= Self.limit { (older, recent) = (recent, [:]) }
    }

    /// Records why the topics that only this group has disappear. Call it before the group is removed.
    mutating func record(
        departureOf group: GroupID, lastAddress: String, at wallTime: WallTime, _ tables: borrowing RouteTables
    ) {
        let removal = Removal(
            cause: .brokerLeft, broker: tables.names.groups.text(of: group), at: wallTime, address: lastAddress)
        let queues = tables.groups[group].topics.prefix(Self.departedTopicLimit).compactMap { topic in
            tables.topics.entry(of: group, in: topic).map { (tables.names.topics.text(of: topic), $0.settings) }
        }
        var byKey = [UInt32: QueueSettings](
            minimumCapacity: min(tables.groups[group].topicCount, Self.departedKeyLimit))
        for topic in tables.groups[group].topics.prefix(Self.departedKeyLimit) {
            guard let entry = tables.topics.entry(of: group, in: topic) else { continue }
            byKey[TopicReport.key(tables.names.topics.bytes(of: topic))] = entry.settings
        }
        record(
            Departure(
                broker: tables.names.groups.text(of: group), address: lastAddress, queues: queues,
                count: tables.groups[group].topicCount, byKey: byKey))
        var room = Self.limit
        for topic in tables.groups[group].topics where room > 0 && tables.topics[topic].entries.count == 1 {
            guard tables.topics[topic].entries[0].group == group else { continue }
            record(tables.names.topics.text(of: topic), removal)
            room -= 1
        }
    }
}
