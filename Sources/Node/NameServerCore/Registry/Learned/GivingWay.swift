// When a learned replica registers at this node, its learned entry "gives way" to the first-hand one. The topics may arrive in
// pieces (protocol.md 6.3) or be applied in steps, and clients must not lose any of them in between.
//
//     a registration begins    the replica is first-hand; the learned topics that it has not registered yet are still served
//     a registration ends      the learned entry is removed if all its topics are now registered
//     two periods pass         the learned entry is removed, with the topics that the replica has not registered

import Basics
import FailureDetector
import Remoting

extension BrokerRegistry {
    /// For an accepted registration: the replica's learned entry gives way, and others with its id or address are removed.
    mutating func giveWay(
        to replica: ReplicaIdentity, _ arrival: Arrival, _ directives: inout [Directive]
    ) {
        guard !learnedTable.isEmpty else { return }
        for id in learnedTable.entries(excludedBy: replica) {
            let learned = learnedTable[id]
            guard learned.identity == replica else {
                dropLearned(id, .heardFirstHand, arrival, &directives)
                continue
            }
            if learned.isGivingWay { continue }
            unwatch(id, arrival, &directives)
            learnedTable.beginGivingWay(id, end: arrival.now.advanced(byNanoseconds: limits.topicWindow), &tables)
            noteDrop(of: learned.replica, .heardFirstHand, LearnedDrop.heardFirstHand.rawValue, arrival, &directives)
            directives.append(.learnedDropped(replica, .heardFirstHand))
        }
    }

    /// Removes the replica's learned entry if this completed registration leaves no learned topic to wait for.
    mutating func endGivingWay(_ step: RegistrationUnderWay) {
        guard !learnedTable.isEmpty, let id = learnedTable.entryGivingWay(to: step.registration.request.identity) else {
            return
        }
        let group = step.registration.names.group
        if step.registration.request.brokerID == 0 { inheritPermissions(of: id, by: step) }
        let isComplete = learnedTable[id].places.allSatisfy { place in
            let topic = tables.names.topics.lookup(learnedTable.topicNames.bytes(of: place.topic))
            return topic.flatMap { tables.topics.entry(of: group, in: $0) } != nil
        }
        // With this setting a registration is the whole table, so no piece follows.
        let isWhole = properties.deleteTopicWithBrokerRegistration && step.body.mappingInfos.isEmpty
        if isComplete || isWhole || !step.standing.contributesTopics { endGivingWay(id) }
    }

    /// Removes the entry that is giving way to a replica whose first-hand entry was removed.
    mutating func endGivingWay(of replica: ReplicaIdentity) {
        if let id = learnedTable.entryGivingWay(to: replica) { endGivingWay(id) }
    }

    mutating func endGivingWay(_ id: LearnedID) { learnedTable.remove(id, &tables) }

    /// Whether a master's registration has waited in its connection while a later one, learned from a peer, replaced its entry.
    func hasLearnedLater(than registration: IncomingRegistration, _ body: RegistrationBody) -> Bool {
        let (request, arrival) = (registration.request, registration.arrival)
        guard request.brokerID == 0, !learnedTable.connections.isEmpty,
            let id = learnedTable.entry(of: request.identity),
            learnedTable.connections[id] == arrival.connection
        else { return false }
        // The timestamps show no order, because the broker's clock may have been set back.
        return body.dataVersion.counter ?? .max < learnedTable[id].replica.summary.version.counter ?? .min
    }
}
