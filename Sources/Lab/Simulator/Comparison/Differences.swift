/// A way in which a client can be worse off than under Apache's rule, by design.
///
/// docs/failure-detection.md has one row for each, and a test keeps the two alike.
package enum IntendedDifference: String, CaseIterable, Sendable {
    // The route offers a queue that does not work.
    case closeGrace, keptBrokerFails, missedChange, droppedTopic
    // The route lacks a queue that works.
    case unreachable, exactTimeout, restartedBroker, drain, automaticDrain, handover, awaitedBrokers, gateUnknownTopics
    // Either.
    case operatorCommand

    /// How long it may last after the event that its row names.
    ///
    /// - Parameter timeout: the broker's.
    package func bound(_ options: ClusterOptions, timeout: Duration) -> Duration {
        switch self {
        case .closeGrace: .seconds(1)
        case .keptBrokerFails, .missedChange, .operatorCommand: timeout
        case .unreachable, .automaticDrain: Self.recovery
        case .exactTimeout: options.scan
        case .restartedBroker: options.timeout
        case .handover: options.heartbeat / 2
        case .awaitedBrokers: options.timeout * 13 / 24
        case .droppedTopic, .drain, .gateUnknownTopics: .zero
        }
    }

    /// By then a probe has been answered after a fault: one on the old connection, one on a new one, and a lost SYN.
    static let recovery = Duration.seconds(5)
}

/// A way in which the node is worse than Apache's rule and should not be. A run reports it and goes on.
///
/// Delete a case together with its fault: a test fails when the seed that shows it no longer does.
package enum KnownFailure: String, CaseIterable, Sendable {
    /// A broker that the node keeps on its peers' heartbeats is served as it last registered here.
    case keptBrokerHasStaleTopics = "kept-broker-has-stale-topics"
    /// Exclusion takes the last broker that a producer can send to.
    case exclusionLeavesNoWritableBroker = "exclusion-leaves-no-writable-broker"
    /// A learned broker is not probed, so it stays after a kill unless a peer has it first-hand.
    case killedAfterRollingRestartStays = "killed-after-rolling-restart-stays"
    /// After an election and a kill, the broker is learned again under its former id from a peer that has missed both.
    case killedBrokerReturnsUnderFormerID = "killed-broker-returns-under-former-id"
    /// The queues that a slave registered here hide those of its learned master.
    case slaveMakesReadOnlyMasterWritable = "slave-makes-read-only-master-writable"
    /// After its timeout a broker is missing until its next full registration, although light heartbeats arrive.
    case shortPauseCostsAFullPeriod = "short-pause-costs-a-full-period"
}
