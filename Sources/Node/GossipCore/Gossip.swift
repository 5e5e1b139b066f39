// One node's gossip, without sockets and clocks. Once a period, each pair of nodes makes one exchange:
//
//     SYN      digest, nonce, and the replicas that are late here
//     SYN-ACK  the ages of their heartbeats, and the peer's own digest, nonce and late replicas
//     ACK      the ages of those
//
// An age counts only in the response to a fresh nonce, and the whole round trip is added to it (rule R2). This file shows that
// exchange from top to bottom. The parts, which own all other state, are in `Parts`, and docs/internals/architecture.md has their diagram.
// docs/internals/gossip-proofs.md shows why it is safe.

import Basics
import ProblemCatalogue
import Serving

/// Compares the heartbeats and registrations that this node has received with those of its peers, and decides what follows.
///
/// It is not thread-safe, never blocks, and reads no clock. Its only randomness comes from the seed. Each input brings the time,
/// which must not go back, and leaves its effects in the outbox.
package struct Gossip: ~Copyable {
    /// The exchanges on one link.
    final class Session: PeerState {
        /// This node's pending SYN.
        fileprivate(set) var syn: Round?
        /// This node's pending SYN-ACK.
        fileprivate(set) var synAck: Round?
        /// Consecutive exchanges without a response.
        fileprivate var missed = 0
        fileprivate var nextExchange = Instant.zero
    }

    /// Old state is pruned once in so many periods.
    private static let prunePeriods = 10

    /// As given at the start, except for the peers and the keys, which can change.
    package var settings: GossipSettings { context.settings }
    /// Whether the peers may use this node's reports.
    package var state: NodeState { context.state }
    /// Identifies this run of the process.
    package let incarnation: UInt64
    package var counters: GossipCounters { context.counters }

    let context: GossipContext
    let links: PeerLinks
    let identities: PeerIdentities
    let clocks: Clocks
    let reconciler: Reconciler
    let divergences: DivergenceMonitor
    let witnesses: Witnesses
    let consultations: Consultations
    let learned: LearnedBrokers
    let marks: MarksExchange
    let learner: Learner
    let transfer: StateTransfer
    let writes: WriteReplication
    /// Valid while the peer has a link.
    let sessions = PerPeer<Session>()

    /// As found in the last period.
    private(set) var contact = PeerProgress.Contact.present
    private(set) var periods = 0
    private var nextPeriod: Instant
    private let inPlace = InPlace()

    var own: FirstHandSet { context.own }
    var peers: [Peer] { context.peers }

    /// The contacts to dial are numbered, and the first ones are `settings.peers`, in order.
    ///
    /// - Parameters:
    ///   - incarnation: drawn at random for each run of the process.
    ///   - seed: of the nonces and of all jitter.
    package init(_ settings: GossipSettings, incarnation: UInt64, seed: UInt64, now: Instant) {
        (self.incarnation, nextPeriod) = (incarnation, now)
        context = GossipContext(settings, seed: seed, now: now)
        clocks = Clocks(context)
        divergences = DivergenceMonitor(context)
        reconciler = Reconciler(context, clocks)
        learned = LearnedBrokers(context, reconciler)
        witnesses = Witnesses(context, clocks, learned)
        consultations = Consultations(context, clocks, learned, witnesses)
        marks = MarksExchange(context, reconciler)
        learner = Learner(context, reconciler, learned, witnesses, marks)
        writes = WriteReplication(context, clocks, divergences)
        transfer = StateTransfer(context, clocks, reconciler, learned, witnesses, marks, writes)
        identities = PeerIdentities(context, divergences)
        links = PeerLinks(
            context, incarnation: incarnation, identities, divergences, witnesses,
            parts: [divergences, reconciler, witnesses, consultations, marks, learner, writes, transfer])
    }

    /// Removes and returns what the shell must do, in order.
    package mutating func takeOutbox() -> [GossipDirective] {
        defer { context.outbox = [] }
        return context.outbox
    }

    // MARK: Time

    /// When `advance` must be called at the latest.
    package var nextWake: Instant {
        if witnesses.needsReview { return .zero }
        var next = links.nextWake(before: min(nextPeriod, consultations.sendAt))
        for peer in peers where peer.link != nil { next = min(next, exchangeDue(peer)) }
        return next
    }

    /// Does what is due.
    package mutating func advance(tables: borrowing some FirstHandTables & ~Copyable, now: Instant, wallTime: WallTime)
    {
        if nextPeriod <= now {
            nextPeriod = now + settings.period
            clocks.read(wallTime: wallTime, now: now)
            findLateReplicas(tables, now: now)
            learned.prune(witnesses.reports(at: now))
            contact = findContact(tables, now: now)
            advanceWarmUp(now: now)
            consultations.reportDecidedRefusals(now: now)
            periods += 1
            if periods.isMultiple(of: Self.prunePeriods) { prune(now: now) }
        }
        if witnesses.needsReview { witnesses.reviewLeases(tables, now: now) }
        if consultations.sendAt <= now { consultations.send(now: now) }
        for peer in links.advance(now: now) { beginSession(with: peer, now: now) }
        for peer in peers where peer.link != nil && exchangeDue(peer) <= now {
            if sessions[peer].syn == nil { sendSyn(to: peer, tables, now: now) } else { timedOut(peer, now: now) }
        }
    }

    private func prune(now: Instant) {
        witnesses.prune(now: now)
        clocks.prune(now: now)
        consultations.prune(before: now + (.zero - settings.period * Self.prunePeriods))
        divergences.prune(now: now)
        writes.prune(now: now)
        for peer in peers {
            identities.forgetOldDuplicate(of: peer, now: now)
            if clocks.forgetOldPause(of: peer, now: now) { divergences.clear(.clock, peer, now: now) }
        }
    }

    // MARK: One exchange

    /// When the next exchange begins, or the pending one times out. A node that misses responses waits longer.
    private func exchangeDue(_ peer: Peer) -> Instant {
        let session = sessions[peer]
        if let sentAt = session.syn?.sentAt {
            return sentAt + context.settings.period * 2 * context.localHealth.stretch
        }
        return peer.isUrgent ? .zero : session.nextExchange
    }

    /// The lower name begins an exchange once a period. The higher one does only after two periods without any.
    private func interval(with peer: Peer) -> Duration {
        settings.node < peer.name ? settings.period : settings.period * 2
    }

    var digest: Digest {
        Digest(
            state: state, mode: settings.mode, localHealth: context.localHealth.score, replicas: own.count,
            late: min(own.late.count, own.count), root: own.sketch.root,
            versionXor: own.versionDigest, keyValueDigest: own.keyValueDigest,
            administrationDigest: own.administrationDigest,
            epoch: own.epoch)
    }

    private func sendSyn(to peer: Peer, _ tables: borrowing some Tables, now: Instant) {
        let round = context.newRound(asking: asks(of: peer, tables, now: now), now: now)
        let interval = interval(with: peer)
        sessions[peer].syn = round
        sessions[peer].nextExchange = now + interval * 0.8 + context.jitter(of: interval * 0.4)
        peer.isUrgent = false
        let pause = clocks.takeUnreportedPause(of: peer)
        context.send(
            .syn(.init(nonce: round.nonce, clock: now, digest: digest, asks: round.asked, stall: pause)), to: peer)
    }

    private mutating func received(
        _ syn: GossipMessage.Syn, from peer: Peer, _ tables: borrowing some Tables, now: Instant
    ) {
        clocks.pauseReported(syn.stall, by: peer, now: now)
        let (session, round) = (sessions[peer], context.newRound(asking: asks(of: peer, tables, now: now), now: now))
        session.synAck = round
        session.nextExchange = max(session.nextExchange, now + interval(with: peer) * 0.8)
        let answer = GossipMessage.SynAck(
            echo: syn.nonce, nonce: round.nonce, clock: now, digest: digest, ages: ages(of: syn.asks, tables, now: now),
            asks: round.asked, stall: clocks.takeUnreportedPause(of: peer))
        context.send(.synAck(answer), to: peer)
        compare(syn.digest, asks: syn.asks, with: peer, tables, now: now)
    }

    private mutating func received(
        _ answer: GossipMessage.SynAck, from peer: Peer, _ tables: borrowing some Tables,
        now: Instant
    ) {
        guard let round = sessions[peer].syn, round.nonce == answer.echo else { return context.ignoreResponse() }
        (sessions[peer].syn, peer.digest) = (nil, answer.digest)
        let response = Response(peer: peer, round: round, clock: answer.clock, receivedAt: now)
        // Pauses come first, because they make the ages in both directions older.
        clocks.pauseReported(answer.stall, by: peer, now: now)
        completed(response)
        // The peer adds the round trip to these ages, so they leave before any other work.
        context.send(
            .ack(.init(echo: answer.nonce, clock: now, ages: ages(of: answer.asks, tables, now: now))), to: peer)
        adopt(answer.ages, in: response, tables)
        compare(answer.digest, asks: answer.asks, with: peer, tables, now: now)
    }

    private func received(_ ack: GossipMessage.Ack, from peer: Peer, _ tables: borrowing some Tables, now: Instant) {
        guard let round = sessions[peer].synAck, round.nonce == ack.echo else { return context.ignoreResponse() }
        sessions[peer].synAck = nil
        let response = Response(peer: peer, round: round, clock: ack.clock, receivedAt: now)
        completed(response)
        adopt(ack.ages, in: response, tables)
    }

    private func completed(_ response: Response) {
        let (peer, now) = (response.peer, response.receivedAt)
        context.counters.exchanges += 1
        context.localHealth.succeeded()
        sessions[peer].missed = 0
        identities.answered(by: peer, sentAt: response.round.sentAt)
        peer.exchanges += 1
        (peer.lastExchange, peer.roundTrip) = (now, now - response.round.sentAt)
        if let pause = clocks.measure(response) {
            if pause.peer != nil {
                divergences.note(.clock, peer, Statement(.clock, peer.name, [.seconds: pause.loss.inSeconds]), now: now)
            }
            witnesses.correct(pause, now: now)
        }
        witnesses.sendUnregistrations(to: peer, now: now)
    }

    private func timedOut(_ peer: Peer, now: Instant) {
        let session = sessions[peer]
        context.counters.missedExchanges += 1
        context.localHealth.failed()
        (session.syn, session.nextExchange) = (nil, now)
        session.missed += 1
        guard session.missed >= GossipLimits.missedExchanges, let link = peer.link else { return }
        links.drop(link, "it has not answered \(session.missed) gossip exchanges", now: now)
    }

    /// Turns the peer's ages into evidence, leases and divergences.
    private func adopt(_ reports: [AgeReport], in response: Response, _ tables: borrowing some Tables) {
        let (peer, now, asked) = (response.peer, response.receivedAt, Set(response.round.asked))
        for report in reports {
            let replica = report.replica
            guard asked.contains(replica) else {
                context.ignoreResponse()
                continue
            }
            if let heard = report.heard {
                witnesses.adopt(heard.hearing, registration: heard.registrationHash, of: replica, in: response)
            } else {
                witnesses.denied(replica, by: peer, mayHaveSuccessor: learner.mayReplace(replica, from: peer), now: now)
            }
            witnesses.reviewLease(ofLearned: replica, now: now)
            guard let entry = own.replica(hash: replica), let hearing = tables.hearing(of: entry.token) else {
                continue
            }
            let heartbeat = report.heard == nil ? nil : witnesses.evidence[replica, from: peer.number]?.life
            divergences.compareHeartbeat(heartbeat, at: peer, of: entry, hearing, tables, now: now)
            witnesses.reviewLease(of: entry, hearing, now: now)
        }
    }

    /// Gives the peer's digest to each part that acts on differences. With equal digests none of them sends a message.
    private mutating func compare(
        _ digest: Digest, asks: [UInt64], with peer: Peer, _ tables: borrowing some Tables,
        now: Instant
    ) {
        (peer.digest, peer.asks) = (digest, asks)
        reconciler.compare(digest, with: peer, now: now)
        advanceWarmUp(now: now)
        divergences.compare(digest, with: peer, now: now)
        writes.compare(digest, with: peer, now: now)
        divergences.compareAsks(of: peer, reconciler[peer], tables, now: now)
        divergences.compareRegistrations(with: peer, reconciler[peer], tables, now: now)
        marks.report(to: peer, tables)
        learner.examine(peer, tables, now: now)
    }

    // MARK: Questions and answers

    /// Costs only as much as there are late replicas.
    private func findLateReplicas(_ tables: borrowing some Tables, now: Instant) {
        let silent = tables.lateReplicas(at: now)
        if silent.isEmpty, own.late.isEmpty { return }
        let late = Set(silent.filter { own[$0] != nil }.map(\.number))
        for number in own.late.subtracting(late).sorted() {
            if let entry = own[ReplicaToken(number: number)] {
                divergences.heartbeatArrived(from: entry.hash, now: now)
            }
        }
        own.late = late
    }

    /// The replicas that need a peer's evidence. Those that would be removed first come first.
    private func asks(of peer: Peer, _ tables: borrowing some Tables, now: Instant) -> [UInt64] {
        findLateReplicas(tables, now: now)
        var wanted: [(end: Instant, hash: UInt64)] = []
        for number in own.late {
            guard let entry = own[ReplicaToken(number: number)], let hearing = tables.hearing(of: entry.token) else {
                continue
            }
            wanted.append((max(hearing.lastHeard + hearing.timeout, hearing.heldUntil ?? .zero), entry.hash))
        }
        for (hash, replica) in learned.all {
            // A learned broker that no peer lists has probably left.
            let isListed = peers.contains { reconciler[$0].remote[replica.item] != nil }
            if !isListed || replica.wantsEvidence(at: now) {
                wanted.append((replica.usableUntil, hash))
            }
        }
        if settings.mode == .replicate {
            wanted += learner.unproven(now: now).sorted().prefix(GossipLimits.asks / 4).map { (.distantFuture, $0) }
        }
        let contested = learner.contested
        if !contested.isEmpty { wanted += contested.subtracting(wanted.map(\.hash)).map { (.distantFuture, $0) } }
        wanted.sort { ($0.end, $0.hash) < ($1.end, $1.hash) }
        guard wanted.count > GossipLimits.asks else { return wanted.map(\.hash) }
        // The most urgent ones get half of the room. The others take turns, so that dead brokers cannot crowd them out.
        let urgent = wanted.prefix(GossipLimits.asks / 2).map(\.hash)
        let others = wanted.dropFirst(urgent.count).map(\.hash).sorted()
        let start = others.firstIndex { $0 > peer.lastAsked } ?? 0
        let turn = (others[start...] + others[..<start]).prefix(GossipLimits.asks - urgent.count)
        peer.lastAsked = turn.last ?? 0
        return urgent + turn
    }

    /// The ages of the heartbeats that this node has received itself (rule R1). A warming node reports none.
    private func ages(of asks: [UInt64], _ tables: borrowing some Tables, now: Instant) -> [AgeReport] {
        asks.map { replica in
            guard state != .warming, let entry = own.replica(hash: replica),
                let hearing = tables.hearing(of: entry.token)
            else { return AgeReport(replica: replica, heard: nil) }
            let report = clocks.report(hearing, now: now)
            return AgeReport(replica: replica, heard: .init(hearing: report, registrationHash: entry.registration))
        }
    }

    // MARK: Frames

    /// Handles one whole frame.
    package mutating func received(
        _ frame: UnsafeRawBufferPointer, on link: LinkID,
        tables: borrowing some FirstHandTables & HandoverTables & ~Copyable, now: Instant
    ) {
        guard links.open[link] != nil else { return }
        context.counters.bytesReceived += frame.count
        do {
            guard let message = try GossipMessage.decode(frame) else { return }
            context.counters.framesReceived += 1
            try handle(message, on: link, tables, now: now)
        } catch {
            links.refuseFrame(on: link, error.description, now: now)
        }
    }

    private mutating func handle(
        _ message: GossipMessage, on link: LinkID,
        _ tables: borrowing some Tables & HandoverTables,
        now: Instant
    ) throws(GossipFormatError) {
        guard let peer = sender(of: message, on: link, now: now) else { return }
        switch message {
        case .hello, .helloAck: links.refuseFrame(on: link, "a second handshake", now: now)
        case .bye(let bye): links.received(bye, on: link, now: now)
        case .syn(let syn): received(syn, from: peer, tables, now: now)
        case .synAck(let answer): received(answer, from: peer, tables, now: now)
        case .ack(let ack): received(ack, from: peer, tables, now: now)
        case .hint: writes.receivedHint(from: peer, now: now)
        case .busy:
            reconciler.cancelRequests(to: peer)
            learner.cancelRequests(to: peer)
            writes.cancelRequests(to: peer)
            transfer.cancelRequests(to: peer)

        case .sketchRequest(let request): reconciler.answer(request, from: peer, now: now)
        case .listRequest(let request): reconciler.answer(request, from: peer, now: now)
        case .itemRequest(let request): reconciler.answer(request, from: peer, tables, now: now)
        case .sketch(let sketch):
            if reconciler.received(sketch, from: peer, now: now) { reconciled(peer, tables, now: now) }
        case .list(let list): if reconciler.received(list, from: peer, now: now) { reconciled(peer, tables, now: now) }
        case .item(let item):
            guard !learner.received(item, from: peer, tables, now: now),
                let names = reconciler.received(item, from: peer, now: now)
            else { return }
            for (replica, record) in names.records { witnesses.adopt(record, of: replica, in: names.response) }
            reconciled(peer, tables, now: now)
            if names.isOutdated { reconciler.invalidate(peer) }

        case .tombstones(let tombstones): witnesses.received(tombstones, from: peer, tables, now: now)
        case .signsRequest(let request): consultations.answer(request, from: peer, tables, now: now)
        case .signs(let answer): consultations.received(answer, from: peer, now: now)
        case .doubts(let doubts): consultations.received(doubts, from: peer, now: now)
        case .marks(let digests): marks.received(digests, from: peer)

        case .handoverRequest(let request): transfer.answer(request, from: peer, tables, now: now)
        case .keyValuesRequest(let request): transfer.answer(request, from: peer, tables, now: now)
        case .operationsRequest(let request): writes.answer(request, from: peer, now: now)
        case .handover(let part): if transfer.received(part, from: peer, now: now) { advanceWarmUp(now: now) }
        case .keyValues(let part): if try transfer.received(part, from: peer, now: now) { advanceWarmUp(now: now) }
        case .operations(let part): if writes.received(part, from: peer, now: now) { advanceWarmUp(now: now) }
        }
    }

    /// Nil if the message belongs to a handshake. A completed handshake begins a session.
    func sender(of message: GossipMessage, on link: LinkID, now: Instant) -> Peer? {
        switch links.received(message, on: link, now: now) {
        case .message(let peer): return peer
        case .nothing: break
        case .connected(let peer): beginSession(with: peer, now: now)
        }
        return nil
    }

    private func beginSession(with peer: Peer, now: Instant) {
        sessions.reset(peer)
        sessions[peer].nextExchange = now + settings.period * 2
        clocks.connected(peer)
        consultations.linkOpened(to: peer, now: now)
        witnesses.sendUnregistrations(to: peer, now: now)
    }

    /// Notes a difference that was just found, as soon as the peer has named all its items.
    private func reconciled(_ peer: Peer, _ tables: borrowing some Tables, now: Instant) {
        if reconciler[peer].unnamed.isEmpty {
            divergences.compareRegistrations(with: peer, reconciler[peer], tables, now: now)
        }
    }
}
