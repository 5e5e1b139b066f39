import ProblemCatalogue

/// The member `topics` of a node's status: what clients get.
package struct TopicReport: Codable, Hashable, Sendable {
    /// The most entries of `inUse`, and of all lists in `groups` together.
    package static let listLimit = 10_000
    /// The most groups that a request may name in its field `topicsOf`, one on each line.
    package static let groupLimit = 50

    /// Topics in use that cannot be written because of one broker group, although no operator has ordered that.
    package struct Outage: Codable, Hashable, Sendable {
        /// `topicOutage` or one of its cases.
        package var problem: EventCause
        /// Empty if the node has no broker, and does not know which one had the topics.
        package var broker: String
        /// Some of `count` topics, sorted.
        package var topics: [String]
        package var count: Int
        package var sinceMillis: Int64?
        /// The first of them that has no route.
        package var unrouted: String?
        /// Since the newest of them became writable. An older deletion does not explain the outage.
        package var openedMillis: Int64?
        /// True for `droppedTopics` if the routes of `topics` lead no sends to the group.
        package var isClosed: Bool?

        package init(_ problem: Problem, broker: String, topics: [String], count: Int, sinceMillis: Int64?) {
            (self.problem, self.broker) = (EventCause(rawValue: problem.rawValue), broker)
            (self.topics, self.count, self.sinceMillis) = (topics, count, sinceMillis)
        }

        package mutating func add(_ topic: String, hasRoute: Bool, since: Int64, opened: Int64) {
            topics.append(topic)
            (count, sinceMillis, openedMillis) = (
                count + 1, max(since, sinceMillis ?? 0), min(opened, openedMillis ?? .max)
            )
            if !hasRoute { unrouted = min(topic, unrouted ?? topic) }
        }
    }

    /// A hash of the queues of a served broker group. Drains and exclusions are not part of it.
    package struct Digest: Codable, Hashable, Sendable {
        package var broker: String
        package var digest: Int64
        /// Since it last changed.
        package var sinceMillis: Int64
        /// The hash without the topics that the master no longer registers. Nil if there are none, and in release 0.11.0.
        package var registered: Int64?
    }

    /// The topics of a group that the request has named.
    package struct Group: Codable, Hashable, Sendable {
        package var broker: String
        /// For each topic: read queues, write queues, permission and system flag.
        package var queues: [String: [Int32]]
        /// How many topics are left out.
        package var omitted: Int
        /// Of a group that has left: up to 200 of its topics that clients still ask this node for, sorted.
        package var inUse: [String]?
    }

    /// The `key` of each topic that applications have asked for in the last two minutes, without RocketMQ's own and unknown ones.
    package var inUse: [UInt32]
    package var inUseCount: Int
    package var outages: [Outage]?
    /// Topics in use that work at some masters, while their routes also lead sends to one that has failed (`unreachableTopics`) or
    /// no longer has them (`droppedTopics`).
    package var partialOutages: [Outage]?
    /// The `key` of each topic in use that takes no sends and is no outage, for example after a forced drain or a wipe. Sorted.
    package var closed: [UInt32]?
    /// Some topics that cannot be written for the reasons of `outages`, and that no client asks this node for.
    package var idleOutages: [String]?
    /// The topics that were deleted last and have not returned, each with the milliseconds since.
    package var deleted: [String: Int64]?
    package var digests: [Digest]
    package var groups: [Group]?

    /// FNV-1a of a topic's name.
    package static func key(_ name: UnsafeRawBufferPointer) -> UInt32 {
        name.reduce(2_166_136_261) { ($0 ^ UInt32($1)) &* 16_777_619 }
    }

    package static func key(_ name: String.UTF8View) -> UInt32 { Array(name).withUnsafeBytes(key) }
}

/// The topics that RocketMQ creates for itself (protocol.md 6.8), apart from those that are named after a cluster or a broker.
package enum SystemTopicNames {
    private static let names: [StaticString] = [
        "SELF_TEST_TOPIC", "TBW102", "BenchmarkTest", "OFFSET_MOVED_EVENT", "SCHEDULE_TOPIC_XXXX",
        "TRANS_CHECK_MAX_TIME_TOPIC",
    ]
    private static let prefixes: [StaticString] = ["rmq_sys_", "RMQ_SYS_", "%RETRY%", "%DLQ%"]

    package static func contains(_ topic: UnsafeRawBufferPointer) -> Bool {
        func starts(with text: StaticString) -> Bool {
            topic.starts(with: UnsafeRawBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
        }
        return names.contains { $0.utf8CodeUnitCount == topic.count && starts(with: $0) }
            || prefixes.contains(where: starts)
    }
}
