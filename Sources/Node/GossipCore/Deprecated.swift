// Public names of earlier releases. The message of each declaration is its documentation.

import Basics
import Serving

extension Gossip {
    /// The time stamp for a write that is read now: the wall clock, or after a long pause the earliest time at which the write
    /// may have been sent.
    @available(*, deprecated, message: "a backdated write can be lost; refuse writes unless canOrderWrites(at:)")
    public func stamping(readAt now: Instant, _ wallTime: WallTime) -> WallTime {
        if canOrderWrites(at: now) { return wallTime }
        return WallTime(
            milliseconds: wallTime.milliseconds - (now - clocks.ledger.sent(heardAt: now)).wholeMilliseconds)
    }
}

extension Gossip {
    @available(*, deprecated, message: "NameServerNode decides when a node is ready")
    public mutating func knownBrokersAreBack() { standalone?.hasAllBrokers = true }

    @available(*, deprecated, message: "NameServerNode decides when a node is ready")
    public func isFilling(now: Instant) -> Bool {
        guard case .running = transfer.progress(isMeeting: links.isMeeting(now: now)) else {
            return false
        }
        return now - context.startedAt < settings.servingTimeouts.handover
    }

    @available(*, deprecated, message: "NameServerNode decides when a node is ready")
    public func peersWithAllBrokers(at now: Instant) -> [String] {
        now - context.startedAt < settings.servingTimeouts.firstStart ? [] : progress(now: now).withBrokers
    }
}

extension FirstHandTables where Self: ~Copyable {
    /// The brokers that are suspect, unreachable or excluded.
    @available(*, deprecated, message: "use lateReplicas(at:) and Hearing.isUnreachable")
    public var quietReplicas: [ReplicaToken] {
        lateReplicas(at: .distantFuture).filter { hearing(of: $0).map { $0.isUnreachable || !$0.mayBeCopied } == true }
    }
}

@available(*, deprecated, message: "this limit has no effect; DetectorTimeouts has those of the failure detector")
extension GossipLimits {
    public static let answerPatience: Duration = .seconds(5)
    public static let answerReach: Duration = .seconds(2)
    public static let suspects = 1_024
    public static let usualSilence: Duration = .seconds(8)
}

// MARK: Values that the failure detector has now

/// Gives the deprecated members the values of a node's failure detector. A `Gossip` outside a node excludes no broker, so there
/// they are 0 or nil.
package protocol DetectorView: AnyObject {
    func completed(_ counters: GossipCounters) -> GossipCounters
    func completed(_ figures: GossipFigures) -> GossipFigures
    func completed(_ replica: GossipStatus.Replica, now: Instant) -> GossipStatus.Replica
    func closing(of replica: ReplicaToken) -> (at: Instant, endsSilence: Bool)?
    func sparedSince(_ replica: ReplicaToken) -> Instant?
}

extension Gossip {
    /// The view is set only during `body`, so that the node's own calls do not pay for it.
    package func inspect<Result>(with view: any DetectorView, _ body: (borrowing Gossip) -> Result) -> Result {
        let outer = Swift.exchange(&context.detectorView, with: view)
        defer { context.detectorView = outer }
        return body(self)
    }
}

@available(*, deprecated, message: "use NameServer.detector.report(_:) and NameServer.detector.isOutage")
extension Gossip {
    /// Since when the broker is in doubt after a close or a refusal, and whether a peer's heartbeat keeps it.
    public func inspectClosing(of replica: UInt64) -> (at: Instant, endsSilence: Bool)? {
        own.replica(hash: replica).flatMap { context.detectorView?.closing(of: $0.token) }
    }

    public func inspectIsClosing(_ replica: UInt64) -> Bool { inspectClosing(of: replica) != nil }

    /// Since when the broker is suspect, if it stays in the routes because too many hosts are silent.
    public func inspectSparedSince(_ replica: UInt64) -> Instant? {
        own.replica(hash: replica).flatMap { context.detectorView?.sparedSince($0.token) }
    }
}

extension GossipFigures {
    /// Shared, because a new histogram allocates its buckets.
    static let noDelays = Histogram(significantBits: 6)
}

extension GossipStatus {
    @available(*, deprecated, message: "use BrokerReport, from NameServer.detector.report(_:)")
    public struct Absence: Hashable, Sendable {
        public var reason: AsideReason?
        public var since: Duration?
        public var isSpared: Bool
        public var account: String
        public var nodes: [Signs]

        package init(reason: AsideReason?, since: Duration?, isSpared: Bool, account: String, nodes: [Signs]) {
            (self.reason, self.since, self.isSpared, self.account, self.nodes) = (
                reason, since, isSpared, account, nodes
            )
        }
    }

    @available(*, deprecated, message: "both ages are the same; use GossipStatus.Replica.signs")
    public struct Signs: Hashable, Sendable {
        public var node: String
        public var machineAge: Duration?
        public var processAge: Duration?
        public var saysGone: Bool

        package init(node: String, age: Duration, saysGone: Bool) {
            (self.node, machineAge, processAge, self.saysGone) = (node, age, age, saysGone)
        }
    }
}
