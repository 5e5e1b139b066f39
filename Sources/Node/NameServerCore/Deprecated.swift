// Public names of earlier releases. The message of each declaration is its documentation.

import Basics
import FailureDetector
import Serving

// MARK: Deprecated

@available(*, deprecated, message: "the failure detector probes a broker however its connection ended")
public enum ConnectionEnd: Hashable, Sendable {
    case closed, reset, unanswered, idle
}

extension NameServer {
    @available(*, deprecated, message: "use connectionClosed(_:now:wallTime:directives:); all ends are treated alike")
    public mutating func connectionClosed(
        _ connection: UInt64, _ end: ConnectionEnd, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) {
        connectionClosed(connection, now: now, wallTime: wallTime, directives: &directives)
    }

    @available(*, deprecated, message: "use connectionClosed(_:now:wallTime:directives:); all ends are treated alike")
    public mutating func connectionClosed(
        _ connection: UInt64, isIdle: Bool, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) {
        connectionClosed(connection, now: now, wallTime: wallTime, directives: &directives)
    }

    @available(*, deprecated, renamed: "removeDue(now:wallTime:directives:)")
    public mutating func endGraces(now: Instant, wallTime: WallTime, directives: inout [Directive]) {
        removeDue(now: now, wallTime: wallTime, directives: &directives)
    }

    @available(*, deprecated, message: "call removeDue right after nextDeadline and nextImageDeadline")
    public var nextRemoval: Instant? {
        let due = min(nextDeadline ?? .distantFuture, nextImageDeadline ?? .distantFuture)
        return due == .distantFuture ? nil : due.advanced(byNanoseconds: 1)
    }

    /// The first-hand brokers that are suspect or unreachable, by number.
    @available(*, deprecated, message: "use detector.report(_:), and look for the states suspect and unreachable")
    public var quietReplicas: [ReplicaToken] {
        registry.tables.live.ids.filter {
            let state = detector.report(.firstHand($0))?.state
            return state == .suspect || state == .unreachable
        }
    }

    /// How long a broker has to answer after its connection closed; nil if it is removed at once.
    @available(*, deprecated, message: "pass a FailureDetector to init, and read detector.timeouts.closeGrace")
    public var closeGrace: Duration? {
        get { removesAsStock || detector.timeouts.closeGrace == .zero ? nil : detector.timeouts.closeGrace }
        set { registry.detector.setCloseGrace(newValue ?? .zero) }
    }

    /// Changing it traps while there are brokers.
    @available(*, deprecated, message: "pass FailureDetector(policy: .apache) to init, and read detector.policy")
    public var removesAsStock: Bool {
        get { detector.policy == .apache }
        set { if newValue != removesAsStock { registry.detector.setPolicy(newValue ? .apache : .off) } }
    }
}

/// What a library user has set through the deprecated members below. A node never sets it.
struct ManualReadiness {
    var isGated = false, hasHeardOfAll = false, isFilling = false, awaitsBrokers = false

    func state(startedAt: Instant) -> ServingState {
        var (settings, peers) = (ServingSettings(), PeerProgress())
        (settings.gate, settings.trustsGossip, peers.hasPeers) = (.whileNotReady, true, hasHeardOfAll)
        let phase: ServingPhase = isFilling ? .copying : awaitsBrokers ? .awaiting : isGated ? .warming : .serving
        return ServingState(phase, settings, peers: peers, now: startedAt)
    }
}

extension NameServer {
    @available(*, deprecated, message: "NameServerNode decides when a node is ready")
    public mutating func setServing(isReady: Bool, gatesUnknownTopics: Bool, hasHeardOfAll: Bool = false) {
        manualReadiness.isGated = !isReady && gatesUnknownTopics
        if hasHeardOfAll { manualReadiness.hasHeardOfAll = true }
        serving = manualReadiness.state(startedAt: startedAt)
    }

    @available(*, deprecated, message: "NameServerNode decides when a node is ready")
    public var isFilling: Bool {
        get { serving.phase == .copying }
        set {
            manualReadiness.isFilling = newValue
            serving = manualReadiness.state(startedAt: startedAt)
        }
    }

    @available(*, deprecated, message: "NameServerNode decides when a node is ready")
    public var awaitsBrokers: Bool {
        get { manualReadiness.awaitsBrokers || !serving.missingGroups.isEmpty && serving.isGated }
        set {
            manualReadiness.awaitsBrokers = newValue
            serving = manualReadiness.state(startedAt: startedAt)
        }
    }
}

extension NameServer {
    @available(*, deprecated, message: "pass DetectorEvent.resumed(pausedSince:) to detect")
    public mutating func stoodStill(for lost: Duration, now: Instant) {
        registry.detector.resume(pausedSince: now + (.zero - lost), now: now)
    }
}

@available(*, deprecated, message: "has no effect; carry out Directive.probePort")
extension NameServer {
    public static var quietSilence: Duration { .seconds(3) }
    public static var lookInterval: Duration { .milliseconds(500) }
    /// Always nil, which means that the caller should send nothing.
    public func connection(toAsk replica: ReplicaToken, now: Instant) -> UInt64? { nil }
    public mutating func asked(_ replica: ReplicaToken, now: Instant) {}
    public mutating func beganLate(_ connection: UInt64, after pause: Duration, now: Instant) {}
    public mutating func probeAnswered(
        on connection: UInt64, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) {}
    public mutating func processHeard(
        on connection: UInt64, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) {}
    public mutating func machineHeard(
        on connection: UInt64, at heard: Instant, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) {}
}

// MARK: Unavailable

// These would override the failure detector. If they did nothing, a program that calls them would silently lose its protection.
@available(*, unavailable, message: "pass GossipDirective.evidence to NameServer.detect as BrokerEvent.peer")
extension NameServer {
    public mutating func hold(_ replica: ReplicaToken, until: Instant, witness: String? = nil) { fatalError() }
    public mutating func release(
        _ replica: ReplicaToken, cause: String? = nil, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) { fatalError() }
    public mutating func endSparing(
        _ replica: ReplicaToken, cause: String, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) { fatalError() }
    public mutating func putAside(
        _ replica: ReplicaToken, _ reason: AsideReason, evidence: String, now: Instant, wallTime: WallTime,
        directives: inout [Directive]
    ) { fatalError() }
    public mutating func bringBack(
        _ replica: ReplicaToken, cause: String, now: Instant, wallTime: WallTime, directives: inout [Directive]
    ) { fatalError() }
}
