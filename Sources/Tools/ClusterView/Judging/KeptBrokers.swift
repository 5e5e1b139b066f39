import TerminalText

/// Brokers that some nodes serve only because of gossip.
package struct KeptBrokers: Hashable, Sendable, Encodable {
    package var nodes: [String]
    /// The first of the brokers: `broker-a` for a master, `broker-a:1` for a slave.
    package var broker: String
    package var count = 1
    /// How long ago the last of their timeouts passed; negative if it is still ahead. nil for learned brokers, which have none.
    package var overdueMillis: Int64?

    /// One for each set of nodes and each form of the sentence, in the order of the brokers.
    package static func all(_ rows: [ClusterModel.BrokerRow], nodes: [String]) -> [KeptBrokers] {
        let single = rows.flatMap { row in
            let kept = zip(nodes, row.sights).compactMap { node, sight -> (node: String, overdue: Int64?)? in
                if case .protected(let age, let timeout, _) = sight { return (node, age - timeout) }
                if case .learned = sight { return (node, nil) }
                return nil
            }
            return grouped(kept) { [$0.overdue.map { $0 < 0 }] }.map {
                KeptBrokers(
                    nodes: $0.map(\.node), broker: row.id == 0 ? row.name : "\(row.name):\(row.id)",
                    overdueMillis: $0.compactMap(\.overdue).min())
            }
        }
        return grouped(single) { $0.nodes + [$0.overdueMillis.map { "\($0 < 0)" } ?? ""] }.map {
            KeptBrokers(
                nodes: $0[0].nodes, broker: $0[0].broker, count: $0.count,
                overdueMillis: $0.compactMap(\.overdueMillis).min())
        }
    }

    /// What the nodes do, and what Apache's NameServer would do. The console has the same sentences.
    var sentence: String {
        let (subject, pronoun) = count == 1 ? (broker, "it") : ("\(count) brokers", "them")
        let apache = overdueMillis.map {
            $0 < 0
                ? "remove \(pronoun) within \(DurationText.short(-$0))"
                : "have removed \(pronoun) \(DurationText.short($0)) ago"
        }
        return "\(enumeration(nodes)) still \(nodes.count == 1 ? "gives" : "give") \(subject) to consumers; "
            + "Apache's NameServer would \(apache ?? "not list \(pronoun)")"
    }
}
