// The inputs other than frames and time. Most of them go straight to the part that owns their state.

import Basics

extension Gossip {
    // MARK: This node's tables

    /// The tables have changed by a request to this node, or by a removal.
    package mutating func changed(
        _ change: FirstHandChange, tables: borrowing some FirstHandTables & ~Copyable, now: Instant, wallTime: WallTime
    ) {
        switch change {
        case .registered(let replica): registered(replica, tables, now: now)
        case .removed(let replica, let identity, let cause):
            if let old = own[replica] { removed(old, identity, cause, now: now) }
        case .saidGoodbye(let identity):
            saidGoodbye(identity, now: now)
        case .administered: own.readDigests(tables)
        case .wrote(let write):
            transfer.wrote(write)
            writes.wrote(write, wallTime: wallTime)
        }
    }

    /// The replica is new or its registration has changed. This is also called when topics leave its image, which is no heartbeat.
    private func registered(_ replica: ReplicaToken, _ tables: borrowing some Tables, now: Instant) {
        guard let summary = tables.summary(of: replica), summary.isCarriable, let hearing = tables.hearing(of: replica)
        else {
            if let old = own[replica] { forget(old, now: now) }
            return
        }
        let hash = context.settings.hash.replica(summary.identity)
        // An entry that has changed or lost its id is no longer compared under it.
        if let old = own[replica], old.hash != hash || hearing.isDisplaced {
            if hearing.heldUntil != nil { context.outbox.append(.evidence(replica, .heartbeat(nil))) }
            witnesses.setFloor(of: old.hash, at: hearing.registeredAt, timeout: old.timeout, now: now)
            forget(old, now: now)
        }
        if hearing.isDisplaced { return }
        own.set(replica, summary, replicaHash: hash)
        witnesses.registered(hash, at: hearing.registeredAt)
        consultations.registered(hash)
    }

    private func removed(
        _ old: FirstHandSet.Replica, _ identity: ReplicaIdentity, _ cause: FirstHandRemoval, now: Instant
    ) {
        forget(old, now: now)
        switch cause {
        case .unregistered: witnesses.unregistered(old.hash, timeout: old.timeout, now: now)
        case .replaced: break
        case .expired, .connectionClosed, .conflict:
            // The last heartbeat of an expired replica is a timeout old. That of the others may have just arrived.
            let last = cause == .expired ? now + (.zero - old.timeout) : now
            for replica in cause == .connectionClosed ? settings.hash.process(of: identity) : [old.hash] {
                witnesses.setFloor(of: replica, at: last, timeout: old.timeout, now: now)
            }
        }
    }

    private func forget(_ old: FirstHandSet.Replica, now: Instant) {
        own.remove(old.token)
        own.late.remove(old.token.number)
        divergences.replicaLeft(old.hash, now: now)
    }

    /// UNREGISTER_BROKER has named a replica that is learned or unknown here. The tables no longer serve it.
    package mutating func saidGoodbye(_ identity: ReplicaIdentity, now: Instant) {
        let replica = settings.hash.replica(identity)
        witnesses.unregistered(replica, timeout: learned.remove(replica)?.timeout ?? settings.expiry, now: now)
    }

    // MARK: Learned brokers

    /// The registry's verdict on an offer. A refused one changes nothing, and is not fetched again at once.
    package mutating func offerJudged(_ identity: ReplicaIdentity, isAdmitted: Bool, now: Instant) {
        let replica = settings.hash.replica(identity)
        guard let (entry, rivals) = learned.offerJudged(replica, isAdmitted: isAdmitted) else { return }
        guard isAdmitted else { return postpone(entry.item, now: now) }
        consultations.copyAdmitted(replica, now: now)
        let registeredAt = witnesses.reports(at: now).registeredAt(replica)
        for rival in rivals { witnesses.superseded(rival, by: identity, at: registeredAt, now: now) }
    }

    /// The registry has removed a learned replica. Unless its evidence was withdrawn, it is not fetched again at once.
    package mutating func learnedRemoved(_ identity: ReplicaIdentity, now: Instant) {
        guard let entry = learned.remove(settings.hash.replica(identity)), entry.usableUntil != .never else { return }
        postpone(entry.item, now: now)
    }

    private func postpone(_ item: UInt64, now: Instant) {
        for peer in peers { reconciler.postpone(item, at: peer, until: now + settings.refusalMemory) }
    }

    /// The failure detector found a learned broker dead. Only a later heartbeat lets this node learn it again.
    package mutating func learnedDied(_ identity: ReplicaIdentity, now: Instant) {
        let timeout = learned[settings.hash.replica(identity)]?.timeout ?? settings.expiry
        for replica in settings.hash.process(of: identity) {
            witnesses.setFloor(of: replica, at: now, timeout: timeout, now: now)
        }
        learnedRemoved(identity, now: now)
    }

