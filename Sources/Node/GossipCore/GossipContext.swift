import Basics

/// What all parts of gossip share: the settings, this node's own registrations, its peers, and the outbox.
final class GossipContext {
    var settings: GossipSettings
    let startedAt: Instant
    /// The start, or the first contact of a node that reached nobody then.
    var waitsSince: Instant
    var state = NodeState.warming
    var localHealth = LocalHealth()
    let own: FirstHandSet
    /// In the order of `Peer.number`.
    var peers: [Peer] = []
    var counters = GossipCounters()
    /// What the shell has yet to do, in order.
    var outbox: [GossipDirective] = []
    private var random: SeededGenerator

    init(_ settings: GossipSettings, seed: UInt64, now: Instant) {
        (self.settings, startedAt, waitsSince) = (settings, now, now)
        own = FirstHandSet(hash: settings.hash)
        random = SeededGenerator(seed: seed)
    }

    /// A uniformly distributed part of a duration.
    func jitter(of span: Duration) -> Duration {
        let bound = span.wholeNanoseconds
        return bound > 0 ? .nanoseconds(Int64.random(in: 0...bound, using: &random)) : .zero
    }

    /// Begins a request with a new nonce.
    func newRound(asking asked: [UInt64] = [], now: Instant) -> Round {
        Round(nonce: random.next(), sentAt: now, asked: asked)
    }

    /// Counts a response that matches no request.
    func ignoreResponse() { counters.unsolicitedAnswers += 1 }

    /// Sends a message if the peer is connected.
    func send(_ message: GossipMessage, to peer: Peer) {
        if let link = peer.link { send(message, on: link) }
    }

    func send(_ message: GossipMessage, on link: LinkID) {
        var output = ByteWriter(capacity: 512)
        message.encode(into: &output)
        counters.framesSent += 1
        counters.bytesSent += output.count
        outbox.append(.send(link, output.array()))
    }

    /// Charges a response to the peer's budget. If the budget is used up, replies `busy` and returns false.
    func mayAnswer(_ peer: Peer, _ bytes: Int, now: Instant) -> Bool {
        if peer.budget.take(bytes, at: now) { return true }
        counters.busyAnswers += 1
        sendBusy(to: peer)
        return false
    }

    func sendBusy(to peer: Peer) {
        send(.busy(.init(retryMillis: min(Int(settings.period.wholeMilliseconds), WireLimits.retryMillis))), to: peer)
    }

    func log(
        _ kind: GossipEvent.Kind, _ level: GossipEvent.Level = .info, peer: String? = nil,
        replica: ReplicaIdentity? = nil, divergence: DivergenceKind? = nil, facts: EventFacts, _ text: String
    ) {
        var event = GossipEvent(
            kind: kind, level: level, peer: peer, replica: replica, divergence: divergence, text: text)
        event.facts = facts
        outbox.append(.event(event))
    }

    func peer(named name: String?) -> Peer? { peers.first { $0.name == name } }

    /// Whether the peer may connect, and appears in the status.
    func isMember(_ peer: Peer) -> Bool { peer.isListed || settings.acceptsUnlistedPeers && !peer.isForgotten }
}

/// The node's tables, as the parts borrow them.
typealias Tables = FirstHandTables & ~Copyable

/// A type that owns one part of gossip's state.
protocol GossipPart: AnyObject {
    var context: GossipContext { get }
    /// Forgets all that belongs to the peer's link, which has closed or been replaced.
    func linkClosed(_ peer: Peer)
}

extension GossipPart {
    var settings: GossipSettings { context.settings }
    var own: FirstHandSet { context.own }
    var peers: [Peer] { context.peers }
}

/// What one part keeps about one peer.
protocol PeerState: AnyObject {
    init()
}

/// One state for each peer, made at its first use. A peer that takes over the number of a forgotten one gets a new state.
final class PerPeer<State: PeerState> {
    private var entries: [(peer: Peer, state: State)?] = []

    subscript(peer: Peer) -> State {
        while entries.count <= peer.number { entries.append(nil) }
        if let entry = entries[peer.number], entry.peer === peer { return entry.state }
        let state = State()
        entries[peer.number] = (peer, state)
        return state
    }

    func reset(_ peer: Peer) { if peer.number < entries.count { entries[peer.number] = nil } }
}
