import Basics
import ClusterConfiguration
import TerminalText

/// What a survey prints. A brief one fits one screen: what has no room is left to the page, and the screen says so.
///
/// Commands and paths are never shortened, because users paste them.
package struct SurveyScreen {
    static let (width, height) = (100, 50)
    /// The opening is printed before any run, so it must leave room for the longest table and the first step.
    private static let openingHeight = 16
    private static let singlePointsHeight = 5
    /// A heading, and six faults in two arms. Further arms and lengths make the screen longer.
    private static let tableHeight = 13

    private let routes: RouteFindings, scope: Survey.Scope, folder: String

    package init(_ routes: RouteFindings, scope: Survey.Scope, folder: String) {
        (self.routes, self.scope, self.folder) = (routes, scope, folder)
    }

    /// What is known before the first run.
    package var opening: [String] {
        let end = ["scenario: \(folder)/\(ResultFiles.scenarioName)", ""]
        guard scope == .brief else { return routes.lines + end }
        var lines = fill(routes.summary) + fill("What routes show: " + routes.answer) + singlePoints
        if let warning = routes.machineWarning { lines += fill("  " + warning, atMost: 2) }
        return lines + assumptions(room: Self.openingHeight - lines.count - end.count) + end
    }

    package func closing(_ report: SurveyReport, of survey: Survey) -> [String] {
        let end = ["report: \(folder)/survey.html"]
        guard scope == .brief else { return report.lines + end }
        func title(_ row: SurveyRow) -> String {
            row.title + (survey.lengths.count > 1 ? " for \(row.length ?? "")" : "")
        }
        let table = report.harmful.isEmpty ? [] : SurveyTable(report).narrow(width: Self.width - 2, title: title)
        var lines = fill(report.headline(title), atMost: 2) + table.map { "  " + $0 }
        let harmless = report.faults.filter { $0.harm == 0 }.map(title)
        if !harmless.isEmpty {
            lines += fill("  No harm: \(harmless.joined(separator: "; ")).", atMost: 2 * harmless.count)
        }
        let doubt = table.contains { $0.contains("?") } ? " A result with ? may be chance." : ""
        lines += fill("  " + basis(of: report, survey) + doubt) + ["", "What to change, in this order"]
        let used = opening.count + lines.count + end.count - max(0, table.count - Self.tableHeight)
        return lines + advice(report, room: Self.height - used) + end
    }

    // MARK: Before the runs

    /// If not all have room, the worst of each kind comes before the second worst of any.
    private var singlePoints: [String] {
        var points = routes.singlePoints
        if points.count > Self.singlePointsHeight {
            let sorted = points.sorted { $0.topics.count > $1.topics.count }
            let ranks = sorted.indices.map { own in sorted[..<own].count { $0.kind == sorted[own].kind } }
            points = sorted.indices.sorted { ranks[$0] < ranks[$1] }.prefix(Self.singlePointsHeight - 1).map {
                sorted[$0]
            }
        }
        let lines = points.map { point in
            let start = "  \(point.kind.rawValue) \(abbreviated(point.name, to: Self.width / 2)): "
            let attempts = (1...min(10, point.topics.count)).map { count -> String in
                let rest = point.topics.count - count
                return start + enumeration(Array(point.topics.prefix(count)) + (rest == 0 ? [] : ["\(rest) more"]))
            }
            return attempts.last { $0.count <= Self.width } ?? start + counted(point.topics.count, "topic")
        }
        let rest = routes.singlePoints.count - points.count
        return lines + (rest == 0 ? [] : ["  The report has \(rest) more masters, machines or sites."])
    }

    private func assumptions(room: Int) -> [String] {
        // A long list of names must not push out the sentences after it.
        let all = routes.assumptions.map { text in
            let parts = wrapped(text, to: Self.width * 3 / 2)
            return parts[0] + (parts.count > 1 ? " …" : "")
        }
        let attempts = (0...all.count).map { count -> [String] in
            let rest = count == all.count ? "" : " The report has \(counted(all.count - count, "more assumption"))."
            return fill("Assumptions: " + all.prefix(count).joined(separator: " ") + rest)
        }
        return attempts.last { $0.count <= room } ?? attempts[0]
    }

    // MARK: After the runs

    private func basis(of report: SurveyReport, _ survey: Survey) -> String {
        let runs = report.faults.allSatisfy { $0.runs == report.runs } ? "\(report.runs)" : "up to \(report.runs)"
        let sentences: [String?] = [
            report.faults.isEmpty
                ? nil
                : "Means of \(runs) simulated runs with faults of \(enumeration(survey.lengths.map(\.text))), "
                    + "\(report.ranking). Brokers, clients and Apache's NameServer are models; consumers are Java push consumers only.",
            report.notRun.isEmpty ? nil : "Not run yet: \(counted(report.notRun.count, "fault")).", report.coverage,
        ]
        return sentences.compactMap(\.self).joined(separator: " ")
    }

    /// To make room, effect and price share a paragraph; then the last steps keep only their titles; then the end is cut off.
    private func advice(_ report: SurveyReport, room: Int) -> [String] {
        func attempt(explaining count: Int, isDense: Bool) -> [String] {
            let steps = report.advice.enumerated().flatMap { index, step -> [String] in
                let title = "  \(index + 1). \(step.title)"
                guard index < count else { return fill(title, indent: 5) }
                let parts = ["Effect: \(step.effect)", "Price: \(step.price)"]
                var lines = fill(title + (step.condition.map { " " + $0 } ?? ""), indent: 5)
                if let command = step.command { lines += commandLines(command) }
                return lines
                    + (isDense ? [parts.joined(separator: " ")] : parts).flatMap { fill("     " + $0, indent: 5) }
            }
            let rest = count < report.advice.count ? ["  The report has each step's effect and price."] : []
            return steps + report.adviceNotes.flatMap { fill("  " + $0) } + rest
        }
        let count = report.advice.count
        let attempts =
            [attempt(explaining: count, isDense: false)]
            + (min(1, count)...count).reversed().map { attempt(explaining: $0, isDense: true) }
        return attempts.first { $0.count <= room }
            ?? Array(attempts[attempts.count - 1].prefix(max(1, room - 1))) + ["  … The report has the rest."]
    }

    /// Continues a long command before an option, and never within quotes.
    private func commandLines(_ command: String) -> [String] {
        var parts: [String] = []
        for word in command.split(separator: " ", omittingEmptySubsequences: false) {
            let isQuoted = (parts.last ?? "").replacing("'\\''", with: "").count { $0 == "'" } % 2 == 1
            if parts.isEmpty || (word.hasPrefix("-") && !isQuoted) {
                parts.append(String(word))
            } else {
                parts[parts.count - 1] += " \(word)"
            }
        }
        return parts.dropFirst().reduce(into: ["       " + parts[0]]) { lines, part in
            let fits = "\(lines[lines.count - 1]) \(part) \\".count <= Self.width
            lines[lines.count - 1] += fits ? " \(part)" : " \\"
            if !fits { lines.append("         " + part) }
        }
    }

    private func fill(_ text: String, indent: Int = 2, atMost limit: Int = .max) -> [String] {
        let words = text.split(separator: " ", omittingEmptySubsequences: false).map {
            $0.contains("/") ? String($0) : abbreviated(String($0), to: Self.width - 10)
        }
        let lines = wrapped(words.joined(separator: " "), to: Self.width, indent: indent)
        guard lines.count > limit else { return lines }
        return Array(lines.prefix(limit - 1)) + [wrapped(lines[limit - 1], to: Self.width - 2)[0] + " …"]
    }
}
