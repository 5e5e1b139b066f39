import Experiments
import TerminalText

/// A result as lines of text: the answer, what clients got, what was a model, and the verdicts.
struct ExperimentTable {
    private let result: ExperimentResult
    private let showsAll: Bool

    /// Stands for the distortion by the time scale, which most figures of a live run have.
    private static let mark = "*"

    /// - Parameter showsAll: also lists the figures that are otherwise only counted.
    init(_ result: ExperimentResult, showsAll: Bool) { (self.result, self.showsAll) = (result, showsAll) }

    var lines: [String] {
        let (answer, selection) = (ExperimentAnswer(result), FigureSelection(result))
        let table = result.runs.count < 2 ? values : distributions
        let folded = "\(selection.others.count) other figures are in the report; --all-figures prints them."
        let shown =
            answer.figures + selection.clients + (showsAll ? selection.others : [])
            + result.verdicts.filter { !$0.held }.map { result.scenario.checks[$0.check].figure }
        let legend =
            shown.contains { note($0) == Self.mark } ? ["\(Self.mark) \(result.scenario.timeScaleDistortion)"] : []
        let paragraphs: [[String]] = [
            [result.scenario.title], answer.sentences(noting: note) + answer.evidence, result.scenario.partitions,
            (selection.clients.isEmpty ? [] : table("WHAT CLIENTS GOT", selection.clients).lines) + selection.gaps,
            showsAll ? table("OTHER FIGURES", selection.others).lines : [folded], legend + [result.realism], verdicts,
        ]
        return paragraphs.filter { !$0.isEmpty }.flatMap { $0 + [""] }
    }

    private func note(_ figure: Figure) -> String? {
        result.distortion(of: figure).map { $0 == result.scenario.timeScaleDistortion ? Self.mark : $0 }
    }

    /// The note of each figure of a table. Only the first one of a kind gives the reason.
    private func notes(_ figures: [Figure]) -> [String] {
        var seen: Set<String> = []
        return figures.map { note($0) ?? "" }.map { seen.insert($0).inserted ? $0 : String($0.prefix { $0 != ":" }) }
    }

    private func values(_ title: String, _ figures: [Figure]) -> TextTable {
        var table = TextTable([.left(title)] + result.arms.map { .right($0.arm.rawValue) } + [.left("")])
        for (figure, note) in zip(figures, notes(figures)) {
            table.add([figure.title] + result.arms.map { figure.words($0.values[figure]) } + [note])
        }
        return table
    }

    /// A line per figure and arm, or one line for a figure that is equal in all arms.
    private func distributions(_ title: String, _ figures: [Figure]) -> TextTable {
        let interval = result.runs.count < Difference.minimumRuns ? "" : " (95 % INTERVAL)"
        let quantiles: KeyValuePairs<String, Double> =
            result.runs.count < Distribution.runsForPercentiles
            ? ["MEDIAN": 0.5, "BEST": 0, "WORST": 1] : ["MEDIAN": 0.5, "P5": 0.05, "P95": 0.95, "WORST": 1]
        var columns: [TextTable.Column] = [.left(title), .left("ARM")] + quantiles.map { .right($0.key) }
        columns += [.right("MEAN"), .left(result.arms.count > 1 ? "MEAN DIFFERENCE\(interval)" : "")]
        var table = TextTable(columns)
        for (figure, note) in zip(figures, notes(figures)) {
            let isEqual = result.isEqualInAllArms(figure)
            for (place, arm) in result.arms.map(\.arm).enumerated() where place == 0 || !isEqual {
                let runs = result.distribution(of: figure, in: arm)
                let shares = quantiles.map { figure.words(runs.value(at: $0.value)) }
                let mean = runs.mean.map { figure.unit == .count ? meanText($0) : figure.text($0) } ?? "–"
                // The first arm has no difference, which leaves room for the note.
                let last = place == 0 ? note : result.difference(of: figure, in: arm)?.text
                table.add(
                    [place == 0 ? figure.title : "", isEqual ? "all" : arm.rawValue] + shares + [mean, last ?? ""])
            }
        }
        return table
    }

