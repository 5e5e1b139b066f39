import Basics

/// A pending request. Only the response to it can bring ages (rule R2).
struct Round {
    var nonce: UInt64
    var sentAt: Instant
    /// The replicas or items that were asked for.
    var asked: [UInt64] = []
}

/// A peer's response to a `Round`.
struct Response {
    let peer: Peer
    let round: Round
    /// The peer's clock when it responded.
    let clock: Instant
    let receivedAt: Instant
}

/// What all parts may know about another node, through all its links and incarnations.
final class Peer {
    /// Its index in `GossipContext.peers`, by which evidence and divergences refer to it.
    let number: Int
    let name: String

    // Set by `PeerLinks` and `PeerIdentities`.
    private(set) var link: LinkID?
    private(set) var incarnation: UInt64?
    /// When its incarnation began, as it reports.
    private(set) var startedAt = Instant.zero
    var isListed: Bool
    /// Whether it was found by DNS, and has left DNS and disconnected since.
    var isForgotten = false
    var identity = PeerIdentity()
    /// Until when a copy of it is reported.
    var duplicateUntil: Instant?
    var problem: String?
    var downSince: Instant

    // Set by the exchanges.
    /// Its last digest on this link.
    var digest: Digest?
    /// The replicas that it asked about in its last exchange on this link.
    var asks: [UInt64] = []
    var exchanges = 0
    var lastExchange: Instant?
    var roundTrip = Duration.zero
    /// The last replica that it was asked about, when there are too many for one exchange.
    var lastAsked: UInt64 = 0

    /// Any part sets this to have the next exchange begin at once, on this link or the next.
    var isUrgent = false
    var budget: ReplyBudget

    init(number: Int, name: String, isListed: Bool, now: Instant) {
        (self.number, self.name, self.isListed) = (number, name, isListed)
        (downSince, budget) = (now, ReplyBudget(at: now))
    }

    /// Whether its reports count: it is connected and ready.
    var isWitness: Bool { link != nil && digest?.state == .ready }

    func connect(_ link: LinkID, _ hello: GossipMessage.Hello, arrivedAt: Instant) {
        (self.link, incarnation) = (link, hello.incarnation)
        (startedAt, problem, isForgotten) = (arrivedAt + (.zero - hello.uptime), nil, false)
    }

    func disconnect(at now: Instant) { (link, digest, asks, downSince) = (nil, nil, [], now) }
}

/// How many answer bytes a peer may still cause: a bucket that fills with time, so that nobody can make a node work for it only.
struct ReplyBudget {
    /// Bytes a second: repair and handovers, far above what a healthy cluster needs.
    static let bytesPerSecond: Int64 = 64 << 20
    static let capacity: Int64 = 16 << 20

    private var bytes = ReplyBudget.capacity
    private var filledAt: Instant

    init(at now: Instant) { filledAt = now }

    /// Takes the bytes out if they are there.
    mutating func take(_ count: Int, at now: Instant) -> Bool {
        let milliseconds = max(0, now.milliseconds(since: filledAt))
        if milliseconds > 0 {
            bytes = min(Self.capacity, bytes + min(milliseconds, 1_000) * Self.bytesPerSecond / 1_000)
            filledAt = now
        }
        guard bytes >= Int64(count) else { return false }
        bytes -= Int64(count)
        return true
    }

    /// Puts back what was taken out and not needed.
    mutating func giveBack(_ count: Int) { bytes = min(Self.capacity, bytes + Int64(max(0, count))) }
}
