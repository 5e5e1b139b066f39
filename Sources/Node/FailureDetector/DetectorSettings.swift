import Basics

/// What a node may do with its evidence.
package enum DetectorPolicy: Hashable, Sendable, CaseIterable {
    /// Apache's rule, for comparisons: a close removes the broker at once, and nothing is probed.
    case apache
    /// RocketMQ's rules, except that a broker is probed after a close, and stays if it answers.
    case off
    /// Routes as `off`. It also probes regularly and reports brokers that no node can reach.
    case observe
    /// Also accepts the heartbeats and doubts of peers, and excludes unreachable brokers. Gossip mode `replicate` uses it too.
    case protect

    /// Whether brokers are probed regularly, and peers are asked about silent ones.
    package var isWatching: Bool { self == .observe || self == .protect }
}

/// Every timeout of the detector, except the heartbeat timeout, which each broker has for itself.
package struct DetectorTimeouts: Hashable, Sendable {
    /// How long no node may have a heartbeat or an answer before a broker is unreachable. At least 5 s, default 34 s: a
    /// silence of 30 s and one probe interval on each side of it.
    package var unreachable: Duration = .seconds(34)
    /// How long a broker has to answer after a close or a refusal. Default 1 s. With 0, a broker is dead as soon as its
    /// registration connection closes.
    package var closeGrace: Duration = .seconds(1)
    /// Silence after which a broker is drained until its next sign. At least 5 s, more than two probe intervals. Default nil:
    /// never. It needs a policy that probes regularly.
    package var drain: Duration?
    /// Whether a broker that Apache's rule would not list is drained while this node has no evidence of its own.
    /// Default false. Only gossip mode protect sets it, because mode replicate keeps the routes of all nodes equal.
    package var drainsUnlisted = false

    /// The unit of the timeouts that are not settings.
    private var second = Duration.seconds(1)

    /// The least value of `unreachable`.
    package static let shortestUnreachable = Duration.seconds(5)

    /// The defaults above.
    package init() {}

    /// Divides every timeout by `factor`, for an experiment that runs that many times faster than real time.
    package mutating func speedUp(by factor: Int) {
        unreachable = unreachable / factor
        closeGrace = closeGrace / factor
        drain = drain.map { $0 / factor }
        second = second / factor
    }

    /// Between two probes of one broker. 2 s, and less where `unreachable` would allow fewer than five probes.
    package var probeInterval: Duration { min(second * 2, unreachable.divided(by: 5)) }
    /// Silence after which a broker is suspect, and by which its port may lag behind its heartbeats. 10 s at most.
    package var suspect: Duration { min(second * 10, unreachable.divided(by: 2), drain ?? unreachable) }
    /// How long a probe connection may take to open.
    package var dial: Duration { second * 10 }

    /// Silence after which the peers are asked: early enough for their answer to come before `suspect`.
    var consultAfter: Duration { suspect.divided(by: 2) }
    /// How long a doubt stays open.
    var doubt: Duration { closeGrace == .zero ? second : closeGrace }
    /// Between two questions to the peers during a doubt. A peer's answer counts only if it is surely newer than the doubt,
    /// which takes up to three questions.
    var doubtInterval: Duration { min(doubt.divided(by: 4), probeInterval) }
    /// How long brokers have to answer after this node was paused, or after an outage.
    var resumeGrace: Duration { second }
    /// How long this node needs after a pause to read what waited in its sockets.
    var backlog: Duration { second.divided(by: 4) }
}

extension Duration {
    /// The operator `/` divides 128 bits in generic code, which took a tenth of a probe's time outside the kernel.
    fileprivate func divided(by divisor: Int64) -> Duration { Duration(wholeNanoseconds: wholeNanoseconds / divisor) }
}
