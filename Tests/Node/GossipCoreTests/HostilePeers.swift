import Basics
import Testing

@testable import GossipCore

/// One node under test among peers that want it to fall: with the key and without, in every state, with well-formed answers to
/// its real questions, random messages, replayed, reflected and damaged frames, clocks that jump.
///
/// Stretches of 1,000 frames alternate: in calm ones sessions last and peers lie only in what they say, so that the attack reaches
/// what lies behind handshake and exchange; in erratic ones they break every rule as often as they can.
final class HostilePeers {
    static let hash = KeyedHash(low: 1, high: 2)
    private static let names = ["h1", "h2", "h3"]

    private(set) var core: Gossip
    private(set) var frames = 0
    var tally = HostileTally()
    private var tables = HandTables()
    var now = Instant(nanoseconds: 5_000_000_000_000)
    var random: SeededGenerator
    var messages: RandomMessages
    private var peers: [String: HostilePeer] = [:]
    private var links: [LinkID] = []
    private var nextLink: UInt64 = 1
    private var history: [[UInt8]] = []
    private let settings: GossipSettings

    init(mode: GossipMode, seed: UInt64) {
        random = SeededGenerator(seed: seed)
        messages = RandomMessages(seed: seed &+ 1)
        var settings = GossipSettings(node: "m", label: "test", mode: mode, hash: Self.hash, salt: 7)
        settings.peers = ["h1", "h2"]
        settings.acceptsUnlistedPeers = seed.isMultiple(of: 2)
        settings.witnesses = seed.isMultiple(of: 3) ? 2 : 1
        self.settings = settings
        core = Gossip(settings, incarnation: 1, seed: seed, now: now)
    }

    var isErratic: Bool { !(frames / 1_000).isMultiple(of: 2) }

    /// Does something; at least every third time a frame arrives.
    func step() {
        // What would end sessions is done often in erratic stretches, now and then in calm ones.
        let isRude = isErratic || below(60) == 0
        switch below(24) {
        case 0: passTime(.milliseconds(below(400)))
        case 1: if below(isErratic ? 20 : 2_000) == 0 { passTime(.seconds(below(200))) }
        case 2: if below(4) == 0 { changeTables() } else { beat() }
        case 3: if links.count < (isErratic ? 200 : 6) { open(contact: nil) }
        case 4: if isRude, below(4) == 0, let link = anyLink() { close(link) }
        case 5: if let link = unknownLink() { deliver(.hello(hello()), on: link) }
        case 6...7: if isRude, let link = anyLink() { deliver(.hello(hello()), on: link) }
        case 8...9: if isRude { deliverOld() } else { answer() }
        case 10:
            if isRude, let link = anyLink() {
                deliver(messages.message(.allCases.randomElement(using: &random)!), on: link)
            }
        case 11: if below(400) == 0 { restart() }
        default: answer()
        }
    }

    // MARK: What the node does

    private func input(_ body: (inout Gossip) -> Void) {
        let holds = core.counters.holds
        body(&core)
        tally.holds += core.counters.holds - holds
        for directive in core.takeOutbox() { carryOut(directive) }
    }

    private func carryOut(_ directive: GossipDirective) {
        switch directive {
        case .send(_, let frame): remember(frame)
        case .close(let link): links.removeAll { $0 == link }
        case .dial(let contact):
            if below(2) == 0 { return open(contact: contact) }
            core.dialFailed(contact: contact, problem: "no", now: now)
        case .evidence(let token, .heartbeat(let instant)):
            #expect(instant ?? .never <= now && core.settings.mode >= .protect)
            let timeout = tables.rows[token.number]?.hearing.timeout ?? .zero
            tables.rows[token.number]?.hearing.heldUntil = instant.map { $0 + timeout }
        case .evidence(_, .sign(let instant, let port)), .learnedEvidence(_, .sign(let instant, let port)):
            #expect(max(instant, port ?? .never) <= now)
            tally.signs += 1
        case .offer(let batch, _): for learned in batch { learn(learned) }
        case .lease(let identity, let state):
            #expect(state.leaseEnd <= now + GossipLimits.longestTimeout)
            if state.leaseEnd < now { core.learnedRemoved(identity, now: now) }
        case .applyKeyValues(let writes): #expect(core.settings.mode >= .protect && writes.allSatisfy { $0.hlc > 0 })
        case .forgotDeletions: #expect(core.settings.mode >= .protect)
        case .evidence, .learnedEvidence, .state, .event: break
        }
    }

