import Basics

// Mode protect: the removal of a replica that fell silent here is put off while a peer provably heard it.
//
// Only trusted evidence counts: from a ready peer, of an event after our first contact with its clock, not covered by a
// goodbye. It ends by itself when the replica's timeout has passed since the last heartbeat that any peer really received.

/// A replica whose connection closed here and whose removal was put off.
struct ClosedConnection {
    var closedAt: Instant
    /// Until when it is kept because a peer's connection to it is open, unless a sign of life comes.
    var waitsUntil: Instant
    /// Peers that answered since.
    var answered: Set<Int> = []
    /// It was held for its silence: then the end is no news, and what peers heard before still counts if they are connected.
    var endsSilence = false
}

extension Gossip {
    /// A peer has answered about a replica, with or without an age.
    mutating func answered(
        _ report: AgeReport, by peer: Int, _ tables: borrowing some FirstHandTables & ~Copyable, now: Instant
    ) {
        if learned[report.replica] != nil { refresh(report.replica, now: now) }
        guard let entry = own.replica(hash: report.replica), let hearing = tables.hearing(of: entry.token) else {
            return
        }
        compareHearing(of: entry, hearing, report, with: peer, tables, now: now)
        guard settings.mode >= .protect || planted(.observeHolds) else { return }
        if closing[entry.hash] != nil { closing[entry.hash]?.answered.insert(peer) }
        reconsider(entry, hearing, now: now)
    }

    /// Whether the peer surely heard a replica later than this node did: then a link is cut, not a broker dead.
    private mutating func compareHearing(
        of entry: FirstHandSet.Replica, _ hearing: Hearing, _ report: AgeReport, with peer: Int,
        _ tables: borrowing some FirstHandTables & ~Copyable, now: Instant
    ) {
        let known = evidence.evidence(of: entry.hash).first { $0.peer == peer }
        let isLateHere =
            late.contains(entry.token.number) && report.heard != nil
            && (known.map { $0.evidence.life.earliest > hearing.lastHeard + hearing.interval * 3 / 4 } ?? false)
        guard isLateHere, let known else {
            return clear(.lateHere, peer: peer, subject: entry.hash, now: now)
        }
        let key = DivergenceTable.Key(peer: peer, kind: .lateHere, subject: entry.hash)
        if divergences.isReported(key) == true { return }
        guard let identity = tables.summary(of: entry.token)?.identity else { return }
        let (name, node) = (peers[peer].name, settings.node)
        let silence = (now - hearing.lastHeard).wholeMilliseconds
        let there = known.evidence.life.ageHi(at: now).wholeMilliseconds
        note(
            .lateHere, peer: peer, subject: entry.hash, identity,
            text: "\(identity.label) has been silent here for \(silence) ms, while \(name) heard it \(there) ms ago",
            advice:
                "Check the network from \(identity.address) to \(node): the broker lives, only its heartbeats to this node are lost",
            now: now)
    }

    /// Puts the removal of a late or disconnected replica off, or no longer.
    mutating func reconsider(_ entry: FirstHandSet.Replica, _ hearing: Hearing, now: Instant) {
        guard settings.mode >= .protect || planted(.observeHolds) else { return }
        let closed = closing[entry.hash]
        // An answer may come after the replica was heard again: then nobody has to vouch for it.
        let isLate = hearing.lastHeard + Self.lateAfter(hearing) <= now
        guard isLate || closed != nil else { return release(entry) }
        var lives = usableLives(of: entry.hash, timeout: hearing.timeout, now: now)
        if let closed, !planted(.beforeCloseCounts) {
            // What a peer heard after the close counts until that peer drops the replica: two cannot keep each other so. By what they
            // heard before they could, so that counts only while they are connected.
            let open = evidence.evidence(of: entry.hash).filter(\.evidence.isConnected).map(\.peer)
            lives.removeAll { peer, life in
                let isLater = life.earliest > closed.closedAt
                return
                    !(open.contains(peer) ? isLater || closed.endsSilence : isLater && peers[peer].mayAnswer(at: now))
            }
        }
        let wanted = planted(.oneWitness) ? 1 : settings.witnesses
        if lives.count >= wanted {
            let witness = lives[wanted - 1]
            return hold(
                entry, hearing, until: witness.life.usableUntil(timeout: hearing.timeout),
                "\(peers[witness.peer].name) heard it \(witness.life.ageHi(at: now).wholeMilliseconds) ms ago")
        }
        guard let closed else {
            if planted(.goodbyeReleasesNothing), departures.tombstones[entry.hash] != nil { return }
            return release(entry)
        }
        // Its connection closed here: is it open anywhere else?
        let answers = evidence.evidence(of: entry.hash).filter {
            peers[$0.peer].mayAnswer(at: now) && $0.evidence.answeredAt >= closed.closedAt
        }
        let open = answers.filter { $0.evidence.isConnected }
        let end = planted(.openIsForEver) ? Instant.distantFuture : closed.waitsUntil
        if let other = open.first, open.count >= settings.witnesses, now < end, !planted(.closeIsDeath) {
            return hold(entry, hearing, until: end, "its connection to \(peers[other.peer].name) is open")
        }
        waitForAnswers(entry, hearing, now: now)
    }

