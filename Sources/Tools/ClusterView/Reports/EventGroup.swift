import NodeReport
import ProblemCatalogue
import TerminalText

/// Events that have one cause, as one line: "ns-2 receives no heartbeats from 60 brokers".
///
/// Get them from `ClusterHistory.groups` for the past, and from `ClusterModel.eventGroups` while polling. A line can grow as more
/// events arrive, so replace the whole list instead of appending to it.
package struct EventGroup: Hashable, Sendable, Encodable {
    /// Whether the line reports the beginning or the end of a problem.
    package enum Phase: String, Hashable, Sendable, Encodable {
        /// A problem began.
        case began
        /// A problem ended.
        case ended
        /// Any other change.
        case info
    }

    /// When the first event happened, in milliseconds since 1970.
    package var wallMillis: Int64
    /// When the last event happened.
    package var lastWallMillis: Int64
    /// What happened. Newer nodes may add kinds, so show `headline` for an unknown one.
    ///
    /// - `heartbeatsStopped`, `heartbeatsResumed`: `nodes` no longer receive heartbeats from `members`, or receive them again.
    /// - `problemBegan`, `problemEnded`, `problemClosed` (no longer reported, although it was not fixed): see `cause`.
    /// - `diverged`, `healed`: two nodes began or ceased to differ; see `cause`.
    /// - Any other kind that a node records: `registered`, `expired`, `connectionClosed`, `unregistered`, `putAside`,
    ///   `broughtBack`, `peerDown`, `peerUp`, `started`, `stopped`, `crashed`, `configured`, `keyValueChanged` and so on.
    /// - Only while polling: `nodeUp`, `nodeDown`, and `note` for a line that the polling program added.
    package var kind: EventKind
    /// For the three problem kinds, the raw value of a `Problem`. For `diverged` and `healed`, the kind of
    /// difference (`content`, `keyValue`, ...), if the node reports it. For `heartbeatsStopped`, `partition` if other nodes
    /// are known to receive the heartbeats of all members. Otherwise nil.
    package var cause: EventCause?
    /// Whether it is bad news, good news or neither.
    package var phase: Phase
    /// The nodes at which it happened, in the order of the cluster. Empty for what only the polling program saw.
    package var nodes: [String]
    /// The broker (`broker-a:0`), broker group, peer, view or topic that the line is about; nil if it is about several or none.
    package var subject: String?
    /// What happened, as a sentence without a full stop. It names `nodes` only for the two heartbeat kinds.
    package var headline: String
    /// The list behind the line: everything that it is about, sorted. Empty if the line is about the nodes themselves.
    package var members: [String]
    /// The names and numbers in `headline`. Nil for stored events that lack them, and for several members, unless they have a problem.
    package var parameters: [String: String]?
    /// By member, the address or host that its event gives; nil if there is none.
    package var addresses: [String: String]?
}

