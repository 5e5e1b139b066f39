import ProblemCatalogue
import TerminalText

/// Writes causes and other lines for a terminal: the headline, the list behind it, the effects, and what to do.
struct GroupText {
    var palette: Palette
    var width: Int
    /// The number of groups shown in each section; the rest is counted.
    var limit = Int.max
    /// Whether the list, the effects and the advice are shown.
    var hasDetails = true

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
    func sections(_ lines: [ReportLine]) -> [String] {
        let sections = [
            ("CRITICAL", lines.filter { !$0.isDifference && $0.level == .critical }, "hearsay status"),
            ("WARNINGS", lines.filter { !$0.isDifference && $0.level == .warning }, "hearsay status"),
            ("DIVERGENCE", lines.filter { $0.isDifference && $0.level != .notice }, "hearsay diff"),
            ("NOTICES", lines.filter { $0.level == .notice }, "hearsay status"),
        ]
        return sections.filter { !$0.1.isEmpty }.sorted { $0.1[0].rank < $1.1[0].rank }.flatMap(section)
    }

    private func section(_ title: String, _ items: [ReportLine], more: String) -> [String] {
        let colour: Palette.Colour = items.contains { $0.level == .critical } ? .red : .yellow
        var lines = ["", palette.paint(title, colour)]
        for item in items.prefix(limit) {
            lines += wrapped("  \(headline(item))", to: width, indent: 4)
            if hasDetails { lines += details(item).flatMap { wrapped("    \($0)", to: width, indent: 6) } }
        }
        if items.count > limit { lines.append("  and \(items.count - limit) more: \(more)") }
        return lines
    }

    private func headline(_ line: ReportLine) -> String {
        line.headline + (line.sinceMillis.map { " (for \(DurationText.short($0)))" } ?? "")
    }

    private func details(_ line: ReportLine) -> [String] {
        func list(_ line: ReportLine) -> [String] {
            line.unnamed.isEmpty ? [] : ["affected: \(enumeration(shortened(line.unnamed, unlisted: line.unlisted)))"]
        }
        let addresses = line.lastAddresses.map { "\($0.broker) at \($0.address)" }
        let seen =
            addresses.isEmpty ? [] : ["last seen: \(enumeration(limit == .max ? addresses : shortened(addresses)))"]
        return list(line) + seen + line.effects.flatMap { ["effect: \(headline($0))"] + list($0) }
            + (line.advice.isEmpty ? [] : ["to do: \(line.advice)"])
    }
}
