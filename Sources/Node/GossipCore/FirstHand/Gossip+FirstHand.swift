import Basics

// What happens in this node's own tables: replicas register, fall silent, and leave.

extension Gossip {
    /// How long the heartbeat may take that a peer's open connection promises: a sixth over the usual interval (35 s of 30), and at least
    /// until an exchange has told of it. Registrations of changes make the interval look shorter than it is, so it counts as a quarter of
    /// the timeout at least.
    private func heartbeatPatience(_ hearing: Hearing) -> Duration {
        max(max(hearing.interval, hearing.timeout / 4) * 7 / 6, hearing.interval + settings.period * 2)
    }

    /// The tables changed, by what this node heard itself.
    public mutating func changed(
        _ change: FirstHandChange, tables: borrowing some FirstHandTables & ~Copyable, now: Instant, wallTime: WallTime
    ) {
        switch change {
        case .registered(let replica): registered(replica, tables: tables, now: now)
        case .closed(let replica): connectionClosed(replica, tables: tables, now: now)
        case .removed(let replica, let identity, let cause):
            removed(replica, cause, now: now)
            replicaLeft(broker: identity.name, tables: tables)
        case .saidGoodbye(let identity): saidGoodbye(identity, now: now)
        case .administered:
            keyValueDigest = tables.keyValueDigest(hash: settings.hash)
            administrationDigest = tables.administrationDigest(hash: settings.hash)
        case .wrote(let write): wrote(write, wallTime: stamping(readAt: now, wallTime))
        }
    }

    /// A replica registered: it is new here, or something of its registration has changed; or topics left its image, which is
    /// no sign of life.
    private mutating func registered(
        _ replica: ReplicaToken, tables: borrowing some FirstHandTables & ~Copyable, now: Instant
    ) {
        guard let summary = tables.summary(of: replica), let hearing = tables.hearing(of: replica),
            summary.isCarriable
        else {
            if let old = own[replica] { forget(old, now: now) }
            return
        }
        if let old = own[replica], old.hash != settings.hash.replica(summary.identity) {
            if held.contains(replica.number) { outbox.append(.release(replica)) }
            forget(old, now: now)
        }
        let old = own[replica]
        own.set(replica, summary)
        guard let entry = own[replica] else { return }
        if hearing.isConnected { closing[entry.hash] = nil }
        departures.returned(entry.hash, at: hearing.registeredAt)
        learned[entry.hash] = nil
        if old == nil {
            lastNewReplica = now
            // What was said of it while it was known by hearsay only.
            absences[entry.hash] = nil
        }
        // Heard just now, it needs no hold; one of which only the image has changed needs it as before.
        reconsider(entry, hearing, now: now)
    }

    /// The connection of its last registration closed; its removal was put off so that the peers can be asked.
    private mutating func connectionClosed(
        _ replica: ReplicaToken, tables: borrowing some FirstHandTables & ~Copyable, now: Instant
    ) {
        guard settings.mode >= .protect, let entry = own[replica], let hearing = tables.hearing(of: replica) else {
            return outbox.append(.release(replica))
        }
        if held.contains(replica.number), hearing.lastHeard + hearing.timeout <= now {
            // On a connection that was silent for longer than that, the end tells nothing new (mostly this node itself gives it
            // up as idle): what peers hear still counts. They are asked at once whether they, too, saw it close.
            for peer in peers.indices where peers[peer].isWitness { peers[peer].isUrgent = true }
            return
        }
        // An open connection elsewhere is no sign of life: it buys one interval, and never more than silence itself is granted.
        let wait = min(now + heartbeatPatience(hearing), hearing.lastHeard + hearing.timeout)
        closing[entry.hash] = ClosedConnection(closedAt: now, waitsUntil: wait)
        if held.contains(replica.number), hearing.lastHeard + Self.lateAfter(hearing) <= now {
            closing[entry.hash]?.endsSilence = true
        } else if held.remove(replica.number) != nil {
            // It was held for its silence, on signs of life from before the close.
            outbox.append(.hold(replica, until: now, witness: "its connection closed"))
        }
        for peer in peers.indices where peers[peer].isWitness { peers[peer].isUrgent = true }
        waitForAnswers(entry, hearing, now: now)
    }

    /// The replica's entry is gone.
    private mutating func removed(_ replica: ReplicaToken, _ cause: FirstHandRemoval, now: Instant) {
        guard let old = own[replica] else { return }
        let timeout = old.timeout
        // Of those put aside the time has been taken already.
        if cause == .expired, absences[old.hash]?.verdict == nil { removalDelays.record(timeout.wholeNanoseconds) }
        forget(old, now: now)
        switch cause {
        case .unregistered:
            departures.unregistered(old.hash, timeout: timeout, at: now)
            tellGoodbyes(now: now)
        case .expired, .connectionClosed, .conflict:
            // An expired replica was last heard a timeout ago or earlier; a closed one may have been heard just now.
            var event = AgeBound(heardAt: cause == .expired ? now + (.zero - timeout) : now)
            for (_, known) in evidence.evidence(of: old.hash) { event.merge(known.life) }
            departures.evicted(old.hash, event: event, timeout: timeout, at: now)
        }
    }

    /// UNREGISTER_BROKER named a replica that this node knows by hearsay only, or not at all; the tables do not serve it.
    public mutating func saidGoodbye(_ identity: ReplicaIdentity, now: Instant) {
        let hash = settings.hash.replica(identity)
        let timeout = learned[hash]?.timeout ?? settings.expiry
        departures.unregistered(hash, timeout: timeout, at: now)
        tellGoodbyes(now: now)
        learned[hash] = nil
    }

    private mutating func forget(_ old: FirstHandSet.Replica, now: Instant) {
        own.remove(old.token)
        late.remove(old.token.number)
        held.remove(old.token.number)
        closing[old.hash] = nil
        standstill?.dropped[old.hash] = nil
        absences[old.hash] = nil
        for peer in peers.indices {
            for kind in [DivergenceKind.lateHere, .lateThere] {
                clear(kind, peer: peer, subject: old.hash, now: now)
            }
        }
    }

    // MARK: Silence

    /// When a replica counts as late.
    static func lateAfter(_ hearing: Hearing) -> Duration {
        .nanoseconds(
            Silence.unusual(interval: hearing.interval.wholeNanoseconds, timeout: hearing.timeout.wholeNanoseconds))
    }

    /// Brings the set of late replicas up to date. Costs what is late, and was.
    mutating func lookForLate(_ tables: borrowing some FirstHandTables & ~Copyable, now: Instant) {
        let silent = tables.lateReplicas(at: now)
        if silent.isEmpty, late.isEmpty { return }
        let current = Set(silent.filter { own[$0] != nil }.map(\.number))
        for number in late.subtracting(current).sorted() {
            guard let entry = own[ReplicaToken(number: number)] else { continue }
            for peer in peers.indices { clear(.lateHere, peer: peer, subject: entry.hash, now: now) }
            if closing[entry.hash] == nil, held.remove(number) != nil {
                outbox.append(.release(entry.token))
            }
        }
        late = current
    }
}
