/// An entry of the nodes' tables that a fault changes, perhaps only at some nodes.
struct TableItem: Hashable {
    enum Kind: Hashable {
        case keyValue(namespace: String, key: String)
        /// A broker's address and permission in the route of a topic.
        case route(topic: String, broker: Int)
    }

    let kind: Kind
    /// What the history calls it.
    let name: String

    /// The broker that it belongs to, as an index of `Scenario.replicas`.
    var broker: Int? { if case .route(_, let broker) = kind { broker } else { nil } }
}

extension Scenario {
    /// What its faults change, each once. Nothing else changes a table, except that brokers come and go.
    var tableItems: [TableItem] {
        func route(_ broker: Int?, topic: String? = nil) -> TableItem? {
            guard let broker,
                let topic = topic ?? topics.first(where: { $0.groups.contains(replicas[broker].group) })?.name
            else { return nil }
            return TableItem(
                kind: .route(topic: topic, broker: broker), name: "\(replicas[broker].name) in topic \(topic)")
        }
        var seen: Set<TableItem> = []
        return faults.compactMap { planned -> TableItem? in
            switch planned.fault {
            case .putKeyValue(let namespace, let key, _, _), .deleteKeyValue(let namespace, let key, _):
                TableItem(kind: .keyValue(namespace: namespace, key: key), name: "key \(key) in namespace \(namespace)")
            case .createTopic(let broker, let name): route(broker, topic: name)
            case .wipeWritePermission(let group, _): route(replicas.firstIndex { $0.group == group })
            case .move(let broker): route(broker)
            default: nil
            }
        }.filter { seen.insert($0).inserted }
    }
}
