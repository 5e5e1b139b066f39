import Basics
import Remoting

/// What a node remembers about its topics in order to recognise an outage. The shell stores it for the next start.
///
/// For each topic it has the groups that should take its sends. A group enters when its master registers the topic as writable. It
/// leaves when the topic is deleted, or when it is gone while the topic works without it. So a topic that does not work is an outage
/// if it has a group that no operator has closed. Times are wall times in milliseconds.
package struct TopicMemory: Decodable, Sendable {
    struct Group: Decodable, Equatable {
        var name: String
        var cluster: String
    }

    struct Record: Decodable, Equatable {
        /// At most `groupLimit`. Others take the place of those that leave.
        var groups: [Group] = []
        /// The groups that are wiped or read-only, at most `groupLimit`. They return to `groups` when that order ends.
        var closedGroups: [Group]?
        /// The groups of its `orderTopicConf` that an operator has made read-only.
        var closed: [String]?
        var isDeleted: Bool?
        /// Since when it has had a group.
        var openedAt: Int64?
        /// Since when it has not worked.
        var stoppedAt: Int64?

        fileprivate func encode(to json: inout JSONWriter) {
            func add(_ json: inout JSONWriter, _ group: Group) {
                json.object { json in
                    json.member("name", group.name)
                    json.member("cluster", group.cluster)
                }
            }
            json.member("groups", groups, add)
            if let closedGroups { json.member("closedGroups", closedGroups, add) }
            if let closed { json.member("closed", closed) }
            json.member("isDeleted", isDeleted)
            json.member("openedAt", openedAt)
            json.member("stoppedAt", stoppedAt)
        }
    }

    struct Deletion: Codable {
        var topic: String
        var at: Int64
    }

    static let groupLimit = 4
    /// Beyond so many records, only topics in use get one.
    static let idleLimit = 20_000
    static let limit = 50_000
    /// Each status lists the deletions, so only the latest are kept.
    private static let deletionLimit = 200
    /// How long an idle topic without a route is remembered: a week.
    static let retentionMillis: Int64 = 7 * 86_400_000

    private(set) var topics: [String: Record] = [:]
    /// The topics that were deleted and have not returned, the oldest first.
    private(set) var deletions: [Deletion] = []
    /// By group: the address at which its master has answered a probe.
    private(set) var ports: [String: String] = [:]
    /// Grows with each change.
    package private(set) var revision = 0

    private enum CodingKeys: CodingKey { case topics, deletions, ports }

    package var count: Int { topics.count }

    mutating func set(_ topic: String, to record: Record?) {
        if topics[topic]?.isDeleted == true, record?.isDeleted != true { deletions.removeAll { $0.topic == topic } }
        topics[topic] = record
        revision += 1
    }

    mutating func set(port address: String?, of group: String) {
        guard ports[group] != address else { return }
        ports[group] = address
        revision += 1
    }

    /// An operator has deleted the topic in one cluster, or in all. The topic need not have a route.
    mutating func delete(_ topic: String, in cluster: String?, at wallTime: WallTime) {
        guard var record = topics[topic] ?? (count < Self.idleLimit ? Record() : nil) else { return }
        record.groups.removeAll { cluster == nil || $0.cluster == cluster }
        record.closedGroups?.removeAll { cluster == nil || $0.cluster == cluster }
        if record.groups.isEmpty, record.closedGroups?.isEmpty != false {
            record = Record(isDeleted: true, stoppedAt: wallTime.milliseconds)
            deletions.removeAll { $0.topic == topic }
            if deletions.count >= Self.deletionLimit { deletions.removeFirst() }
            deletions.append(Deletion(topic: topic, at: wallTime.milliseconds))
        }
        set(topic, to: record)
    }

    /// The content of its file.
    package func encoded() -> [UInt8] {
        JSONWriter.object(.standard) { json in
            json.member("topics") { json in
                for (name, record) in topics.sorted(by: { $0.key < $1.key }) {
                    json.key(name)
                    json.object { record.encode(to: &$0) }
                }
            }
            json.member("deletions", encoding: deletions)
            json.member("ports", encoding: ports)
        }
    }
}

extension WallTime {
    /// The milliseconds since a stored time, which a damaged file may have given any value.
    func age(of stored: Int64) -> Int64 { max(0, milliseconds - max(0, stored)) }
}
