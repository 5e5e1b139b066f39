import Basics

/// Closes and refusals that no newer answer or heartbeat has cleared.
struct OpenDoubt {
    /// A pending doubt is judged once, and is then `confirmed` or `survived`. The next close or refusal makes it pending again.
    enum Phase {
        /// The broker has until the deadline to give a sign. An earlier confirmation holds meanwhile.
        case pending(deadline: Instant, confirmedAt: Instant?)
        /// The verdict was `unreachable`.
        case confirmed(at: Instant)
        /// No sign came, but a connection to the broker is still open.
        case survived
    }

    enum Verdict {
        /// Its process seems to have ended, and Apache's rule does not list it.
        case dead
        /// Its process seems to have ended, and Apache's rule lists it, or a peer has its registration connection.
        case unreachable
        /// Nothing shows that its process has ended. If it is paused for long, its silence makes it unreachable.
        case survives
        /// The refusals are not the broker's, so the doubt is dropped.
        case firewall
    }

    private var phase: Phase
    /// The first and the last of the closes and refusals that are being judged.
    private(set) var since: Instant
    private var latest: Instant
    /// Whether a port that has answered before has refused, at any node.
    private var isRefusedAtAnyNode = false
    /// Whether a probe of this node was refused meanwhile, and whether one was refused or closed.
    private(set) var isRefusedHere = false
    private var isRejectedHere = false
    /// The peers that have reported a refusal meanwhile.
    private var refusedPeers: Set<Int> = []
    /// Whether the registration connection closed, and `survivedClose` is still to be reported.
    private(set) var isUnreportedClose = false

    init(_ step: Step) {
        (since, latest) = (step.now, step.now)
        phase = .pending(deadline: step.now + step.timeouts.doubt, confirmedAt: nil)
    }

    /// Nil unless it is pending.
    var deadline: Instant? { if case .pending(let deadline, _) = phase { deadline } else { nil } }

    /// When it was confirmed, even if it is pending again.
    var confirmedAt: Instant? {
        switch phase {
        case .pending(_, let instant): instant
        case .confirmed(let instant): instant
        case .survived: nil
        }
    }

    // MARK: Events

    mutating func raise(_ kind: Doubt, byPeer peer: Int?, _ step: Step) {
        assert(kind != .unresolved, "an unresolved doubt is no evidence")
        latest = step.now
        if deadline == nil {
            restartWait(step)
            (isRefusedHere, isRejectedHere) = (false, false)
        }
        guard kind == .refused else { return }
        isRefusedAtAnyNode = true
        if let peer { refusedPeers.insert(peer) } else { isRefusedHere = true }
    }

    mutating func noteUnreportedClose() { isUnreportedClose = true }
    mutating func probeRejected(_ kind: Doubt) {
        (isRejectedHere, isRefusedHere) = (true, isRefusedHere || kind == .refused)
    }
    mutating func probeAnswered() { isRefusedHere = false }

    /// Returns whether the sign clears the doubt. One from before the last close or refusal only restarts the wait for that.
    mutating func settle(bySignAt instant: Instant, _ step: Step) -> Bool {
        if instant >= since, instant < latest { restartWait(step) }
        return instant >= latest
    }

    private mutating func restartWait(_ step: Step) {
        since = latest
        phase = .pending(deadline: latest + step.timeouts.doubt, confirmedAt: confirmedAt)
    }

    mutating func judged(_ result: Phase, at now: Instant) {
        assert(deadline ?? .distantFuture <= now, "a doubt is judged once, at its deadline")
        (phase, refusedPeers) = (result, [])
        (isRefusedHere, isRejectedHere, isUnreportedClose) = (false, false, false)
    }

    // MARK: The verdict

    /// Nil until the deadline of a pending doubt, unless nobody is left who could clear it.
    func verdict(_ observed: Observations, _ step: Step) -> Verdict? {
        guard let deadline else { return nil }
        if !observed.isConnected, isRefusedEverywhere(observed.port, step) { return .dead }
        guard deadline <= step.judgedUntil else { return nil }
        if isFirewall(observed) { return .firewall }
        // A peer's close alone shows nothing while this node's own connection is open.
        if observed.isConnected, !isRefusedAtAnyNode { return .survives }
        if processExists(observed, step) { return .survives }
        // A firewall may reject the probes of a learned broker while it is still connected to a peer. That peer must have
        // answered since the doubt began, because one that is cut off cannot report a close.
        let isConnectedAtPeer =
            observed.isLearned && observed.isConnectedAtPeer && observed.connectionConfirmedAt >= since
        return isConnectedAtPeer || observed.connection.isListedByApache(at: step.now) ? .unreachable : .dead
    }

    /// Whether the port has refused this node, or is not probed here, and has refused every connected peer. Only `protect` counts
    /// the peers.
    private func isRefusedEverywhere(_ port: ListenPort, _ step: Step) -> Bool {
        let cannotAnswerHere = isRefusedHere || !port.isUsable
        return cannotAnswerHere && refusedPeers.count >= (step.policy == .protect ? step.connectedPeers : 0)
    }

    /// Whether the host's refusals arrive, but no close of the registration connection. Then a firewall sends them.
    private func isFirewall(_ observed: Observations) -> Bool {
        observed.isConnected && observed.isProbeable && isRejectedHere
            || observed.isReachedOnlyByPeer && isRefusedHere && refusedPeers.isEmpty
    }

    /// Whether an open probe connection shows that the process exists. After a refusal it must be a new connection. A proxy also
    /// accepts connections for a dead broker, so without a registration connection it must be one that has answered.
    private func processExists(_ observed: Observations, _ step: Step) -> Bool {
        guard step.policy == .protect else { return false }
        guard observed.isProbeable || observed.isConnected else { return false }
        return observed.port.isOpen(
            dialledSince: isRefusedAtAnyNode ? since : .never, mustHaveAnswered: !observed.isConnected)
    }
}
