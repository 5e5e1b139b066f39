// Fetches the registrations of peers that this node lacks, and offers them to the registry. A registration is wanted if this node
// lacks the broker, or if its own entry is late. It must have differed for two exchanges, because a change on its way to both nodes
// differs for one. Each link fetches one image at a time, in parts, and only if the registry would admit it.

import Basics

/// Fetches the registrations that this node learns from its peers.
final class Learner: GossipPart {
    private final class LinkState: PeerState {
        /// The items that may be worth fetching, as of the last exchange. The next one is at the end.
        var queue: [UInt64] = []
        /// The pending request, and the bytes of the image that have arrived before it.
        var request: (round: Round, item: UInt64)?
        var image: [UInt8] = []
        /// The peer's replicas that may replace entries here, and those entries. All peers are asked about them.
        var contested: Set<UInt64> = []
        /// The peer's root for which `contested` is complete.
        var examinedRoot: SketchSymbol?
    }

    let context: GossipContext
    private let reconciler: Reconciler
    private let learned: LearnedBrokers
    private let witnesses: Witnesses
    private let marks: MarksExchange
    private let links = PerPeer<LinkState>()

    init(
        _ context: GossipContext, _ reconciler: Reconciler, _ learned: LearnedBrokers, _ witnesses: Witnesses,
        _ marks: MarksExchange
    ) {
        (self.context, self.reconciler, self.learned) = (context, reconciler, learned)
        (self.witnesses, self.marks) = (witnesses, marks)
    }

    func linkClosed(_ peer: Peer) { links.reset(peer) }

    /// Discards the image that is being fetched. A later exchange starts it again.
    func cancelRequests(to peer: Peer) { (links[peer].request, links[peer].image) = (nil, []) }

    func pendingRequest(to peer: Peer) -> (round: Round, offset: Int)? {
        let link = links[peer]
        return link.request.map { ($0.round, link.image.count) }
    }

    /// The replicas about which a replacement needs the evidence of all peers.
    var contested: Set<UInt64> { Set(peers.flatMap { links[$0].contested }) }

    /// Whether the peer may have a registration that replaces the replica's.
    func mayReplace(_ replica: UInt64, from peer: Peer) -> Bool {
        links[peer].examinedRoot != peer.digest?.root || links[peer].contested.contains(replica)
    }

    /// The replicas that only peers have, and whose evidence is not enough yet to learn them.
    func unproven(now: Instant) -> Set<UInt64> {
        var unproven: Set<UInt64> = []
        for peer in peers {
            for remote in reconciler[peer].remote.values
            where remote.retryAt <= now && own.replica(hash: remote.replica) == nil && learned[remote.replica] == nil {
                if provenUntil(remote, now: now) == nil { unproven.insert(remote.replica) }
            }
        }
        return unproven
    }

    // MARK: Choosing

    /// Chooses the registrations to fetch after an exchange, and requests the first one.
    func examine(_ peer: Peer, _ tables: borrowing some Tables, now: Instant) {
        let (link, difference) = (links[peer], reconciler[peer])
        link.contested = []
        guard settings.mode >= .protect, peer.isWitness else { return }
        link.examinedRoot = difference.unnamed.isEmpty ? difference.compared?.peer : nil
        guard context.state != .warming else { return }
        link.queue = []
        for (item, remote) in difference.remote {
            if learned[remote.replica]?.item == item {
                if hasOutdatedMarks(remote.replica, item: item) { link.queue.append(item) }
                continue
            }
            // Counting stops at two, which saves a write in each later exchange.
            if remote.exchanges < 2 { reconciler.countExchange(item, at: peer) }
            // The usual difference is a change in transit, which needs no search for rivals.
            if let entry = own.replica(hash: remote.replica), !own.isLate(entry) { continue }
            let rivals = rivals(of: remote, tables)
            witnesses.raiseFloor(of: remote, below: rivals, now: now)
            guard isWanted(remote, item: item, rivals, now: now) else { continue }
            if !rivals.isEmpty || settings.mode == .protect {
                link.contested.formUnion([remote.replica] + rivals.map(\.replica))
            }
            if remote.exchanges >= 1 { link.queue.append(item) }
        }
        link.queue.sort(by: >)
        if let round = link.request?.round, now - round.sentAt > settings.requestTimeout { cancelRequests(to: peer) }
        fetchNext(from: peer, tables, now: now)
    }

    private func rivals(of remote: RemoteItem, _ tables: borrowing some Tables) -> [Rival] {
        let identity = remote.summary.identity
        var rivals = learned.rivals(of: identity)
        for entry in own.candidates(named: identity.name) {
            guard let summary = tables.summary(of: entry.token), let hearing = tables.hearing(of: entry.token),
                let rival = Rival(entry.hash, summary, hearing: hearing, of: identity)
            else { continue }
            rivals.append(rival)
        }
        return rivals
    }

