import Basics
import NodeReport
import RouteClient
import TerminalText

extension ClusterComparison {
    /// The namespace that routes are made with; the only one clients see.
    static let orderNamespace = "ORDER_TOPIC_CONFIG"

    /// The keys whose values differ between nodes. Drain marks are compared in `routing`.
    static func keyValues(_ readings: [NodeReading]) -> [ClusterDifference] {
        keyValues(in: orderNamespace, readings) { $0.orderTopics }
            + otherNamespaces(readings).flatMap { namespace in
                keyValues(in: namespace, readings) { $0.keyValues.map { $0[namespace] ?? [:] } }
            }
    }

    /// The namespaces that any node has listed, without those that are compared apart. Sorted.
    static func otherNamespaces(_ readings: [NodeReading]) -> [String] {
        Set(readings.flatMap { ($0.keyValues ?? [:]).keys }).subtracting([orderNamespace, DrainMark.namespace]).sorted()
    }

    /// - Parameter table: a node's keys and values in the namespace; nil if they are not known.
    private static func keyValues(
        in namespace: String, _ readings: [NodeReading], table: (NodeReading) -> [String: String]?
    ) -> [ClusterDifference] {
        let nodes = readings.filter { $0.isUp && table($0) != nil }
        return Set(nodes.flatMap { (table($0) ?? [:]).keys }).sorted().compactMap { key in
            let sides = sides(nodes) { Optional(table($0)?[key]) }
            guard sides.count > 1 else { return nil }
            // Who lacks a key stands on the other side, however many they are.
            let ordered = sides.filter { $0.value != nil } + sides.filter { $0.value == nil }
            let text = ordered.map { side in
                "\(enumeration(side.members.map(\.name))): \(side.value.map { "'\($0)'" } ?? "none")"
            }.joined(separator: "; ")
            // They differ since the last of them changed.
            let changed = nodes.compactMap { node in
                node.lastChange(.keyValueChanged) { $0["key"] == "\(namespace)/\(key)" }
            }
            return ClusterDifference(
                kind: .keyValue, subject: "\(namespace)/\(key)", here: ordered[0].members.map(\.name),
                there: ordered.dropFirst().flatMap(\.members).map(\.name), sinceMillis: changed.min(), text: text,
                advice: keyValueAdvice(namespace, key, ordered))
        }
    }

    private static func keyValueAdvice(
        _ namespace: String, _ key: String, _ sides: [(value: String?, members: [NodeReading])]
    ) -> String {
        let values = sides.compactMap(\.value)
        let decision = values.count == 1 ? "to set it everywhere, " : "decide which value is right; to set the first, "
        // A change that leaves out a node exits with 1, even if that node has the value.
        let targets = sides.flatMap(\.members).addressList
        // A node has this value already, so it is copied even if it is an order that clients cannot parse.
        let isUnreadable = namespace == orderNamespace && QueueDerivation.malformedItem(inOrder: values[0]) != nil
        let options = ["-n", targets] + (isUnreadable ? ["--force"] : [])
        let put = ShellCommand("hearsay admin kv put", [namespace, key, values[0]], options: options)
        let delete =
            sides.contains { $0.value == nil }
            ? "; if it was deleted on purpose, hearsay admin kv delete on the others" : ""
        return "\(decision)\(put)\(delete)"
    }
}
