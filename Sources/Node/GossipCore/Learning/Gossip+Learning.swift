import Basics

// Registrations that a peer received and this node did not: any in mode replicate, and in mode protect those that it was handed
// at its start. They live in an overlay of the tables. Here is what is known of each, and until when it may be served.

/// What is known of a registration that is served by hearsay.
struct ServedHearsay {
    var identity: ReplicaIdentity
    /// The state that was learned.
    var item: UInt64
    var timeout: Duration
    var isProvisional: Bool
    var usableUntil: Instant
    /// What a peer said of it that did not hear it itself; no evidence.
    var handedOn: HandedOn?
    /// The item of what was handed over. It is another than `item` when the source served more than the broker had registered there: topics
    /// that came one by one (217), or what the source had learned itself.
    var handedItem: UInt64?

    /// Its evidence is as old as that of a late broker, or it has none that counts yet.
    func wantsEvidence(at now: Instant) -> Bool {
        isProvisional || usableUntil - now < timeout * 11 / 16
    }
}

/// Fetching one image, part by part.
struct ImagePull {
    var round: Round
    let item: UInt64
    var bytes: [UInt8] = []
}

extension Gossip {
    /// Fetches what the peer has and this node lacks, one image at a time, once it has been missing for two exchanges.
    mutating func learnFrom(_ peer: Int, now: Instant) {
        guard settings.mode == .replicate, state != .warming, peers[peer].isWitness else { return }
        var pullable: [UInt64] = []
        for (item, remote) in peers[peer].session.remote where learned[remote.replica]?.item != item {
            if planted(.slavesUnlearned), remote.summary.identity.id != 0 { continue }
            if planted(.learnedOnce), learned[remote.replica] != nil { continue }
            // More exchanges than two say no more, and writing each time costs.
            if remote.exchanges < 2 { peers[peer].session.remote[item]?.exchanges += 1 }
            if remote.exchanges >= 1 { pullable.append(item) }
        }
        peers[peer].session.pullable = pullable.sorted(by: >)
        if let pull = peers[peer].session.imagePull, now - pull.round.sentAt > settings.period * Self.repairPatience {
            peers[peer].session.imagePull = nil
        }
        pullNextImage(from: peer, now: now)
    }

    private mutating func pullNextImage(from peer: Int, now: Instant) {
        guard peers[peer].session.imagePull == nil else { return }
        while let item = peers[peer].session.pullable.popLast() {
            guard let remote = peers[peer].session.remote[item], remote.restsUntil <= now,
                own.replica(hash: remote.replica) == nil || planted(.learnedBesideFirstHand),
                learned[remote.replica]?.item != item, replacesLearned(remote),
                usableUntil(remote, now: now) != nil
            else { continue }
            return askForImage(of: item, from: peer, offset: 0, now: now)
        }
    }

    /// While a witness still holds what was learned, only a later DataVersion takes its place: else routes would follow two peers
    /// that differ in turn.
    private func replacesLearned(_ remote: RemoteItem) -> Bool {
        guard let item = learned[remote.replica]?.item, !planted(.learnedInTurn) else { return true }
        func rank(_ version: RegistrationVersion) -> (Int64, Int64, Int64) {
            (version.stateVersion, version.counter ?? 0, version.timestamp)
        }
        return peers.allSatisfy { peer in
            guard peer.isWitness, let old = peer.session.remote[item] else { return true }
            return rank(old.summary.version) < rank(remote.summary.version)
        }
    }

    /// Asks for what follows the bytes that are there.
    private mutating func askForImage(of item: UInt64, from peer: Int, offset: Int, now: Instant) {
        let round = Round(nonce: draw(), sentAt: now, asked: [item])
        if offset == 0 { peers[peer].session.imagePull = ImagePull(round: round, item: item) }
        peers[peer].session.imagePull?.round = round
        send(.itemRequest(.init(nonce: round.nonce, clock: now, items: [item], imageOffset: offset)), to: peer)
    }

    /// A part of the image that is being pulled. (The bytes stay where they are, so that they are never copied.)
    mutating func receivedImage(_ answer: GossipMessage.Item, from peer: Int, now: Instant) {
        guard let item = peers[peer].session.imagePull?.item, let round = peers[peer].session.imagePull?.round,
            let length = peers[peer].session.imagePull?.bytes.count
        else { return }
        guard answer.entries.first?.item == item, let record = answer.entries.first?.record,
            let chunk = answer.image, chunk.offset == length, chunk.total <= GossipLimits.imageBytes,
            let remote = peers[peer].session.remote[item]
        else {
            // The peer has it no more, or it is too long: asking again at once would bring the same.
            peers[peer].session.imagePull = nil
            peers[peer].session.remote[item]?.restsUntil = now + settings.refusalMemory
            return pullNextImage(from: peer, now: now)
        }
        adopt(
            record.hearing, registration: record.summary.registrationHash, of: remote.replica, from: peer, round,
            clock: answer.clock, now: now)
        peers[peer].session.imagePull?.bytes += chunk.bytes
        if length + chunk.bytes.count < chunk.total {
            return askForImage(of: item, from: peer, offset: length + chunk.bytes.count, now: now)
        }
        let image = peers[peer].session.imagePull?.bytes ?? []
        peers[peer].session.imagePull = nil
        if let until = usableUntil(remote, now: now) {
            learn(remote, item: item, image: image, from: peer, until: until)
        }
        pullNextImage(from: peer, now: now)
    }