    /// This node received a light heartbeat (322, 904) from a learned broker. The lease then lasts at least the broker's timeout,
    /// unless an unregistration covers the heartbeat.
    package mutating func heartbeatReceived(fromLearned identity: ReplicaIdentity, now: Instant) {
        let replica = settings.hash.replica(identity)
        learned.heartbeatReceived(from: replica, sentAt: clocks.ledger.sent(heardAt: now))
        witnesses.reviewLease(ofLearned: replica, now: now)
    }

    /// A request has changed a learned replica, so that it has this registration hash. It is fetched again if a peer has another.
    package mutating func learnedChanged(_ identity: ReplicaIdentity, registration: UInt64) {
        let replica = settings.hash.replica(identity)
        learned.edited(replica, servedItem: settings.hash.item(replica: replica, registration: registration))
    }

    // MARK: The failure detector and the clock

    /// How many peers have a link, and have sent something within `peerSilence`.
    package func connectedPeers(now: Instant) -> Int { connectedPeers(within: settings.peerSilence, now: now) }

    /// Whether this node and its connected peers are more than half of the cluster.
    ///
    /// - Parameter nodes: how many nodes the configuration or DNS lists, including this one and those that do not gossip.
    package func hasMajority(of nodes: Int, now: Instant) -> Bool {
        hasMajority(of: nodes, within: settings.peerSilence, now: now)
    }

    /// The same with only the peers that have just sent something. A broker can be excluded after 5 s, before a silent peer counts
    /// as disconnected.
    package func hearsMajority(of nodes: Int, now: Instant) -> Bool {
        hasMajority(of: nodes, within: max(.seconds(3), settings.period * 3), now: now)
    }

    private func hasMajority(of nodes: Int, within silence: Duration, now: Instant) -> Bool {
        2 * (connectedPeers(within: silence, now: now) + 1) > max(nodes, peers.count(where: context.isMember) + 1)
    }

    private func connectedPeers(within silence: Duration, now: Instant) -> Int {
        peers.count { peer in peer.link.flatMap { links.open[$0] }.map { now - $0.lastReceived < silence } ?? false }
    }

    /// Asks the peers when a replica last answered them. A doubt is passed on first.
    package mutating func consult(about replica: ReplicaIdentity, doubt: Doubt?, now: Instant) {
        consultations.ask(about: replica, doubt: doubt, now: now)
    }

    /// This node did not run for `span`, while its clock did. Until it has read its sockets, it reports what it receives as that
    /// much older.
    package mutating func stoodStill(for span: Duration, now: Instant) { clocks.processPaused(for: span, now: now) }

    // MARK: Key-values

    /// Whether key-values are replicated, as in modes protect and replicate.
    package var replicatesKeyValues: Bool { writes.isEnabled }

    /// Takes the key-values at the start, and the stamps that were stored with them. Call it before any other input.
    ///
    /// - Returns: the keys that are newly found without a stamp, as `namespace/key`, in order. No write from before this start
    ///   replaces such a value, because it is not known which is newer.
    package mutating func restoreKeyValues(_ values: [String: [String: String]], stamps: KeptStamps, wallTime: WallTime)
        -> [String]
    {
        writes.restoreKeyValues(values, stamps: stamps, wallTime: wallTime)
    }

    /// Makes the handover include the key-values. Call it before any other input, if the node has no store.
    package mutating func copyKeyValuesAtStart() { transfer.includeKeyValues() }

    /// All stamps, as they are to be stored; nil when key-values are not replicated. It visits every key.
    package var keyValueStamps: KeyValueStamps? { writes.keyValueStamps }

    /// Whether a write that is read now can be given a stamp.
    ///
    /// Right after a long pause it cannot. It may be new, or it may have waited in a socket since before a peer's write. With the
    /// present time an old write would win, and with the start of the pause a new write would lose.
    package func canOrderWrites(at now: Instant) -> Bool { clocks.canOrderWrites(at: now) }

    /// Stamps for the writes that requests are about to make at this node, in order; 0 if they are not replicated. Call
    /// `changed` for those that were applied before asking for more.
    package mutating func stamps(for writes: some Sequence<(namespace: String, key: String)>, wallTime: WallTime)
        -> [UInt64]
    {
        self.writes.stamps(for: writes, wallTime: wallTime)
    }

    // MARK: The list of nodes

    /// Lists one more peer, which is dialled at once. Returns the number of its contact, which is the next one.
    package mutating func list(peer name: String, now: Instant) -> Int { links.list(name, now: now) }