    private func learn(_ learned: LearnedReplica) {
        #expect(learned.usableUntil <= now + GossipLimits.longestTimeout)
        #expect(core.settings.mode >= .protect)
        if learned.usableUntil > now { tally.learned += 1 }
        // As the tables, which hold so many replicas and no more.
        let isAdmitted = learned.usableUntil > now && core.learned.count < 500 && below(4) > 0
        core.offerJudged(learned.summary.identity, isAdmitted: isAdmitted, now: now)
    }

    private func passTime(_ span: Duration) {
        now = now + span
        let wall = WallTime(
            milliseconds: now.nanoseconds / 1_000_000 + Int64(isErratic && below(50) == 0 ? below(100_000) : 0))
        // As the failure detector.
        for entry in core.inspectedLearned where entry.usableUntil < now {
            core.learnedRemoved(entry.identity, now: now)
        }
        input { $0.advance(tables: tables, now: now, wallTime: wall) }
    }

    /// The process ends; the next one knows nothing and warms up.
    private func restart() {
        links = []
        tables.rows = [:]
        tally.lives += 1
        count(core.counters)
        core = Gossip(settings, incarnation: UInt64(tally.lives), seed: random.next(), now: now)
    }

    private func count(_ counters: GossipCounters) {
        tally.exchanges += counters.exchanges
        tally.refused += counters.malformedFrames + counters.unsolicitedAnswers + counters.refusedLinks
    }

    /// The tally with the present life's counters.
    var total: HostileTally {
        let before = tally
        defer { tally = before }
        count(core.counters)
        return tally
    }

    // MARK: What the brokers do

    private func beat() {
        guard let number = tables.rows.keys.sorted().randomElement(using: &random) else { return }
        if below(2) == 0 { tables.rows[number]?.hearing.lastHeard = now }
        tables.rows[number]?.hearing.lastSign = now
    }

    private func tell(_ change: FirstHandChange) {
        input { $0.changed(change, tables: tables, now: now, wallTime: WallTime(milliseconds: 0)) }
    }

    private func changeTables() {
        let number = UInt32(below(60))
        let token = ReplicaToken(number: number)
        switch below(6) {
        case 0:
            guard let old = tables.rows.removeValue(forKey: number) else { return }
            let cause = FirstHandRemoval.allCases.randomElement(using: &random)!
            tell(.removed(token, old.summary.identity, cause))
        case 1 where tables.rows[number] != nil:
            let (replica, doubt) = (tables.rows[number]!.summary.identity, Doubt(rawValue: UInt8(below(4))))
            input { $0.consult(about: replica, doubt: doubt, now: now) }
        default:
            var summary = messages.record().summary
            if below(4) > 0 { summary.timeoutMillis = [10_000, 120_000].randomElement(using: &random)! }
            let timeout = Duration.milliseconds(summary.timeoutMillis)
            tables.rows[number] = HandTables.Row(
                summary: summary,
                hearing: Hearing(
                    lastHeard: now, registeredAt: now, isConnected: true, interval: timeout / 4, timeout: timeout))
            tell(.registered(token))
        }
    }

    // MARK: What the peers do

    private func open(contact: Int?) {
        let link = LinkID(nextLink)
        nextLink += 1
        links.append(link)
        input { $0.linkOpened(link, contact: contact, now: now) }
        // Who was dialled answers.
        if contact != nil, below(4) > 0, core.links.open[link] != nil {
            deliver(.helloAck(.init(hello: hello(contact.map { settings.peers[$0] }), refusal: nil)), on: link)
        }
    }

    private func close(_ link: LinkID) {
        links.removeAll { $0 == link }
        input { $0.linkClosed(link, problem: "gone", now: now) }
    }

    func deliver(_ message: GossipMessage, on link: LinkID) {
        var frame = ByteWriter(capacity: 512)
        message.encode(into: &frame)
        remember(frame.array())
        deliver(frame.array(), on: link)
    }

    private func deliver(_ frame: [UInt8], on link: LinkID) {
        frames += 1
        frame.withUnsafeBytes { bytes in
            input { $0.received(bytes, on: link, tables: tables, now: now) }
        }
    }

