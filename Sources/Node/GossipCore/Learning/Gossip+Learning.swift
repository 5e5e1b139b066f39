import Basics

// The messages that fetch images for `LearnedBrokers`, and the inputs from the tables about learned brokers.

extension Gossip {
    /// Fetches what the peer has and this node lacks, one image at a time, once it has been missing for two exchanges.
    mutating func learnFrom(_ peer: Int, now: Instant) {
        guard settings.mode == .replicate, state != .warming, peers[peer].isWitness else { return }
        var pullable: [UInt64] = []
        for (item, remote) in peers[peer].session.remote where learned[remote.replica]?.item != item {
            if planted(.slavesUnlearned), remote.summary.identity.id != 0 { continue }
            if planted(.learnedOnce), learned[remote.replica] != nil { continue }
            // Counting stops at two, which saves a write in each later exchange.
            if remote.exchanges < 2 { peers[peer].session.remote[item]?.exchanges += 1 }
            if remote.exchanges >= 1 { pullable.append(item) }
        }
        peers[peer].session.images.plan(pullable)
        if let round = peers[peer].session.images.request?.round,
            now - round.sentAt > settings.period * Self.repairPatience
        {
            peers[peer].session.images.cancel()
        }
        pullNextImage(from: peer, now: now)
    }

    private mutating func pullNextImage(from peer: Int, now: Instant) {
        while let item = peers[peer].session.images.next() {
            guard let remote = peers[peer].session.remote[item], remote.restsUntil <= now,
                own.replica(hash: remote.replica) == nil || planted(.learnedBesideFirstHand),
                learned[remote.replica]?.item != item, learned.replacesLearned(remote, peers: peers),
                usableUntil(remote, now: now) != nil
            else { continue }
            return askForImage(of: item, from: peer, now: now)
        }
    }

    /// Requests the next part of an image.
    private mutating func askForImage(of item: UInt64, from peer: Int, now: Instant) {
        let round = Round(nonce: draw(), sentAt: now, asked: [item])
        peers[peer].session.images.requested(item, in: round)
        let offset = peers[peer].session.images.offset
        send(.itemRequest(.init(nonce: round.nonce, clock: now, items: [item], imageOffset: offset)), to: peer)
    }

    /// Handles a part of the image that is being fetched.
    mutating func receivedImage(_ answer: GossipMessage.Item, from peer: Int, now: Instant) {
        guard let (round, item) = peers[peer].session.images.request else { return }
        guard answer.entries.first?.item == item, let record = answer.entries.first?.record,
            let chunk = answer.image, chunk.offset == peers[peer].session.images.offset,
            chunk.total <= GossipLimits.imageBytes,
            let remote = peers[peer].session.remote[item]
        else {
            // The peer has it no more, or it is too long: asking again at once would bring the same.
            peers[peer].session.images.cancel()
            peers[peer].session.remote[item]?.restsUntil = now + settings.refusalMemory
            return pullNextImage(from: peer, now: now)
        }
        adopt(
            record.hearing, registration: record.summary.registrationHash, of: remote.replica, from: peer, round,
            clock: answer.clock, now: now)
        guard let image = peers[peer].session.images.append(chunk) else {
            return askForImage(of: item, from: peer, now: now)
        }
        if let until = usableUntil(remote, now: now) {
            counters.learned += 1
            outbox.append(
                .learn([learned.learn(remote, item: item, from: peers[peer].name, until: until)], images: image))
        }
        pullNextImage(from: peer, now: now)
    }

    /// Until when the peers' evidence lets this node serve a registration; nil if it does not.
    func usableUntil(_ remote: RemoteItem, now: Instant) -> Instant? {
        peerReports(at: now).provenUntil(of: remote.replica, timeout: remote.summary.grantedTimeout)
    }

    /// The tables rejected or removed a learned registration. It is fetched again after a delay, because its id may become free.
    public mutating func refusedToLearn(_ identity: ReplicaIdentity, now: Instant) {
        let replica = settings.hash.replica(identity)
        writes.reapplyPermission(of: identity.name)
        guard let item = learned.remove(replica)?.item else { return }
        for peer in peers.indices { peers[peer].session.remote[item]?.restsUntil = now + settings.refusalMemory }
    }

    /// A request has changed a learned replica, so that it has this registration hash. Mode replicate fetches it again if a peer
    /// has another.
    public mutating func learnedChanged(_ identity: ReplicaIdentity, registration: UInt64) {
        let replica = settings.hash.replica(identity)
        learned.edited(replica, servedItem: settings.hash.item(replica: replica, registration: registration))
    }

    /// Computes the lease of a replica again, if it is learned.
    mutating func refresh(_ replica: UInt64, now: Instant) {
        if learned[replica] != nil { learned.refresh(replica, peerReports(at: now), &outbox) }
    }

    mutating func pruneLearned(now: Instant) {
        // By then a broker has registered all its topics, so any other topic of a handover is obsolete.
        let refetchesEdited = now - startedAt >= settings.brokersReturn
        learned.prune(now: now, provisionalEnd: warmUp.provisionalEnd, refetchesEdited: refetchesEdited, &outbox)
    }
}
