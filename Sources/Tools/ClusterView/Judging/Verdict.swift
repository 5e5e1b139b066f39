import ProblemCatalogue
import TerminalText

/// What is wrong with a cluster, and how badly. `hearsay status`, its live screen and the console only display it.
package struct Verdict: Sendable {
    /// The causes and their symptoms.
    package let attribution: Attribution
    /// One headline for each cause or other line that is more than a notice, in the order of their harm to clients.
    package private(set) var causes: [String]
    /// That of the worst line; nil if there is none.
    package let level: Problem.Level?
    /// Nil if no node reports them.
    package let topics: TopicsInUse?
    /// The headline of the notice that explains why topics take no sends; nil if all do, or if there is a cause.
    package let reason: String?
    private let isBlind: Bool
    /// The sentence for a cluster without a cause.
    private let summary: String

    package init(_ model: ClusterModel) {
        attribution = Attribution(model.findings, model.differences, showsMisfits: false)
        let lines =
            attribution.causes.map { ($0.line.level, $0.line.rank, $0.summary) }
            + attribution.unexplained.map { ($0.level, $0.rank, $0.headline) }
        causes = lines.filter { $0.0 != .notice }.sorted { $0.1 < $1.1 }.map(\.2)
        if causes.isEmpty, !model.isHealthy { causes = ["the nodes report different tables; run hearsay diff"] }
        causes += model.unknownNodes.map { "the state of \($0) is unknown" }
        isBlind = model.nodes.allSatisfy { !$0.reading.isUp }
        level = isBlind ? .critical : (lines.map(\.0) + causes.map { _ in .warning }).max()
        topics = model.topicsInUse
        let kinds = causes.isEmpty ? topics?.reasons ?? [] : []
        // An unforced drain leaves every topic a writable broker.
        let notes = attribution.lines.filter { $0.statement?.values[.unforced] == nil }
        reason = kinds.lazy.compactMap { kind in notes.first { $0.kind == kind.rawValue } }.first?.headline

        let state = model.nodes.count == 1 ? "1 node is up" : "\(model.nodes.count) nodes are up and agree"
        let rest = model.unaskedCount == 0 ? "" : " (\(counted(model.unaskedCount, "peer")) not asked)"
        let notices = lines.isEmpty ? "" : ", \(counted(lines.count, "notice"))"
        summary = "OK: \(state)\(rest); \(counted(model.brokers.count, "broker"))\(notices)"
    }

    /// The whole verdict. Only its first part is shortened to `width` columns.
    package func sentence(within width: Int = .max) -> String {
        ([opening(within: width)] + service).joined(separator: "; ")
    }

    /// Whether clients are served, as clauses; none without a topic in use.
    var service: [String] {
        guard let topics, topics.count > 0 else { return [] }
        let count =
            "\(topics.takingSends) of \(counted(topics.count, "topic")) in use \(topics.count == 1 ? "takes" : "take") sends"
        return [count] + (reason.map { [String($0.split(separator: ": ")[0])] } ?? [])
    }

    /// The first part, in at most `width` columns. The count of further problems is never cut off.
    func opening(within width: Int) -> String {
        if isBlind { return "NOT OK: no node answers" }
        guard var cause = causes.first else { return summary }
        let more = causes.count > 1 ? " (and \(causes.count - 1) more)" : ""
        let room = max(20, width - "NOT OK: ".count - more.count)
        if cause.count > room, let colon = cause.firstRange(of: ": "), cause[..<colon.lowerBound].contains(" ") {
            cause = String(cause[..<colon.lowerBound])
        }
        if cause.count > room { cause = "\(cause.prefix(room - 3))..." }
        return "NOT OK: \(cause)\(more)"
    }
}
