import Basics
import Remoting

/// What an operator changes in the queues of registered brokers: 205, 216, 217 and 327 (protocol.md 2.13, 2.15, 2.16).
enum TopicEdits {
    /// 205 and 327: reports an order that `PermissionOrder` has applied to so many topics.
    static func noteOrder(
        for name: String, grants: Bool, topics: Int, _ arrival: Arrival, _ registry: inout BrokerRegistry,
        _ directives: inout [Directive]
    ) {
        guard let group = name.withBytes({ registry.knownGroup(named: $0) }) else { return }
        registry.firstHand?.markAdministered(group)
        if registry.firstHand != nil { directives.append(.firstHand(.administered)) }
        registry.events.note(
            grants ? .writePermissionAdded : .writePermissionWiped, nil,
            grants ? .permissionAdded(group: name, topics: topics) : .permissionWiped(group: name, topics: topics),
            "write permission \(grants ? "added" : "wiped") on \(topics) topics of \(name) by request", arrival,
            &directives)
    }

    /// 216: deletes a topic from all groups, or from those of one cluster.
    static func deleteTopic(
        _ name: UnsafeRawBufferPointer, in cluster: UnsafeRawBufferPointer?, _ arrival: Arrival,
        _ registry: inout BrokerRegistry, _ directives: inout [Directive]
    ) {
        registry.lapsed.deleteTopic(name) { cluster?.isSame(as: $0.cluster) ?? true }
        guard let topic = registry.tables.topic(named: name) else { return }
        var groups = registry.tables.topics[topic].entries.map(\.group)
        if let cluster {
            guard let id = registry.tables.cluster(named: cluster) else { return }
            groups.removeAll { !registry.tables.groups.isListed($0, in: id) }
        }
        guard !groups.isEmpty else { return }
        let text = registry.tables.names.topics.text(of: topic)
        registry.removals.record(text, .init(cause: .deleted, at: arrival.wallTime))
        removeQueues(of: groups, from: topic, now: arrival.now, &registry, &directives)
        registry.events.note(
            .topicDeleted, nil, .topicDeleted(topic: text, groups: groups.count, isLearned: false),
            "topic \(text) deleted from \(groups.count) broker groups by request", arrival,
            &directives)
    }

    /// Returns whether a group has queues of the topic. Throws unless its master is known not to register them.
    static func checkDeletion(
        ofQueues name: UnsafeRawBufferPointer, at group: String, in cluster: String?,
        _ registry: borrowing BrokerRegistry
    )
        throws(RequestError) -> Bool
    {
        let known = group.withBytes { registry.knownGroup(named: $0) }
        if let cluster, let own = known.map({ registry.served($0).cluster }), own != cluster {
            throw RequestError("\(group) belongs to the cluster \(own)")
        }
        let topic = registry.routedTopic(named: name)
        let isRouted = topic.map { registry.hasQueue(of: $0) { $0.group.index == known?.index } } ?? false
        guard let known, registry.hasMaster(known) else {
            guard isRouted || registry.lapsed[group].contains(where: { $0.has(topic: name) }) else { return false }
            throw RequestError("\(group) has no master, so it is unknown whether it still has the topic")
        }
        guard isRouted, let topic else { return false }
        guard registry.stale.topics(of: known, registry.tables).contains(topic) else {
            throw RequestError(
                "the master of \(group) registers the topic, or its registrations have not yet shown that it is gone")
        }
        return true
    }

    /// Deletes one group's queues of a topic. Call `checkDeletion` first.
    static func deleteQueues(
        of name: UnsafeRawBufferPointer, at group: String, _ arrival: Arrival, _ registry: inout BrokerRegistry,
        _ directives: inout [Directive]
    ) {
        registry.lapsed.deleteTopic(name) { $0.name == group }
        if let topic = registry.tables.topic(named: name),
            let id = group.withBytes({ registry.tables.group(named: $0) }),
            registry.tables.topics.entry(of: id, in: topic) != nil
        {
            removeQueues(of: [id], from: topic, now: arrival.now, &registry, &directives)
        }
        let text = String(decoding: name, as: UTF8.self)
        let event = registry.events.record(
            .topicDeleted, nil, .topicDeleted(topic: text, groups: 1, isLearned: false),
            "queues of topic \(text) deleted from \(group) by request", at: arrival.wallTime, group: group)
        directives.append(.event(event))
    }

    private static func removeQueues(
        of groups: [GroupID], from topic: TopicID, now: Instant, _ registry: inout BrokerRegistry,
        _ directives: inout [Directive]
    ) {
        let name = registry.tables.names.topics.text(of: topic)
        for group in groups {
            if let live = registry.tables.carrier(of: group) {
                registry.copies.noteDeletion(
                    of: name, at: live, until: now.advanced(byNanoseconds: registry.limits.topicWindow))
            }
            registry.tables.removeQueues(of: group, from: topic)
            registry.firstHand?.markAdministered(group)
        }
        for group in groups {
            guard let live = registry.tables.topicSource(of: group), registry.tables.removeDeletedTopics(of: live)
            else { continue }
            registry.firstHand?.recordChanged(live, registry.tables, &directives)
        }
        if registry.firstHand != nil { directives.append(.firstHand(.administered)) }
    }

    /// 217: adds a topic to the groups that the queues name.
    static func registerTopic(
        _ name: UnsafeRawBufferPointer, _ queues: [QueueData], _ arrival: Arrival, _ registry: inout BrokerRegistry,
        _ directives: inout [Directive]
    ) throws(RequestError) {
        let isNew = registry.tables.topic(named: name) == nil
        if name.count > registry.limits.topicNameBytes {
            throw RequestError(
                "a topic name of \(name.count) bytes is above the limit of \(registry.limits.topicNameBytes)")
        }
        if isNew, !registry.tables.hasRoom(forTopics: 1, limit: registry.limits.topics) {
            throw RequestError("the limit of \(registry.limits.topics) topics is reached")
        }
        let entries = knownEntries(of: queues, registry)
        // An unknown broker ends the list; a new topic is then not made at all.
        if !isNew || entries.count == queues.count { putTopic(name, entries, arrival, &registry, &directives) }
    }

    /// The entries up to the first whose broker is unknown.
    private static func knownEntries(of queues: [QueueData], _ registry: borrowing BrokerRegistry) -> [QueueEntry] {
        var entries: [QueueEntry] = []
        for queue in queues {
            guard let group = queue.brokerName.withBytes({ registry.tables.group(named: $0) }) else { break }
            entries.append(
                QueueEntry(
                    group: group, readQueues: queue.readQueueNums, writeQueues: queue.writeQueueNums,
                    permission: queue.perm, systemFlag: queue.topicSysFlag))
        }
        return entries
    }

    private static func putTopic(
        _ name: UnsafeRawBufferPointer, _ entries: [QueueEntry], _ arrival: Arrival, _ registry: inout BrokerRegistry,
        _ directives: inout [Directive]
    ) {
        var changed = 0
        for (entry, change) in zip(entries, registry.tables.putByRequest(entries, underName: name)) {
            if change != .same { changed += 1 }
            registry.firstHand?.markAdministered(entry.group)
        }
        if registry.firstHand != nil { directives.append(.firstHand(.administered)) }
        guard changed > 0 else { return }
        let text = String(decoding: name, as: UTF8.self)
        registry.events.note(
            .topicRegistered, nil, .topicAdded(topic: text, groups: changed),
            "topic \(text) added to \(changed) broker groups by request", arrival,
            &directives)
    }
}
