// An operator's wipe (205) or grant (327) of a group's write permission (protocol.md 2.13).
//
// As with RocketMQ, the order changes the permission of the topics that the group has at that moment, and a topic gets its broker's
// value back with the next DataVersion that names it. The record says where the order is still in force.

import Basics
import Remoting

/// The last order for one broker group.
struct PermissionOrder {
    fileprivate var grants: Bool
    /// The first-hand topics that have not been registered since. Nil once a new DataVersion has named all topics of the group, or
    /// the group has left.
    fileprivate var topics: Set<TopicID>?
    /// The `topics` with which a lapsed broker returns.
    fileprivate var lapsed: [ReplicaIdentity: Set<TopicID>] = [:]
    /// The learned replicas that it applies to, each as long as it has this DataVersion.
    fileprivate var learned: [ReplicaIdentity: RegistrationVersion] = [:]
    /// The sum of the orders for those replicas; nil if the order was given at a peer, whose copy already shows it.
    fileprivate var change: Change?

    /// Ends the order for the first-hand topics.
    mutating func end() { topics = nil }

    fileprivate enum Change {
        case wipe, grant, grantThenWipe

        /// A grant clears the inherit bit, as in RocketMQ.
        func applied(to permission: Int32) -> Int32 {
            switch self {
            case .wipe: permission & ~PermissionBits.write
            case .grant: PermissionBits.read | PermissionBits.write
            case .grantThenWipe: PermissionBits.read
            }
        }
    }
}

extension RouteTables {
    /// Whether an order keeps a registration under a known DataVersion from changing the group's permissions.
    func hasOrder(_ group: GroupID) -> Bool { !orders.isEmpty && orders[names.groups.text(of: group)]?.topics != nil }
}

extension BrokerRegistry {
    /// Records an order, and applies it to the group's first-hand, learned and lapsed brokers. Returns the number of topics.
    mutating func setWritePermission(
        of name: String, grants: Bool, _ arrival: Arrival, _ directives: inout [Directive]
    ) -> Int {
        forgetEndedOrders()
        let change: PermissionOrder.Change = grants ? .grant : .wipe
        let wasGranted = tables.orders[name].map { !$0.learned.isEmpty && $0.change ?? .wipe != .wipe } ?? false
        var order = PermissionOrder(grants: grants, change: wasGranted && !grants ? .grantThenWipe : change)
        defer { tables.setOrder(order, of: name) }
        lapsed.changePermissions(of: name, change.applied)
        for broker in lapsed[name] { order.lapsed[broker.request.identity] = Set(broker.topics.ids) }
        guard let group = name.withBytes({ knownGroup(named: $0) }) else { return 0 }
        var count = 0
        for id in group.learned.map({ learnedTable.groups[$0.index].slots.map(\.replica) }) ?? [] {
            order.learned[learnedTable[id].identity] = learnedTable[id].replica.summary.version
            apply(change, to: id)
            count = max(count, learnedTable[id].places.count)
        }
        if let id = group.firstHand {
            count = max(count, tables.changePermissions(of: id, change.applied))
            order.topics = Set(tables.topics(of: id))
            firstHand?.markAdministered(id)
            if firstHand != nil { directives.append(.firstHand(.administered)) }
        }
        events.note(
            grants ? .writePermissionAdded : .writePermissionWiped, nil,
            grants
                ? .permissionAdded(group: name, topics: count)
                : .permissionWiped(group: name, topics: count),
            "write permission \(grants ? "added" : "wiped") on \(count) topics of \(name) by request", arrival,
            &directives)
        return count
    }

    private mutating func apply(_ change: PermissionOrder.Change?, to id: LearnedID) {
        guard let change, let hash = imageHash else { return }
        learnedTable.changePermissions(of: id, hash: hash, &tables) { change.applied(to: $1.permission) }
    }

    /// Changes the order for a broker name, if there is one.
    private mutating func editOrder(of name: String, _ edit: (inout PermissionOrder) -> Void) {
        guard var order = tables.orders[name] else { return }
        edit(&order)
        tables.setOrder(order, of: name)
    }

    // MARK: What continues or ends an order

    /// Call it when the topics of a registration have entered the tables.
    mutating func updateOrder(after step: RegistrationUnderWay) {
        let group = step.registration.names.group
        guard step.isNewVersion, step.standing.contributesTopics, tables.hasOrder(group) else { return }
        let namesAll = step.body.topicCount >= tables.groups[group].topicCount
        editOrder(of: step.registration.request.name) { order in
            if namesAll { order.end() } else { order.topics?.subtract(step.topics.compactMap { $0 }) }
        }
    }

