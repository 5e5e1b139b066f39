import ProblemCatalogue
import TerminalText

/// What is wrong with a cluster, and how badly. `hearsay status`, its live screen and the console only display it.
package struct Verdict: Sendable {
    /// What is wrong, one line per cause, the most severe first.
    package private(set) var problems: [ProblemGroup]
    /// What the nodes differ in, likewise. Differences that `problems` reports are left out.
    package let differences: [DifferenceGroup]
    /// The headlines that are more than notices, in the order of their harm to clients.
    package private(set) var causes: [String]
    /// That of the worst line; nil if there is none.
    package let level: Problem.Level?
    private let isBlind: Bool
    /// The sentence for a cluster without a cause.
    private let summary: String

    package init(_ model: ClusterModel) {
        let (found, all) = (
            ProblemGroup.all(model.findings), DifferenceGroup.all(model.differences.filter { !$0.isMisfit })
        )
        (problems, differences) = (found, all.filter { !found.contains(where: $0.explains) })
        for (index, problem) in found.enumerated() where problem.kind == .noBrokers {
            guard let cause = all.first(where: { $0.explains(problem) }) else { continue }
            problems[index].statement.values[.unlisted] = cause.statement.values[.unlisted]
            problems[index].refine(to: .allBrokersCut, number: cause.members.count)
            problems[index].advice = problems[index].statement.advice
            (problems[index].members, problems[index].sinceMillis) = (cause.members, cause.sinceMillis)
        }
        let lines =
            problems.map { ($0.level, $0.rank, $0.headline) } + differences.map { ($0.level, $0.rank, $0.headline) }
        causes = lines.filter { $0.0 != .notice }.sorted { $0.1 < $1.1 }.map(\.2)
        if causes.isEmpty, !model.isHealthy { causes = ["the nodes report different tables; run hearsay diff"] }
        causes += model.unknownNodes.map { "the state of \($0) is unknown" }
        isBlind = model.nodes.allSatisfy { !$0.reading.isUp }
        level = isBlind ? .critical : (lines.map(\.0) + causes.map { _ in .warning }).max()

        let state = model.nodes.count == 1 ? "1 node is up" : "\(model.nodes.count) nodes are up and agree"
        let rest = model.unaskedPeers.isEmpty ? "" : " (\(counted(model.unaskedPeers.count, "peer")) not asked)"
        let notices = lines.isEmpty ? "" : ", \(counted(lines.count, "notice"))"
        summary = "OK: \(state)\(rest); \(counted(model.brokers.count, "broker"))\(notices)"
    }

    /// The verdict in at most `width` columns. The count of further problems is never cut off.
    package func sentence(within width: Int = .max) -> String {
        if isBlind { return "NOT OK: no node answers" }
        guard var cause = causes.first else { return summary }
        let hidesCritical = level == .critical && problems.first?.statement.problem == .mostNodesDown
        let more = causes.count > 1 ? " (and \(causes.count - 1) more\(hidesCritical ? ", also critical" : ""))" : ""
        let room = max(20, width - "NOT OK: ".count - more.count)
        if cause.count > room, let colon = cause.firstRange(of: ": "), cause[..<colon.lowerBound].contains(" ") {
            cause = String(cause[..<colon.lowerBound])
        }
        if cause.count > room { cause = "\(cause.prefix(room - 3))..." }
        return "NOT OK: \(cause)\(more)"
    }
}
