import Basics
import FailureDetector

/// A detector with one broker under test, one connected peer, and other hosts that cannot be probed and never expire.
final class Bench {
    static let id = BrokerID.of(ReplicaToken(number: 0))
    static let overdue: Int64 = 37_500_000_000

    var detector: FailureDetector
    private(set) var now = Instant(nanoseconds: 1_000_000_000_000)
    /// All effects so far; a test may empty it.
    var effects: [DetectorEffect] = []
    /// The final state, once the detector has forgotten the broker.
    private var verdict: BrokerState?
    private(set) var removedAt: Instant?
    /// The probe connections that the detector has not closed, the oldest first.
    private(set) var connections: [(id: ProbeID, isOpen: Bool)] = []

    /// The broker has just registered.
    convenience init(
        _ policy: DetectorPolicy, timeouts: DetectorTimeouts = .init(), otherHosts: UInt32 = 2, outageShare: Int = 50
    ) {
        self.init(
            FailureDetector(policy: policy, timeouts: timeouts, outageShare: outageShare),
            peers: policy.isWatching ? 1 : 0, otherHosts: otherHosts)
    }

    /// - Parameter port: nil for a broker that is not probed.
    init(_ detector: consuming FailureDetector, peers: Int, otherHosts: UInt32 = 2, port: UInt16? = 10_911) {
        self.detector = detector
        handle(.connectedPeers(peers))
        for number in 0..<otherHosts {
            add(number + 100, host: "other-\(number)", timeout: .seconds(100_000), port: nil)
        }
        add(0, host: "10.0.0.1", port: port)
    }

    func add(_ number: UInt32, host: String, timeout: Duration = .seconds(120), port: UInt16? = 10_911) {
        let id = BrokerID.of(ReplicaToken(number: number))
        handle(.added(id, host: host))
        register(id, host: host, timeout: timeout, port: port)
    }

    /// Adds a learned broker whose lease does not end.
    func learn(_ id: BrokerID, host: String = "10.0.0.9") {
        handle(.added(id, host: host))
        handle(.broker(id, .lease(until: .distantFuture, timeout: .zero)))
    }

    /// The broker registers over a new connection.
    func register(_ id: BrokerID, host: String, timeout: Duration = .seconds(120), port: UInt16? = 10_911) {
        handle(.broker(id, .registered(timeout: timeout, overdueAfter: timeout.wholeNanoseconds / 16 * 5)))
        handle(.broker(id, .connected(port.map { ProbeTarget(Address(host: host, port: $0)) })))
    }

    var state: BrokerState { verdict ?? detector.report(Self.id)!.state }
    var probe: ProbeStatus? { detector.report(Self.id)?.probe }

    var dials: Int { effects.count { if case .probe(.dial) = $0 { true } else { false } } }
    var sends: Int { effects.count { if case .probe(.send) = $0 { true } else { false } } }

    func handle(_ event: DetectorEvent) {
        var new: [DetectorEffect] = []
        detector.handle(event, now: now, effects: &new)
        for effect in new {
            switch effect {
            case .probe(.dial(let id, _)): connections.append((id, false))
            case .probe(.close(let id)): connections.removeAll { $0.id == id }
            case .transition(Self.id, _, let state) where state == .dead || state == .expired:
                (verdict, removedAt) = (state, now)
            default: break
            }
        }
        effects += new
    }

    func send(_ event: BrokerEvent) { handle(.broker(Self.id, event)) }

    func heartbeat() { handle(.heartbeat(Self.id, overdueAfter: Self.overdue)) }

    /// Lets time pass, and calls back after each timer.
    func wait(_ duration: Duration, _ react: () -> Void = {}) {
        let end = now + duration
        while let due = detector.nextTimer, due <= end {
            now = max(now, due)
            handle(.timer)
            react()
        }
        now = end
    }

    /// The node does not run for a while.
    func pause(_ duration: Duration) {
        let start = now
        now = now + duration
        handle(.resumed(pausedSince: start))
    }

    // MARK: What the listen ports do

    /// Accepts every connection that is being dialled.
    func accept() {
        for (id, isOpen) in connections where !isOpen {
            connections = connections.map { ($0.id, $0.isOpen || $0.id == id) }
            handle(.broker(id.broker, .probeOpened(serial: id.serial)))
        }
    }

    /// Accepts, and answers on the newest connection of each broker for which `isUp` holds.
    func answer(isAccessDenied: Bool = false, where isUp: (BrokerID) -> Bool = { _ in true }) {
        accept()
        for (id, _) in connections.reversed() where isUp(id.broker) {
            handle(.broker(id.broker, .probeAnswered(serial: id.serial, isAccessDenied: isAccessDenied)))
        }
    }

    /// Ends the connections that are being dialled, or with `.closed` those that are open.
    func end(_ end: ProbeEnd) {
        for (id, isOpen) in connections where isOpen == (end == .closed) {
            connections.removeAll { $0.id == id }
            handle(.broker(id.broker, .probeEnded(serial: id.serial, end)))
        }
    }
}
