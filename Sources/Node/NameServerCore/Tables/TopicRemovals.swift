import Basics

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
    typealias Departure = (
        broker: String, address: String, queues: [(topic: String, settings: QueueSettings)], count: Int
    )

    /// The last groups that have left, for the console and the outages of views.
    private(set) var departed: [Departure] = []
    static let departedTopicLimit = 200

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
        record((tables.names.groups.text(of: group), lastAddress, queues, tables.groups[group].topicCount))
        var room = Self.limit
        for topic in tables.groups[group].topics where room > 0 && tables.topics[topic].entries.count == 1 {
            guard tables.topics[topic].entries[0].group == group else { continue }
            record(tables.names.topics.text(of: topic), removal)
            room -= 1
        }
    }
}
