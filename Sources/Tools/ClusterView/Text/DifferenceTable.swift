import TerminalText

/// A `DifferenceReport` for people: one row per cause.
package struct DifferenceTable: Sendable {
    /// Columns of the terminal: what to do is wrapped to them. Nil keeps one line per difference, for programs like grep.
    package var width: Int?
    /// Whether to colour.
    package var colour: Bool
    /// Whether each difference gets its own row, instead of each cause.
    package var listsAll = false

    /// Columns that what to do needs at least; on narrower terminals it goes below its row.
    static let adviceColumns = 48
    /// Names of nodes in a cell; the rest is counted.
    static let nodeLimit = 4

    /// A table of the given width.
    package init(width: Int?, colour: Bool) {
        self.width = width
        self.colour = colour
    }

    /// The lines, without line feeds.
    package func lines(_ report: DifferenceReport) -> [String] {
        let attribution = report.attribution
        let differences = attribution.differences
        let rows =
            listsAll ? differences : DifferenceGroup.partition(differences).map { Self.row($0, attribution.causes) }
        var lines = [summary(report, rows: rows.count)]
        if !rows.isEmpty { lines += [""] + table(rows) }
        // A row already says everything about a difference that has no cause, or is its own cause and has no effects.
        let below = attribution.lines.filter { !$0.isDifference || !$0.effects.isEmpty }
        lines += GroupText(palette: Palette(isOn: colour), width: width ?? .max).sections(below)
        if !report.notes.isEmpty { lines += [""] + report.notes.map { "note: \($0)" } }
        return lines.map(printable)
    }

    /// One row for differences that have the same cause.
    private static func row(_ differences: [ClusterDifference], _ causes: [ClusterCause]) -> ClusterDifference {
        guard differences.count > 1 else { return differences[0] }
        let group = DifferenceGroup(differences)
        let noun = group.cause != nil ? "broker" : group.kind == .link ? "pair" : "item"
        let advice = differences[0].explainedBy.map { causes[$0].line.advice } ?? group.advice
        return ClusterDifference(
            kind: group.kind, subject: counted(group.members.count, noun), here: group.here, there: group.there,
            sinceMillis: group.sinceMillis, text: group.headline,
            advice: "\(advice.isEmpty ? "" : "\(advice). ")Affected: \(group.members.joined(separator: ", "))")
    }

    private func summary(_ report: DifferenceReport, rows: Int) -> String {
        let palette = Palette(isOn: colour)
        let up = report.nodes.count { $0.error == nil }
        let what = "\(counted(report.comparedBrokers, "broker")), \(counted(report.comparedTopics, "topic"))"
        if report.isBlind { return palette.paint("no node answers", .red) }
        let nodes = up == report.nodes.count ? counted(up, "node") : "\(up) of \(report.nodes.count) nodes"
        if !report.unknownTopics.isEmpty, report.differences.isEmpty {
            return palette.paint("\(counted(report.unknownTopics.count, "unknown topic"))", .red)
                + "; otherwise \(nodes) agree: \(what)"
        }
        if report.incomplete == true, report.differences.isEmpty {
            return palette.paint("not everything could be compared", .red)
                + "; no difference between \(nodes) in \(what)"
        }
        if report.lacksController, report.differences.isEmpty {
            return palette.paint("a controller is missing", .red) + "; otherwise \(nodes) agree: \(what)"
        }
        if report.differences.isEmpty { return palette.paint("\(nodes) agree", .green) + ": \(what)" }
        let absent = report.nodes.filter { $0.error != nil }.map(\.name)
        let count = palette.paint(counted(rows, "difference"), .red)
        if !absent.isEmpty { return "\(count) (no answer from \(enumeration(absent))); compared \(what)" }
        return up == 1 ? "\(count) reported by \(report.nodes[0].name): \(what)" : "\(count) between \(nodes): \(what)"
    }

    private func table(_ differences: [ClusterDifference]) -> [String] {
        let cells = differences.map { difference in
            [
                difference.kind.rawValue, difference.subject, names(difference.here), names(difference.there),
                difference.sinceMillis.map(DurationText.short) ?? "-",
            ]
        }
        let titles = ["KIND", "BROKER/TOPIC", "HERE", "THERE", "SINCE"]
        let widths = titles.indices.map { column in
            (cells.map { TextTable.columns($0[column]) } + [titles[column].count]).max() ?? 0
        }
        let offset = widths.reduce(0) { $0 + $1 + 2 }
        let room = width.map { $0 - offset }
        let isBelow = room.map { $0 < Self.adviceColumns } ?? false
        var table = TextTable(
            titles.map { $0 == "SINCE" ? .right($0) : .left($0) } + [.left(isBelow ? "" : "WHAT TO DO")])
        var below: [Int: [String]] = [:]
        for (row, difference) in zip(cells, differences) {
            let advice = sentences(difference.text, difference.advice)
            if isBelow {
                table.add(row)
                below[table.count] = wrapped(advice, to: (width ?? 80) - 2).map { "  " + $0 }
            } else {
                for (index, line) in wrapped(advice, to: room ?? .max).enumerated() {
                    table.add((index == 0 ? row : row.map { _ in "" }) + [line])
                }
            }
        }
        return table.lines.enumerated().flatMap { [$0.element] + (below[$0.offset] ?? []) }
    }

    /// `What differs. What to do.`
    private func sentences(_ text: String, _ advice: String) -> String {
        if advice.isEmpty { return text }
        let word = advice.prefix { $0 != " " }
        // Names and commands keep their spelling.
        let isPlain = word.allSatisfy(\.isLetter) && word != "mqadmin" && word != "hearsay"
        return "\(text). " + (isPlain ? word.prefix(1).uppercased() + advice.dropFirst() : advice)
    }

    private func names(_ names: [String]) -> String {
        if names.isEmpty { return "-" }
        if names.count <= Self.nodeLimit { return names.joined(separator: ",") }
        return names.prefix(Self.nodeLimit - 1).joined(separator: ",") + " +\(names.count - Self.nodeLimit + 1)"
    }
}
