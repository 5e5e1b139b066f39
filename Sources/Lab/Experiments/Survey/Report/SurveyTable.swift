import ClusterConfiguration
import TerminalText

/// The harmful faults for the terminal. Each arm has a labelled line of its own.
struct SurveyTable {
    private static let titles: [Figure: String] = [
        .sendsFailed: "FAILED SENDS", .consumedTwice: "DUPLICATES", .lateMessages: "LATE (>10 s)",
        .longestWait: "LONGEST WAIT",
    ]

    private let report: SurveyReport

    init(_ report: SurveyReport) { self.report = report }

    /// With each fault's runs, scenario and interchangeable parties.
    var whole: [String] {
        lines(more: [.right("RUNS"), .right("SENDS"), .left("SCENARIO"), .left("ALSO")]) { row in
            let also = row.also.count > 3 ? row.also.prefix(2) + ["\(row.also.count - 2) more"] : row.also[...]
            return ([row.title], ["\(row.runs)", "\(row.sends)", row.name, also.joined(separator: ", ")])
        }
    }

    /// The title of a fault is wrapped to the room that the figures leave.
    func narrow(width: Int, title: (SurveyRow) -> String) -> [String] {
        let room = width + "FAULT".count - (lines { _ in ([], []) }.map(\.count).max() ?? 0)
        let height = max(2, report.arms.count)
        return lines { row in
            // Long names give way, so that the title still says what happens.
            let attempts = (8...max(8, room)).reversed().map { longest in
                let words = title(row).split(separator: " ").map { abbreviated(String($0), to: longest) }
                return wrapped(words.joined(separator: " "), to: room, indent: 0)
            }
            return (attempts.first { $0.count <= height } ?? attempts[0], [])
        }
    }

    private func lines(more: [TextTable.Column] = [], _ describe: (SurveyRow) -> (title: [String], more: [String]))
        -> [String]
    {
        let figures: [TextTable.Column] = report.figures.map { .left(Self.titles[$0] ?? "") }
        let columns: [TextTable.Column] = [.left("FAULT"), .left("WITH")] + figures + more
        var table = TextTable(columns)
        for row in report.harmful {
            let (title, last) = describe(row)
            for line in 0..<max(title.count, report.arms.count) {
                var cells = [line < title.count ? title[line] : ""]
                if let arm = report.arms.dropFirst(line).first {
                    cells += [label(of: arm)] + report.figures.map { row.text(of: $0, in: arm) }
                }
                if line == 0 { cells += last }
                table.add(cells + Array(repeating: "", count: columns.count - cells.count))
            }
        }
        return table.lines
    }

    private func label(of name: String) -> String {
        guard let arm = Arm(rawValue: name), arm != .stock else { return "Apache" }
        guard arm.gossips else { return "no gossip" }
        return report.arms.count { Arm(rawValue: $0)?.gossips == true } > 1 ? name : "gossip"
    }
}

/// Keeps both ends, because names often differ only in their last characters.
func abbreviated(_ word: String, to length: Int) -> String {
    word.count <= length ? word : "\(word.prefix((length - 1) / 2))…\(word.suffix(length / 2))"
}
