import TerminalText

/// One node's answer to EXPLAIN_TOPIC (29008).
public struct TopicState: Decodable, Sendable {
    var uptimeMillis: Int64
    var state: String
    var broker: String?
    var wallMillis: Int64?
    var obstacles: [String]?

    var hasRoute: Bool { obstacles != nil }
}

/// Why one node has no route of a topic, or no writable queue.
public struct TopicCause: Encodable, Hashable, Sendable {
    /// The node.
    public var node: String
    /// `writable`, `notWritable`, `neverRegistered`, `deleted`, `dropped`, `brokerLeft`, `notReady` or `unknown`.
    public var cause: String
    /// In words.
    public var text: String

    /// The causes at all nodes that tell one.
    ///
    /// - Parameters:
    ///   - nearest: a topic with a similar name.
    ///   - time: writes milliseconds since 1970 for people.
    public static func all(_ answers: [NodeAnswer<TopicState>], nearest: String?, time: (Int64) -> String)
        -> [TopicCause]
    {
        let routing = answers.filter { $0.content?.hasRoute == true }.map(\.node)
        return answers.compactMap { answer in
            guard let state = answer.content else { return nil }
            var text = text(of: state, time: time)
            if !state.hasRoute, !routing.isEmpty {
                text += "; it is missing at this node only, \(enumeration(routing)) can route it"
            } else if !state.hasRoute, state.wallMillis == nil, let nearest {
                text += "; did you mean '\(nearest)'?"
            }
            return TopicCause(node: answer.node, cause: state.state, text: text)
        }
    }

    private static func text(of state: TopicState, time: (Int64) -> String) -> String {
        let (when, broker) = (state.wallMillis.map { " at \(time($0))" } ?? "", state.broker ?? "?")
        return switch state.state {
        case "writable": "it has a route with writable queues"
        case "notWritable": "it has no writable queue: \(shortened(state.obstacles ?? []).joined(separator: ", "))"
        case "deleted": "it was deleted\(when)"
        case "dropped": "its last broker, \(broker), no longer registers it"
        case "brokerLeft": "its last broker, \(broker), left\(when)"
        case "notReady": "the node has just started, and not all brokers have registered yet"
        case "neverRegistered":
            "it was never registered since the node started \(DurationText.short(state.uptimeMillis)) ago"
        default: "it was never registered, or it was removed so long ago that the node no longer has a record"
        }
    }
}

extension [TopicCause] {
    /// For people: one line for the nodes that say the same.
    public var lines: [String] {
        ClusterComparison.sides(self) { $0.text }.map { "\(enumeration($0.members.map(\.node))): \($0.value)" }
            .map(printable)
    }
}
