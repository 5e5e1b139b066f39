// One node's gossip, without sockets and clocks.
//
//     links, frames ───▶ Handshake ──▶ Exchange ──▶ Evidence ──▶ the failure detector
//                                         │
//     the tables' changes ─▶ FirstHandSet ┴▶ Reconciliation ──▶ divergences · learn       (replicate, warm-up)
//     time ────────────▶ advance
//
// All that follows from an input stands in the outbox when it returns. gossip-proofs.md says why it is safe.

import Basics
import Serving

/// Compares what this node heard with what its peers heard, and decides what may follow from the difference.
///
/// Not thread-safe, never blocks, reads no clock and draws no chance but from the generator given at the start. Inputs are
/// handed in with the reading of the node's clock, which must not go back.
public struct Gossip: ~Copyable {
    /// As given at the start, but for the peers and the keys, which can change.
    public internal(set) var settings: GossipSettings
    /// How far this node's word counts.
    public internal(set) var state = NodeState.warming
    /// One life of this process.
    public let incarnation: UInt64
    /// What was done and refused.
    public internal(set) var counters = GossipCounters()
    /// What the shell is still to do, in order; it takes it out after each input.
    var outbox: [GossipDirective] = []

    let startedAt: Instant
    var random: SeededGenerator
    var own: FirstHandSet
    var evidence = EvidenceTable()
    var departures = DepartureTable()
    var divergences: DivergenceTable
    var stalls = StallLedger()

    var contacts: [Contact] = []
    var links: [LinkID: Link] = [:]
    var peers: [Peer] = []

    /// Replicas that have been silent for unusually long, by token.
    var late: Set<UInt32> = []
    var learned = LearnedBrokers()
    var consultations = Consultations()

    var writes: WriteReplication

    var keyValueDigest: UInt64 = 0
    var administrationDigest: UInt64 = 0

    /// The last wall clock and boot clock read together.
    var lastClocks: (wall: WallTime, own: Instant)?
    /// When a line about this node's own clock was last logged.
    var stallAlarmedAt: Instant?
    /// When a node that is up last would not take part with this one, or this one with it.
    var refusedAt: Instant?
    var keySwitch: KeySwitch?
    /// Until then no peer makes this node switch its key.
    var keepsKeyUntil = Instant.zero
    var warmUp = WarmUp()
    /// As found in the last period.
    var contact = PeerProgress.Contact.present
    /// Nil in a node, which has the `ServingState`.
    var standalone: StandaloneReadiness? = StandaloneReadiness()
    var localHealth = LocalHealth()
    var nextHousekeeping: Instant
    var periods = 0
    /// Every hold is to be looked at again.
    var mustReconsider = false
    private let inPlace = InPlace()

    /// A node that has heard nothing yet.
    ///
    /// The contacts to dial are numbered: the first ones are `settings.peers`, in order.
    ///
    /// - Parameters:
    ///   - incarnation: drawn at random for each life of the process.
    ///   - seed: of the nonces and of all jitter.
    public init(_ settings: GossipSettings, incarnation: UInt64, seed: UInt64, now: Instant) {
        self.settings = settings
        self.incarnation = incarnation
        startedAt = now
        random = SeededGenerator(seed: seed)
        own = FirstHandSet(hash: settings.hash)
        divergences = DivergenceTable(persistence: settings.persistence)
        writes = WriteReplication(settings)
        nextHousekeeping = now
        for name in settings.peers {
            peers.append(Peer(name: name, isListed: true, now: now))
            // The lower name dials; the other one waits just so long that they do not cross when both start together. A node that
            // comes back does not wait for its peers to find out.
            let wait = settings.node < name ? Duration.zero : settings.period / 2
            contacts.append(Contact(name: name, phase: .idle(until: now + wait + jitter(of: settings.period / 4))))
        }
    }

    /// When `advance` must be called at the latest.
    public var nextWake: Instant {
        if mustReconsider { return .zero }
        var next = min(nextHousekeeping, consultations.sendAt)
        for contact in contacts.indices {
            guard case .idle(let until) = contacts[contact].phase, until < next else { continue }
            if !contacts[contact].isUnused, !isLinked(contact) { next = until }
        }
        for peer in peers.indices where peers[peer].session.link != nil { next = min(next, exchangeDue(peer)) }
        return next
    }

    /// Takes out what is to be done, in order.
    public mutating func takeOutbox() -> [GossipDirective] {
        defer { outbox = [] }
        return outbox
    }

    /// An evenly drawn part of a duration.
    mutating func jitter(of span: Duration) -> Duration {
        let bound = span.wholeNanoseconds
        return bound > 0 ? .nanoseconds(Int64.random(in: 0...bound, using: &random)) : .zero
    }

    mutating func draw() -> UInt64 { random.next() }

    func peerIndex(named name: String) -> Int? { peers.firstIndex { $0.name == name } }

    /// Sends a message on the peer's link, if it has one.
    mutating func send(_ message: GossipMessage, to peer: Int) {
        guard let link = peers[peer].link else { return }
        send(message, on: link)
    }

    mutating func send(_ message: GossipMessage, on link: LinkID) {
        var output = ByteWriter(capacity: 512)
        message.encode(into: &output)
        counters.framesSent += 1
        counters.bytesSent += output.count
        outbox.append(.send(link, output.array()))
    }

    /// Asks for one line of log.
    mutating func log(
        _ kind: GossipEvent.Kind, _ level: GossipEvent.Level = .info, peer: String? = nil,
        replica: ReplicaIdentity? = nil, divergence: DivergenceKind? = nil, facts: EventFacts, _ text: String
    ) {
        var event = GossipEvent(
            kind: kind, level: level, peer: peer, replica: replica, divergence: divergence, text: text)
        event.facts = facts
        outbox.append(.event(event))
    }
}
