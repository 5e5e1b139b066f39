import Basics
import Remoting

// Tracks the topics that differ from their broker's registration because an operator changed them at this node (205, 216, 217,
// 327). Nodes compare a digest of these differences.

/// The topics that 217 has added to a group. Each holds a reference to its name.
struct AdministeredTopics {
    var added: Set<TopicID> = []
}

/// How a topic of the tables differs from what its broker registered.
private enum AdministeredKind: UInt8 {
    case deleted, changed, added
}

extension ByteWriter {
    /// Appends the length in four bytes, and then the bytes.
    mutating func append(counted bytes: UnsafeRawBufferPointer) {
        append(bigEndian: UInt32(bytes.count))
        append(bytes)
    }
}

extension FirstHandTracking {
    /// See `NameServer.administrationDigest`.
    func administrationDigest(hash: KeyedHash, _ tables: borrowing RouteTables) -> UInt64 {
        administered.keys.reduce(0) { $0 ^ administrationDigest(of: $1, hash, tables) }
    }

    private func administrationDigest(of group: GroupID, _ hash: KeyedHash, _ tables: borrowing RouteTables) -> UInt64 {
        var digest: UInt64 = 0
        var item = ByteWriter()
        forEachAdministered(of: group, tables) { topic, kind, entry in
            item.removeAll()
            item.append(counted: tables.names.groups.bytes(of: group))
            item.append(counted: tables.names.topics.bytes(of: topic))
            item.append(kind.rawValue)
            if let entry {
                for number in [entry.readQueues, entry.writeQueues, entry.permission, entry.systemFlag] {
                    item.append(bigEndian: number)
                }
            }
            digest ^= hash.hash(item.bytes)
        }
        return digest
    }

    /// Each topic of the group that differs from what was registered, in no particular order.
    private func forEachAdministered(
        of group: GroupID, _ tables: borrowing RouteTables, _ body: (TopicID, AdministeredKind, QueueEntry?) -> Void
    ) {
        guard tables.groups.exists(group) else { return }
        let contributor = tables.topicSource(of: group)
        if let contributor {
            let entry = tables.live[contributor]
            let isReadOnly = entry.registered.brokerID != 0 && entry.registered.actingMaster == true
            for (topic, value) in zip(entry.topics.ids, entry.topics.image?.values ?? []) {
                guard var present = tables.topics.entry(of: group, in: topic) else {
                    body(topic, .deleted, nil)
                    continue
                }
                present.settings.isDropped = false
                let registered = QueueEntry(
                    group: group, readQueues: value.readQueues, writeQueues: value.writeQueues,
                    permission: isReadOnly ? value.permission & ~PermissionBits.write : value.permission,
                    systemFlag: value.systemFlag)
                if present != registered { body(topic, .changed, present) }
            }
        }
        for topic in unregisteredAdditions(to: group, tables) {
            if let entry = tables.topics.entry(of: group, in: topic) { body(topic, .added, entry) }
        }
    }

    /// The topics that 217 has added to the group, and that its broker has not registered.
    func unregisteredAdditions(to group: GroupID, _ tables: borrowing RouteTables) -> Set<TopicID> {
        guard let added = administered[group]?.added, !added.isEmpty else { return [] }
        return added.subtracting(tables.topicSource(of: group).map { tables.live[$0].topics.ids } ?? [])
    }

    // MARK: Following the requests

    /// 205 or 327 changed the permissions of a group's topics, or 216 or 217 one of its topics.
    mutating func markAdministered(_ group: GroupID) {
        if administered[group] == nil { administered[group] = AdministeredTopics() }
    }

    /// 216 took the topic from the group.
    mutating func topicDeleted(_ topic: TopicID, in group: GroupID, _ tables: inout RouteTables) {
        markAdministered(group)
        if administered[group]?.added.remove(topic) != nil { tables.release(topic) }
    }

    /// 217 put the topic on the group.
    mutating func topicPut(_ topic: TopicID, in group: GroupID, _ tables: inout RouteTables) {
        markAdministered(group)
        if let contributor = tables.topicSource(of: group), tables.live[contributor].topics.ids.contains(topic) {
            return
        }
        if administered[group]?.added.insert(topic).inserted == true { tables.retain(topic) }
    }

    /// Forgets the changes of operators that a registration or the removal of a replica has undone.
    mutating func settleAdministration(of group: GroupID, _ tables: inout RouteTables, _ directives: inout [Directive])
    {
        guard let added = administered[group]?.added else { return }
        let unregistered = unregisteredAdditions(to: group, tables)
        for topic in added.sorted()
        where !unregistered.contains(topic) || tables.topics.entry(of: group, in: topic) == nil {
            administered[group]?.added.remove(topic)
            tables.release(topic)
        }
        // A changed permission may differ again later, when a topic that stayed in the tables returns to the image.
        var isClean = !tables.groups.exists(group) || !tables.hasOrder(group)
        forEachAdministered(of: group, tables) { _, _, _ in isClean = false }
        if isClean { administered[group] = nil }
        directives.append(.firstHand(.administered))
    }

    /// Calls `body` with each topic that an operator has added, changed or deleted since the replica registered it.
    func forEachChangedTopic(
        of live: LiveID, _ tables: borrowing RouteTables,
        _ body: (TopicID, _ registered: ImageTopic?, _ served: ImageTopic?) -> Void
    ) {
        let group = tables.live[live].key.group
        guard let administered = administered[group], tables.groups.exists(group),
            tables.topicSource(of: group) == live
        else { return }
        let (record, hasOrder) = (tables.live[live].topics, tables.hasOrder(group))
        record.forEachInImage { id, registered in
            guard let present = tables.topics.entry(of: group, in: id) else { return body(id, registered, nil) }
            var topic = registered
            (topic.readQueues, topic.writeQueues) = (present.readQueues, present.writeQueues)
            if hasOrder { topic.permission = present.permission }
            if topic != registered { body(id, registered, topic) }
        }
        guard record.ids.count + administered.added.count <= ImageLimits.topics else { return }
        for id in unregisteredAdditions(to: group, tables).sorted() {
            guard let entry = tables.topics.entry(of: group, in: id),
                ImageLimits.nameBytes.contains(tables.names.topics.bytes(of: id).count)
            else { continue }
            body(
                id, nil,
                ImageTopic(
                    readQueues: entry.readQueues, writeQueues: entry.writeQueues, permission: entry.permission,
                    systemFlag: entry.systemFlag))
        }
    }
}
