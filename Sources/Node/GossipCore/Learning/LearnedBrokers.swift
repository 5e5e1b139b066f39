import Basics

/// The brokers that this node serves from a peer's registration, and their leases. The tables store the registrations themselves.
struct LearnedBrokers {
    struct Entry {
        var identity: ReplicaIdentity
        /// The item that is compared with those of the peers.
        var item: UInt64
        var timeout: Duration
        var isProvisional: Bool
        var usableUntil: Instant
        /// The newest heartbeat from a peer that did not receive it itself. It is no evidence.
        fileprivate var handedOn: HandedOn?
        /// The item of the served image. It differs from the registered one if an operator changed the image, here or at the source.
        fileprivate var servedItem: UInt64?

        /// Whether its evidence is as old as that of a late broker, or is not trusted yet.
        func wantsEvidence(at now: Instant) -> Bool { isProvisional || usableUntil - now < timeout * 11 / 16 }
    }

    /// By replica hash.
    private var entries: [UInt64: Entry] = [:]

    var count: Int { entries.count }
    var isEmpty: Bool { entries.isEmpty }
    /// All entries with their replica hashes, in no particular order.
    var all: some Sequence<(key: UInt64, value: Entry)> { entries }

    subscript(replica: UInt64) -> Entry? { entries[replica] }

    // MARK: Learning

    /// While a witness still has the learned registration, only a later DataVersion replaces it. Otherwise the routes would alternate
    /// between two peers that differ.
    func replacesLearned(_ remote: RemoteItem, peers: [Peer]) -> Bool {
        guard let item = entries[remote.replica]?.item, !planted(.learnedInTurn) else { return true }
        func rank(_ version: RegistrationVersion) -> (Int64, Int64, Int64) {
            (version.stateVersion, version.counter ?? 0, version.timestamp)
        }
        return peers.allSatisfy { peer in
            guard peer.isWitness, let old = peer.session.remote[item] else { return true }
            return rank(old.summary.version) < rank(remote.summary.version)
        }
    }

    /// Adds a registration whose image was fetched from a witness, and returns what the tables must serve.
    mutating func learn(_ remote: RemoteItem, item: UInt64, from origin: String, until: Instant) -> LearnedReplica {
        entries[remote.replica] = Entry(
            identity: remote.summary.identity, item: item, timeout: remote.summary.grantedTimeout, isProvisional: false,
            usableUntil: until)
        return LearnedReplica(summary: remote.summary, origin: origin, isProvisional: false, usableUntil: until)
    }

    /// Adds an entry of a handover, and returns what the tables must serve. They skip a result whose lease has ended.
    mutating func takeOver(
        _ entry: HandoverEntry, of replica: UInt64, handedOn new: HandedOn?, from source: Peer, own: FirstHandSet,
        _ reports: PeerReports, _ counters: inout GossipCounters
    ) -> LearnedReplica {
        let summary = entry.record.summary
        let timeout = summary.grantedTimeout
        let known = entries[replica]
        var handedOn = known?.handedOn
        if let new, handedOn.map({ $0.life.earliest < new.life.earliest }) ?? true { handedOn = new }
        let proven = reports.provenUntil(of: replica, timeout: timeout)
        var until = proven ?? reports.provisionalUntil(of: replica, timeout: timeout, handedOn: handedOn) ?? .zero
        // An entry that was handed on replaces only one with a shorter lease.
        if entry.origin != nil, let known, known.usableUntil >= until { until = .zero }
        if own.replica(hash: replica) == nil, until > reports.now {
            counters.learned += 1
            entries[replica] = Entry(
                identity: summary.identity, item: entry.item, timeout: timeout, isProvisional: proven == nil,
                usableUntil: until, handedOn: handedOn,
                servedItem: own.hash.item(replica: replica, registration: summary.registrationHash))
        }
        return LearnedReplica(
            summary: summary, origin: source.name, originSource: entry.origin,
            isProvisional: proven == nil, usableUntil: until)
    }

    /// Records that a request changed the served image.
    mutating func edited(_ replica: UInt64, servedItem: UInt64) { entries[replica]?.servedItem = servedItem }

