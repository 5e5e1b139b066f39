/// A way in which a client can be worse off than under Apache's rule, by design.
///
/// docs/internals/failure-detection.md has one row for each, and a test keeps the two alike.
package enum IntendedDifference: String, CaseIterable, Sendable {
    // The route offers a queue that does not work.
    case closeGrace, keptBrokerFails, cutOffProducers, cutOffClients, missedChange, droppedTopic
    // The route lacks a queue that works.
    case unreachable, exactTimeout, slaveAfterTimeout, restartedBroker, drain, automaticDrain, handover, awaitedBrokers,
        gateUnknownTopics
    // Either.
    case operatorCommand

    /// How long it may last after the event that its row names.
    ///
    /// - Parameter timeout: the broker's.
    package func bound(_ options: ClusterOptions, timeout: Duration) -> Duration {
        switch self {
        case .closeGrace: .seconds(1)
        case .keptBrokerFails, .missedChange, .operatorCommand: timeout
        case .cutOffProducers: .seconds(10)
        case .unreachable, .automaticDrain: Self.recovery
        case .exactTimeout: options.scan
        case .restartedBroker: options.timeout
        case .handover: options.heartbeat / 2
        case .awaitedBrokers: options.timeout * 13 / 24
        case .cutOffClients, .droppedTopic, .slaveAfterTimeout, .drain, .gateUnknownTopics: .zero
        }
    }

    /// By then a probe has been answered after a fault: one on the old connection, one on a new one, and a lost SYN.
    static let recovery = Duration.seconds(5)
}
