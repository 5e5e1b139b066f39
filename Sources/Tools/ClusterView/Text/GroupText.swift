import ProblemCatalogue
import TerminalText

/// Writes grouped problems and differences for a terminal: the headline, the list behind it, and what to do.
struct GroupText {
    var palette: Palette
    var width: Int
    /// The number of groups shown in each section; the rest is counted.
    var limit = Int.max
    /// Whether the list and the advice are shown.
    var hasDetails = true

    private struct Item {
        var level: Problem.Level
        var rank: Int
        var headline: String
        var sinceMillis: Int64?
        var members: [String]
        var advice: String
    }

    func line(_ verdict: Verdict) -> String {
        let colour: Palette.Colour = verdict.causes.isEmpty ? .green : verdict.level == .critical ? .red : .yellow
        return palette.paint(verdict.sentence(within: width), colour)
    }

    /// One sentence for the brokers that some nodes serve only because of gossip, up to `limit` of them.
    func gossip(_ model: ClusterModel) -> [String] {
        KeptBrokers.all(model.brokers, nodes: model.nodes.map(\.name)).prefix(limit)
            .flatMap { wrapped("GOSSIP: \($0.sentence)", to: width, indent: 2) }.map { palette.paint($0, .yellow) }
    }

    /// The sections that are not empty, each after a blank line.
    func sections(_ problems: [ProblemGroup], _ differences: [DifferenceGroup]) -> [String] {
        let found = problems.map {
            // Other headlines with a subject name their members.
            let isList =
                $0.statement.values[.count] != nil || $0.kind == .noBrokers && $0.members.count > 1
                || $0.statement.values[.topics] != nil && $0.members.count > 3
            let members = $0.statement.problem == .noLink ? $0.members.map { "(\($0))" } : $0.members
            return Item(
                level: $0.level, rank: $0.rank, headline: $0.headline, sinceMillis: $0.sinceMillis,
                members: isList ? members : [], advice: $0.advice)
        }
        let differing = differences.map {
            Item(
                level: $0.level, rank: $0.rank, headline: $0.headline, sinceMillis: $0.sinceMillis,
                members: $0.subject == nil ? $0.members : [], advice: $0.advice)
        }
        let sections = [
            ("CRITICAL", found.filter { $0.level == .critical }, "hearsay status"),
            ("WARNINGS", found.filter { $0.level == .warning }, "hearsay status"),
            ("DIVERGENCE", differing.filter { $0.level != .notice }, "hearsay diff"),
            ("NOTICES", (found + differing).filter { $0.level == .notice }, "hearsay status"),
        ]
        return sections.filter { !$0.1.isEmpty }.sorted { $0.1[0].rank < $1.1[0].rank }.flatMap(section)
    }

    private func section(_ title: String, _ items: [Item], more: String) -> [String] {
        let colour: Palette.Colour = items.contains { $0.level == .critical } ? .red : .yellow
        var lines = ["", palette.paint(title, colour)]
        for item in items.prefix(limit) {
            let since = item.sinceMillis.map { " (for \(DurationText.short($0)))" } ?? ""
            lines += wrapped("  \(item.headline)\(since)", to: width, indent: 4)
            guard hasDetails else { continue }
            if !item.members.isEmpty {
                lines += wrapped("    affected: \(enumeration(shortened(item.members)))", to: width, indent: 6)
            }
            lines += wrapped("    to do: \(item.advice)", to: width, indent: 6)
        }
        if items.count > limit { lines.append("  and \(items.count - limit) more: \(more)") }
        return lines
    }
}
