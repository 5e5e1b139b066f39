import NameServerNode

/// A way in which a client can be worse off than under Apache's rule, by design.
///
/// SimulatorTests/differences.txt describes each, and a test keeps the two alike.
package enum IntendedDifference: String, CaseIterable, Sendable {
    // The route offers a queue that does not work.
    case closeGrace, keptBrokerFails, cutOffProducers, cutOffClients, missedChange, droppedTopic
    // The route lacks a queue that works.
    case unreachable, exactTimeout, slaveAfterTimeout, restartedBroker, drain, automaticDrain, handover, awaitedBrokers,
        gateUnknownTopics
    // Either.
    case operatorCommand

    /// The row's limit, and the true time at which that began. The time is nil if the row's condition does not hold.
    ///
    /// - Parameter timeout: the broker's.
    func allowance(_ options: ClusterOptions, timeout: Duration) -> Allowance {
        func after(_ limit: Duration, _ event: @escaping (Situation) -> Int64?) -> Allowance {
            (limit, { facts, _ in event(facts) })
        }
        func asLongAs(_ holds: @escaping (Situation, RouteDifference) -> Bool) -> Allowance {
            (.zero, { holds($0, $1) ? $0.cluster.world.time : nil })
        }
        // The ledger of harm watches the two rows with this limit.
        let generous = timeout + options.timeout * 3 / 2
        return switch self {
        case .closeGrace: after(.seconds(1)) { $0.proofOfKill }
        case .keptBrokerFails: after(timeout) { $0.heartbeatAnywhere }
        case .cutOffProducers: after(.seconds(10)) { $0.endOfEvidence }
        case .cutOffClients: asLongAs { facts, _ in facts.isSiteCut }
        case .missedChange: after(generous) { $0.isRegistered ? nil : $0.groupChange }
        case .droppedTopic: asLongAs { !$0.history.has($1.topic, $0.broker) }
        case .unreachable: after(Self.recovery) { $0.reachesBroker }
        case .exactTimeout: after(options.scan) { $0.timeoutHere }
        case .slaveAfterTimeout: asLongAs { facts, _ in !facts.atMaster.isRegistered }
        case .restartedBroker: after(generous) { $0.brokerRestart }
        case .drain: asLongAs { facts, _ in facts.wasDrained }
        case .automaticDrain: after(Self.recovery) { options.drainAfter == nil ? nil : $0.reachesBroker }
        case .handover: after(options.heartbeat / 2) { $0.nodeStart }
        case .awaitedBrokers: after(options.timeout * 13 / 24) { $0.nodeStart }
        case .gateUnknownTopics: asLongAs { facts, _ in facts.node.startedWith?.gossip?.gatesUnknownTopics == true }
        case .operatorCommand: asLongAs { $0.atMaster.isCommanded($1) }
        }
    }

    typealias Allowance = (limit: Duration, since: (Situation, RouteDifference) -> Int64?)

    /// How long it may last after the event that its row names.
    package func bound(_ options: ClusterOptions, timeout: Duration) -> Duration {
        allowance(options, timeout: timeout).limit
    }

    /// By then a probe has been answered after a fault: one on the old connection, one on a new one, and a lost SYN.
    static let recovery = Duration.seconds(5)
}
