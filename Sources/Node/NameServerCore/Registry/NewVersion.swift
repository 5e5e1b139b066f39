// A registration that has a new DataVersion and is otherwise the last one. It is a heartbeat that also stores the version.

import Basics
import Remoting

extension BrokerRegistry {
    /// Whether applying the difference would change nothing but the entry's DataVersion. The header must be `registeredAlike`.
    func changesOnlyVersion(_ difference: RegistrationBody, of id: LiveID, _ arrival: Arrival) -> Bool {
        let count = difference.topicCount
        guard difference.topics.isEmpty, difference.mappingInfos.isEmpty,
            tables.live[id.index].topics.isOneTable(of: count),
            difference.filterServers == tables.live[id.index].filterServers,
            difference.dataVersion != tables.live[id.index].dataVersion,
            tables.isUntouched(since: id), tables.live[id.index].connection == arrival.connection
        else { return false }
        // Any registration also settles its conflicts with rivals and with learned brokers.
        return contested.isEmpty
            && (learnedTable.isEmpty || learnedTable.entries(excludedBy: tables.identity(of: id)).isEmpty)
            && firstHand?.isSettled(id, topics: count, now: arrival.now, tables) ?? true
    }

    /// Applies a registration that `changesOnlyVersion`.
    mutating func takeVersion(
        _ body: RegistrationBody, _ fingerprint: BodyFingerprint, of id: LiveID, _ arrival: Arrival,
        _ directives: inout [Directive]
    ) {
        counters.registrations += 1
        counters.changedRegistrations += 1
        counters.decodedBodies += 1
        counters.partlyReadBodies += 1
        heartbeatReceived(id, arrival, &directives)
        tables.live[id.index].registeredAt = arrival.now
        tables.remember(body, fingerprint, of: id, arrival)
        firstHand?.report(id, tables, &directives)
    }
}
