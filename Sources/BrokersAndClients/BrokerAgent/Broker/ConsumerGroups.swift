import Basics

/// Who consumes (or produces) as a member of which group, as heartbeats tell it (protocol.md 7.9).
package struct ConsumerGroups: Sendable {
    /// A member is forgotten when silent for this long: four heartbeats, as RocketMQ does.
    package static let memberTimeout = Duration.seconds(120)

    /// One live client in one group.
    package struct Member: Hashable, Sendable {
        /// The client's own name: `ip@pid#n`.
        package var clientID: String
        /// The connection its last heartbeat came over.
        package var connection: UInt64
        /// When that was.
        package var lastHeartbeat: Instant
    }

    /// How a group consumes, according to its last heartbeat.
    struct Mode: Sendable {
        var broadcasts = false
        var pulls = false
    }

    private struct Group: Sendable {
        var mode = Mode()
        var members: [String: Member] = [:]
        var subscriptions: [String: Subscription] = [:]
    }

    private var groups: [String: Group] = [:]
    private let limits: BrokerLimits

    /// No groups yet.
    package init(limits: BrokerLimits) { self.limits = limits }

    /// Takes one group's part of a heartbeat; true when the group gained a member or its subscriptions changed.
    package mutating func heartbeat(
        group name: String, clientID: String, subscriptions: [Subscription], from connection: UInt64, now: Instant
    ) -> Bool {
        guard groups[name] != nil || groups.count < limits.groups else { return false }
        var group = groups[name] ?? Group()
        guard group.members[clientID] != nil || group.members.count < limits.membersPerGroup else { return false }
        let member = Member(clientID: clientID, connection: connection, lastHeartbeat: now)
        var changed = group.members.updateValue(member, forKey: clientID)?.connection != connection
        for subscription in subscriptions {
            let known = group.subscriptions[subscription.topic]
            // Members may disagree for a while; the newest subscription wins, as in RocketMQ.
            if let known, known.version > subscription.version { continue }
            group.subscriptions[subscription.topic] = subscription
            changed = changed || known?.expression != subscription.expression
        }
        groups[name] = group
        return changed
    }

    /// Removes one member; true when it was one.
    package mutating func unregister(group name: String, clientID: String) -> Bool {
        guard groups[name]?.members.removeValue(forKey: clientID) != nil else { return false }
        dropIfEmpty(name)
        return true
    }

    /// Removes the members whose last heartbeat came over a connection; gives the groups that lost one, sorted.
    package mutating func connectionClosed(_ connection: UInt64) -> [String] {
        removeMembers { $0.connection == connection }
    }

    /// Removes members that have been silent too long; gives the groups that lost one, sorted.
    package mutating func expire(now: Instant) -> [String] {
        removeMembers { now - $0.lastHeartbeat > ConsumerGroups.memberTimeout }
    }

    /// The live members of a group, by client id.
    package func members(of group: String) -> [Member] {
        (groups[group]?.members.values.map { $0 } ?? []).sorted { $0.clientID < $1.clientID }
    }

    func member(_ clientID: String, of group: String) -> Member? { groups[group]?.members[clientID] }

    /// The groups with a live member, in any order.
    var names: [String] { Array(groups.keys) }

    subscript(modeOf group: String) -> Mode {
        get { groups[group]?.mode ?? Mode() }
        set { groups[group]?.mode = newValue }
    }

    /// What a group subscribed of a topic; nil when no live member said so.
    package func subscription(of group: String, to topic: String) -> Subscription? {
        groups[group]?.subscriptions[topic]
    }

    /// Sorted by topic.
    func subscriptions(of group: String) -> [Subscription] {
        groups[group]?.subscriptions.values.sorted { $0.topic < $1.topic } ?? []
    }

    /// The groups that subscribe a topic, sorted.
    package func groups(subscribing topic: String) -> [String] {
        groups.filter { $0.value.subscriptions[topic] != nil }.keys.sorted()
    }

    private mutating func removeMembers(where condition: (Member) -> Bool) -> [String] {
        var changed: [String] = []
        for name in groups.keys.sorted() {
            guard let group = groups[name], group.members.values.contains(where: condition) else { continue }
            groups[name]?.members = group.members.filter { !condition($0.value) }
            dropIfEmpty(name)
            changed.append(name)
        }
        return changed
    }

    private mutating func dropIfEmpty(_ name: String) {
        if groups[name]?.members.isEmpty == true { groups[name] = nil }
    }
}

/// What a consumer group wants of one topic.
package struct Subscription: Hashable, Sendable {
    /// The topic's name.
    package var topic: String
    /// `*` or tags, as the client wrote them.
    package var expression: String
    /// `TAG` or `SQL92`.
    package var expressionType: String
    /// The client's clock when it subscribed, ms: a newer subscription replaces an older one.
    package var version: Int64

    /// A subscription by tags, or another type.
    package init(topic: String, expression: String = "*", expressionType: String = "TAG", version: Int64 = 0) {
        self.topic = topic
        self.expression = expression
        self.expressionType = expressionType
        self.version = version
    }
}
