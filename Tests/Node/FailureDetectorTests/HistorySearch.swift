import Basics
import ClusterSettings
import FailureDetector
import GossipCore
import NameServerCore
import NameServerNode

/// Apache's NameServer lists a broker from its registration until its connection closes or its timeout has passed.
private struct ApacheRule {
    private var deadline: Instant?

    func lists(at now: Instant) -> Bool { deadline.map { now <= $0 } ?? false }
    mutating func registered(at now: Instant) { deadline = now + .seconds(120) }
    mutating func heartbeat(at now: Instant) { if lists(at: now) { registered(at: now) } }
    mutating func closed() { deadline = nil }
}

/// A node's settings and a broker's port at the beginning of all histories.
struct HistoryStart: Sendable {
    enum Port: CaseIterable {
        /// It answers in the ordinary way, and has done so or not.
        case answered, unanswered
        /// It has answered that access is denied, as with ACL 1.0, and always does.
        case accessControl
        /// The node does not probe it.
        case unprobed
    }

    /// Nil for Apache's rule.
    var mode: GossipConfiguration.Mode?
    var hasFastFailover = false
    var port = Port.answered

    var protects: Bool { mode == .protect || mode == .replicate }

    /// What `hearsay serve` makes of these settings.
    var options: NodeOptions {
        var setup = NodeSetup(name: "ns-1")
        (setup.gossip.mode, setup.removesAsStock) = (mode ?? .off, mode == nil)
        setup.probes.drainAfter = hasFastFailover ? .seconds(5) : nil
        var options = setup.completing(NodeOptions(properties: NamesrvProperties()))
        if setup.gossip.mode == .off { return options }
        options.gossip = setup.gossipOptions(
            listen: options.listen, peers: [], keys: [GossipKey(hash: KeyedHash(low: 1, high: 2), salt: 7)], seed: 1)
        return options
    }
}

/// One broker's history so far.
private final class History {
    enum Move: CaseIterable {
        case register, heartbeat, close, reuse, answer, accept, refusal, probeClose, probeTimeout
        /// Each is from either of two peers.
        case peerHeartbeat, peerAnswer, peerClose, peerRefusal
        /// One of the two peers disconnects.
        case peerLoss
        /// Less than the grace period, all of it, and until the broker is unreachable.
        case moment, second, silence
        /// With `silence`, the node's pause ends just at the timeout.
        case pause
    }

    private static let betweenProbes = Duration.milliseconds(2_500)
    /// After so long a heartbeat is overdue. A port with ACL 1.0 is probed only then.
    private static let overdue = Duration.nanoseconds(Bench.overdue)

    let bench: Bench
    private let start: HistoryStart
    private var apache = ApacheRule()
    private var peers: Int
    private var isConnected = true
    /// Whether another broker may be the one that answers at the port.
    private var isReused = false
    /// Whether a light heartbeat, and no probe, may have kept the broker after its close.
    private var isKeptByHeartbeat = false
    /// Whether the port has closed a probe connection. If it does so at once, it is not probed until the broker reconnects.
    private var hasClosedProbe = false
    private(set) var failure: String?

    init(_ start: HistoryStart, _ options: NodeOptions) {
        (self.start, peers) = (start, options.gossip == nil ? 0 : 2)
        bench = Bench(FailureDetector(options), peers: peers, port: start.port == .unprobed ? nil : 10_911)
        apache.registered(at: bench.now)
        if start.port != .unanswered { answer() }
    }

    var isServed: Bool { bench.removedAt == nil && !bench.detector.isExcluded(Bench.id) }
    var isWritable: Bool { isServed && !bench.detector.isDrained(Bench.id) }

    private func answer() { bench.answer(isAccessDenied: start.port == .accessControl) }

    /// Returns false if the move cannot happen now.
    func play(_ move: Move) -> Bool {
        switch move {
        case .register where !isConnected:
            bench.register(Bench.id, host: "10.0.0.1", port: start.port == .unprobed ? nil : 10_911)
            apache.registered(at: bench.now)
            (isConnected, isReused, isKeptByHeartbeat, hasClosedProbe) = (true, false, false, false)
        case .heartbeat:
            bench.heartbeat()
            apache.heartbeat(at: bench.now)
            (isReused, isKeptByHeartbeat) = (false, !isConnected)
        case .close where isConnected:
            bench.send(.disconnected)
            apache.closed()
            isConnected = false
        case .reuse where !isReused:
            bench.send(.addressReused)
            isReused = true
        case .answer where !bench.connections.isEmpty: answer()
        case .accept where bench.connections.contains { !$0.isOpen }: bench.accept()
        case .refusal where bench.connections.contains { !$0.isOpen }: bench.end(.refused)
        case .probeTimeout where bench.connections.contains { !$0.isOpen }: bench.end(.failed)
        case .probeClose where bench.connections.contains { $0.isOpen }:
            bench.end(.closed)
            hasClosedProbe = true
        case .peerHeartbeat where peers > 0: bench.send(.peer(.heartbeat(bench.now)))
        case .peerAnswer where peers > 0: bench.send(.peer(.sign(bench.now, portAnswer: bench.now)))
        case .peerClose where peers > 0: bench.send(.peer(.doubt(.closed)))
        case .peerRefusal where peers > 0: bench.send(.peer(.doubt(.refused)))
        case .peerLoss where peers > 1:
            peers -= 1
            bench.handle(.connectedPeers(peers))
        case .moment: bench.wait(.milliseconds(200))
        case .second: bench.wait(.seconds(1))
        case .silence: bench.wait(.seconds(34))
        case .pause: bench.pause(.seconds(86))
        default: return false
        }
        checkApachesRule()
        return true
    }

