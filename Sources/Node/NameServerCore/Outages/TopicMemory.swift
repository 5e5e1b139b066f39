import Basics
import Remoting

/// What a node remembers about its topics in order to recognise an outage. The shell stores it for the next start.
///
/// For each topic it has the groups that should take its sends. A group enters when its master registers the topic as writable. It
/// leaves when the topic is deleted, or when it is gone, and neither awaited nor reported as lost, while the topic works without it. So a topic that
/// does not work is an outage if it has a group that no operator has closed. Times are wall times in milliseconds.
package struct TopicMemory: Sendable {
    struct Group: Hashable {
        var name: String
        var cluster: String
    }

    struct Record: Hashable {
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

        var allGroups: [Group] { groups + (closedGroups ?? []) }

        /// Whether it has not worked for `retentionMillis`.
        func isOutdated(at wallTime: WallTime) -> Bool { wallTime.age(of: stoppedAt ?? .max) > retentionMillis }

        /// Whether it works, and no operator has closed any of its groups.
        fileprivate var isPlain: Bool { stoppedAt == nil && closedGroups == nil && closed == nil && isDeleted == nil }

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

    struct Deletion: Encodable, Hashable {
        var topic: String
        var at: Int64
    }

    /// The limits in force. Tests lower them.
    struct Room {
        var idle = idleLimit, all = limit, idleDeleted = idleDeletedLimit
    }

    static let groupLimit = 4
    /// Beyond so many records, only topics in use get one.
    static let idleLimit = 20_000
    static let limit = 50_000
    /// Deleted topics are counted apart, with this in place of `idleLimit`.
    static let idleDeletedLimit = 10_000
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
    /// Counts the changes that have only added a working topic, or changed the groups of one.
    package private(set) var plainRevision = 0

    private var deletedCount = 0

    package var count: Int { topics.count }

    /// How many of the topics are deleted, or how many are not.
    func count(deleted: Bool) -> Int { deleted ? deletedCount : count - deletedCount }

    mutating func set(_ topic: String, to record: Record?) {
        let old = exchange(&topics[topic], with: record)
        let wasDeleted = old?.isDeleted == true
        if record?.isPlain == true, old?.isPlain != false { plainRevision += 1 }
        if wasDeleted != (record?.isDeleted == true) {
            deletedCount += wasDeleted ? -1 : 1
            if wasDeleted { deletions.removeAll { $0.topic == topic } }
        }
        revision += 1
    }

    mutating func set(port address: String?, of group: String) {
        guard ports[group] != address else { return }
        ports[group] = address
        revision += 1
    }

    /// An operator has deleted the topic from some groups, or from all. The topic need not have a route.
    ///
    /// - Parameter keepsRoute: true if the topic must not count as deleted, even if its record names no other group.
    mutating func delete(_ topic: String, keepsRoute: Bool, at wallTime: WallTime, from isCovered: (Group) -> Bool) {
        guard var record = topics[topic] ?? (!keepsRoute && deletedCount < Self.limit ? Record() : nil) else { return }
        record.groups.removeAll(where: isCovered)
        record.closedGroups?.removeAll(where: isCovered)
        if !keepsRoute, record.allGroups.isEmpty {
            record = Record(isDeleted: true, stoppedAt: wallTime.milliseconds)
            deletions.removeAll { $0.topic == topic }
            if deletions.count >= Self.deletionLimit { deletions.removeFirst() }
            deletions.append(Deletion(topic: topic, at: wallTime.milliseconds))
        }
        set(topic, to: record)
    }
}

// The file is read without Codable, which is too slow for a node that answers nothing meanwhile. Unknown keys are skipped.
extension TopicMemory: RemotingBody {
    package init(members reader: inout JSONReader) throws(RemotingError) {
        var hasTopics = false
        while let key = try reader.nextKey() {
            switch key.string {
            case "topics":
                hasTopics = try reader.beginObject()
                while hasTopics, let name = try reader.nextKey()?.string { topics[name] = try reader.readRecord() }
            case "deletions":
                guard try reader.beginArray() else { continue }
                while try reader.nextElement() { deletions.append(try reader.readDeletion()) }
            case "ports":
                try reader.readMembers { reader, group throws(RemotingError) in ports[group] = try reader.readString() }
            default: try reader.skipValue()
            }
        }
        guard hasTopics else { throw RemotingError(.missingValue, "topics") }
        deletions = deletions.suffix(Self.deletionLimit)
        deletedCount = topics.values.count { $0.isDeleted == true }
    }

    package func writeMembers(to json: inout JSONWriter) {
        json.member("topics") { json in
            for name in topics.keys.sorted() {
                json.key(name)
                json.object { topics[name]?.encode(to: &$0) }
            }
        }
        json.member("deletions", encoding: deletions)
        json.member("ports", encoding: ports)
    }
}

extension JSONReader {
    /// Reads an object. `read` must read or skip the value of each key.
    fileprivate mutating func readMembers(_ read: (inout JSONReader, String) throws(RemotingError) -> Void)
        throws(RemotingError)
    {
        guard try beginObject() else { throw RemotingError(.body, "expected an object") }
        while let key = try nextKey() { try read(&self, key.string) }
    }

    fileprivate mutating func readRecord() throws(RemotingError) -> TopicMemory.Record {
        var record = TopicMemory.Record()
        try readMembers { reader, key throws(RemotingError) in
            switch key {
            case "groups": record.groups = try reader.readGroups() ?? []
            case "openedAt": record.openedAt = try reader.readInt64()
            case "stoppedAt": record.stoppedAt = try reader.readInt64()
            case "isDeleted": record.isDeleted = try reader.readBoolean()
            case "closedGroups": record.closedGroups = try reader.readGroups()
            case "closed":
                guard try reader.beginArray() else { return }
                record.closed = []
                while try reader.nextElement() { if let name = try reader.readString() { record.closed?.append(name) } }
            default: try reader.skipValue()
            }
        }
        return record
    }

    private mutating func readGroups() throws(RemotingError) -> [TopicMemory.Group]? {
        guard try beginArray() else { return nil }
        var groups: [TopicMemory.Group] = []
        while try nextElement() {
            var name: String?
            var cluster: String?
            try readMembers { reader, key throws(RemotingError) in
                switch key {
                case "name": name = try reader.readString()
                case "cluster": cluster = try reader.readString()
                default: try reader.skipValue()
                }
            }
            guard let name, let cluster else { throw RemotingError(.missingValue, "a group's name or cluster") }
            if groups.count < TopicMemory.groupLimit { groups.append(.init(name: name, cluster: cluster)) }
        }
        return groups
    }

    fileprivate mutating func readDeletion() throws(RemotingError) -> TopicMemory.Deletion {
        var topic: String?
        var time: Int64?
        try readMembers { reader, key throws(RemotingError) in
            switch key {
            case "topic": topic = try reader.readString()
            case "at": time = try reader.readInt64()
            default: try reader.skipValue()
            }
        }
        guard let topic, let time else { throw RemotingError(.missingValue, "a deletion's topic or time") }
        return .init(topic: topic, at: time)
    }
}

extension WallTime {
    /// The milliseconds since a stored time, which a damaged file may have given any value.
    func age(of stored: Int64) -> Int64 { max(0, milliseconds - max(0, stored)) }
}
