// Carries the failure detector's evidence between nodes, and decides nothing. Doubts are sent at once. Answers to probes are
// requested, as heartbeats are (rule R2), and only for the brokers that the detector asks about.
//
// A peer that is paused or disconnected misses a doubt. So each new link gets the refusals of brokers that have left, or
// leave just afterwards. A node that starts can get them before another peer hands it the broker, so it keeps them for that.

import Basics

/// The failure detector's questions to the peers, and their last answers.
final class Consultations: GossipPart {
    private final class LinkState: PeerState {
        /// The pending requests, the oldest first.
        var rounds: [Round] = []
        /// When the peer reported the refusal of each replica that this node did not know.
        var earlyRefusals: [UInt64: Instant] = [:]
        /// The replicas whose refusal was still being judged when the link opened.
        var undecided: [UInt64] = []
    }

    private struct Refusal {
        let time: Instant
        /// The hashes by which peers may know the process that has refused.
        let names: [UInt64]
    }

    let context: GossipContext
    /// When `send` is due.
    private(set) var sendAt = Instant.distantFuture
    /// When each replica was last asked about.
    private(set) var askedAt: [UInt64: Instant] = [:]
    /// By replica and peer, the last heartbeat or answer there. Only the status uses it.
    private(set) var answers: [UInt64: [String: Instant]] = [:]
    private var doubts: [DoubtReport] = []
    private var questions: Set<UInt64> = []
    /// By replica, the last probe of this node that its port has refused.
    private var refusals: [UInt64: Refusal] = [:]
    private let clocks: Clocks
    private let learned: LearnedBrokers
    private let witnesses: Witnesses
    private let links = PerPeer<LinkState>()

    init(_ context: GossipContext, _ clocks: Clocks, _ learned: LearnedBrokers, _ witnesses: Witnesses) {
        (self.context, self.clocks, self.learned, self.witnesses) = (context, clocks, learned, witnesses)
    }

    func linkClosed(_ peer: Peer) { links.reset(peer) }

    func linkOpened(to peer: Peer, now: Instant) {
        let recent = refusals.filter { now - $0.value.time <= settings.closeGrace }
        links[peer].undecided = recent.keys.filter { !hasLeft($0) }
        report(refusals.keys.filter(hasLeft), to: peer)
    }

    /// Call it once a period. A refusal of a broker that stays is not reported, because a firewall may be its cause.
    func reportDecidedRefusals(now: Instant) {
        for peer in peers where !links[peer].undecided.isEmpty {
            let refused = links[peer].undecided.filter { refusals[$0] != nil }
            report(refused.filter(hasLeft), to: peer)
            links[peer].undecided = refused.filter {
                !hasLeft($0) && now - (refusals[$0]?.time ?? now) <= settings.closeGrace * 2
            }
        }
    }

    private func hasLeft(_ replica: UInt64) -> Bool { own.replica(hash: replica) == nil && learned[replica] == nil }

    private func report(_ refused: [UInt64], to peer: Peer) {
        let names = Set(refused.flatMap { refusals[$0]?.names ?? [] }).filter(hasLeft)
        let reports = names.sorted().prefix(WireLimits.asks).map { DoubtReport(replica: $0, doubt: .refused) }
        if !reports.isEmpty { context.send(.doubts(.init(reports: reports)), to: peer) }
    }

    /// The replica has registered here.
    func registered(_ replica: UInt64) { if !refusals.isEmpty { refusals[replica] = nil } }

    /// The registry has admitted a copy of the replica.
    func copyAdmitted(_ replica: UInt64, now: Instant) {
        for peer in peers {
            guard let time = links[peer].earlyRefusals.removeValue(forKey: replica), isRecent(time, now: now) else {
                continue
            }
            pass(.doubt(.refused, peer: peer.number), about: replica)
        }
    }

    /// After that time, a broker that is still dead is handed over as silent.
    private func isRecent(_ refusal: Instant, now: Instant) -> Bool { now - refusal < settings.brokersReturn }

    func pendingRequests(to peer: Peer) -> [Round] { links[peer].rounds }

    func prune(before instant: Instant) {
        askedAt = askedAt.filter { $0.value >= instant }
        answers = answers.filter { askedAt[$0.key] != nil }
        for peer in peers {
            links[peer].earlyRefusals = links[peer].earlyRefusals.filter { isRecent($1, now: instant) }
        }
        refusals = refusals.filter { $0.value.time + GossipLimits.refusalReports >= instant }
    }

    /// A switch of keys has made all hashes invalid.
    func removeAll() {
        (doubts, questions, askedAt, answers, refusals, sendAt) = ([], [], [:], [:], [:], .distantFuture)
    }

