/// Two results of an experiment, figure by figure: two seeds, live against simulated, before and after a change.
package struct ResultComparison: Sendable {
    /// A figure of one arm that both results ran.
    package struct Row: Hashable, Sendable {
        /// Which.
        package var figure: Figure
        /// Where.
        package var arm: Arm
        /// In the first result, of several runs the median; nil when it has no value there.
        package var first: Double?
        /// In the second.
        package var second: Double?
        /// By how much the second exceeds the first; nil if a run has no value.
        package var difference: Difference?
        /// How a model distorts the figure in one of the results, or that their releases define it differently.
        package var distortion: String?
        /// See `FigureValue.isLowerBound`.
        package var firstIsLowerBound = false, secondIsLowerBound = false

        /// The two values for people.
        package var texts: [String] {
            [(first, firstIsLowerBound), (second, secondIsLowerBound)].map { number, isLowerBound in
                figure.words(number.map { FigureValue(number: $0, isLowerBound: isLowerBound) })
            }
        }

        /// Whether the runs of both differ by more than chance; nil where the difference has no interval.
        package var differs: Bool? { difference?.isMoreThanChance }

        /// Whether both values are shown alike, and their difference may be chance.
        var looksEqual: Bool { texts[0] == texts[1] && differs != true }

        /// How many times the first value the second is; nil where one is missing or a lower bound, or only the first is nothing. 1 where both are 0.
        package var ratio: Double? {
            guard let first, let second, !firstIsLowerBound, !secondIsLowerBound else { return nil }
            if first == second { return 1 }
            return first == 0 ? nil : second / first
        }

        /// `×1.25`; `=` where nothing differs, `≈` where that may be chance, `–` where there is no ratio.
        package var ratioText: String {
            if ratio == 1 { return "=" }
            return (differs == false ? "≈ " : "") + (ratio.map { "×" + ReportText.number($0) } ?? "–")
        }
    }

    /// A check that came out differently in one arm.
    package struct VerdictDifference: Hashable, Sendable {
        /// As written.
        package var check: String
        /// Where.
        package var arm: Arm
        /// Whether it held in the first result.
        package var first: Bool
        /// And in the second.
        package var second: Bool
        /// Whether the one that did not pass is unknown.
        var isUnknown = false
    }

    /// Something about the runs themselves that is not the same.
    package struct SettingDifference: Hashable, Sendable {
        /// `seed`.
        package var what: String
        /// In the first result; empty where it has nothing of it.
        package var first: String
        /// In the second.
        package var second: String
    }

    /// What the first result is called.
    package let firstName: String
    /// What the second is called.
    package let secondName: String
    /// For each arm in both, the figures that have a value in one of them, in the order of `Figure`.
    package let rows: [Row]
    /// Checks in both with different outcomes.
    package let verdicts: [VerdictDifference]
    /// What else differs.
    package let settings: [SettingDifference]

    /// Compares each arm that both results have. Results with one arm each are compared even if those arms differ.
    ///
    /// - Parameter names: what to call them, such as their directories; by default `A` and `B`.
    package init(_ first: ExperimentResult, _ second: ExperimentResult, names: (String, String) = ("A", "B")) {
        (firstName, secondName) = names
        let (own, others) = (first.arms.map(\.arm), second.arms.map(\.arm))
        let pairs =
            own.count == 1 && others.count == 1 ? [(own[0], others[0])] : own.filter(others.contains).map { ($0, $0) }
        // Without this filter, a time that one side did not measure would read "never".
        let figures = Figure.allCases.filter { figure in
            !figure.awaitsEvent || [first, second].allSatisfy { $0.scenario.reasonNotMeasured(figure) == nil }
        }
        rows = figures.flatMap { figure in pairs.compactMap { Row(figure, $0, of: first, $1, of: second) } }
        verdicts = first.verdicts.compactMap { verdict in
            let check = first.scenario.checks[verdict.check]
            let other = second.verdicts.first {
                $0.arm == verdict.arm && second.scenario.checks[$0.check].text == check.text
            }
            guard let other, other.held != verdict.held else { return nil }
            return VerdictDifference(
                check: check.text, arm: verdict.arm, first: verdict.held, second: other.held,
                isUnknown: verdict.unknown != nil || other.unknown != nil)
        }
        settings = Self.facts(first, second).filter { $0.first != $0.second }
    }

    /// Compares two arms of one result.
    package init(_ first: Arm, _ second: Arm, of result: ExperimentResult) {
        (firstName, secondName) = (first.rawValue, second.rawValue)
        rows = Figure.allCases.compactMap { Row($0, first, of: result, second, of: result) }
        (verdicts, settings) = ([], [])
    }

    private static func facts(_ first: ExperimentResult, _ second: ExperimentResult) -> [SettingDifference] {
        func words(_ what: String, _ text: (ExperimentResult) -> String) -> SettingDifference {
            SettingDifference(what: what, first: text(first), second: text(second))
        }
        return [
            words("experiment") { $0.scenario.name },
            words("driver") { $0.driver.rawValue },
            words("seed") { String($0.seed) },
            words("started") { $0.startedAt },
            words("program and machine") { $0.environment.joined(separator: "; ") },
            words("duration") { ReportText.seconds($0.scenario.duration / .seconds(1)) },
            words("time scale") { String($0.scenario.timeScale) },
            words("nodes") { $0.scenario.nodes.map(\.name).joined(separator: ", ") },
            words("brokers") { SettingSection.brokers($0.scenario) },
            words("measured") { SettingSection.measured($0.scenario) },
            words("clients") { $0.scenario.clients.map(SettingSection.words).joined(separator: "; ") },
            words("timings") { SettingSection.rhythm($0.scenario) },
            words("gossip") { SettingSection.text($0.scenario.gossipSettings) },
            words("probes") { SettingSection.probes($0.scenario) },
            words("node properties") { SettingSection.text($0.scenario.nodeProperties) },
            words("arms") { $0.arms.map(\.arm.rawValue).joined(separator: ", ") },
            words("faults") { $0.scenario.faults.map(fault).joined(separator: "; ") },
            words("checks") { $0.scenario.checks.map(\.text).joined(separator: "; ") },
        ]
    }

    private static func fault(_ fault: PlannedFault) -> String {
        let from = ReportText.seconds(fault.start / .seconds(1))
        guard let end = fault.end else { return "\(fault.text) at \(from)" }
        return "\(fault.text) from \(from) to \(ReportText.seconds(end / .seconds(1)))"
    }

    /// How the differences were computed, as a sentence.
    package var method: String {
        guard let judged = rows.compactMap(\.difference).first(where: { $0.interval != nil }) else {
            return "Confidence intervals need at least \(Difference.minimumRuns) runs on each side (--runs)."
        }
        return "Values are medians. Differences are means with their 95 % interval, "
            + (judged.isPaired ? "paired by seed." : "unpaired because the seeds differ.")
    }

    static func word(_ held: Bool) -> String { held ? "held" : "violated" }
}

extension ResultComparison.Row {
    /// Nil if neither side has a median.
    fileprivate init?(
        _ figure: Figure, _ one: Arm, of first: ExperimentResult, _ other: Arm, of second: ExperimentResult
    ) {
        let a = first.distribution(of: figure, in: one).value(at: 0.5)
        let b = second.distribution(of: figure, in: other).value(at: 0.5)
        self.init(
            figure: figure, arm: other, first: a?.number, second: b?.number,
            difference: Difference(
                figure, second.sample(of: figure, in: other), from: first.sample(of: figure, in: one)),
            distortion: figure.redefinition(between: first, second) ?? first.distortion(of: figure)
                ?? second.distortion(of: figure),
            firstIsLowerBound: a?.isLowerBound ?? false, secondIsLowerBound: b?.isLowerBound ?? false)
        if self.first == nil, self.second == nil { return nil }
    }
}