    /// Call it when a replica was learned, for the first time or again.
    mutating func updateOrder(ofLearned id: LearnedID, _ new: LearnedReplica, isAgain: Bool) {
        let (identity, version) = (new.summary.identity, new.summary.version)
        // A handover brings the permissions of its source, so it replaces an order of another peer.
        if let order = tables.orders[identity.name], isAgain, order.learned[identity] == version,
            order.change != nil || new.isAsRegistered
        {
            return apply(order.change, to: id)
        }
        endOrder(ofLearned: identity)
        guard new.isWiped, tables.orders[identity.name]?.grants != true else { return }
        var order = tables.orders[identity.name] ?? PermissionOrder(grants: false)
        order.learned[identity] = version
        tables.setOrder(order, of: identity.name)
    }

    /// Ends the order for a learned replica. A registration after a closed connection does that, as for a first-hand one.
    mutating func endOrder(ofLearned broker: ReplicaIdentity) {
        editOrder(of: broker.name) { $0.learned[broker] = nil }
    }

    mutating func suspendOrder(ofLapsed broker: ReplicaIdentity) {
        editOrder(of: broker.name) { $0.lapsed[broker] = $0.topics }
    }

    mutating func resumeOrder(ofLapsed broker: ReplicaIdentity) {
        editOrder(of: broker.name) { $0.topics = $0.lapsed[broker] ?? $0.topics }
    }

    /// A learned master that registers here under the same DataVersion keeps the permissions that an operator has set, as it would
    /// if this node had not restarted. The handed-over permissions also show the order.
    mutating func inheritChanges(of id: LearnedID, by live: LiveID) {
        let (group, identity) = (tables.live[live].key.group, learnedTable[id].identity)
        var order = tables.orders[identity.name] ?? PermissionOrder(grants: true)
        // A DataVersion can go back when a broker restarts, so an equal one alone does not show an order.
        guard !learnedTable[id].replica.isAsRegistered || order.learned[identity] != nil && order.change != nil,
            learnedTable[id].replica.summary.version == RegistrationVersion(tables.live[live].applied.dataVersion)
        else { return }
        var inherited: Set<TopicID> = []
        for place in learnedTable[id].places where !learnedTable[place].topic.marks.isExtra {
            let queues = learnedTable[place].settings
            guard let topic = tables.names.topics.lookup(learnedTable.topicNames.bytes(of: place.topic)),
                var entry = tables.topics.entry(of: group, in: topic), entry.permission != queues.permission,
                (entry.readQueues, entry.writeQueues) == (queues.readQueues, queues.writeQueues)
            else { continue }
            entry.permission = queues.permission
            if entry.permission & PermissionBits.write == 0 { order.grants = false }
            tables.put(entry, in: topic)
            inherited.insert(topic)
        }
        guard !inherited.isEmpty else { return }
        order.topics = inherited.union(order.topics ?? [])
        tables.setOrder(order, of: identity.name)
        firstHand?.markAdministered(group)
    }

    /// Removes the records whose brokers have all left, or have registered since.
    mutating func forgetEndedOrders() {
        for (name, var order) in tables.orders {
            order.learned = order.learned.filter { learnedTable.anyEntry(of: $0.key) != nil }
            order.lapsed = order.lapsed.filter { entry in lapsed[name].contains { $0.request.identity == entry.key } }
            tables.setOrder(
                order.topics == nil && order.learned.isEmpty && order.lapsed.isEmpty ? nil : order, of: name)
        }
    }

    // MARK: Reading

    /// Whether a wipe is in force for the topic, or without a topic for any that the group's master registers.
    func isWiped(_ name: String, topic: ShownTopic? = nil) -> Bool {
        guard let order = tables.orders[name], !order.grants, let group = name.withBytes({ knownGroup(named: $0) })
        else { return false }
        if let id = contributor(to: group), !learnedTable[id].isGivingWay {
            if order.learned[learnedTable[id].identity] != nil { return true }
            if isMasterLearned(group) { return false }
        }
        guard let topics = order.topics, let id = group.firstHand else { return false }
        if let topic { return topic.firstHand.map(topics.contains) == true }
        let unregistered = unregisteredTopics(of: group)
        return topics.contains {
            tables.topics.entry(of: id, in: $0)?.settings.isWritable == false && !unregistered.contains($0)
        }
    }

    /// The groups with a wipe in force, sorted.
    var wipedBrokers: [String] { tables.orders.keys.filter { isWiped($0) }.sorted() }
}

extension RegistrationVersion {
    init(_ version: DataVersion) {
        self.init(stateVersion: version.stateVersion, timestamp: version.timestamp, counter: version.counter)
    }
}
