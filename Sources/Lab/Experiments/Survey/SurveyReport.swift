import ClusterConfiguration
import TerminalText

/// What a finished survey found. The terminal and the page show it, and `--json` prints its stored properties.
package struct SurveyReport: Encodable {
    /// How an arm compares with the first arm. It is `unknown` if there are too few runs for an interval.
    enum Verdict: String, Encodable {
        case better, worse, both, same, unknown
    }

    /// One figure in one arm. The first arm has only a mean.
    struct Value: Encodable {
        let mean: Double
        var difference: Double?, interval: ClosedRange<Double>?, verdict: Verdict?

        var text: String {
            ReportText.number(mean < 10 ? (mean * 10).rounded() / 10 : mean.rounded())
                + (verdict == .better ? " +" : verdict == .worse ? " !" : "")
        }
    }

    struct Row: Encodable {
        let name: String, title: String, file: String, length: String?
        /// By arm, then figure.
        var figures: [String: [String: Value]] = [:]
        /// By arm, without the first.
        var verdicts: [String: Verdict] = [:]
        /// The mean sum of failed sends, duplicates and late messages, in the arm that has the most.
        var harm = 0.0
    }

    let name: String, folder: String, seed: UInt64, runs: Int, arms: [String], figures: [Figure]
    /// Worst first.
    let faults: [Row]
    private(set) var answer = ""
    let realism: String
    /// What the figures leave out or distort, a sentence each.
    let notes: [String]

    package init(_ survey: Survey, _ sweep: Sweep, folder: String) {
        let cluster = survey.cluster
        (name, self.folder, seed, runs) = (cluster.name, folder, cluster.seed, sweep.runs)
        (arms, figures) = (sweep.arms.map(\.rawValue), cluster.clientFigures)
        faults = survey.cases.map { Self.row($0, in: sweep) }.sorted { $0.harm > $1.harm }
        realism = cluster.realism(of: sweep.arms, driver: .simulated)
        let scenarios = survey.cases.map(\.scenario)
        let distortions = scenarios.flatMap { scenario in
            cluster.clientFigures.compactMap { scenario.distortion(of: $0, driver: .simulated, environment: []) }
        }
        let caveats = distortions.map { "some figures \($0)" } + cluster.shortcomings + scenarios.flatMap(\.warnings)
        notes = FigureSelection.gaps(in: cluster, present: figures) + Set(caveats).sorted().map { "Note: \($0)." }
        answer = sentence
    }

    private static func row(_ one: Survey.Case, in sweep: Sweep) -> Row {
        var row = Row(name: one.scenario.name, title: one.title, file: one.file, length: one.length?.text)
        for arm in sweep.arms {
            var values: [String: Value] = [:]
            var harm = 0.0
            for figure in one.scenario.clientFigures {
                guard let mean = sweep.distribution(of: figure, in: arm, at: one.point).mean else { continue }
                var value = Value(mean: mean)
                if arm != sweep.arms[0], let difference = sweep.difference(of: figure, in: arm, at: one.point) {
                    (value.difference, value.interval) = (difference.size, difference.interval)
                    value.verdict = difference.isMoreThanChance.map {
                        !$0 ? .same : difference.size < 0 ? .better : .worse
                    }
                }
                values[figure.rawValue] = value
                if figure.unit == .count { harm += mean }
            }
            (row.figures[arm.rawValue], row.harm) = (values, max(row.harm, harm))
            guard arm != sweep.arms[0] else { continue }
            let verdicts = Set(values.values.compactMap(\.verdict))
            let marks = verdicts.subtracting([.same])
            row.verdicts[arm.rawValue] = marks.count > 1 ? .both : marks.first ?? verdicts.first ?? .unknown
        }
        return row
    }

    var harmful: [Row] { faults.filter { $0.harm > 0 } }

    private var sentence: String {
        let harmless = faults.count - harmful.count
        let start = "Of \(faults.count) faults, \(harmless) \(harmless == 1 ? "harms" : "harm") nobody"
        guard arms.count > 1, !harmful.isEmpty else { return start + "." }
        guard runs >= Difference.minimumRuns else {
            return start + "; comparing the arms takes --runs \(Difference.minimumRuns) or more."
        }
        let clauses = arms.dropFirst().map { arm in
            func count(_ verdict: Verdict) -> Int { harmful.count { $0.verdicts[arm] == verdict } }
            return "; \(Arm(rawValue: arm)?.gossips == true ? "gossip (\(arm))" : arm) is better than \(arms[0]) in "
                + "\(count(.better)), worse in \(count(.worse)), both in \(count(.both)), "
                + "and makes no difference in \(count(.same))"
        }
        return start + clauses.joined() + "."
    }

    /// How to read the table.
    var legend: String {
        let means = "Means of \(runs) \(runs == 1 ? "run" : "runs") in \(arms.joined(separator: " : "))."
        guard arms.count > 1, runs >= Difference.minimumRuns else { return means }
        return means + " + is better and ! is worse than \(arms[0]), by the paired 95 % interval. "
            + "Among so many comparisons, a few marks are chance."
    }

    /// The command that repeats the worst fault with a timeline.
    func repetition(in directory: String) -> String {
        "hearsay experiment run \(shellWord(directory + faults[0].file)) --driver simulated --runs \(runs)"
    }

    /// For the terminal.
    package var lines: [String] {
        let titles: [Figure: String] = [
            .sendsFailed: "FAILED SENDS", .consumedTwice: "DUPLICATES", .lateMessages: "LATE (>10 s)",
            .longestWait: "MAX WAIT (s)",
        ]
        var table = TextTable([.left("FAULT")] + figures.map { .left(titles[$0] ?? "") } + [.left("SCENARIO")])
        for row in harmful {
            let cells = figures.map { figure in
                let values = arms.map { row.figures[$0]?[figure.rawValue]?.text ?? "–" }
                return String(repeating: " ", count: max(0, 3 - values[0].count)) + values.joined(separator: " : ")
            }
            table.add([row.title] + cells + [row.name])
        }
        return [answer, ""] + (harmful.isEmpty ? [] : table.lines + [""]) + [legend, realism] + notes
            + ["timeline: \(repetition(in: folder + "/"))", "report: \(folder)/survey.html"]
    }
}
