import Basics
import NodeReport
import TerminalText

/// Decides when `drain --wait` ends, from repeated answers of all nodes. It has no IO; all times count from the change.
///
/// It waits for each known client, and then for one more poll period: any of them may be a proxy, whose clients get the route
/// from it later. A proxy inside a broker cannot be told from other clients.
package struct DrainWait {
    package enum Progress: Equatable {
        case waiting(String)
        case finished
        case failed(String)
    }

    /// The pairs of connection and topic that have the new route.
    package private(set) var fetched = 0
    /// The topics of which a connected proxy still has the old route.
    package private(set) var keptByProxy: [String] = []
    /// Why some clients are unknown, one sentence each.
    package private(set) var gaps: [String] = []

    private let mark: String?
    private let pollPeriod: Duration
    /// How long gossip may take to bring the change to a node.
    private let markTimeout: Duration
    /// By node: its uptime when it was first seen with the change.
    private var changedAt: [String: Int64] = [:]
    /// The nodes at which a client had an old route at the last answer.
    private var withStaleClient: Set<String> = []
    private var earliestEnd = Duration.zero

    /// - Parameters:
    ///   - mark: the new drain mark; nil after `undrain`.
    ///   - leftOut: a sentence for each node that cannot be asked.
    package init(mark: String?, isReplicated: Bool, pollPeriod: Duration, leftOut: [String]) {
        markTimeout = .seconds(isReplicated ? 30 : 0)
        (self.mark, self.pollPeriod) = (mark, pollPeriod)
        for gap in leftOut { note(gap, at: .zero) }
    }

    /// The field `sinceUptime` of the next request to this node.
    package func sinceUptime(at node: String) -> Int64 { changedAt[node] ?? .max }

    /// - Parameter ownNames: what each node calls itself, where that is known.
    package mutating func take(_ answers: [NodeAnswer<NodeDrain>], ownNames: [String?], at now: Duration) -> Progress {
        var (states, unchanged): ([NodeDrain], [String]) = ([], [])
        for (answer, ownName) in zip(answers, ownNames) {
            guard let state = answer.content, state.node == nil || ownName == nil || state.node == ownName else {
                note("\(answer.node) does not report its clients", at: now)
                // Its clients fetch from another node within one period, and those of a proxy need another.
                if withStaleClient.remove(answer.node) != nil { earliestEnd = now + pollPeriod * 2 }
                continue
            }
            guard state.mark == mark else {
                unchanged.append(answer.node)
                changedAt[answer.node] = nil
                continue
            }
            take(state, of: answer.node, at: now)
            states.append(state)
        }
        if !unchanged.isEmpty {
            let text = "the change is not in force at \(enumeration(unchanged))"
            return now < markTimeout ? .waiting("\(text) yet") : .failed(text)
        }
        let (polling, stale) = (states.compactMap(\.polling).reduce(0, +), states.compactMap(\.stale).reduce(0, +))
        (fetched, keptByProxy) = (polling - stale, Set(states.flatMap { $0.keptByProxy ?? [] }).sorted())
        if stale > 0 {
            let example = states.lazy.compactMap(\.staleExample).first.map { "; waiting for \($0)" } ?? ""
            return .waiting("\(fetched) of \(polling) routes fetched\(example)")
        }
        guard now < earliestEnd else { return states.isEmpty ? .failed("no node answers") : .finished }
        let period = DurationText.short(pollPeriod.wholeMilliseconds)
        let reasons = gaps.isEmpty ? "a proxy may hide its clients" : gaps.joined(separator: "; ")
        return .waiting("waiting one poll period (\(period)) for unknown clients: \(reasons)")
    }

    private mutating func take(_ state: NodeDrain, of node: String, at now: Duration) {
        if state.uptimeMillis + 1 < sinceUptime(at: node) { changedAt[node] = state.uptimeMillis + 1 }
        if .milliseconds(state.uptimeMillis) < pollPeriod { note("\(node) has just started", at: now) }
        if state.isFull == true { note("\(node) has reached its limit of remembered lookups", at: now) }
        if let age = state.closedMillis, .milliseconds(age) < pollPeriod {
            note("a client with the old route has disconnected from \(node)", at: now)
        }
        if withStaleClient.remove(node) != nil { earliestEnd = max(earliestEnd, now + pollPeriod) }
        if state.stale ?? 0 > 0 { withStaleClient.insert(node) }
    }

    private mutating func note(_ gap: String, at now: Duration) {
        guard !gaps.contains(gap) else { return }
        gaps.append(gap)
        earliestEnd = max(earliestEnd, now + pollPeriod)
    }

    /// The result after `Progress.finished`.
    package var lines: [String] {
        var lines = fetched == 0 ? [] : ["Clients have fetched the \(counted(fetched, "route")) that they poll."]
        if fetched > 0 || !gaps.isEmpty {
            lines.append("Unknown clients have had one poll period to fetch the new routes.")
        }
        if !keptByProxy.isEmpty {
            lines.append(
                "A proxy has not fetched these routes again, and can hand out the old one for 5 min after its last use:"
            )
            lines += keptByProxy.map { "  \($0)" }
        }
        return lines.isEmpty ? ["No client polls this broker's topics."] : lines
    }
}
