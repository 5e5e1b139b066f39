import Basics

/// Follows each master's proof of its table (`TableProof`), and marks the group's other topics as dropped (StaleQueues.swift).
struct TableProofs {
    /// Whether a proof has an effect, as it has in modes protect and replicate.
    let isEnabled: Bool
    /// For how long a master must repeat a registration: half a heartbeat period.
    var duration = Duration.seconds(15)

    /// Call it after each accepted registration, unless it repeats one whose proof `isSettled`.
    ///
    /// - Parameter isRepetition: it is the same as the previous one, and came over the same connection.
    @inline(never)
    func advance(_ live: LiveID, isRepetition: Bool, now: Instant, _ tables: inout RouteTables) {
        // A repeated piece is recognised without being recorded, so the record does not show which one came last.
        guard tables.live[live].applied.pieces.isEmpty else { return tables.setProof(.none, of: live) }
        let since = isRepetition ? tables.live[live].proof.start ?? now : now
        guard isEnabled, tables.live[live].registered.brokerID == 0, tables.live[live].topics.mayHaveNamedAll
        else { return tables.setProof(.settled(since: since), of: live) }
        guard now - since >= duration else { return tables.setProof(.repeating(since: since), of: live) }
        tables.setProof(.settled(since: since), of: live)
        let (group, table) = (tables.live[live].key.group, tables.live[live].topics.lastNamed)
        guard tables.groups[group].topicCount > table.count + tables.groups[group].sum.dropped else { return }
        for topic in tables.topics(of: group, outside: table).sorted() { tables.markDropped(topic, in: group) }
    }

    /// The broker has sent a registration that was not applied, so its next one begins a new proof.
    static func interrupt(of replica: ReplicaIdentity, _ tables: inout RouteTables) {
        if let live = tables.live(of: replica) { tables.setProof(.none, of: live) }
    }

    /// The same for a request whose sender is known only by its connection.
    static func interrupt(on connection: UInt64, _ tables: inout RouteTables) {
        for live in tables.live.entries(on: connection) { tables.setProof(.none, of: live) }
    }
}