    /// Removes an entry that the tables do not serve.
    @discardableResult
    mutating func remove(_ replica: UInt64) -> Entry? { entries.removeValue(forKey: replica) }

    /// Computes all hashes again, after the tables have switched to a new key.
    mutating func rehash(with hash: KeyedHash, _ tables: borrowing some HandoverTables & ~Copyable) {
        entries = Dictionary(entries.values.map { (hash.replica($0.identity), $0) }) { first, _ in first }
        var number: UInt64 = 0
        while !entries.isEmpty, let served = tables.served(from: number) {
            number = served.number + 1
            let replica = hash.replica(served.summary.identity)
            let item = hash.item(replica: replica, registration: served.summary.registrationHash)
            entries[replica]?.item = item
            entries[replica]?.servedItem = nil
        }
    }

    // MARK: Leases

    /// Computes a lease again after its evidence has changed.
    mutating func refresh(_ replica: UInt64, _ reports: PeerReports, _ outbox: inout [GossipDirective]) {
        guard var known = entries[replica] else { return }
        let lives = reports.usableLives(of: replica, timeout: known.timeout)
        let wanted = planted(.learnedOnOneWord) ? 1 : reports.witnesses
        if lives.count >= wanted {
            known.isProvisional = false
            known.usableUntil = lives[wanted - 1].life.usableUntil(timeout: known.timeout)
        } else if known.isProvisional,
            let until = reports.provisionalUntil(of: replica, timeout: known.timeout, handedOn: known.handedOn)
        {
            known.usableUntil = until
        } else if !planted(.learnedForEver) {
            let hasUnregistered = reports.departures.tombstones[replica] != nil
            return unlearn(
                replica, cause: hasUnregistered ? "it unregistered at a peer" : "no peer reports it any more", &outbox)
        }
        guard known.usableUntil > reports.now || planted(.learnedForEver) else {
            return unlearn(replica, cause: "no peer received a heartbeat within its timeout", &outbox)
        }
        let old = entries.updateValue(known, forKey: replica)
        if old?.usableUntil != known.usableUntil || old?.isProvisional != known.isProvisional {
            outbox.append(
                .extend(known.identity, usableUntil: known.usableUntil, isProvisional: known.isProvisional))
        }
    }

    private mutating func unlearn(_ replica: UInt64, cause: String, _ outbox: inout [GossipDirective]) {
        guard let known = remove(replica) else { return }
        outbox.append(.forget(known.identity, cause: cause))
    }

    /// Removes the entries whose lease has ended. With `refetchesEdited`, an edited image counts as different from the registered one.
    mutating func prune(now: Instant, provisionalEnd: Instant, refetchesEdited: Bool, _ outbox: inout [GossipDirective])
    {
        for (replica, known) in entries.sorted(by: { $0.key < $1.key }) {
            if known.usableUntil <= now, !planted(.learnedForEver) {
                unlearn(replica, cause: "no peer received a heartbeat within its timeout", &outbox)
            } else if known.isProvisional, now >= provisionalEnd {
                unlearn(replica, cause: "it was known only from a snapshot, and no heartbeat has followed", &outbox)
            } else if let item = known.servedItem, refetchesEdited {
                entries[replica]?.item = item
            }
        }
    }

    // MARK: Heartbeats that were handed on

    /// The newest known heartbeat of a replica, learned or not.
    func latestLife(of replica: UInt64, _ reports: PeerReports) -> HandedOn? {
        reports.latestLife(of: replica, handedOn: entries[replica]?.handedOn)
    }

    mutating func discardHandedOn(of replica: UInt64) { entries[replica]?.handedOn = nil }

    /// Makes heartbeats older by the pause of a peer's clock, or of this node's clock if `peer` is nil.
    mutating func age(by loss: Duration, from peer: Int?) {
        for (replica, known) in entries where peer == nil || peer == known.handedOn?.reporter {
            entries[replica]?.handedOn?.life.age(by: loss)
        }
    }
}

extension RegistrationSummary {
    /// The timeout that a peer reported, limited to the valid range.
    var grantedTimeout: Duration { min(max(.zero, .milliseconds(timeoutMillis)), Gossip.longestTimeout) }
}
