import NodeReport
import ProblemCatalogue

/// What happened in a cluster, as its nodes remember it.
package struct ClusterHistory: Sendable, Encodable {
    /// Something that one node or several noticed.
    package struct Event: Sendable, Encodable, Hashable {
        /// Milliseconds since 1970-01-01 UTC, by the clock of the first of them.
        package var wallMillis: Int64
        /// Who noticed, in the order of the cluster.
        package var nodes: [String]
        /// Of which kind it is.
        package var kind: EventKind
        /// Group of the broker it is about; nil when it is about none.
        package var broker: String?
        /// Replica id of that broker.
        package var id: Int64?
        /// One line for people.
        package var text: String
        /// The kind of problem or of divergence that began or ended; nil for other events, and in stored events that lack it.
        package var cause: EventCause?
        /// The peer, view or topic that it is about; otherwise nil, and in stored events that lack it.
        package var subject: String?
        /// The names and numbers in `text`; nil in stored events that lack it.
        package var parameters: [String: String]?
    }

    /// The oldest first.
    package var events: [Event]
    /// Nodes that told nothing, and why.
    package var silent: [String: String]
    /// Nodes that were asked.
    package var nodeCount: Int

    /// `events`, one line per cause, the oldest first.
    package var groups: [EventGroup] {
        var grouper = EventGrouper(nodes: nodeNames)
        return grouper.lines(for: namedEvents)
    }

    /// The names of the nodes in the order of the cluster. A node that was given by its address has the name that it reports.
    package var nodeNames: [String] { order.map { ownNames[$0] ?? $0 } }

    /// `events`, with the nodes called as in `nodeNames`, which is how their peers call them.
    package var namedEvents: [Event] {
        events.map { event in
            var event = event
            event.nodes = event.nodes.map { ownNames[$0] ?? $0 }
            return event
        }
    }

    private let order: [String]
    /// The names that nodes report, by the addresses under which they were asked.
    var ownNames: [String: String] = [:]

    /// Whether no node returned its events.
    package var isBlind: Bool { silent.count == nodeCount }

    /// Whether a node has this name or was asked at this address.
    package func hasNode(_ node: String) -> Bool { order.contains(node) || nodeNames.contains(node) }

    /// Keeps only the events that this node recorded, and those that its peers recorded about it.
    package mutating func keep(node: String) {
        let asked = ownNames.first { $0.value == node }?.key ?? node
        let name = ownNames[asked] ?? asked
        events = events.compactMap { event in
            if event.subject == name { return event }
            var event = event
            event.nodes.removeAll { $0 != asked }
            return event.nodes.isEmpty ? nil : event
        }
    }

    /// Keeps only the events about a broker group, or about one broker given as `name:id`.
    package mutating func keep(broker: String) {
        events.removeAll { $0.broker == nil || $0.broker != broker && $0.member != broker }
    }

    /// Time within which several nodes notice the same.
    static let togetherness: Int64 = 2_000

    /// Puts together what the nodes tell: what several say in the same words at nearly the same time is told once.
    package init(_ told: [(node: String, events: [NodeEvent])], silent: [String: String] = [:]) {
        self.silent = silent
        nodeCount = told.count
        order = told.map(\.node)
        events = []
        var latest: [[String]: Int] = [:]
        // The latest start or stop of each node. Merging moves no event before it, and no start or stop before another one.
        var restarts: [String: Int] = [:]
        var all = told.enumerated().flatMap { place, one in one.events.map { (place, one.node, $0) } }
        for index in all.indices where all[index].2.kind == .diverged {
            all[index].2.text = withoutQuotedValues(all[index].2.text)
        }
        for (_, node, event) in all.sorted(by: { ($0.2.wallMillis, $0.0) < ($1.2.wallMillis, $1.0) }) {
            // The text of a problem's end does not name its topics, but its parameters do.
            let words =
                [event.kind.rawValue, event.cause?.rawValue ?? "", event.subject ?? "", event.text]
                + namesInEvent(event.parameters)
            let isStartOrStop = EventGroup.startsAndStops.contains(event.kind)
            let earliest = (isStartOrStop ? restarts.values.max() : restarts[node]) ?? 0
            defer { if isStartOrStop { restarts[node] = latest[words] } }
            if let index = latest[words], index >= earliest,
                event.wallMillis - events[index].wallMillis <= Self.togetherness,
                !events[index].nodes.contains(node)
            {
                events[index].nodes.append(node)
                continue
            }
            latest[words] = events.count
            events.append(
                Event(
                    wallMillis: event.wallMillis, nodes: [node], kind: event.kind, broker: event.broker, id: event.id,
                    text: event.text, cause: event.cause, subject: event.subject, parameters: event.parameters))
        }
        for index in events.indices where events[index].nodes.count > 1 {
            events[index].nodes = order.filter(events[index].nodes.contains)
        }
    }
}

extension ClusterHistory {
    private enum CodingKeys: CodingKey {
        case events, groups, silent, nodeCount
    }

    /// Writes the stored properties and `groups`.
    package func encode(to encoder: any Encoder) throws {
        var members = encoder.container(keyedBy: CodingKeys.self)
        try members.encode(events, forKey: .events)
        try members.encode(groups, forKey: .groups)
        try members.encode(silent, forKey: .silent)
        try members.encode(nodeCount, forKey: .nodeCount)
    }
}
