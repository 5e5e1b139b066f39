// A witness is a ready peer that reports a heartbeat which it has received itself. This node keeps the newest report of each peer
// as evidence, and gives a broker a lease while enough witnesses have a heartbeat within its timeout. Unregistrations are reported
// too, so that an older heartbeat cannot keep a broker that has left. Evidence is never passed on (rule R1), and the failure
// detector, not gossip, decides what a lease means for the routes.

import Basics

/// Owns the peers' evidence and the known departures, and derives leases from them.
final class Witnesses: GossipPart {
    private final class LinkState: PeerState {
        /// The sequence number of the last unregistration that was sent.
        var lastSent: UInt64 = 0
    }

    let context: GossipContext
    private(set) var evidence = EvidenceTable()
    private(set) var departures = DepartureTable()
    /// Whether `reviewLeases` is due.
    private(set) var needsReview = false
    private let clocks: Clocks
    private let learned: LearnedBrokers
    private let links = PerPeer<LinkState>()

    init(_ context: GossipContext, _ clocks: Clocks, _ learned: LearnedBrokers) {
        (self.context, self.clocks, self.learned) = (context, clocks, learned)
    }

    /// The peer's evidence stays valid until it is too old.
    func linkClosed(_ peer: Peer) { links.reset(peer) }

    func reports(at now: Instant) -> PeerReports {
        PeerReports(peers: peers, evidence: evidence, departures: departures, witnesses: settings.witnesses, now: now)
    }

    func isServed(_ replica: UInt64) -> Bool { own.replica(hash: replica) != nil || learned[replica] != nil }

    // MARK: Evidence

    /// Keeps a heartbeat that a witness has reported in a response.
    func adopt(_ hearing: ReportedHearing, registration: UInt64, of replica: UInt64, in response: Response) {
        let peer = response.peer
        guard peer.isWitness, let heartbeat = clocks.bound(age: hearing.age, in: response),
            isServed(replica) || evidence.replicaCount < GossipLimits.evidence
        else { return }
        // A pause of the peer's clock before the first exchange cannot be detected.
        let isTrusted =
            clocks[peer].offset?.isAfterFirstContact(age: hearing.age, reading: response.clock) == true
        let new = Evidence(
            life: heartbeat, trusted: isTrusted ? heartbeat : nil, isConnected: hearing.isConnected,
            registration: registration, answeredAt: response.receivedAt, incarnation: peer.incarnation,
            registered: clocks.bound(age: hearing.registrationAge, in: response))
        evidence.adopt(new, of: replica, from: peer.number)
    }

    func adopt(_ record: ReplicaRecord, of replica: UInt64, in response: Response) {
        adopt(record.hearing, registration: record.summary.registrationHash, of: replica, in: response)
    }

    /// The peer has no entry for the replica, so its evidence ends. If the peer has restarted since it gave that evidence, it may
    /// only not have received a heartbeat yet.
    ///
    /// - Parameter mayHaveSuccessor: the broker may have changed its id. It then stays until its new registration is fetched.
    func denied(_ replica: UInt64, by peer: Peer, mayHaveSuccessor: Bool, now: Instant) {
        guard peer.isWitness, evidence[replica, from: peer.number]?.incarnation == peer.incarnation else {
            return evidence.disconnected(replica, at: peer.number)
        }
        if settings.mode >= .protect, isServed(replica) {
            guard let since = evidence.deny(replica, at: peer.number, now: now) else {
                // The peer's last digest may be older than this response.
                peer.isUrgent = true
                return
            }
            // A successor that needs several witnesses may have to wait for one that restarts.
            if mayHaveSuccessor, now - since < settings.successorWait || settings.witnesses > 1 { return }
        }
        evidence.remove(replica, from: peer.number)
        learned.discardHandedOn(of: replica)
    }

    func lostConnection(to replica: UInt64, at peer: Peer) { evidence.disconnected(replica, at: peer.number) }

    /// Whether the peer is connected, and has last reported an open registration connection of the replica.
    func hasConnection(to replica: UInt64, at peer: Peer) -> Bool {
        guard peer.link != nil, let known = evidence[replica, from: peer.number] else { return false }
        return known.isConnected && known.incarnation == peer.incarnation
    }

    /// Makes the evidence older by the time that a clock has lost.
    func correct(_ pause: Clocks.Pause, now: Instant) {
        evidence.age(by: pause.loss, from: pause.peer?.number)
        learned.age(by: pause.loss, from: pause.peer?.number)
        reviewAll(now: now)
    }

    /// The peer's number now belongs to another node.
    func forget(_ peer: Peer, now: Instant) {
        evidence.removeAll(of: peer.number)
        reviewAll(now: now)
    }

    func prune(now: Instant) {
        // The evidence behind a lease is kept for the broker's own timeout, however long that is.
        evidence.prune(before: now + (.zero - max(settings.expiry, .seconds(60)) * 2)) { [learned, own] replica in
            learned[replica] != nil || own.replica(hash: replica).map(own.isLate) == true
        }
        departures.prune(at: now)
    }

    /// Gives the replicas their hashes under a new key.
    func rename(_ hashes: [UInt64: UInt64]) {
        evidence.rename(hashes)
        departures.rename(hashes)
    }

    // MARK: Leases

