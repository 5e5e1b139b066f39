import Basics

/// How a network path is, in one direction.
public struct LinkConditions: Hashable, Sendable {
    /// Shortest time from end to end, in nanoseconds.
    public var latency: Int64 = 200_000
    /// Added to it, evenly drawn from 0 to this.
    public var jitter: Int64 = 100_000
    /// Bytes per second.
    public var bandwidth: Int64 = 125_000_000
    /// Packets lost, per mille: TCP sends them again, so to the receiver they are late.
    public var lossPerMille = 0
    /// Whole gossip frames lost, per mille. TCP never does this; the gossip core must survive it anyway.
    public var frameDropPerMille = 0
    /// Whole gossip frames that arrive twice, per mille.
    public var frameDoublePerMille = 0
    /// Whole gossip frames that may be overtaken, per mille.
    public var frameDelayPerMille = 0

    /// A good local network.
    public init() {}
}

/// The path from one host to another, shared by all connections between them.
final class Link {
    var conditions: LinkConditions
    /// How many faults cut it at the moment.
    var cuts = 0
    /// How many firewalls answer its packets with a reset at the moment.
    var rejections = 0
    /// Whether no packet gets through.
    var isBarred: Bool { cuts > 0 || rejections > 0 }
    /// Nothing arrives before this true time.
    var stalledUntil: Int64 = 0
    /// True time of its last change, or of the last loss of connections over it.
    var disturbedAt: Int64 = 0
    /// When the line is free for the next byte.
    private var busyUntil: Int64 = 0
    /// When the last backlog of `congestion` or more has passed, which can be long after the link was narrow.
    private(set) var congestedUntil: Int64 = 0
    /// The backlog from which a link is not sound, in nanoseconds.
    static let congestion: Int64 = 100_000_000
    /// Bytes that were sent over it, as `arrival` was given them.
    private(set) var sentBytes = 0

    init(_ conditions: LinkConditions) { self.conditions = conditions }

    private var meanDelay: Int64 { conditions.latency + conditions.jitter / 2 }

    /// When `bytes` sent now arrive.
    ///
    /// - Parameter back: the link that carries the acknowledgements. The sender notices a loss only when one is overdue.
    func arrival(of bytes: Int, back: Link, now: Int64, random: inout SeededGenerator) -> Int64 {
        sentBytes += bytes
        let start = max(now, busyUntil)
        busyUntil = start + Int64(bytes) * 1_000_000_000 / conditions.bandwidth
        if busyUntil - now >= Self.congestion { congestedUntil = busyUntil }
        var arrival = busyUntil + conditions.latency
        if conditions.jitter > 0 { arrival += Int64(random.next() % UInt64(conditions.jitter + 1)) }
        if conditions.lossPerMille > 0 {
            var timeout = Retransmission.timeout(roundTrip: meanDelay + back.meanDelay)
            while Int(random.next() % 1_000) < conditions.lossPerMille, timeout < Retransmission.longest {
                arrival += timeout
                timeout *= 2
            }
        }
        return arrival
    }

    /// Whether an event of this many per mille happens.
    static func happens(_ perMille: Int, _ random: inout SeededGenerator) -> Bool {
        perMille > 0 && Int(random.next() % 1_000) < perMille
    }
}

/// TCP's patience, in nanoseconds, as on Linux 6.18.
enum Retransmission {
    /// How much longer than a round trip the kernel waits for an acknowledgement (`TCP_RTO_MIN`).
    static let margin: Int64 = 200_000_000
    /// Until a packet is sent again on a local network: the margin, the round trip and what coarse timers add.
    static let first: Int64 = 210_000_000
    /// Between two attempts at most.
    static let longest: Int64 = 120_000_000_000
    /// The same on a watched connection (`TCP_RTO_MAX_MS`).
    static let longestWatched: Int64 = 5_000_000_000
    /// At the first attempt after this long without an acknowledgement (15 doublings) the connection ends with ETIMEDOUT.
    static let limit: Int64 = 924_600_000_000
    /// For a watched one (`TCP_USER_TIMEOUT`), which ends after as long without an answer to a question, too.
    static let watchedLimit: Int64 = 122_000_000_000
    /// For a connection that its process has closed or left behind: 8 doublings (`tcp_orphan_retries`).
    static let orphanLimit: Int64 = 102_200_000_000
    /// How long a kernel waits for something to send along with an acknowledgement of one packet.
    static let delayedAcknowledgement: Int64 = 40_000_000
    /// Bytes of a packet.
    static let packet = 1_448

    /// Until a lost packet is sent again for the first time. Each further loss of that packet doubles the wait.
    static func timeout(roundTrip: Int64) -> Int64 { max(first, roundTrip + margin) }

    /// When TCP tries next, if the first attempt failed at `start`: after as long again, for the second attempt, a probe for lost
    /// tails, does not count as one.
    static func next(after now: Int64, since start: Int64, longest: Int64) -> Int64 {
        now + min(max(now - start, first), longest)
    }

    /// A SYN is repeated after 1, 2, 3, 4, 5, 7, 11, 19 ... seconds (`tcp_syn_linear_timeouts`).
    static func nextConnect(after now: Int64, since start: Int64) -> Int64 {
        var time = start
        var wait: Int64 = 1_000_000_000
        while time <= now {
            time += wait
            if time - start >= 5_000_000_000 { wait *= 2 }
        }
        return time
    }
}