    /// Until when a replica may be served on what the peers said of it; nil when on nothing.
    private func usableUntil(_ remote: RemoteItem, now: Instant) -> Instant? {
        provenUntil(of: remote.replica, timeout: Self.grantedTimeout(remote.summary), now: now)
    }

    /// Until when trusted evidence proves a replica alive that this node does not hear; nil when nothing does.
    func provenUntil(of replica: UInt64, timeout: Duration, now: Instant) -> Instant? {
        let lives = usableLives(of: replica, timeout: timeout, now: now).filter {
            !departures.isBelowFloor($0.life, of: replica)
        }
        guard lives.count >= settings.witnesses else { return nil }
        return lives[settings.witnesses - 1].life.usableUntil(timeout: timeout)
    }

    /// The silence that a replica is granted on a peer's word.
    static func grantedTimeout(_ summary: RegistrationSummary) -> Duration {
        min(max(.zero, .milliseconds(summary.timeoutMillis)), longestTimeout)
    }

    private mutating func learn(_ remote: RemoteItem, item: UInt64, image: [UInt8], from peer: Int, until: Instant) {
        counters.learned += 1
        learned[remote.replica] = ServedHearsay(
            identity: remote.summary.identity, item: item,
            timeout: Self.grantedTimeout(remote.summary), isProvisional: false, usableUntil: until)
        let replica = LearnedReplica(
            summary: remote.summary, origin: peers[peer].name, isProvisional: false, usableUntil: until)
        outbox.append(.learn([replica], images: image))
    }

    /// The tables would not take a registration that was learned, or serve it no longer by themselves: it is not tried again
    /// for a while. (Its place may have been taken, and become free.)
    public mutating func refusedToLearn(_ identity: ReplicaIdentity, now: Instant) {
        let replica = settings.hash.replica(identity)
        writes.reapplyPermission(of: identity.name)
        guard let item = learned.removeValue(forKey: replica)?.item else { return }
        for peer in peers.indices { peers[peer].session.remote[item]?.restsUntil = now + settings.refusalMemory }
    }

    /// A request has changed a learned replica, so that it has this registration hash. Mode replicate fetches it again if a peer
    /// has another.
    public mutating func learnedChanged(_ identity: ReplicaIdentity, registration: UInt64) {
        let replica = settings.hash.replica(identity)
        learned[replica]?.handedItem = settings.hash.item(replica: replica, registration: registration)
    }

    /// There is new evidence of a learned replica, or some has lost its worth.
    mutating func refresh(_ replica: UInt64, now: Instant) {
        guard var known = learned[replica] else { return }
        let lives = usableLives(of: replica, timeout: known.timeout, now: now)
        let wanted = planted(.learnedOnOneWord) ? 1 : settings.witnesses
        if lives.count >= wanted {
            known.isProvisional = false
            known.usableUntil = lives[wanted - 1].life.usableUntil(timeout: known.timeout)
        } else if known.isProvisional,
            let until = provisionalUntil(of: replica, timeout: known.timeout, handedOn: known.handedOn)
        {
            known.usableUntil = until
        } else if !planted(.learnedForEver) {
            let saidGoodbye = departures.tombstones[replica] != nil
            return unlearn(
                replica, cause: saidGoodbye ? "it unregistered at a peer" : "no peer reports it any more")
        }
        guard known.usableUntil > now || planted(.learnedForEver) else {
            return unlearn(replica, cause: "no peer received a heartbeat within its timeout")
        }
        let old = learned.updateValue(known, forKey: replica)
        if old?.usableUntil != known.usableUntil || old?.isProvisional != known.isProvisional {
            outbox.append(
                .extend(known.identity, usableUntil: known.usableUntil, isProvisional: known.isProvisional))
        }
    }

    mutating func unlearn(_ replica: UInt64, cause: String) {
        guard let known = learned.removeValue(forKey: replica) else { return }
        outbox.append(.forget(known.identity, cause: cause))
    }

    /// Ends what time has ended.
    mutating func pruneLearned(now: Instant) {
        for (replica, known) in learned.sorted(by: { $0.key < $1.key }) {
            if known.usableUntil <= now, !planted(.learnedForEver) {
                unlearn(replica, cause: "no peer received a heartbeat within its timeout")
            } else if known.isProvisional, now >= warmUp.provisionalEnd {
                unlearn(replica, cause: "it was known only from a snapshot, and no heartbeat has followed")
            } else if let item = known.handedItem, now - startedAt >= settings.brokersReturn {
                // The broker has named all that it has by now: whatever else was handed over is to go with the next image.
                learned[replica]?.item = item
            }
        }
    }
}