    /// One line for all checks that passed in each of their arms, then one for each verdict that failed or is unknown.
    private var verdicts: [String] {
        if result.isUnchecked {
            return [
                "unknown  no check applies to \(result.arms.map(\.arm.rawValue).joined(separator: ", ")), so nothing was checked"
            ]
        }
        let checks = result.scenario.checks
        let failures = result.verdicts.filter { !$0.held }
        let judged = Set(result.verdicts.map(\.check))
        let passed = judged.subtracting(failures.map(\.check)).sorted().map { checks[$0].figure }
        let doubtful = Figure.allCases.filter { passed.contains($0) && note($0) ?? Self.mark != Self.mark }
        let doubts = zip(doubtful, notes(doubtful)).map { "\($0.rawValue) \($1)" }.joined(separator: "; ")
        let summary =
            "passed   \(passed.count) of \(judged.count) \(judged.count == 1 ? "check" : "checks")"
            + (judged.count < checks.count ? "; \(checks.count - judged.count) more for arms that did not run" : "")
            + (doubts.isEmpty ? "" : " (\(doubts))")
        let failed = failures.map { verdict in
            let check = checks[verdict.check]
            let (word, remark) = (verdict.hasFailed ? "failed " : "unknown", verdict.unknown ?? note(check.figure))
            return "\(word)  \(check.text), in \(verdict.arm.rawValue): \(check.figure.words(verdict.measured))"
                + (remark.map { " (\($0))" } ?? "")
        }
        return (passed.isEmpty ? [] : [summary]) + failed
    }

    /// One table for each comparison: both medians, and the difference with its interval.
    static func lines(_ comparison: ResultComparison, showsArms: Bool) -> [String] {
        guard !comparison.rows.isEmpty else {
            return ["\(comparison.firstName) and \(comparison.secondName) have no arm in common."]
        }
        let isJudged = comparison.rows.contains { $0.differs != nil }
        var columns: [TextTable.Column] = showsArms ? [.left(""), .left("ARM")] : [.left("")]
        columns += [.right(comparison.firstName), .right(comparison.secondName)]
        columns += isJudged ? [.left("DIFFERS"), .left("DIFFERENCE (95 % INTERVAL)")] : [.left("DIFFERENCE")]
        var table = TextTable(columns + [.left("")])
        for row in comparison.rows {
            var cells = showsArms ? [row.figure.title, row.arm.rawValue] : [row.figure.title]
            cells += row.texts
            if isJudged { cells.append(row.differs.map { $0 ? "yes" : "no" } ?? "–") }
            table.add(cells + [row.difference?.text ?? "–", row.distortion ?? ""])
        }
        let doubt = "DIFFERS no means that the difference may be chance. More runs narrow its interval."
        return table.lines + (comparison.rows.contains { $0.differs == false } ? [doubt] : []) + [comparison.method]
    }
}

/// A result as one JSON object; the whole is in results.json.
struct ExperimentSummary: Encodable {
    private struct Outcome: Encodable {
        var check: String
        var arm: String
        var value: Double?
        var held: Bool
        /// Only if true.
        var isLowerBound: Bool?
        /// Only if it has neither passed nor failed: the reason.
        var unknown: String?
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
    /// What was real, and what was a model.
    private var realism: String
    /// By figure, how a model distorts it.
    private var distortions: [String: String] = [:]
    private var figures: [String: [String: Double]]
    /// By arm, then figure: the times that were still running at the end.
    private var lowerBounds: [String: [String: Double]] = [:]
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
        realism = result.realism
        let selection = FigureSelection(result)
        for figure in selection.clients + selection.others {
            distortions[figure.rawValue] = result.distortion(of: figure)
        }
        figures = [:]
        for arm in result.arms {
            for (figure, value) in arm.lowerBounds {
                lowerBounds[arm.arm.rawValue, default: [:]][figure.rawValue] = value
            }
            figures[arm.arm.rawValue] = Dictionary(
                uniqueKeysWithValues: arm.figures.map { ($0.key.rawValue, $0.value) })
        }
        verdicts = result.verdicts.map {
            Outcome(
                check: result.scenario.checks[$0.check].text, arm: $0.arm.rawValue, value: $0.value, held: $0.held,
                isLowerBound: $0.isLowerBound ? true : nil, unknown: $0.unknown)
        }
    }
}
