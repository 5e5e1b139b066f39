// A changed registration at the cost of its difference (protocol.md 2.5). Its body was read against what is remembered of the table,
// so most topics are known by their places only:
//
//     the table    A B C D │ E F G H │ I J K L │ M N O P
//     the body     kept    │ E F' X H │ kept             ─▶ read E F' X H; E and H stand as they did; gone: G
//
// The kept ones stand in the tables as the body says them, for nobody has touched the group since. Of those that were read most do,
// too, and then are kept as well. Here the others get their numbers, before anything is changed. What is not plain takes the long way.

import Basics
import Remoting

/// What a registration changes in a replica's table, most of which stands as it did.
struct TableChange {
    /// The topics that do not stand as they did.
    private(set) var topics: ContiguousArray<PackedTopic> = []
    /// Their numbers; nil for names that are new.
    private(set) var numbers: ContiguousArray<TopicID?> = []
    /// The others.
    private(set) var kept: ContiguousArray<KeptTopics> = []
    /// What the replica had and does not name.
    private(set) var gone: ContiguousArray<TopicID> = []

    private var strays: ContiguousArray<TopicID> = []

    /// The replica's table and what the node holds of it.
    struct Former {
        let group: GroupID
        let topics: RegisteredTopics
        /// Nil without gossip, and for a slave that has none.
        let image: RegistrationImage?
        /// Under which the image has the topics that were kept.
        let version: UInt32
    }

    /// Nil when the body is to be read as a whole: it names a topic twice, or is not plainly the table.
    init?(_ body: RegistrationBody, after former: Former, isSameVersion: Bool, in tables: borrowing RouteTables) {
        let before = former.topics
        guard before.isTableNews(isSameVersion: isSameVersion) else { return nil }
        let table = before.table.ids
        kept.reserveCapacity(body.kept.count + 1)
        var (read, next) = (0, 0)
        for topics in body.kept {
            find(body, read..<topics.readBefore, at: next..<topics.first, of: former, tables)
            keep(topics.first..<topics.end)
            (read, next) = (topics.readBefore, topics.end)
        }
        find(body, read..<body.topics.count, at: next..<table.count, of: former, tables)

        // A slave's topics have numbers by its master's.
        guard before.haveEntered || !numbers.contains(nil) else { return nil }

        let others = before.others
        gone += others
        guard strays.count * gone.count <= Self.mostComparisons else { return nil }
        var suspects: ContiguousArray<TopicID> = []
        for topic in strays {
            if let place = gone.firstIndex(of: topic) {
                gone.remove(at: place)
            } else if !before.haveEntered || tables.entry(of: former.group, in: topic) != nil {
                // What the group does not serve is in no table that has entered.
                suspects.append(topic)
            }
        }
        if !suspects.isEmpty, Self.holds(table, anyOf: suspects) { return nil }
        // More would be left than was named: perhaps it is a piece. And what its own DataVersion has named already stays.
        guard gone.count < body.topicCount, !isSameVersion || !gone.contains(where: others.contains) else { return nil }
    }

    /// What moved within the table is looked for one by one: some ten microseconds' work.
    private static let mostComparisons = 1 << 16

    /// Whether any of the topics stands in the table. One walk, in which a few bits of the numbers rule out most.
    private static func holds(_ table: ContiguousArray<TopicID>, anyOf topics: ContiguousArray<TopicID>) -> Bool {
        if topics.count == 1 { return table.contains(topics[0]) }
        var marks = ContiguousArray<UInt64>(repeating: 0, count: 64)
        for topic in topics { marks[topic.index >> 6 & 63] |= 1 << UInt64(topic.index & 63) }
        return table.contains { marks[$0.index >> 6 & 63] >> UInt64($0.index & 63) & 1 == 1 && topics.contains($0) }
    }

    /// Numbers the topics that were read between two that were kept; mostly they stood there before.
    private mutating func find(
        _ body: RegistrationBody, _ read: Range<Int>, at places: Range<Int>, of former: Former,
        _ tables: borrowing RouteTables
    ) {
        let table = former.topics.table.ids
        // From `same` to `place` they stand as they did.
        var (same, place) = (places.lowerBound, places.lowerBound)
        body.withNames { bytes in
            for topic in body.topics[read] {
                let name = bytes.part(topic.nameStart, topic.nameLength)
                // Perhaps one or two in front of it are gone.
                var found = place
                let limit = min(place + 3, places.upperBound)
                while found < limit, !tables.topicNames.bytes(of: table[found]).isSame(as: name) { found += 1 }
                if found == place, found < limit, former.holds(topic, as: table[found], tables) {
                    place += 1
                    continue
                }
                keep(same..<place)
                if found < limit {
                    gone.append(place..<found, of: table)
                    numbers.append(table[found])
                    place = found + 1
                } else {
                    let known = tables.topicNames.lookup(name)
                    numbers.append(known)
                    if let known { strays.append(known) }
                }
                same = place
                topics.append(topic)
            }
        }
        keep(same..<place)
        gone.append(place..<places.upperBound, of: table)
    }

    private mutating func keep(_ places: Range<Int>) {
        if !places.isEmpty { kept.append(places, readBefore: topics.count) }
    }
}

extension TableChange.Former {
    /// Whether the node holds the topic as it is registered now, so that registering it would change nothing.
    func holds(_ topic: PackedTopic, as id: TopicID, _ tables: borrowing RouteTables) -> Bool {
        let said = QueueSettings(
            readQueues: topic.readQueueNums, writeQueues: topic.writeQueueNums, permission: topic.perm,
            systemFlag: topic.topicSysFlag)
        guard topics.haveEntered, tables.entry(of: group, in: id)?.settings == said else { return false }
        if topic.isOrderedOrFIFO, !tables.orderedTopics.contains(id) { return false }
        return image?.holds(ImageTopic(topic), of: id, version: version) ?? true
    }
}