    /// A frame from before, of either side, on any link, whole or damaged.
    private func deliverOld() {
        guard let link = anyLink(), var frame = history.randomElement(using: &random) else { return }
        if below(8) == 0 {
            for _ in 0...below(3) { frame[8 + below(frame.count - 8 + 1) % max(1, frame.count - 8)] ^= 1 << below(8) }
        }
        deliver(frame, on: link)
    }

    private func remember(_ frame: [UInt8]) {
        guard frame.count > 8 else { return }
        if history.count < 64 { history.append(frame) } else { history[below(64)] = frame }
    }

    func hello(_ dialled: String? = nil) -> GossipMessage.Hello {
        let name =
            below(isErratic ? 10 : 100) == 0
            ? "pod-\(below(100))" : dialled ?? Self.names.randomElement(using: &random)!
        // Another life, or an earlier one.
        if below(isErratic ? 6 : 200) == 0 { change(name) { $0.incarnation = UInt64(below(4)) } }
        let odd = isErratic ? 20 : 400
        return GossipMessage.Hello(
            label: below(odd) == 0 ? "other" : "test", node: name, incarnation: peer(name).incarnation,
            clock: clock(of: name), uptime: .zero, mode: .replicate, state: .ready, salt: below(odd) == 0 ? 8 : 7,
            timings: NodeTimings(
                heartbeat: .seconds(30), scan: .seconds(10), expiry: .seconds(120), period: .seconds(1)),
            software: "h")
    }

    func peer(_ name: String) -> HostilePeer {
        if let known = peers[name] { return known }
        if peers.count > 100 { peers = [:] }
        let new = HostilePeer(name: name, clockError: .seconds(1_000 + below(1_000)))
        peers[name] = new
        return new
    }

    func change(_ name: String, _ body: (inout HostilePeer) -> Void) {
        var changed = peer(name)
        body(&changed)
        peers[name] = changed
    }

    // MARK: Chance

    func clock(of name: String) -> Instant {
        // A clock that jumped spoils all evidence for a while.
        switch isErratic ? below(40) : 40 {
        case 0: .zero
        case 1: Instant(nanoseconds: 1 << 62)
        case 2: Instant(nanoseconds: Int64(below(1 << 61)))
        default: now + peer(name).clockError
        }
    }

    func stall() -> Duration? { below(isErratic ? 60 : 2_000) == 0 ? .seconds(below(1_000)) : nil }
    func below(_ limit: Int) -> Int { Int.random(in: 0..<max(1, limit), using: &random) }
    func anyLink() -> LinkID? { links.randomElement(using: &random) }
    private func unknownLink() -> LinkID? {
        links.filter { core.links.open[$0]?.peer == nil }.randomElement(using: &random)
    }

    // MARK: Checks

    /// Everything within its bounds, and what was heard first-hand as the tables have it.
    func check() {
        #expect(core.links.open.count <= GossipLimits.links && core.peers.count <= GossipLimits.peers)
        #expect(core.divergences.table.entries.count <= GossipLimits.divergences)
        #expect(core.witnesses.departures.tombstones.count <= GossipLimits.departures)
        #expect(core.witnesses.departures.floors.count <= GossipLimits.departures)
        #expect(core.witnesses.evidence.replicaCount <= GossipLimits.evidence + core.own.count + core.learned.count)
        #expect(core.learned.count <= 502)
        #expect(core.own.late.count <= core.own.count)
        for peer in core.peers {
            #expect(core.reconciler[peer].remote.count <= GossipLimits.namedDifferences + GossipLimits.itemsAsked)
            #expect(core.consultations.pendingRequests(to: peer).count <= GossipLimits.signsRounds)
            #expect(core.reconciler[peer].unnamed.count <= GossipLimits.namedDifferences)
            #expect(core.learner.pendingRequest(to: peer)?.offset ?? 0 <= GossipLimits.imageBytes)
        }
        #expect(core.own.count == tables.rows.count)
        for entry in core.own.all {
            let summary = tables.rows[entry.token.number]?.summary
            #expect(summary.map { Self.hash.replica($0.identity) } == entry.hash)
            #expect(summary?.registrationHash == entry.registration)
        }
        _ = core.status(tables: tables, now: now)
        #expect(core.nextWake >= .zero)
    }
}