/// Merges events into lines: first the nodes that report the same about one member, then the members with the same nodes.
///
/// Nodes share a line only if their events have the same names in their parameters, so no node is credited with another's topic or
/// address. A line of several members keeps all their topics and addresses.
///
/// Merging never changes the order of what one node reports about one member. It moves no event before a start or stop of its node.
/// Members share a line only if their nodes report nothing of another `Trend` in between. So one broker's stop is never listed before
/// another's return, or before an operator's command that preceded it.
package struct EventGrouper: Sendable {
    /// Events are merged if they happen within so many milliseconds. Brokers register every 30 to 60 s, so one network failure
    /// is noticed for one broker after the other during that time.
    private static let window: Int64 = 60_000
    /// The same for events of different nodes about one member: they scan their tables every 5 to 10 s.
    private static let nodeWindow: Int64 = 15_000

    private let order: [String]
    private var filter = EventFilter()

    /// - Parameter nodes: the names of the nodes in the order of the cluster.
    package init(nodes: [String]) { order = nodes }

    /// The lines for events that are sorted by time. Call it again with later events to continue.
    package mutating func lines(for events: [ClusterHistory.Event]) -> [EventGroup] {
        var lines = Self.merged(filter.lines(for: events), within: Self.nodeWindow, crossesTrends: true) { line in
            // Nodes that stopped or started together already have one time.
            if EventGroup.startsAndStops.contains(line.kind) {
                return [line.kind.rawValue, line.headline, "\(line.wallMillis)"]
            }
            // Only the texts of kinds with a summary are known to differ in nothing but their parameters.
            let isComparable = line.isSummarised && (line.parameters != nil || line.problem == nil)
            return [line.kind.rawValue, line.causeKey, line.subject ?? "", isComparable ? "" : line.headline]
                + namesInEvent(line.parameters)
        }
        for index in lines.indices {
            let nodes = lines[index].nodes
            lines[index].nodes = order.filter(nodes.contains) + nodes.filter { !order.contains($0) }
        }
        lines = Self.merged(lines, within: Self.window, crossesTrends: false) { line in
            guard line.isSummarised else { return nil }
            let common = line.problem.map {
                [$0.family.rawValue] + EventGroup.sharedNames.map { line.value(of: $0) ?? "" }
            }
            return [line.kind.rawValue, line.causeKey] + (common ?? []) + line.nodes
        }
        return lines.map { line in
            var line = line
            line.members.sort()
            if line.members.count > 1 { (line.subject, line.parameters) = (nil, line.problemOfAll?.parameters) }
            if line.subject == nil || line.isAboutHeartbeats, let summary = line.summary { line.headline = summary }
            if line.nodes.count > 1 { line.headline = Self.saidOfEachNode(line.headline) }
            return line
        }
    }

    /// Adapts the grammar of a sentence about the recording node. It changes only words, and decides nothing.
    private static func saidOfEachNode(_ sentence: String) -> String {
        let subject = "this node "
        return String(sentence.prefix(subject.count)).replacing(subject, with: "each node ")
            + sentence.dropFirst(subject.count)
    }

    private static func merged(
        _ lines: [EventGroup], within window: Int64, crossesTrends: Bool, by key: (EventGroup) -> [String]?
    ) -> [EventGroup] {
        var result: [EventGroup] = []
        var open: [[String]: Int] = [:]
        // The latest line about each pair of node and member.
        var latest: [[String]: Int] = [:]
        var restarts: [String: Int] = [:]
        // By node: the trend of its latest line, and from which line on all have that trend.
        var trends: [String: (trend: EventGroup.Trend, start: Int)] = [:]
        for line in lines {
            let nodes = line.nodes.isEmpty ? [""] : line.nodes
            let pairs = nodes.map { [$0, line.subject ?? ""] }
            if let trend = line.trend {
                for node in nodes where trends[node]?.trend != trend { trends[node] = (trend, result.count) }
            }
            let key = key(line)
            var place = result.count
            if let key, let index = open[key], line.wallMillis - result[index].wallMillis <= window,
                pairs.allSatisfy({ latest[$0, default: -1] < index }),
                line.nodes.allSatisfy({ restarts[$0, default: -1] < index }),
                crossesTrends || nodes.allSatisfy({ trends[$0]?.start ?? 0 <= index })
            {
                place = index
                result[index].absorb(line)
            } else {
                if let key { open[key] = place }
                result.append(line)
            }
            for pair in pairs { latest[pair] = place }
            if EventGroup.startsAndStops.contains(line.kind) { for node in line.nodes { restarts[node] = place } }
        }
        return result
    }
}

/// What an event says about whom, without the durations and counts in which the nodes' reports of one change differ.
func namesInEvent(_ parameters: [String: String]?) -> [String] {
    guard let parameters else { return [] }
    let names =
        parameters["problem"] == nil
        ? ["address", "origin", "peer"] : parameters.keys.filter { $0 != Statement.Parameter.seconds.rawValue }.sorted()
    return names.compactMap { name in parameters[name].map { "\(name)=\($0)" } }
}

extension EventGroup {
    static let startsAndStops: [EventKind] = [.started, .stopped, .crashed, .nodeUp, .nodeDown]
    static let problemKinds: [EventKind] = [.problemBegan, .problemEnded, .problemClosed]

    /// Whether something leaves or fails, or returns. Unlike `Phase`, it does not ask whether that is planned.
    fileprivate enum Trend { case down, up, neither }

    /// Nil for a node's routine reports about itself and its peers, which must not split a line of brokers.
    fileprivate var trend: Trend? {
        switch kind {
        case .state, .configured, .peerUp: nil
        case .unregistered, .closing, .held, .learnedDropped, .problemClosed: .down
        case .reregistered, .learned: .up
        default: phase == .began ? .down : phase == .ended ? .up : .neither
        }
    }