    /// A first-hand entry stays until it is late. Mode protect adds a broker that it has served before, or that at least half of
    /// the listed nodes have.
    private func isWanted(_ remote: RemoteItem, item: UInt64, _ rivals: [Rival], now: Instant) -> Bool {
        guard rivals.isEmpty else {
            return rivals.compactMap(\.hearing).allSatisfy { $0.lastHeard + $0.lateAfter <= now }
        }
        if settings.mode == .replicate || learned.wasDisplaced(remote.summary.identity) { return true }
        return 2 * peers.count { $0.isWitness && reconciler[$0].remote[item] != nil } >= peers.count(
            where: context.isMember) + 1
    }

    /// Whether no witness of the learned registration has the marks of this node's copy. One is enough, so that two witnesses
    /// with different marks do not replace each other's copy.
    private func hasOutdatedMarks(_ replica: UInt64, item: UInt64) -> Bool {
        !peers.contains { peer in
            peer.isWitness && reconciler[peer].remote[item] != nil
                && marks.digest(of: replica, at: peer) == learned[replica]?.marks
        }
    }

    private func provenUntil(_ remote: RemoteItem, now: Instant) -> Instant? {
        witnesses.reports(at: now).provenUntil(of: remote.replica, timeout: remote.summary.grantedTimeout)
    }

    /// A peer's registration with the evidence for it; nil if it is not wanted, or if the registry would refuse it.
    private func candidate(
        _ remote: RemoteItem, item: UInt64, from peer: Peer, _ tables: borrowing some Tables, now: Instant
    ) -> (replica: LearnedReplica, rivals: [Rival])? {
        guard let until = provenUntil(remote, now: now) else { return nil }
        let (rivals, reports) = (rivals(of: remote, tables), witnesses.reports(at: now))
        var replica = LearnedReplica(summary: remote.summary, origin: peer.name, state: .witnessed(until: until))
        if learned[remote.replica]?.item == item {
            guard hasOutdatedMarks(remote.replica, item: item) else { return nil }
            replica.laterThan = [remote.summary.identity]
        } else {
            guard isWanted(remote, item: item, rivals, now: now) else { return nil }
            if !rivals.isEmpty {
                guard let received = reports.receipt(of: remote, at: peer.number) else { return nil }
                replica.laterThan = rivals.filter {
                    $0.isEarlier(than: remote, received: received, learned, reports, settings)
                }.map(\.summary.identity)
            }
        }
        return tables.hasPlace(for: replica) ? (replica, rivals) : nil
    }

    // MARK: Fetching

    private func fetchNext(from peer: Peer, _ tables: borrowing some Tables, now: Instant) {
        let link = links[peer]
        while link.request == nil, let item = link.queue.popLast() {
            guard let remote = reconciler[peer].remote[item], remote.retryAt <= now,
                candidate(remote, item: item, from: peer, tables, now: now) != nil
            else { continue }
            requestPart(of: item, from: peer, now: now)
        }
    }

    private func requestPart(of item: UInt64, from peer: Peer, now: Instant) {
        let (link, round) = (links[peer], context.newRound(asking: [item], now: now))
        link.request = (round, item)
        context.send(
            .itemRequest(.init(nonce: round.nonce, clock: now, items: [item], imageOffset: link.image.count)), to: peer)
    }

    /// Returns false if the response is not to this part's request.
    func received(
        _ answer: GossipMessage.Item, from peer: Peer, _ tables: borrowing some Tables,
        now: Instant
    ) -> Bool {
        let link = links[peer]
        guard let (round, item) = link.request, round.nonce == answer.echo else { return false }
        if let entry = answer.entries.first, entry.item == item, let record = entry.record, let part = answer.image,
            part.offset == link.image.count, part.total <= GossipLimits.imageBytes,
            var remote = reconciler[peer].remote[item]
        {
            let response = Response(peer: peer, round: round, clock: answer.clock, receivedAt: now)
            witnesses.adopt(record, of: remote.replica, in: response)
            link.image += part.bytes
            guard link.image.count >= part.total else {
                requestPart(of: item, from: peer, now: now)
                return true
            }
            if record.summary.isSameState(as: remote.summary) {
                remote.summary.version = record.summary.version
                reconciler.setVersion(record.summary.version, of: item, at: peer)
            }
            offer(remote, item: item, target: record.probeTarget, from: peer, tables, now: now)
        } else {
            // The image is too long, or the peer sends none. That ends soon if it only suspects the broker.
            let wait = answer.image == nil ? settings.persistence : settings.refusalMemory
            reconciler.postpone(item, at: peer, until: now + wait)
        }
        cancelRequests(to: peer)
        fetchNext(from: peer, tables, now: now)
        return true
    }

    private func offer(
        _ remote: RemoteItem, item: UInt64, target: ProbeEndpoint?, from peer: Peer,
        _ tables: borrowing some Tables, now: Instant
    ) {
        guard var found = candidate(remote, item: item, from: peer, tables, now: now) else { return }
        found.replica.probeTarget = target
        let replica = learned.offer(
            found.replica, as: remote.replica, item: item, marks: marks.digest(of: remote.replica, at: peer),
            rivals: found.rivals, witnesses.reports(at: now))
        context.outbox.append(.offer([replica], images: links[peer].image))
    }
}
