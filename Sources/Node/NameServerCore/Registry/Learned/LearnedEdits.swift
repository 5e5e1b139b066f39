// Requests that change a learned broker: DELETE_TOPIC_IN_NAMESRV (216) and the write permission (205, 327).
//
// They change the learned entry as they change a first-hand one. They are also remembered, because a peer may send the broker's
// registration again, and that must not undo them.

import Basics
import Remoting

/// What requests at this node have changed of one learned replica.
struct LearnedEdits {
    /// The sum of all changes of the write permission.
    struct Permission {
        /// The DataVersion that they were made under. The next one brings its own permissions.
        var version: RegistrationVersion
        private var kept: Int32 = ~0
        private var added: Int32 = 0

        init(version: RegistrationVersion) { self.version = version }

        mutating func set(grants: Bool) {
            let readAndWrite = PermissionBits.read | PermissionBits.write
            (kept, added) = grants ? (0, readAndWrite) : (kept & ~PermissionBits.write, added & ~PermissionBits.write)
        }

        func applied(to permission: Int32) -> Int32 { permission & kept | added }
    }

    /// Deleted topics, each with the time until which a peer may still report it although the broker no longer names it.
    var deleted: [String: Instant] = [:]
    var permission: Permission?
}

extension BrokerRegistry {
    /// Deletes a topic from all learned replicas, or from those of one cluster.
    mutating func deleteLearnedTopic(
        _ name: UnsafeRawBufferPointer, in cluster: UnsafeRawBufferPointer?, _ arrival: Arrival,
        _ directives: inout [Directive]
    ) {
        guard !learnedTable.isEmpty, let hash = imageHash, let topic = learnedTable.topic(named: name)
        else { return }
        let text = String(decoding: name, as: UTF8.self)
        var groups: Set<LearnedGroupID> = []
        for id in learnedTable.topics[topic.index].map(\.replica)
        where cluster?.elementsEqual(learnedTable[id].identity.cluster.utf8) ?? true {
            var edits = learnedTable[id].edits
            edits.deleted[text] = arrival.now.advanced(byNanoseconds: limits.topicWindow)
            learnedTable.setEdits(edits, of: id)
            if learnedTable.removeTopic(named: name, from: id, hash: hash) { groups.insert(learnedTable.group(of: id)) }
        }
        guard !groups.isEmpty else { return }
        removals.record(text, .init(cause: .deleted, at: arrival.wallTime))
        for group in groups.sorted() { stamp(group: learnedTable.groupNames.text(of: group)) }
        events.note(
            .topicDeleted, nil, .topicDeleted(topic: text, groups: groups.count, isLearned: true),
            "topic \(text) deleted from \(groups.count) learned broker groups by request", arrival,
            &directives)
    }

    /// Wipes or grants the write permission of a group's learned replicas. Returns how many topics the largest one has.
    mutating func setLearnedPermission(of group: LearnedGroupID, grants: Bool) -> Int {
        guard let hash = imageHash else { return 0 }
        var count = 0
        for id in learnedTable.groups[group.index].slots.map(\.replica) {
            var edits = learnedTable[id].edits
            var permission = edits.permission ?? .init(version: learnedTable[id].replica.summary.version)
            permission.set(grants: grants)
            edits.permission = permission
            learnedTable.setEdits(edits, of: id)
            learnedTable.changePermissions(of: id, hash: hash) { permission.applied(to: $1.permission) }
            count = max(count, learnedTable[id].places.count)
        }
        stamp(group: learnedTable.groupNames.text(of: group))
        return count
    }

    /// Applies to a replica that was learned again the edits that still hold.
    mutating func keep(_ earlier: LearnedEdits, on id: LearnedID) {
        guard let hash = imageHash else { return }
        var edits = LearnedEdits()
        // A deletion ends once the peer lacks the topic too, so that the topic can be created again.
        for (name, end) in earlier.deleted.sorted(by: { $0.key < $1.key })
        where name.withBytes({ learnedTable.removeTopic(named: $0, from: id, hash: hash) }) {
            edits.deleted[name] = end
        }
        if let permission = earlier.permission, permission.version == learnedTable[id].replica.summary.version {
            edits.permission = permission
            learnedTable.changePermissions(of: id, hash: hash) { permission.applied(to: $1.permission) }
        }
        learnedTable.setEdits(edits, of: id)
    }

    /// Ends deletions that peers have had time to follow. A topic that they still report is one that its broker still has, and
    /// it returns with the broker's registration, as it does for a first-hand broker.
    mutating func endLearnedDeletions(now: Instant, _ directives: inout [Directive]) {
        for index in learnedTable.entries.indices {
            guard var edits = learnedTable.entries[index]?.edits, edits.deleted.values.contains(where: { $0 < now })
            else {
                continue
            }
            let id = LearnedID(number: UInt32(index))
            edits.deleted = edits.deleted.filter { $0.value >= now }
            learnedTable.setEdits(edits, of: id)
            directives.append(
                .learnedChanged(learnedTable[id].identity, learnedTable[id].replica.summary.registrationHash))
        }
    }

    /// The topics of a learned entry that may contain permissions which an operator set at a peer. These last until the next
    /// DataVersion, so they must survive when the same registration is fetched without them.
    func handedOverPermissions(of new: RegistrationSummary) -> [String: ImageTopic] {
        guard let id = learnedTable.entry(of: new.identity), !learnedTable[id].replica.isAsRegistered,
            learnedTable[id].replica.summary.version == new.version
        else { return [:] }
        var topics: [String: ImageTopic] = [:]
        for place in learnedTable[id].places {
            topics[learnedTable.topicNames.text(of: place.topic)] =
                learnedTable.topics[place.topic.index][Int(place.position)].topic
        }
        return topics
    }
}
