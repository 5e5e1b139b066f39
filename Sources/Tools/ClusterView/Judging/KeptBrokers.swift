import TerminalText

/// Brokers that some nodes serve only because of gossip.
package struct KeptBrokers: Hashable, Sendable, Encodable {
    package var nodes: [String]
    /// The first of the brokers: `broker-a` for a master, `broker-a:1` for a slave.
    package var broker: String
    package var count = 1
    /// How long ago the last of their timeouts passed; negative if it is still ahead. nil for learned brokers, which have none.
    package var overdueMillis: Int64?

    /// One for each set of nodes, in the order of the brokers.
    package static func all(_ rows: [ClusterModel.BrokerRow], nodes: [String]) -> [KeptBrokers] {
        let single = rows.compactMap { row -> KeptBrokers? in
            let kept = zip(nodes, row.sights).compactMap { node, sight -> (node: String, overdue: Int64?)? in
                if case .protected(let age, let timeout, _) = sight { return (node, age - timeout) }
                if case .learned = sight { return (node, nil) }
                return nil
            }
            if kept.isEmpty { return nil }
            return KeptBrokers(
                nodes: kept.map(\.node), broker: row.id == 0 ? row.name : "\(row.name):\(row.id)",
                overdueMillis: kept.compactMap(\.overdue).min())
        }
        return grouped(single, by: \.nodes).map {
            KeptBrokers(
                nodes: $0[0].nodes, broker: $0[0].broker, count: $0.count,
                overdueMillis: $0.compactMap(\.overdueMillis).min())
        }
    }

    /// The console has the same sentence.
    var sentence: String {
        "\(count == 1 ? "\(broker) is" : "\(count) brokers are") kept in the routes of \(enumeration(nodes)) by gossip"
    }
}
