// How learned replicas leave the registry.
//
//     the failure detector   ends one whose lease has ended or was withdrawn, or that is dead (Detection.swift)
//     a registration         of the same replica, or with its id or address, replaces it (GivingWay.swift)
//     104                    removes it, even if the replica never registered here
//
// Each removal is reported to gossip, which keeps evidence only for the replicas that are here.

import Basics
import FailureDetector

extension BrokerRegistry {
    /// Takes the state that gossip's evidence gives a learned replica.
    mutating func setState(
        _ state: LearnedState, ofLearned replica: ReplicaIdentity, _ arrival: Arrival, _ directives: inout [Directive]
    ) {
        guard let id = learnedTable.entry(of: replica) else { return }
        guard admits(cluster: replica.cluster) || state.leaseEnd <= learnedTable[id].replica.usableUntil else { return }
        learnedTable.setLease(state, of: id)
        reportLease(of: id, arrival, &directives)
    }

    mutating func reportLease(of id: LearnedID, _ arrival: Arrival, _ directives: inout [Directive]) {
        let replica = learnedTable[id].replica
        let lease = BrokerEvent.lease(until: replica.usableUntil, timeout: .milliseconds(replica.summary.timeoutMillis))
        detect(.broker(.learned(id), lease), arrival, &directives)
    }

    /// Removes a learned replica that the failure detector has found expired.
    mutating func expire(learned id: LearnedID, _ arrival: Arrival, _ directives: inout [Directive]) {
        var drop = LearnedDrop.evidenceRanOut
        if case .withdrawn(let hasUnregistered) = learnedTable[id].replica.state {
            drop = hasUnregistered ? .unregisteredAtPeer : .withdrawn
        }
        dropLearned(id, drop, arrival, &directives)
    }

    /// Removes a learned replica that has unregistered here. It is matched by address, as a first-hand one is (protocol.md 2.9).
    mutating func forgetUnregistered(
        _ replica: ReplicaIdentity, _ arrival: Arrival, _ directives: inout [Directive]
    ) {
        guard !learnedTable.isEmpty, let id = learnedTable.entry(name: replica.name, address: replica.address) else {
            return
        }
        dropLearned(id, .unregistered, arrival, &directives)
    }

    mutating func dropLearned(
        _ id: LearnedID, _ drop: LearnedDrop, _ arrival: Arrival, _ directives: inout [Directive]
    ) {
        // The removal of such an entry was reported when it began to give way.
        if learnedTable[id].isGivingWay { return endGivingWay(id) }
        unwatch(id, arrival, &directives)
        // The copy that outranks it brings the group's topics itself.
        if drop != .outranked { leaveTopics(of: id) }
        recordRemovals(ofLearned: id, at: arrival.wallTime)
        let replica = learnedTable.remove(id, &tables)
        if drop == .dead || drop == .evidenceRanOut { events.lost.add(replica.summary.identity, at: arrival.wallTime) }
        report(drop, of: replica, arrival, &directives)
    }

    /// Logs that the replica is no longer learned, and reports it to gossip.
    mutating func report(
        _ drop: LearnedDrop, of replica: LearnedReplica, _ arrival: Arrival, _ directives: inout [Directive]
    ) {
        let identity = replica.summary.identity
        let facts: EventFacts =
            switch drop {
            case .heardFirstHand: .learnedRegistered(origin: replica.origin)
            case .evidenceRanOut, .withdrawn, .unregisteredAtPeer: .learnedExpired(origin: replica.origin)
            case .dead: .learnedDead(origin: replica.origin)
            case .unregistered: .learnedUnregistered(origin: replica.origin)
            case .outranked: .learnedReplaced(origin: replica.origin)
            }
        let outcome = drop == .heardFirstHand ? "now registers with this node" : "is no longer served: \(drop.rawValue)"
        events.note(
            .learnedDropped, identity, facts, "\(identity.label), learned from \(replica.origin), \(outcome)", arrival,
            &directives)
        directives.append(.learnedDropped(identity, drop))
    }

    /// Records why the topics that only this learned replica has disappear. Call it before the replica is removed.
    private mutating func recordRemovals(ofLearned id: LearnedID, at wallTime: WallTime) {
        let broker = learnedTable[id].identity
        let removal = TopicRemovals.Removal(
            cause: .brokerLeft, broker: broker.name, at: wallTime, address: broker.address)
        for place in learnedTable[id].places.prefix(TopicRemovals.limit)
        where learnedTable.topics[place.topic.index].count == 1 {
            removals.record(learnedTable.topicNames.text(of: place.topic), removal)
        }
    }
}
