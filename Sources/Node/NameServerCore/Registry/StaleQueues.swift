// A topic stays in the tables as long as its group does, even if the master no longer has it (protocol.md 4.5). Consumers need
// such stale queues to divide a topic alike at all nodes, and the findings need them as evidence of a lost store. Sends to them fail.
//
//     unregistered   two rounds of the master's registrations have lacked the topic. This node only reports that
//     dropped        the master has proved its table (`TableProof`), or a peer's image has marked the queues as stale. Routes show
//                    them as read-only, until a registration names the topic again
//     abandoned      all queues of the topic are stale. A node that lacks them does not take them from a peer

import Basics

/// Finds each group's stale queues, and keeps the result until the group changes. It is a class so that readers can fill it.
final class StaleQueues {
    private struct Found {
        let stamp: GroupStamp
        let topics: Set<TopicID>
        var digest: (key: KeyedHash, value: UInt64)?
    }

    /// By `GroupID.index`.
    private var found: [Found?] = []

    /// The group's topics that its master does not register; none without a master.
    func topics(of group: GroupID, _ tables: borrowing RouteTables) -> Set<TopicID> {
        while found.count <= group.index { found.append(nil) }
        let stamp = tables.stamp(of: group)
        if let known = found[group.index], known.stamp == stamp { return known.topics }
        let topics = Self.search(group, tables)
        found[group.index] = Found(stamp: stamp, topics: topics)
        return topics
    }

    private static func search(_ group: GroupID, _ tables: borrowing RouteTables) -> Set<TopicID> {
        guard let master = tables.master(of: group) else { return [] }
        let (entry, count) = (tables.live[master], tables.groups[group].topicCount)
        let dropped = tables.droppedTopics(of: group)
        // The record of a copy is one image, which shows no rounds. With a rival, the rounds may be another broker's.
        guard !entry.isCopy, entry.rivals.isEmpty, entry.applied.underWay == 0, let known = entry.topics.registered
        else { return dropped }
        let hasNamedAll = entry.topics.current.count == count || known.count == count && !entry.topics.mayHaveDeleted
        if hasNamedAll, tables.isUntouched(since: master) { return dropped }
        return tables.topics(of: group, outside: known).union(dropped)
    }

    /// The marks of a topic in the image of a group that has these `stale` topics.
    func marks(
        of topic: TopicID, in group: GroupID, stale: Set<TopicID>, isExtra: Bool, _ tables: borrowing RouteTables
    )
        -> TopicMarks
    {
        guard let entry = tables.topics.entry(of: group, in: topic) else { return TopicMarks(isExtra: isExtra) }
        let isStale = !stale.isEmpty && stale.contains(topic)
        let isAbandoned =
            isStale && tables.topics[topic].entries.allSatisfy { topics(of: $0.group, tables).contains(topic) }
        return TopicMarks(
            ordering: isAbandoned ? .unknown : tables.topics.ordered.contains(topic) ? .ordered : .plain,
            presence: entry.settings.isDropped ? .dropped : isStale ? .unregistered : .assumed, isExtra: isExtra)
    }

    /// A digest of the topics that the replica's image has beyond its registration, or marks as stale; 0 without any.
    func digest(of live: LiveID, under key: KeyedHash, _ tables: borrowing RouteTables) -> UInt64 {
        let group = tables.live[live].key.group
        guard tables.carrier(of: group) == live else { return 0 }
        let stale = topics(of: group, tables)
        if let known = found[group.index]?.digest, known.key == key { return known.value }
        var digest: UInt64 = 0
        for topic in stale.union(tables.extraTopics(of: live)) {
            digest &+= key.hash(tables.names.topics.bytes(of: topic)) &* (stale.contains(topic) ? 3 : 1)
        }
        found[group.index]?.digest = (key, digest)
        return digest
    }
}