    private func checkApachesRule() {
        if let removedAt = bench.removedAt, apache.lists(at: removedAt) { failure = "removed before Apache's rule" }
        if bench.detector.isDrained(Bench.id), !start.hasFastFailover, apache.lists(at: bench.now) {
            failure = "read-only although Apache's rule lists it"
        }
    }

    /// The port answers for the longest time between two probes.
    func checkRecovery() {
        guard !isReused, start.port != .unprobed else { return }
        answer()
        bench.wait(Self.betweenProbes) { answer() }
        checkApachesRule()
        if bench.detector.isExcluded(Bench.id) { failure = "excluded although it answers" }
        if bench.detector.isDrained(Bench.id), !hasClosedProbe { failure = "read-only although it answers" }
    }

    /// The process ends: its connections close, and its port refuses every node.
    func checkKill() {
        let isReported = isConnected || start.protects
        // With neither a close nor a peer's report, only a port that works can show the kill ("Limits of closeGrace").
        if !isReported, isKeptByHeartbeat || start.port == .accessControl || start.port == .unprobed { return }
        _ = play(.close)
        bench.end(.closed)
        // Then the time counts from the next probe.
        if !isReported, bench.connections.isEmpty { bench.wait(Self.betweenProbes) { bench.end(.refused) } }
        bench.end(.refused)
        for _ in 0..<peers { bench.send(.peer(.doubt(.refused))) }
        bench.wait(bench.detector.timeouts.closeGrace) { bench.end(.refused) }
        if bench.removedAt == nil { failure = "listed for over closeGrace after a kill" }
    }

    /// The broker is cut from this node for longer than its timeout, and a peer receives its heartbeats.
    func checkProtection() {
        for _ in 0..<5 {
            bench.send(.peer(.heartbeat(bench.now)))
            bench.wait(.seconds(30)) { if !isServed { failure = "not served although a peer receives it" } }
            checkApachesRule()
        }
    }

    /// The broker works for as long as a node needs to try its port again. Then its host loses power.
    func checkExclusion() {
        guard start.port != .unprobed, !hasClosedProbe else { return }
        for wait in [Duration.seconds(10), Self.betweenProbes] {
            _ = play(.heartbeat)
            answer()
            bench.wait(wait) { answer() }
        }
        let limit = .seconds(34) + (start.port == .accessControl ? Self.overdue : .zero)
        bench.wait(limit - .seconds(3))
        if !isServed { failure = "excluded too early" }
        bench.wait(.seconds(3))
        if isServed { failure = "not excluded in time" }
    }
}

/// Visits all histories. A detector cannot be copied, so each one is played from its start.
struct HistorySearch {
    private let start: HistoryStart
    private let options: NodeOptions
    private let expectsProtection: Bool
    private(set) var count = 0
    /// The shortest history for each broken promise.
    private(set) var failures: [String: [String]] = [:]

    /// - Parameter expectsProtection: whether the promises of `protect` are checked; by default in the modes that make them.
    init(_ start: HistoryStart, expectsProtection: Bool? = nil) {
        (self.start, options, self.expectsProtection) = (start, start.options, expectsProtection ?? start.protects)
    }

    mutating func run(depth: Int) { visit([], depth: depth) }

    private mutating func visit(_ moves: [History.Move], depth: Int) {
        guard let history = replay(moves) else { return }
        count += 1
        guard history.bench.removedAt == nil else { return note(history, moves) }
        var checks = expectsProtection ? [History.checkProtection, History.checkExclusion] : []
        if !history.isWritable { checks.append(History.checkRecovery) }
        for check in checks {
            guard let copy = replay(moves) else { continue }
            check(copy)()
            note(copy, moves)
        }
        history.checkKill()
        note(history, moves)
        if moves.count < depth { for move in History.Move.allCases { visit(moves + [move], depth: depth) } }
    }

    private func replay(_ moves: [History.Move]) -> History? {
        let history = History(start, options)
        return moves.allSatisfy(history.play) ? history : nil
    }

    private mutating func note(_ history: History, _ moves: [History.Move]) {
        guard let failure = history.failure, moves.count < failures[failure]?.count ?? .max else { return }
        failures[failure] = moves.map { "\($0)" }
    }
}
