// DELETE_TOPIC_IN_NAMESRV (216) changes a learned entry as it changes a first-hand one. It is also remembered, because a peer may
// send the broker's registration again, and that must not undo it.

import Basics
import Remoting

extension BrokerRegistry {
    /// Deletes a topic from all learned replicas, or from those of one cluster.
    mutating func deleteLearnedTopic(
        _ name: UnsafeRawBufferPointer, in cluster: UnsafeRawBufferPointer?, _ arrival: Arrival,
        _ directives: inout [Directive]
    ) {
        let count = deleteFromLearned(name, now: arrival.now) { cluster?.elementsEqual($0.cluster.utf8) ?? true }
        guard count > 0 else { return }
        let text = String(decoding: name, as: UTF8.self)
        removals.record(text, .init(cause: .deleted, at: arrival.wallTime))
        events.note(
            .topicDeleted, nil, .topicDeleted(topic: text, groups: count, isLearned: true),
            "topic \(text) deleted from \(count) learned broker groups by request", arrival,
            &directives)
    }

    /// Deletes a topic from some learned replicas, and returns the number of their groups.
    mutating func deleteFromLearned(
        _ name: UnsafeRawBufferPointer, now: Instant, where isCovered: (ReplicaIdentity) -> Bool
    ) -> Int {
        guard !learnedTable.isEmpty, let hash = imageHash, let topic = learnedTable.topic(named: name)
        else { return 0 }
        var groups: Set<LearnedGroupID> = []
        for id in learnedTable.topics[topic.index].map(\.replica) where isCovered(learnedTable[id].identity) {
            let end = now.advanced(byNanoseconds: limits.topicWindow)
            learnedTable.deleteTopic(named: name, from: id, until: end, hash: hash, &tables)
            groups.insert(learnedTable.group(of: id))
        }
        return groups.count
    }

    /// Applies to a replica that was learned again the deletions that still hold.
    mutating func keep(_ deletions: [String: Instant], on id: LearnedID) {
        guard let hash = imageHash else { return }
        // A deletion ends once the peer lacks the topic too, so that the topic can be created again.
        for (name, end) in deletions.sorted(by: { $0.key < $1.key }) {
            name.withBytes { learnedTable.deleteTopic(named: $0, from: id, until: end, hash: hash, &tables) }
        }
    }

    /// Ends deletions that peers have had time to follow. A topic that they still report is one that its broker still has, and
    /// it returns with the broker's registration, as it does for a first-hand broker.
    mutating func endLearnedDeletions(now: Instant, _ directives: inout [Directive]) {
        for id in learnedTable.endDeletions(now: now) {
            directives.append(
                .learnedChanged(learnedTable[id].identity, learnedTable[id].replica.summary.registrationHash))
        }
    }

    /// The topics of a learned master that may contain permissions which an operator set at a peer. These last until the next
    /// DataVersion, so they must survive when the same registration is fetched without them.
    func handedOverPermissions(of new: RegistrationSummary) -> [String: ImageTopic] {
        guard new.identity.id == 0, let id = learnedTable.entry(of: new.identity),
            !learnedTable[id].replica.isAsRegistered,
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
