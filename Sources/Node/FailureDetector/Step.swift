import Basics

/// What the rules need to know while one event is handled, and what they decide.
struct Step {
    let now: Instant
    let policy: DetectorPolicy
    let timeouts: DetectorTimeouts
    let connectedPeers: Int
    let pause: NodePause
    var isTimer = false
    var effects: [DetectorEffect] = []
    /// By the name of the cluster, so that many timeouts at one instant visit the brokers once.
    var clusters: [String: ClusterHeartbeats] = [:]

    /// The latest deadline on which the node may act. It is `now`, except just after a pause.
    var judgedUntil: Instant { pause.judgedUntil(now: now) }

    /// Whether a condition holds that begins at `start`. A pause delays its beginning, but does not end it.
    func isReached(_ start: Instant, wasReached: Bool) -> Bool {
        // Just after a pause, the node may act on no deadline at all.
        let mayBegin = judgedUntil != .never && start <= judgedUntil
        return start <= now && (wasReached || mayBegin)
    }
}

/// The earliest of several instants that are still to come.
struct Deadline {
    let now: Instant
    private(set) var instant = Instant.distantFuture

    init(now: Instant) { self.now = now }

    mutating func add<let count: Int>(_ candidates: InlineArray<count, Instant>) {
        for index in candidates.indices where candidates[index] > now { instant = min(instant, candidates[index]) }
    }
}