    /// Gives the failure detector the newest heartbeat that enough witnesses have received, or takes it back.
    func reviewLease(of entry: FirstHandSet.Replica, _ hearing: Hearing, now: Instant) {
        guard settings.mode >= .protect else { return }
        let heartbeats = reports(at: now).usableLives(of: entry.hash, timeout: hearing.timeout)
        let wanted = settings.witnesses
        var until = heartbeats.count >= wanted ? heartbeats[wanted - 1].life.usableUntil(timeout: hearing.timeout) : nil
        if until ?? .never <= hearing.lastHeard + hearing.timeout { until = nil }
        guard until != hearing.heldUntil else { return }
        if hearing.heldUntil == nil { context.counters.holds += 1 }
        context.outbox.append(.evidence(entry.token, .heartbeat(until.map { $0 + (.zero - hearing.timeout) })))
    }

    /// Computes the lease of a replica again, if it is learned.
    func reviewLease(ofLearned replica: UInt64, now: Instant) {
        if learned[replica] != nil { learned.refresh(replica, reports(at: now)) }
    }

    /// Has the leases of first-hand entries reviewed in the next turn, when the tables are at hand.
    func requestReview() { needsReview = true }

    private func reviewAll(now: Instant) {
        requestReview()
        for replica in learned.all.map(\.key).sorted() { reviewLease(ofLearned: replica, now: now) }
    }

    func reviewLeases(_ tables: borrowing some Tables, now: Instant) {
        needsReview = false
        for number in own.late.sorted() {
            guard let entry = own[ReplicaToken(number: number)], let hearing = tables.hearing(of: entry.token) else {
                continue
            }
            reviewLease(of: entry, hearing, now: now)
        }
    }

    // MARK: Floors

    /// From now on the replica is learned only on a heartbeat that is later than `instant` and than all known evidence.
    func setFloor(of replica: UInt64, at instant: Instant, timeout: Duration, now: Instant) {
        var event = AgeBound(heardAt: instant)
        for (_, known) in evidence.evidence(of: replica) { event.merge(known.life) }
        departures.evicted(replica, event: event, timeout: timeout, at: now)
    }

    /// A peer that is cut off from a broker still has its former identity. The floor keeps that out when the present one is removed.
    func raiseFloor(of remote: RemoteItem, below rivals: [Rival], now: Instant) {
        guard !rivals.contains(where: { $0.replica == remote.replica }) else { return }
        for rival in rivals where rival.summary.version.stateVersion >= remote.summary.version.stateVersion {
            let event = AgeBound(heardAt: rival.hearing?.registeredAt ?? reports(at: now).registeredAt(rival.replica))
            departures.evicted(remote.replica, event: event, timeout: remote.summary.grantedTimeout, at: now)
        }
    }

    /// A registration with another id or address has replaced an entry.
    func superseded(_ old: Rival, by new: ReplicaIdentity, at registeredAt: Instant, now: Instant) {
        let timeout = old.summary.grantedTimeout
        setFloor(of: old.replica, at: registeredAt, timeout: timeout, now: now)
        if old.summary.identity.address != new.address { learned.displace(old.summary.identity, until: now + timeout) }
    }

    /// A replica has registered at this node, which ends its earlier departure.
    func registered(_ replica: UInt64, at registeredAt: Instant) {
        if departures.remembers(replica) { departures.returned(replica, at: registeredAt) }
    }

    // MARK: Unregistrations

    /// A replica has unregistered at this node.
    func unregistered(_ replica: UInt64, timeout: Duration, now: Instant) {
        departures.unregistered(replica, timeout: timeout, at: now)
        for peer in peers where peer.link != nil { sendUnregistrations(to: peer, now: now) }
    }

    /// Sends one frame of the unregistrations that were not sent on this link yet. The next exchange continues.
    func sendUnregistrations(to peer: Peer, now: Instant) {
        let unsent = departures.own(after: links[peer].lastSent, atMost: WireLimits.tombstones)
        guard let last = unsent.last else { return }
        links[peer].lastSent = last.sequence
        let reports = unsent.map {
            TombstoneReport(
                replica: $0.replica, reason: .unregistered, sequence: $0.sequence,
                age: AgeBound.reportedAge(heardAt: clocks.ledger.sent(heardAt: $0.receivedAt), now: now),
                timeoutMillis: $0.timeout.wholeMilliseconds)
        }
        context.send(.tombstones(.init(reports: reports)), to: peer)
    }

    func received(
        _ tombstones: GossipMessage.Tombstones, from peer: Peer, _ tables: borrowing some Tables,
        now: Instant
    ) {
        for report in tombstones.reports {
            let entry = own.replica(hash: report.replica)
            // The peer may not have known the broker, and so not its timeout.
            let known = entry?.timeout ?? learned[report.replica]?.timeout ?? .zero
            let timeout = min(
                max(settings.expiry, known, .milliseconds(report.timeoutMillis)), GossipLimits.longestTimeout)
            guard departures.unregisteredAtPeer(report.replica, age: report.age, timeout: timeout, at: now) else {
                continue
            }
            reviewLease(ofLearned: report.replica, now: now)
            if let entry, let hearing = tables.hearing(of: entry.token) { reviewLease(of: entry, hearing, now: now) }
        }
    }
}