    /// Whether `headline` names the nodes.
    package var isAboutHeartbeats: Bool { kind == .heartbeatsStopped || kind == .heartbeatsResumed }

    fileprivate var causeKey: String { isAboutHeartbeats ? "" : cause?.rawValue ?? "" }
    fileprivate var isSummarised: Bool { summary != nil }

    fileprivate mutating func absorb(_ other: EventGroup) {
        lastWallMillis = max(lastWallMillis, other.lastWallMillis)
        if other.cause != cause { cause = nil }
        nodes += other.nodes.filter { !nodes.contains($0) }
        guard other.subject != subject else { return }
        members += other.members
        if let more = other.addresses { addresses = (addresses ?? [:]).merging(more) { own, _ in own } }
        guard problem != nil, let theirs = other.value(of: .topics) else { return }
        let (own, added) = ([String].unlisted(value(of: .topics) ?? ""), [String].unlisted(theirs))
        let names = Set(own.names + added.names).sorted()
        let count = names.count + own.others + added.others
        parameters?[Statement.Parameter.topics.rawValue] = names.listed(of: count, naming: names.count)
        parameters?[Statement.Parameter.number.rawValue] = "\(count)"
    }

    /// The headline for all members; nil if events of this kind are not merged.
    fileprivate var summary: String? {
        guard let first = members.first else { return nil }
        let count = members.count
        let brokers = count == 1 ? first : "\(count) brokers"
        return switch kind {
        case .heartbeatsStopped: ClusterDifference.Cause.noHeartbeats.headline(nodes: nodes, brokers: brokers)
        case .heartbeatsResumed:
            "\(enumeration(nodes)) \(nodes.count == 1 ? "receives" : "receive") heartbeats from \(brokers) again"
        case .registered: "\(brokers) registered"
        case .reregistered: "\(brokers) registered again"
        case .unregistered: "\(brokers) unregistered"
        case .expired: "\(brokers) were removed: no heartbeat within the timeout"
        case .connectionClosed: "\(brokers) were removed: their connections closed"
        case .closing: "\(brokers) lost their connections, but are still running"
        case .putAside: "\(brokers) were excluded from routes: they do not answer"
        case .broughtBack: "\(brokers) are back in the routes"
        case .autoDrained: "\(brokers) became read-only: they do not answer"
        case .autoUndrained: "\(brokers) are no longer kept read-only"
        case .held: "\(brokers) stay in the routes without first-hand heartbeats"
        case .released: "\(brokers) send heartbeats again"
        case .learned: "\(brokers) were learned from peers"
        case .learnedDropped: "\(count) learned brokers were removed"
        case .diverged where cause == .content: "the registrations of \(brokers) differ between nodes"
        case .healed where cause == .content: "the registrations of \(brokers) no longer differ"
        default: problemSummary
        }
    }

    /// The parameters that members must have in common to share the line of a problem.
    fileprivate static let sharedNames: [Statement.Parameter] = [.nodes, .brokers]

    fileprivate func value(of name: Statement.Parameter) -> String? { parameters?[name.rawValue] }

    /// Nil unless the line is about a problem of a kind that several members can share.
    fileprivate var problem: Problem? {
        guard Self.problemKinds.contains(kind), let general = cause?.problem, general.several != nil else { return nil }
        return parameters?["problem"].flatMap(Problem.init) ?? general
    }

    /// Whether `members` are topics.
    var isAboutTopics: Bool { [.missingTopic, .orderedTopic, .unreadQueues].contains(problem?.kind) }

    fileprivate var problemOfAll: Statement? {
        guard let problem else { return nil }
        var statement = Statement(problem, nil, [.count: "\(members.count)"])
        for name in Self.sharedNames + [.topics, .number] { statement.values[name] = value(of: name) }
        if statement.values[.topics] == nil || statement.values[.number] == "1" { statement.values[.number] = nil }
        return statement
    }

    private var problemSummary: String? {
        guard let headline = problemOfAll?.sentence else { return nil }
        return switch kind {
        case .problemBegan: headline
        case .problemEnded: "resolved: \(headline)"
        case .problemClosed: "no longer reported: \(headline)"
        default: nil
        }
    }
}
