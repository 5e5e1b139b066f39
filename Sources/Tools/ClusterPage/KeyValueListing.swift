import Basics
import ClusterView
import Remoting

/// The key-values of all nodes side by side, for `/page/key-values`.
struct KeyValueListing {
    /// Keys in one response. Further ones are only counted.
    static let keyLimit = 200
    /// Bytes shown of one value. A value can be as large as a request.
    static let valueBytes = 2_048

    private struct Key: Hashable {
        var namespace: String
        var name: String
    }

    private var tables: [(node: String, table: [String: [String: String]])] = []
    /// Why a node is missing from `tables`, one sentence for each.
    private var notes: [String] = []

    /// Decodes the nodes' responses to GET_ALL_KV_CONFIG.
    init(_ answers: [(node: String, answer: CallResult)]) {
        for (node, answer) in answers {
            if let file = answer.body.flatMap({ try? KVConfigFile(decoding: $0) }) {
                tables.append((node, file.configTable))
            } else {
                notes.append(
                    "\(node) \(answer.code == nil ? "does not respond" : "refused to list its key-values"): \(answer.reason)"
                )
            }
        }
    }

    /// The keys whose `namespace/key` contains `search`, in any case. Keys on which the nodes differ come first.
    func json(matching search: String) -> [UInt8] {
        let wanted = SearchText(search)
        var keys: Set<Key> = []
        for (namespace, values) in tables.flatMap(\.table) {
            for name in values.keys where wanted.matches("\(namespace)/\(name)") {
                keys.insert(Key(namespace: namespace, name: name))
            }
        }
        let rows = keys.map { (key: $0, values: values(of: $0)) }.sorted {
            (-$0.values.count, $0.key.namespace, $0.key.name) < (-$1.values.count, $1.key.namespace, $1.key.name)
        }
        return JSONWriter.object { json in
            json.member("nodes", tables.map(\.node))
            json.member("notes", notes)
            json.member("count", rows.count)
            json.member("keys", rows.prefix(Self.keyLimit)) { json, row in
                json.object { json in
                    json.member("namespace", row.key.namespace)
                    json.member("key", row.key.name)
                    json.member("values", row.values) { Self.add($1.value, at: $1.nodes, to: &$0) }
                }
            }
        }
    }

    /// The distinct values of a key, each with the nodes that have it. A nil value means that the key is not set.
    private func values(of key: Key) -> [(value: String?, nodes: [String])] {
        var values: [(value: String?, nodes: [String])] = []
        for (node, table) in tables {
            let value = table[key.namespace]?[key.name]
            if let index = values.firstIndex(where: { $0.value == value }) {
                values[index].nodes.append(node)
            } else {
                values.append((value, [node]))
            }
        }
        return values
    }

    private static func add(_ value: String?, at nodes: [String], to json: inout JSONWriter) {
        json.object { json in
            json.member("nodes", nodes)
            guard let value else { return }
            json.member("value", String(decoding: value.utf8.prefix(valueBytes), as: UTF8.self))
            if value.utf8.count > valueBytes { json.member("bytes", value.utf8.count) }
        }
    }
}
