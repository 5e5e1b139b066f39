// What the deprecated members of `NameServer` and `Gossip` need from the detector. Nothing else uses it.

import Basics

extension FailureDetector {
    /// Applies to the connections that close from now on.
    package mutating func setCloseGrace(_ grace: Duration) { timeouts.closeGrace = grace }

    /// Traps if there are brokers, because their states and probes follow from the policy.
    package mutating func setPolicy(_ new: DetectorPolicy) {
        precondition(brokers.ids.isEmpty, "set removesAsStock before the first broker registers")
        policy = new
    }

    /// `DetectorEvent.resumed` for a caller that cannot take effects. They all come with the next timer.
    package mutating func resume(pausedSince start: Instant, now: Instant) {
        var step = Step(now: now, policy: policy, timeouts: timeouts, connectedPeers: 0, pause: NodePause())
        dispatch(.resumed(pausedSince: start), &step)
    }

    /// The time of the close or refusal for which the broker is in doubt; nil if it is not.
    package func doubtStart(of id: BrokerID) -> Instant? {
        report(id)?.state == .inDoubt ? brokers[id].liveness.doubt?.since : nil
    }
}