    func ask(about identity: ReplicaIdentity, doubt: Doubt?, now: Instant) {
        let replica = settings.hash.replica(identity)
        if let doubt {
            let names = doubt == .refused ? settings.hash.process(of: identity) : [replica]
            doubts += names.map { DoubtReport(replica: $0, doubt: doubt) }
            passConnection(of: replica)
            if doubt == .refused, refusals.count < GossipLimits.departures {
                refusals[replica] = Refusal(time: now, names: names)
            }
        }
        questions.insert(replica)
        askedAt[replica] = now
        // Questions without a doubt can wait for others to share their frame.
        sendAt = min(sendAt, doubt == nil ? now + settings.period / 20 : now)
    }

    /// Sends one frame of each kind to each peer, and leaves the rest for the next turn.
    func send(now: Instant) {
        let reports = Array(doubts.prefix(WireLimits.asks))
        let asked = Array(questions.sorted().prefix(WireLimits.asks))
        doubts.removeFirst(reports.count)
        questions.subtract(asked)
        sendAt = doubts.isEmpty && questions.isEmpty ? .distantFuture : now
        for peer in peers where peer.link != nil {
            if !reports.isEmpty { context.send(.doubts(.init(reports: reports)), to: peer) }
            if asked.isEmpty { continue }
            let (link, round) = (links[peer], context.newRound(asking: asked, now: now))
            if link.rounds.count >= GossipLimits.signsRounds { link.rounds.removeFirst() }
            link.rounds.append(round)
            context.send(.signsRequest(.init(nonce: round.nonce, replicas: asked)), to: peer)
        }
    }

    /// Reports only what this node received itself (rule R1).
    func answer(_ request: GossipMessage.SignsRequest, from peer: Peer, _ tables: borrowing some Tables, now: Instant) {
        func age(of instant: Instant) -> Duration {
            AgeBound.reportedAge(heardAt: min(instant, now), now: now) + clocks.ledger.loss(since: instant)
        }
        let reports = request.replicas.map { replica in
            var hearing = own.replica(hash: replica).flatMap { tables.hearing(of: $0.token) }
            if hearing == nil, let known = learned[replica] { hearing = tables.hearing(ofLearned: known.identity) }
            guard let hearing, hearing.lastSign != .never else { return SignsReport(replica: replica, signs: nil) }
            let (last, port) = (age(of: hearing.lastSign), hearing.portAnswer.map(age))
            return SignsReport(
                replica: replica, signs: ReportedSigns(machineAge: last, processAge: last, silence: port))
        }
        context.send(.signs(.init(echo: request.nonce, clock: now, reports: reports)), to: peer)
    }

    func received(_ answer: GossipMessage.Signs, from peer: Peer, now: Instant) {
        let link = links[peer]
        guard let index = link.rounds.firstIndex(where: { $0.nonce == answer.echo }) else {
            return context.ignoreResponse()
        }
        let response = Response(peer: peer, round: link.rounds.remove(at: index), clock: answer.clock, receivedAt: now)
        func instant(of age: Duration?) -> Instant? { age.flatMap { clocks.bound(age: $0, in: response)?.earliest } }
        let asked = Set(response.round.asked)
        for report in answer.reports where asked.contains(report.replica) {
            guard let last = instant(of: report.signs?.machineAge) else { continue }
            answers[report.replica, default: [:]][peer.name] = last
            if learned[report.replica] != nil, witnesses.hasConnection(to: report.replica, at: peer) {
                pass(.connectionConfirmed(askedAt: response.round.sentAt), about: report.replica)
            }
            pass(.sign(last, portAnswer: instant(of: report.signs?.silence)), about: report.replica)
        }
    }

    func received(_ doubts: GossipMessage.Doubts, from peer: Peer, now: Instant) {
        for report in doubts.reports {
            let isUnknown = own.replica(hash: report.replica) == nil && learned[report.replica] == nil
            if isUnknown, report.doubt == .refused, links[peer].earlyRefusals.count < GossipLimits.departures {
                links[peer].earlyRefusals[report.replica] = now
            }
            if report.doubt != .unresolved { witnesses.lostConnection(to: report.replica, at: peer) }
            passConnection(of: report.replica)
            pass(.doubt(report.doubt, peer: peer.number), about: report.replica)
        }
    }

    private func passConnection(of replica: UInt64) {
        guard learned[replica] != nil else { return }
        pass(.connection(isOpen: peers.contains { witnesses.hasConnection(to: replica, at: $0) }), about: replica)
    }

    private func pass(_ evidence: PeerEvidence, about replica: UInt64) {
        if let entry = own.replica(hash: replica) {
            context.outbox.append(.evidence(entry.token, evidence))
        } else if let identity = learned[replica]?.identity {
            context.outbox.append(.learnedEvidence(identity, evidence))
        }
    }
}