    /// Takes a peer off the list: it is disconnected, no longer dialled, and refused when it dials.
    package mutating func unlist(peer name: String, contact: Int, now: Instant) {
        links.unlist(name, contact: contact, now: now)
    }

    /// Changes the name of this node, which must not have connected to a peer yet.
    package mutating func rename(to name: String, now: Instant) {
        context.settings.node = name
        links.redialAll(now: now)
    }

    /// Adds an address from DNS. Its number is the next one.
    package mutating func addContact(now: Instant) { links.addContact(now: now) }

    /// Gives a contact's number to another address, unless it is connected or being dialled. Returns whether it did.
    package mutating func replaceContact(_ contact: Int, now: Instant) -> Bool {
        links.replaceContact(contact, now: now)
    }

    /// Stops dialling a contact whose address has left DNS, unless it carries a link. Returns whether it did.
    package mutating func retire(_ contact: Int) -> Bool { links.retire(contact) }

    /// The node that has answered at a contact that is not retired, which may be this node; nil if none has yet.
    package func name(at contact: Int) -> String? {
        links.contacts[contact].isUnused ? settings.node : links.contacts[contact].name
    }

    /// Forgets the unlisted peers that are disconnected and have no address any more, and returns their names.
    package mutating func forgetPeersWithoutContact(now: Instant) -> [String] {
        links.forgetPeersWithoutContact(now: now)
    }

    // MARK: Connections

    /// Dials a contact without waiting for its backoff, unless it is connected or being dialled.
    package mutating func redial(_ contact: Int, now: Instant) { links.redial(contact, now: now) }

    package mutating func dialFailed(contact: Int, problem: String, now: Instant) {
        links.dialFailed(contact, problem: problem, now: now)
    }

    /// - Parameter contact: nil for an accepted connection.
    package mutating func linkOpened(_ link: LinkID, contact: Int?, now: Instant) {
        links.opened(link, contact: contact, hosts: nil, now: now)
    }

    /// The same with the hosts that the report of a copy names.
    package mutating func linkOpened(_ link: LinkID, contact: Int?, hosts: LinkHosts, now: Instant) {
        links.opened(link, contact: contact, hosts: hosts, now: now)
    }

    /// A connection has closed, at either end.
    package mutating func linkClosed(_ link: LinkID, problem: String, now: Instant) {
        links.closed(link, problem: problem, now: now)
    }

    /// The bytes of a link cannot be split into frames, so it is closed.
    package mutating func malformed(_ link: LinkID, _ error: GossipFormatError, now: Instant) {
        links.refuseFrame(on: link, error.description, now: now)
    }

    /// The shell has refused a connection before its first frame.
    package mutating func refusedLink() { context.counters.refusedLinks += 1 }

    /// The TLS handshake with a contact has failed. Call it in addition to `dialFailed` or `linkClosed`.
    package mutating func refused(contact: Int, problem: String, now: Instant) {
        links.refused(contact, problem: problem, now: now)
    }

    /// Whether running nodes refuse this one, and it has had no peer for so long that all evidence has expired. A shorter time is
    /// normal while keys are changed on one node after the other.
    package func isShutOut(at now: Instant) -> Bool { links.isShutOut(at: now) }

    /// Reports to the peers that this node stops, and closes all links.
    package mutating func stop(now: Instant) {
        context.state = .draining
        links.closeAll(now: now)
    }

    // MARK: Keys

    /// Replaces `settings.keys`. Links that may have been authenticated with a removed key are renewed.
    package mutating func setKeys(_ keys: [GossipKey], now: Instant) { links.setKeys(keys, now: now) }

    /// Whether `switchKey` must be called.
    package var mustSwitchKey: Bool { links.keySwitch != nil }

    /// Hashes the tables and this core's state with the new key, and reconnects. Leases, learned brokers and what is known about
    /// the peers' clocks stay.
    package mutating func switchKey(tables: inout some RehashableTables & ~Copyable, now: Instant) {
        guard let next = links.keySwitch else { return }
        let (old, new) = (settings.hash, next.key.hash)
        var identities = learned.all.map(\.value.identity)
        for entry in own.all {
            if let summary = tables.summary(of: entry.token) { identities.append(summary.identity) }
        }
        for peer in peers { identities += reconciler[peer].remote.values.map(\.summary.identity) }
        learned.readServedItems(hash: old, tables)

        links.perform(next, now: now)
        tables.rehash(with: new)
        own.rehash(with: new, tables)
        witnesses.rename(Dictionary(identities.map { (old.replica($0), new.replica($0)) }) { first, _ in first })
        learned.rehash(with: new, tables)
        consultations.removeAll()
        if let (hello, link) = next.handshake { _ = sender(of: .hello(hello), on: link, now: now) }
    }
}
