import Experiments
import TerminalText

/// A result as lines of text: figures by arm, then verdicts.
struct ExperimentTable {
    let lines: [String]

    init(_ result: ExperimentResult) {
        let table = result.runs.isEmpty ? ExperimentTable.figures(result) : ExperimentTable.distributions(result)
        var lines = [result.scenario.title, ""] + table.lines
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
        for figure in Figure.allCases where isShown(figure, in: result.arms) {
            table.add([figure.title] + result.arms.map { figure.text($0.figures[figure]) })
        }
        return table
    }

    /// A line per figure and arm.
    private static func distributions(_ result: ExperimentResult) -> TextTable {
        var table = TextTable([
            .left("\(result.runs.count) RUNS"), .left("ARM"), .right("MEDIAN"), .right("P5"), .right("P95"),
            .right("WORST"),
        ])
        for figure in Figure.allCases where isShown(figure, in: result.arms) {
            for (place, arm) in result.arms.enumerated() {
                let runs = result.distribution(of: figure, in: arm.arm)
                let shares = [0.5, 0.05, 0.95, 1].map { figure.text(runs.quantile($0)) }
                table.add([place == 0 ? figure.title : "", arm.arm.rawValue] + shares)
            }
        }
        return table
    }

    /// Results side by side: a line per figure and arm that all have, and of each whether it differs from the first.
    static func comparison(_ results: [ExperimentResult], names: [String]) -> [String] {
        let isJudged = results.indices.map { $0 > 0 && !results[0].runs.isEmpty && !results[$0].runs.isEmpty }
        var table = TextTable(
            [.left(""), .left("arm")] + zip(names, isJudged).flatMap { [.right($0)] + ($1 ? [.left("DIFFERS")] : []) })
        let arms = results[0].arms.map(\.arm).filter { arm in results.allSatisfy { $0.arms.contains { $0.arm == arm } }
        }
        for figure in Figure.allCases where isShown(figure, in: results.flatMap(\.arms)) {
            for arm in arms {
                let runs = results.map { $0.distribution(of: figure, in: arm) }
                var cells = [figure.title, arm.rawValue]
                for (own, isJudged) in zip(runs, isJudged) {
                    cells.append(figure.text(own.median))
                    if isJudged {
                        cells.append(
                            own.differs(from: runs[0]).map { $0 ? "yes" : "no, or by chance" } ?? "too few runs")
                    }
                }
                table.add(cells)
            }
        }
        return table.lines
    }

    /// Whether a line of it says anything: that nobody ever noticed or agreed does.
    private static func isShown(_ figure: Figure, in arms: [ArmResult]) -> Bool {
        figure == .timeToNotice || figure == .timeToConverge || arms.contains { $0.figures[figure] != nil }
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
    private var figures: [String: [String: Double]]
    private var verdicts: [Outcome]
    /// What the driver shows otherwise than real machines do it.
    private var shortcomings: [String]
    /// Of faults that no client could feel.
    private var warnings: [String]

    init(_ result: ExperimentResult, folder: String, shortcomings: [String]) {
        self.shortcomings = shortcomings
        warnings = result.unusedFaults
        name = result.scenario.name
        driver = result.driver.rawValue
        seed = result.seed
        held = result.held
        self.folder = folder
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
