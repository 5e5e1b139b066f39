import Basics

/// A replica that left: by request (a tombstone), or because it fell silent here (a floor).
struct Departed {
    /// When, on this node's clock.
    var event: AgeBound
    /// Nothing older than this is usable anyway.
    var keptUntil: Instant
}

/// An unregistration at this node, which it reports to its peers.
struct OwnUnregistration {
    let sequence: UInt64
    let replica: UInt64
    let receivedAt: Instant
    let timeout: Duration
}

/// Which evidence comes too late: tombstones of unregistered replicas and floors of evicted ones.
///
/// Kept for two timeouts (tombstones) or one (floors). That is sufficient, not a guess: evidence older than one timeout
/// is unusable by itself.
struct DepartureTable {
    private(set) var tombstones: [UInt64: Departed] = [:]
    private(set) var floors: [UInt64: Departed] = [:]
    /// What this node heard itself, in the order of the sequence: only that is told on (rule R1).
    private var own: [OwnUnregistration] = []
    private var lastSequence: UInt64 = 0

    /// What a bare heartbeat may still overtake its own broker's goodbye by.
    static let heartbeatSlack: Duration = .seconds(3)

    /// The replica has unregistered at this node.
    mutating func unregistered(_ replica: UInt64, timeout: Duration, at now: Instant) {
        lastSequence += 1
        if own.count >= GossipLimits.departures { own.removeFirst(own.count / 2) }
        own.append(OwnUnregistration(sequence: lastSequence, replica: replica, receivedAt: now, timeout: timeout))
        Self.put(
            Departed(event: AgeBound(heardAt: now), keptUntil: now + Self.retention(timeout)), replica, in: &tombstones)
    }

    /// A peer reports that the replica unregistered there at least `age` ago. Needs no round trip: only how new it can be
    /// matters, and the longer it travelled the older it is.
    mutating func unregisteredAtPeer(_ replica: UInt64, age: Duration, timeout: Duration, at now: Instant) -> Bool {
        guard let event = AgeBound(age: age, roundTrip: .zero, receivedAt: now) else { return false }
        if let known = tombstones[replica], known.event.latest >= event.latest { return false }
        // Half of the room is this node's own, whatever peers tell.
        guard tombstones[replica] != nil || tombstones.count < GossipLimits.departures / 2 else { return false }
        Self.put(Departed(event: event, keptUntil: now + Self.retention(timeout)), replica, in: &tombstones)
        return true
    }

    /// The replica was evicted or superseded here, and only a heartbeat after `event` brings it back. A floor only rises.
    mutating func evicted(_ replica: UInt64, event: AgeBound, timeout: Duration, at now: Instant) {
        var event = event
        if let floor = floors[replica] { event.merge(floor.event) }
        Self.put(Departed(event: event, keptUntil: now + timeout), replica, in: &floors)
    }

    /// Whether the replica is known to have gone after this sign of life, or may have.
    func covers(_ life: AgeBound, of replica: UInt64) -> Bool {
        guard let tombstone = tombstones[replica] else { return false }
        return life.earliest <= tombstone.event.latest + Self.heartbeatSlack
    }

    /// Whether this sign of life is not surely newer than what the eviction already knew.
    func isBelowFloor(_ life: AgeBound, of replica: UInt64) -> Bool {
        floors[replica].map { life.earliest <= $0.event.latest } ?? false
    }

    /// It registered here at this instant: what was before does not matter any more.
    mutating func returned(_ replica: UInt64, at instant: Instant) {
        if let tombstone = tombstones[replica], tombstone.event.latest <= instant { tombstones[replica] = nil }
        if let floor = floors[replica], floor.event.latest <= instant { floors[replica] = nil }
    }

    mutating func prune(at now: Instant) {
        for (replica, entry) in tombstones where entry.keptUntil < now {
            tombstones[replica] = nil
        }
        for (replica, entry) in floors where entry.keptUntil < now { floors[replica] = nil }
        own.removeAll { $0.receivedAt + $0.timeout * 2 < now }
    }

    /// Gives replicas their new hashes, and forgets those that have none.
    mutating func rename(_ hashes: [UInt64: UInt64]) {
        (tombstones, floors) = (tombstones.renamed(hashes), floors.renamed(hashes))
        own = own.compactMap { old in
            hashes[old.replica].map {
                OwnUnregistration(sequence: old.sequence, replica: $0, receivedAt: old.receivedAt, timeout: old.timeout)
            }
        }
    }

    /// This node's own goodbyes above a sequence number that still hold, the oldest ones first.
    func own(after sequence: UInt64, atMost limit: Int = .max) -> [OwnUnregistration] {
        var first = own.count
        while first > 0, own[first - 1].sequence > sequence { first -= 1 }
        return Array(own[first...].lazy.filter { tombstones[$0.replica] != nil }.prefix(limit))
    }

    /// For how long a goodbye is remembered.
    private static func retention(_ timeout: Duration) -> Duration { timeout * 2 }

    /// Static, because a method would hold a second reference to the table, and each insertion would copy it.
    private static func put(_ entry: Departed, _ replica: UInt64, in table: inout [UInt64: Departed]) {
        guard table[replica] != nil || table.count < GossipLimits.departures else { return }
        // Who tells of it later may not know the replica's timeout any more.
        table[replica] = Departed(
            event: entry.event, keptUntil: max(entry.keptUntil, table[replica]?.keptUntil ?? .zero))
    }

    /// Whether the replica has a tombstone or a floor.
    func remembers(_ replica: UInt64) -> Bool { tombstones[replica] != nil || floors[replica] != nil }
}
