// What operators change in the topics of registered brokers: 216 and 217 (protocol.md 2.15, 2.16).

import Basics
import Remoting

extension BrokerRegistry {
    /// 216: deletes a topic from all groups, or from those of one cluster.
    mutating func deleteTopic(
        _ name: UnsafeRawBufferPointer, in cluster: UnsafeRawBufferPointer?, _ arrival: Arrival,
        _ directives: inout [Directive]
    ) {
        lapsed.deleteTopic(name) { cluster?.isSame(as: $0.cluster) ?? true }
        deleteLearnedTopic(name, in: cluster, arrival, &directives)
        guard let topic = tables.topic(named: name) else { return }
        var groups = tables.topics[topic].entries.map(\.group)
        if let cluster {
            guard let id = tables.cluster(named: cluster) else { return }
            groups.removeAll { !tables.groups.isListed($0, in: id) }
        }
        guard !groups.isEmpty else { return }
        let text = tables.names.topics.text(of: topic)
        removals.record(text, .init(cause: .deleted, at: arrival.wallTime))
        removeQueues(of: groups, from: topic, &directives)
        events.note(
            .topicDeleted, nil, .topicDeleted(topic: text, groups: groups.count, isLearned: false),
            "topic \(text) deleted from \(groups.count) broker groups by request", arrival,
            &directives)
    }

    /// Returns whether a group has queues of the topic. Throws unless its master is known not to register them.
    func checkDeletion(ofQueues name: UnsafeRawBufferPointer, at group: String, in cluster: String?)
        throws(RequestError) -> Bool
    {
        let known = group.withBytes { knownGroup(named: $0) }
        if let cluster, let own = known.map({ served($0).cluster }), own != cluster {
            throw RequestError("\(group) belongs to the cluster \(own)")
        }
        let topic = routedTopic(named: name)
        let isRouted = topic.map { hasQueue(of: $0) { $0.group.index == known?.index } } ?? false
        guard let known, hasMaster(known) else {
            guard isRouted || lapsed[group].contains(where: { $0.has(topic: name) }) else { return false }
            throw RequestError("\(group) has no master, so it is unknown whether it still has the topic")
        }
        guard isRouted, let topic else { return false }
        guard ClientGroup(known, view: nil, self).isUnregistered(topic, self) else {
            throw RequestError(
                "the master of \(group) registers the topic, or its registrations have not yet shown that it is gone")
        }
        return true
    }

    /// Deletes one group's queues of a topic. Call `checkDeletion` first.
    mutating func deleteQueues(
        of name: UnsafeRawBufferPointer, at group: String, _ arrival: Arrival, _ directives: inout [Directive]
    ) {
        lapsed.deleteTopic(name) { $0.name == group }
        _ = deleteFromLearned(name, now: arrival.now) { $0.name == group }
        var isLearned = true
        if let topic = tables.topic(named: name), let id = group.withBytes({ tables.group(named: $0) }),
            tables.topics.entry(of: id, in: topic) != nil
        {
            removeQueues(of: [id], from: topic, &directives)
            isLearned = false
        }
        let text = String(decoding: name, as: UTF8.self)
        let event = events.record(
            .topicDeleted, nil, .topicDeleted(topic: text, groups: 1, isLearned: isLearned),
            "queues of topic \(text) deleted from \(group) by request", at: arrival.wallTime, group: group)
        directives.append(.event(event))
    }

    private mutating func removeQueues(of groups: [GroupID], from topic: TopicID, _ directives: inout [Directive]) {
        for group in groups {
            tables.removeQueues(of: group, from: topic)
            firstHand?.topicDeleted(topic, in: group, &tables)
        }
        for group in groups {
            guard let live = tables.topicSource(of: group), tables.removeDeletedTopics(of: live) else { continue }
            firstHand?.recount(live, tables)
            firstHand?.report(live, tables, &directives)
        }
        if firstHand != nil { directives.append(.firstHand(.administered)) }
    }

    /// 217: adds a topic to the groups that the queues name.
    mutating func registerTopic(
        _ name: UnsafeRawBufferPointer, _ queues: [QueueData], _ arrival: Arrival, _ directives: inout [Directive]
    ) throws(RequestError) {
        let isNew = tables.topic(named: name) == nil
        if name.count > limits.topicNameBytes {
            throw RequestError(
                "a topic name of \(name.count) bytes is above the limit of \(limits.topicNameBytes)")
        }
        if isNew, !tables.hasRoom(forTopics: 1, limit: limits.topics) {
            throw RequestError("the limit of \(limits.topics) topics is reached")
        }
        let entries = knownEntries(of: queues)
        for queue in queues { putLearnedTopic(name, queue) }
        // An unknown broker ends the list; a new topic is then not made at all.
        if !isNew || entries.count == queues.count { putTopic(name, entries, arrival, &directives) }
    }

    /// The entries up to the first whose broker is unknown.
    private func knownEntries(of queues: [QueueData]) -> [QueueEntry] {
        var entries: [QueueEntry] = []
        for queue in queues {
            guard let group = queue.brokerName.withBytes({ tables.group(named: $0) }) else { break }
            entries.append(
                QueueEntry(
                    group: group, readQueues: queue.readQueueNums, writeQueues: queue.writeQueueNums,
                    permission: queue.perm, systemFlag: queue.topicSysFlag))
        }
        return entries
    }

    private mutating func putTopic(
        _ name: UnsafeRawBufferPointer, _ entries: [QueueEntry], _ arrival: Arrival, _ directives: inout [Directive]
    ) {
        var changed = 0
        for (entry, (topic, change)) in zip(entries, tables.putByRequest(entries, underName: name)) {
            if change != .same { changed += 1 }
            firstHand?.topicPut(topic, in: entry.group, &tables)
        }
        if firstHand != nil { directives.append(.firstHand(.administered)) }
        guard changed > 0 else { return }
        let text = String(decoding: name, as: UTF8.self)
        events.note(
            .topicRegistered, nil, .topicAdded(topic: text, groups: changed),
            "topic \(text) added to \(changed) broker groups by request", arrival,
            &directives)
    }
}
