import Basics
import NodeReport
import Serving

/// Applies the `ViewRule` to the topics that applications use through each address view, in steps that are short enough for the
/// event loop.
struct ViewWatch {
    /// One view's part of a pass.
    private struct Search {
        var view: String
        /// The topics that are still to be judged; nil before the first step.
        var topics: [String]?
        var failing: [String] = []
        var brokers: Set<String> = []
    }

    /// Between two passes. A pass reads the last lookups of a view's clients, so it is not repeated for each report.
    private static let interval = Duration.seconds(2)
    /// The topics that one outage names.
    private static let nameLimit = 200

    /// By view.
    private var found: [String: (outage: NodeStatus.ViewOutage, since: Instant)] = [:]
    private var pending: [Search] = []
    private var dueAt = Instant.zero

    func outage(in view: String, now: Instant) -> NodeStatus.ViewOutage? {
        guard var entry = found[view] else { return nil }
        entry.outage.sinceMillis = now.milliseconds(since: entry.since)
        return entry.outage
    }

    /// Does one step if a pass is due or under way, and returns whether the pass needs more.
    mutating func step(_ node: borrowing NameServer, now: Instant) -> Bool {
        if pending.isEmpty {
            guard now >= dueAt else { return false }
            let names = node.views.map(\.name)
            (pending, found) = (names.map { Search(view: $0) }, found.filter { names.contains($0.key) })
        }
        if var search = pending.popLast() {
            if Self.advance(&search, node, now: now) { pending.append(search) } else { finish(search, now: now) }
        }
        if pending.isEmpty { dueAt = now + Self.interval }
        return !pending.isEmpty
    }

    /// Returns whether the search needs more steps. A reload may have removed its view.
    private static func advance(_ search: inout Search, _ node: borrowing NameServer, now: Instant) -> Bool {
        guard let index = node.views.firstIndex(where: { $0.name == search.view }) else { return false }
        var rule = ViewRule(view: index, node)
        if search.topics == nil {
            let topics = rule.omitsGroup ? node.callers.topicsInUse(through: search.view, now: now) : []
            search.topics = topics.map { node.callers.names.text(of: $0) }
            return !topics.isEmpty
        }
        while rule.work < TopicScan.stepSize {
            guard let topic = search.topics?.popLast() else { return false }
            let omitted = rule.omittedTakers(of: topic, node)
            if omitted.isEmpty { continue }
            search.failing.append(topic)
            search.brokers.formUnion(omitted)
        }
        return true
    }

    private mutating func finish(_ search: Search, now: Instant) {
        let outage = NodeStatus.ViewOutage(
            topics: search.failing.first(Self.nameLimit), count: search.failing.count,
            brokers: search.brokers.sorted(), sinceMillis: 0)
        found[search.view] = search.failing.isEmpty ? nil : (outage, found[search.view]?.since ?? now)
    }
}
