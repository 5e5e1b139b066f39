import ClusterView
import Remoting
import RouteClient
import TerminalText

/// Sets key-values, for `kv put` and `kv import`.
struct KeyValueUpdate: Change {
    /// By namespace and key.
    let table: [String: [String: String]]
    /// Whether to write an order that clients cannot parse.
    let isForced: Bool
    /// Whether it ends the repair of a damaged store.
    var isImport = false
    var lines: [String] = []

    func plan(at target: ClusterTarget) throws -> ChangePlan {
        let namespaces = table.keys.sorted()
        let answers = try target.answers(namespaces.map(RemotingCommand.init(listing:)))
        var plan = ChangePlan(after: answers.compactMap(\.last))
        plan.lines = lines
        for (position, namespace) in namespaces.enumerated() {
            let stored = answers.map { $0.dropFirst(position).first?.decoded(KVTable.self)?.table ?? [:] }
            for (key, value) in table[namespace, default: [:]].sorted(by: { $0.key < $1.key }) {
                let isDone = stored.allSatisfy { $0[key]?.utf8.elementsEqual(value.utf8) == true }
                let request = RemotingCommand(
                    request: RequestCode.putKVConfig, fields: ["namespace": namespace, "key": key, "value": value])
                plan.writes.append(
                    .init(action: .put, subject: "\(namespace)/\(key)", request: request, isDone: isDone))
                if !isDone, !isForced, namespace == Self.orders { plan.refusals += Self.refusal(of: value, for: key) }
            }
        }
        // A node with a damaged store shows no key-values, so it gets all writes, and waits for this one.
        if isImport, let last = plan.writes.indices.last { plan.writes[last].request["hearsayEndsImport"] = "true" }
        return plan
    }

    private static let orders = "ORDER_TOPIC_CONFIG"

    private static func refusal(of order: String, for topic: String) -> [String] {
        guard let item = QueueDerivation.malformedItem(inOrder: order) else { return [] }
        return [
            "nothing was changed: clients cannot parse '\(item.prefix(80))' in \(orders)/\(topic), so sends to that topic "
                + "would fail. Write broker-a:8;broker-b:8, or add --force"
        ]
    }
}

/// Deletes one key.
struct KeyDeletion: Change {
    let namespace: String
    let key: String

    func plan(at target: ClusterTarget) throws -> ChangePlan {
        try target.checkKnown(namespace: namespace)
        let answers = try target.answers(
            RemotingCommand(request: RequestCode.getKVConfig, fields: ["namespace": namespace, "key": key]))
        var plan = ChangePlan(after: answers)
        let request = RemotingCommand(
            request: RequestCode.deleteKVConfig, fields: ["namespace": namespace, "key": key])
        let isDone = answers.allSatisfy { $0.code == ResponseCode.queryNotFound }
        plan.writes = [.init(action: .delete, subject: "\(namespace)/\(key)", request: request, isDone: isDone)]
        return plan
    }
}
