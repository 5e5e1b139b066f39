import Basics
import Remoting

/// How far a registration has come.
enum RegistrationOutcome {
    /// It is answered with success. The entry is nil if the registration was outranked or superseded, and may have been removed since.
    case done(LiveID?)
    case refused(RequestError)
    /// Some of its topics have not entered the tables yet.
    case hasStepsLeft

    /// Writes the answer: a slave gets its master's address (protocol.md 2.5 step 13), and every broker the order configuration.
    func answer(
        _ arrival: Arrival, _ registry: borrowing BrokerRegistry, _ keyValues: KeyValueStore,
        _ output: inout ByteWriter
    ) throws(RequestError) {
        switch self {
        case .hasStepsLeft: preconditionFailure("a registration with steps left has no answer")
        case .refused(let error): throw error
        case .done(let live):
            let mark = output.beginAnswer(arrival, fields: masterFields(for: live, registry.tables))
            if registry.properties.returnOrderTopicConfigToBroker { keyValues.orderTopicBody?.append(to: &output) }
            ResponseFrame.end(&output, mark)
        }
    }

    private func masterFields(for live: LiveID?, _ tables: borrowing RouteTables) -> ResponseFields {
        guard let live, tables.live[live].isInUse, tables.live[live].registered.brokerID != 0
        else { return .empty }
        let group = tables.live[live].key.group
        guard let slot = tables.groups[group].slot(0),
            let master = tables.live(
                of: ReplicaKey(cluster: tables.live[live].key.cluster, group: group, address: slot.address))
        else { return .empty }
        let address = tables.live[master].addressText
        guard let haAddress = tables.live[master].registered.haAddress else { return .one("masterAddr", address) }
        return .two("haServerAddr", haAddress, "masterAddr", address)
    }
}