    /// The connection of a replica closed, and nobody has vouched for it so far: is there anybody who may yet?
    mutating func waitForAnswers(_ entry: FirstHandSet.Replica, _ hearing: Hearing, now: Instant) {
        guard let closed = closing[entry.hash] else { return }
        let awaited = peers.indices.filter { peers[$0].mayAnswer(at: now) && !closed.answered.contains($0) }
        if awaited.isEmpty {
            // If the tables keep it nevertheless, the close said nothing, and it counts as one that is silent.
            closing[entry.hash] = nil
            held.remove(entry.token.number)
            outbox.append(.release(entry.token))
            return
        }
        // What cut the replica off may have cut the peers off as well: their links come back first.
        let expected = awaited.filter { !peers[$0].isWitness }.map { peers[$0].expectedUntil }.max() ?? .zero
        let until = min(expected, closed.waitsUntil)
        if until > max(now, closed.closedAt + settings.closeGrace) {
            hold(entry, hearing, until: until, "its peers are being dialled again")
        }
    }

    /// The trusted signs of life that are still of use, those that last longest first.
    func usableLives(
        of replica: UInt64, timeout: Duration, now: Instant
    ) -> [(peer: Int, life: AgeBound)] {
        var lives: [(peer: Int, life: AgeBound)] = []
        for (peer, known) in evidence.evidence(of: replica) {
            guard let life = known.trusted, peers[peer].duplicateUntil == nil,
                life.usableUntil(timeout: timeout) > now,
                !departures.covers(life, of: replica, isRegistration: false)
            else { continue }
            lives.append((peer, life))
        }
        return lives.sorted { ($1.life.earliest, $0.peer) < ($0.life.earliest, $1.peer) }
    }

    private mutating func hold(
        _ entry: FirstHandSet.Replica, _ hearing: Hearing, until: Instant, _ witness: String
    ) {
        let isNew = held.insert(entry.token.number).inserted
        if isNew { counters.holds += 1 }
        guard isNew || hearing.heldUntil != until else { return }
        outbox.append(.hold(entry.token, until: until, witness: witness))
    }

    mutating func release(_ entry: FirstHandSet.Replica) {
        guard held.remove(entry.token.number) != nil else { return }
        outbox.append(.release(entry.token))
    }

    /// Something that holds rest on has changed: a clock, a witness, a goodbye. Looks at every hold again at the next turn.
    mutating func reconsiderAll(now: Instant) {
        mustReconsider = true
        for hash in learned.keys.sorted() { refresh(hash, now: now) }
    }

    mutating func reconsiderHolds(_ tables: borrowing some FirstHandTables & ~Copyable, now: Instant) {
        mustReconsider = false
        let tokens = held.union(closing.keys.compactMap { own.replica(hash: $0)?.token.number })
        for number in tokens.sorted() {
            guard let entry = own[ReplicaToken(number: number)], let hearing = tables.hearing(of: entry.token) else {
                held.remove(number)
                continue
            }
            reconsider(entry, hearing, now: now)
        }
    }

    // MARK: Goodbyes

    mutating func tellGoodbyes(now: Instant) {
        for peer in peers.indices where peers[peer].link != nil { sendTombstones(to: peer, now: now) }
    }

    /// Tells the peer of the goodbyes it has not been told on this link, one frame of them; the next exchange goes on.
    mutating func sendTombstones(to peer: Int, now: Instant) {
        let goodbyes = departures.own(after: peers[peer].session.sentTombstone, atMost: WireLimits.tombstones)
        guard let last = goodbyes.last, !planted(.goodbyesUntold) else { return }
        peers[peer].session.sentTombstone = last.sequence
        let tombstones = goodbyes.map {
            TombstoneReport(
                replica: $0.replica, reason: .unregistered, sequence: $0.sequence,
                age: AgeBound.reportedAge(heardAt: stalls.sent(heardAt: $0.saidAt), now: now),
                timeoutMillis: $0.timeout.wholeMilliseconds)
        }
        send(.tombstones(.init(reports: tombstones)), to: peer)
    }

    /// No broker's timeout is longer; a peer that says so is not made to matter for longer.
    static let longestTimeout: Duration = .seconds(86_400)

    mutating func received(
        _ goodbyes: GossipMessage.Tombstones, from peer: Int, _ tables: borrowing some FirstHandTables & ~Copyable,
        _ now: Instant
    ) {
        for goodbye in goodbyes.reports {
            consider(goodbye, from: peer, now: now)
            // Who was told it may not know the broker, and so not its timeout.
            let known = own.replica(hash: goodbye.replica)?.timeout ?? learned[goodbye.replica]?.timeout ?? .zero
            let timeout = min(max(settings.expiry, known, .milliseconds(goodbye.timeoutMillis)), Self.longestTimeout)
            guard
                departures.heardOfGoodbye(goodbye.replica, age: goodbye.age, timeout: timeout, at: now)
            else { continue }
            if learned[goodbye.replica] != nil { refresh(goodbye.replica, now: now) }
            if let entry = own.replica(hash: goodbye.replica), let hearing = tables.hearing(of: entry.token) {
                reconsider(entry, hearing, now: now)
            }
        }
    }
}
