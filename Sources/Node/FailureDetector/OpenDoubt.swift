import Basics

/// Closes and refusals that no newer answer or heartbeat has cleared. It is pending until it is judged, and again after the next one.
struct OpenDoubt {
    /// The first and the last of those that are being judged.
    private(set) var since = Instant.never
    private var latest = Instant.never
    /// Nil unless it is pending.
    private(set) var deadline: Instant?
    /// When it was judged that the process has ended, while Apache's rule still listed the broker.
    private(set) var confirmedAt: Instant?
    /// Whether a port that has answered before has refused, at any node.
    private(set) var isRefused = false
    /// Whether a probe of this node was refused meanwhile, and whether one was refused or closed.
    private(set) var isRefusedHere = false, isRejectedHere = false
    private(set) var peerRefusals = 0
    /// Whether the registration connection closed, and `survivedClose` is still to be reported.
    private(set) var isUnreportedClose = false

    mutating func raise(_ kind: Doubt, isOwn: Bool, _ step: Step) {
        assert(kind != .unresolved, "an unresolved doubt is no evidence")
        latest = step.now
        if deadline == nil {
            (since, deadline, isRefusedHere, isRejectedHere) = (latest, latest + step.timeouts.doubt, false, false)
        }
        guard kind == .refused else { return }
        isRefused = true
        if isOwn { isRefusedHere = true } else { peerRefusals += 1 }
    }

    mutating func registrationClosed() { isUnreportedClose = true }
    mutating func probeRejected(_ kind: Doubt) {
        (isRejectedHere, isRefusedHere) = (true, isRefusedHere || kind == .refused)
    }
    mutating func probeAnswered() { isRefusedHere = false }

    /// Returns whether the sign clears the doubt. One from before the last close or refusal only restarts the wait for that.
    mutating func settle(bySignAt instant: Instant, _ step: Step) -> Bool {
        if instant >= since, instant < latest { (since, deadline) = (latest, latest + step.timeouts.doubt) }
        return instant >= latest
    }

    mutating func judged(hasEnded: Bool, at now: Instant) {
        assert(deadline ?? .distantFuture <= now, "a doubt is judged once, at its deadline")
        (deadline, confirmedAt, peerRefusals) = (nil, hasEnded ? now : nil, 0)
        (isRefusedHere, isRejectedHere, isUnreportedClose) = (false, false, false)
    }
}
