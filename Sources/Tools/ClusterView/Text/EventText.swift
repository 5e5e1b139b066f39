import NodeReport
import TerminalText

/// Writes events for `hearsay events`: the time, the nodes, and what happened.
package struct EventText {
    private let nodeWidth: Int
    private let time: (Int64) -> String

    /// - Parameters:
    ///   - nodes: the names of all nodes, which determine the width of their column.
    ///   - time: formats milliseconds since 1970.
    package init(nodes: [String], time: @escaping (Int64) -> String) {
        nodeWidth = min(nodes.joined(separator: ",").count, 24)
        self.time = time
    }

    /// One line per group. If a group has several members, they follow in parentheses: all topics, or the first brokers.
    package func lines(_ groups: [EventGroup]) -> [String] {
        groups.map { group in
            let limit = group.isAboutTopics ? group.members.count : 3
            let more = group.members.count - limit
            let names = group.members.prefix(limit).map { name in
                group.addresses?[name].map { "\(name) at \($0)" } ?? name
            }
            let list = names.joined(separator: ", ") + (more > 0 ? " and \(more) more" : "")
            let members = group.members.count > 1 ? " (\(list))" : ""
            let cause = group.cause == .partition ? ": silent here, but not at other nodes" : ""
            return line(group.wallMillis, group.nodes, group.headline + members + cause)
        }
    }

    /// One line per event.
    package func lines(_ events: [ClusterHistory.Event]) -> [String] {
        events.map { line($0.wallMillis, $0.nodes, $0.text) }
    }

    private func line(_ milliseconds: Int64, _ nodes: [String], _ text: String) -> String {
        let nodes = nodes.joined(separator: ",")
        let padding = String(repeating: " ", count: max(0, nodeWidth - nodes.count))
        return printable("\(time(milliseconds))  \(nodes)\(padding)  \(text)")
    }
}
