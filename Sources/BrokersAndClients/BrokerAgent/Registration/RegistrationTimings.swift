import Basics

/// The rhythm and the limits of registering with NameServers (protocol.md 4.10, 6.2, 6.3, 6.7).
///
/// With a shorter period than RocketMQ's 30 s, as experiments have it, everything else is shorter in proportion.
package struct RegistrationTimings: Hashable, Sendable {
    /// Whose brokers' rhythm it is: `BrokerIdentity.release`.
    package var release: BrokerRelease
    /// From one full registration to the next, above zero. Default 30 s, as RocketMQ's.
    package var period: Duration
    /// From one light heartbeat (904) to the next while registered; nil, the default, sends none.
    package var heartbeatPeriod: Duration?
    /// How long one registration may take before its connection is closed. Default 24 s, with release 4 6 s.
    package var answerTimeout: Duration
    /// How long all unregistrations together may take at shutdown, in parallel. Default 3 s, RocketMQ's limit for one.
    package var unregisterTimeout: Duration
    /// Topics that may wait for one incremental registration; more make it a full one, which is then no larger.
    package var incrementalTopicLimit: Int
    private var timeScale = 1

    /// RocketMQ's rhythm.
    ///
    /// - Parameter answerTimeout: nil = the release's own, in proportion to `period`.
    package init(
        release: BrokerRelease = .v5, period: Duration = RegistrationTimings.standardPeriod,
        heartbeatPeriod: Duration? = nil, answerTimeout: Duration? = nil, unregisterTimeout: Duration = .seconds(3),
        incrementalTopicLimit: Int = 100
    ) {
        precondition(period > .zero && heartbeatPeriod.map { $0 > .zero } != false, "period \(period)")
        self.release = release
        self.period = period
        self.heartbeatPeriod = heartbeatPeriod
        self.answerTimeout = answerTimeout ?? .zero
        self.unregisterTimeout = unregisterTimeout
        self.incrementalTopicLimit = incrementalTopicLimit
        if answerTimeout == nil { self.answerTimeout = standardAnswerTimeout }
    }

    /// Sets the timeouts for an experiment that runs `factor` times faster than real time, and has already divided `period`.
    package mutating func speedUp(by factor: Int) {
        timeScale = factor
        answerTimeout = standardAnswerTimeout
        unregisterTimeout = max(unregisterTimeout / factor, Self.shortestScaled)
    }

    /// The timings of a cluster whose brokers register every `period`.
    package static func scaled(to period: Duration, release: BrokerRelease = .v5) -> RegistrationTimings {
        RegistrationTimings(release: release, period: period)
    }

    /// RocketMQ's `registerNameServerPeriod`.
    package static let standardPeriod = Duration.seconds(30)
    /// `speedUp` makes no time shorter than this, because a busy host delays answers. It is 3 s at a scale of 10.
    private static let shortestScaled = Duration.milliseconds(300)
    private var standardAnswerTimeout: Duration {
        paced(release == .v4 ? .seconds(6) : .seconds(24), atLeast: .seconds(1))
    }
    /// How long the thread that registers waits for anything: with a very short period less than a connection is given.
    var patience: Duration { period * 4 / 5 }
    /// The same for a question, whose own time should be over before.
    var questionPatience: Duration { min(questionTimeout + .seconds(1) / timeScale, patience) }
    /// From the first registration to the second.
    var firstPeriod: Duration { min(paced(.seconds(10)), period) }
    /// How long connecting may take, and the answer to any question but a registration.
    var questionTimeout: Duration { paced(.seconds(3), atLeast: .seconds(1)) }
    /// How often lost connections are dialled anew, 3 s; nil = only with the next request.
    ///
    /// A little more than connecting may take, so that each attempt finds the one before it ended.
    var redialPeriod: Duration? { release == .v4 ? nil : questionTimeout + .milliseconds(50) }
    /// How often one NameServer is asked for the cluster's brokers (106); nil = never.
    var refreshPeriod: Duration? { release == .v4 ? nil : paced(.seconds(5)) }

    /// A time of RocketMQ's in proportion to the period.
    ///
    /// - Parameter least: what a busy machine can keep up with; it may keep answers back for almost a second.
    func paced(_ time: Duration, atLeast least: Duration = .milliseconds(500)) -> Duration {
        let share = Double(period.wholeNanoseconds) / Double(RegistrationTimings.standardPeriod.wholeNanoseconds)
        let scaled = min(time / timeScale, max(time * min(1, share), least / timeScale))
        return max(scaled, min(time, Self.shortestScaled))
    }
}
