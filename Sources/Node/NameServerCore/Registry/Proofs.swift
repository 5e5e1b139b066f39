// Follows each master's proof of its table (`TableProof`), and marks the group's other topics as dropped (Leftovers.swift).

import Basics
import FailureDetector

extension BrokerRegistry {
    /// Call it after each accepted registration, unless it repeats one whose proof `isSettled`.
    ///
    /// - Parameter isRepetition: it is the same as the previous one, and came over the same connection.
    @inline(never)
    mutating func advanceProof(of live: LiveID, isRepetition: Bool, now: Instant) {
        // A repeated piece is recognised without being recorded, so the record does not show which one came last.
        guard tables.live[live].applied.pieces.isEmpty else { return tables.setProof(.none, of: live) }
        let since = isRepetition ? tables.live[live].proof.start ?? now : now
        guard detector.policy == .protect, tables.live[live].registered.brokerID == 0,
            tables.live[live].topics.mayHaveNamedAll
        else { return tables.setProof(.settled(since: since), of: live) }
        guard now - since >= proofDuration else { return tables.setProof(.repeating(since: since), of: live) }
        tables.setProof(.settled(since: since), of: live)
        if !learnedTable.isEmpty { endGivingWay(of: tables.identity(of: live)) }
        let (group, table) = (tables.live[live].key.group, tables.live[live].topics.lastNamed)
        guard tables.groups[group].topicCount > table.count + tables.groups[group].sum.dropped else { return }
        for topic in topics(of: group, outside: table).sorted() { tables.markDropped(topic, in: group) }
    }

    /// The broker has sent a registration that was not applied, so its next one begins a new proof.
    mutating func interruptProof(of replica: ReplicaIdentity) {
        if let live = tables.live(of: replica) { tables.setProof(.none, of: live) }
    }

    /// The same for a request whose sender is known only by its connection.
    mutating func interruptProofs(on connection: UInt64) {
        for live in tables.live.entries(on: connection) { tables.setProof(.none, of: live) }
    }
}
