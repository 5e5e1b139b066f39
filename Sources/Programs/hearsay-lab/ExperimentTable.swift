import Experiments
import TerminalText

/// A result as lines of text: figures by arm, then verdicts.
struct ExperimentTable {
    let lines: [String]

    init(_ result: ExperimentResult) {
        let table = result.runs.isEmpty ? ExperimentTable.figures(result) : ExperimentTable.distributions(result)
        let answer = ExperimentAnswer(result)
        var lines = [result.scenario.title, ""] + answer.sentences + answer.evidence + [""] + table.lines
        if !result.verdicts.isEmpty { lines.append("") }
        for verdict in result.verdicts {
            let check = result.scenario.checks[verdict.check]
            let value = check.figure.text(verdict.value)
            lines.append(
                "\(verdict.held ? "held    " : "VIOLATED")  \(check.text), in \(verdict.arm.rawValue): \(value)")
        }
        self.lines = lines + [""]
    }

    private static func figures(_ result: ExperimentResult) -> TextTable {
        var table = TextTable([.left("")] + result.arms.map { .right($0.arm.rawValue) })
        for figure in Figure.allCases where isShown(figure, in: result) {
            table.add([figure.title] + result.arms.map { figure.text($0.figures[figure]) })
        }
        return table
    }

    /// A line per figure and arm, or one line for a figure that is equal in all arms.
    private static func distributions(_ result: ExperimentResult) -> TextTable {
        var table = TextTable([
            .left("\(result.runs.count) RUNS"), .left("ARM"), .right("MEDIAN"), .right("P5"), .right("P95"),
            .right("WORST"),
        ])
        for figure in Figure.allCases where isShown(figure, in: result) {
            let isEqual = result.isEqualInAllArms(figure)
            for (place, arm) in result.arms.enumerated() where place == 0 || !isEqual {
                let runs = result.distribution(of: figure, in: arm.arm)
                let shares = [0.5, 0.05, 0.95, 1].map { figure.text(runs.quantile($0)) }
                table.add([place == 0 ? figure.title : "", isEqual ? "all" : arm.arm.rawValue] + shares)
            }
        }
        return table
    }

    /// One table for each comparison: both medians, and the difference with its interval.
    static func lines(_ comparison: ResultComparison, showsArms: Bool) -> [String] {
        guard !comparison.rows.isEmpty else {
            return ["\(comparison.firstName) and \(comparison.secondName) have no arm in common."]
        }
        let isJudged = comparison.rows.contains { $0.differs != nil }
        var columns: [TextTable.Column] = showsArms ? [.left(""), .left("ARM")] : [.left("")]
        columns += [.right(comparison.firstName), .right(comparison.secondName)]
        columns += isJudged ? [.left("DIFFERS"), .left("DIFFERENCE (99 % INTERVAL)")] : [.left("DIFFERENCE")]
        var table = TextTable(columns)
        for row in comparison.rows {
            var cells = showsArms ? [row.figure.title, row.arm.rawValue] : [row.figure.title]
            cells += [row.figure.text(row.first), row.figure.text(row.second)]
            if isJudged { cells.append(row.differs.map { $0 ? "yes" : "no" } ?? "–") }
            table.add(cells + [row.difference?.text(row.figure) ?? "–"])
        }
        return table.lines + (isJudged ? [] : ["Confidence intervals need at least 5 runs on each side (--runs)."])
    }

    /// Whether a line of it says anything: that nobody ever noticed or agreed does.
    private static func isShown(_ figure: Figure, in result: ExperimentResult) -> Bool {
        guard result.scenario.reasonNotMeasured(figure) == nil else { return false }
        return figure == .timeToNotice || figure == .timeToConverge
            || result.arms.contains { $0.figures[figure] != nil }
    }
}

/// A result as one JSON object; the whole is in results.json.
struct ExperimentSummary: Encodable {
    private struct Outcome: Encodable {
        var check: String
        var arm: String
        var value: Double?
        var held: Bool
    }

    private var name: String
    private var driver: String
    private var seed: UInt64
    private var held: Bool
    private var folder: String
    /// The answer to the scenario's question, and the figures that it uses.
    private var answer: [String]
    private var answerFigures: [Figure]
    /// Whether the differences are more than chance.
    private var evidence: [String]
    private var figures: [String: [String: Double]]
    private var verdicts: [Outcome]
    /// What the driver shows otherwise than real machines do it.
    private var shortcomings: [String]
    /// Of faults that no client could feel.
    private var warnings: [String]

    init(_ result: ExperimentResult, folder: String, shortcomings: [String]) {
        self.shortcomings = shortcomings
        warnings = result.warnings
        name = result.scenario.name
        driver = result.driver.rawValue
        seed = result.seed
        held = result.held
        self.folder = folder
        let answer = ExperimentAnswer(result)
        (self.answer, answerFigures, evidence) = (answer.sentences, answer.figures, answer.evidence)
        figures = [:]
        for arm in result.arms {
            figures[arm.arm.rawValue] = Dictionary(
                uniqueKeysWithValues: arm.figures.map { ($0.key.rawValue, $0.value) })
        }
        verdicts = result.verdicts.map {
            Outcome(
                check: result.scenario.checks[$0.check].text, arm: $0.arm.rawValue, value: $0.value, held: $0.held)
        }
    }
}
