import Basics
import FailureDetector

/// Apache's NameServer lists a broker from its registration until its connection closes or its timeout has passed.
private struct ApacheRule {
    private var deadline: Instant?

    func lists(at now: Instant) -> Bool { deadline.map { now <= $0 } ?? false }
    mutating func registered(at now: Instant) { deadline = now + .seconds(120) }
    mutating func heartbeat(at now: Instant) { if lists(at: now) { registered(at: now) } }
    mutating func closed() { deadline = nil }
}

/// One broker's history so far.
private final class History {
    enum Move: CaseIterable {
        case register, heartbeat, close, reuse, answer, accept, refusal, probeClose
        case peerHeartbeat, peerAnswer, peerClose, peerRefusal
        /// Less than the grace period, all of it, and until the broker is unreachable.
        case moment, second, silence
        /// With `silence`, the node's pause ends just at the timeout.
        case pause
    }

    private static let betweenProbes = Duration.milliseconds(2_500)

    let bench: Bench
    private var apache = ApacheRule()
    private var isConnected = true
    /// Whether another broker may be the one that answers at the port.
    private var isReused = false
    /// Whether a light heartbeat, and no probe, may have kept the broker after its close.
    private var isKeptByHeartbeat = false
    private(set) var failure: String?

    init(_ policy: DetectorPolicy, hasAnswered: Bool) {
        bench = Bench(policy, otherHosts: 0, outageShare: 100)
        apache.registered(at: bench.now)
        if hasAnswered { bench.answer() }
    }

    /// Returns false if the move cannot happen now.
    func play(_ move: Move) -> Bool {
        switch move {
        case .register where !isConnected:
            bench.register(Bench.id, host: "10.0.0.1")
            apache.registered(at: bench.now)
            (isConnected, isReused, isKeptByHeartbeat) = (true, false, false)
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
        case .answer where !bench.connections.isEmpty: bench.answer()
        case .accept where bench.connections.contains { !$0.isOpen }: bench.accept()
        case .refusal where bench.connections.contains { !$0.isOpen }: bench.end(.refused)
        case .probeClose where bench.connections.contains { $0.isOpen }: bench.end(.closed)
        case .peerHeartbeat: bench.send(.peer(.heartbeat(bench.now)))
        case .peerAnswer: bench.send(.peer(.sign(bench.now, portAnswer: bench.now)))
        case .peerClose: bench.send(.peer(.doubt(.closed)))
        case .peerRefusal: bench.send(.peer(.doubt(.refused)))
        case .moment: bench.wait(.milliseconds(200))
        case .second: bench.wait(.seconds(1))
        case .silence: bench.wait(.seconds(34))
        case .pause: bench.pause(.seconds(86))
        default: return false
        }
        checkFloor()
        return true
    }

    private func checkFloor() {
        if let removedAt = bench.removedAt, apache.lists(at: removedAt) { failure = "removed before Apache's rule" }
    }

    /// The port answers for the longest time between two probes.
    func checkRecovery() {
        guard !isReused else { return }
        bench.answer()
        bench.wait(Self.betweenProbes) { bench.answer() }
        checkFloor()
        if bench.detector.isExcluded(Bench.id) { failure = "excluded although it answers" }
    }

    /// The process ends: its connections close, and its port refuses every node.
    func checkKill() {
        let isReported = isConnected || bench.detector.policy == .protect
        // With neither a close nor a peer's report, only a port that works can show the kill ("Limits of closeGrace").
        if !isReported, isKeptByHeartbeat { return }
        _ = play(.close)
        bench.end(.closed)
        // Then the time counts from the next probe.
        if !isReported, bench.connections.isEmpty { bench.wait(Self.betweenProbes) { bench.end(.refused) } }
        bench.end(.refused)
        bench.send(.peer(.doubt(.refused)))
        bench.wait(bench.detector.timeouts.closeGrace) { bench.end(.refused) }
        if bench.removedAt == nil { failure = "listed for over closeGrace after a kill" }
    }
}

/// Visits all histories. A detector cannot be copied, so each one is played from its start.
struct HistorySearch {
    let policy: DetectorPolicy
    /// Whether the broker's port has answered before the history begins.
    let hasAnswered: Bool
    private(set) var count = 0
    /// The shortest history for each broken promise.
    private(set) var failures: [String: [String]] = [:]

    mutating func run(depth: Int) { visit([], depth: depth) }

    private mutating func visit(_ moves: [History.Move], depth: Int) {
        guard let history = replay(moves) else { return }
        count += 1
        guard history.bench.removedAt == nil else { return note(history, moves) }
        if history.bench.detector.isExcluded(Bench.id), let copy = replay(moves) {
            copy.checkRecovery()
            note(copy, moves)
        }
        history.checkKill()
        note(history, moves)
        if moves.count < depth { for move in History.Move.allCases { visit(moves + [move], depth: depth) } }
    }

    private func replay(_ moves: [History.Move]) -> History? {
        let history = History(policy, hasAnswered: hasAnswered)
        return moves.allSatisfy(history.play) ? history : nil
    }

    private mutating func note(_ history: History, _ moves: [History.Move]) {
        guard let failure = history.failure, moves.count < failures[failure]?.count ?? .max else { return }
        failures[failure] = moves.map { "\($0)" }
    }
}
