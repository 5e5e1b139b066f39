/// The answer to a scenario's question: two sentences, each with the values of one figure in all arms.
package struct ExperimentAnswer {
    /// At most two; the chart shows the first.
    package let figures: [Figure]
    private let result: ExperimentResult

    /// Takes the figures that the scenario names under `answer`, then those in which the arms differ, checked ones first.
    /// Without `answer`, the first is what clients got: a figure in which the arms differ, or else one that shows harm.
    package init(_ result: ExperimentResult) {
        self.result = result
        func differs(_ figure: Figure) -> Bool { Self.groups(of: figure, in: result).count > 1 }
        let clients = result.scenario.answer.isEmpty ? FigureSelection(result).clients : []
        let harmed = clients.filter { result.distribution(of: $0, in: result.arms[0].arm).median ?? 0 >= 1 }
        let opening = result.scenario.answer + (clients.filter(differs) + harmed + clients).prefix(1)
        let usual: [Figure] = [.brokerMissing, .deadServed, .sendsRetried, .routeGap]
        let candidates = result.scenario.checks.map(\.figure) + clients.filter(differs) + usual
        var seen: Set<Figure> = []
        figures = Array(
            (opening + candidates.filter(differs) + candidates)
                .filter { !Self.groups(of: $0, in: result).isEmpty && seen.insert($0).inserted }.prefix(2))
    }

    /// One for each figure. The values of several runs are medians.
    package var sentences: [String] { sentences(noting: result.distortion) }

    /// - Parameter note: what stands in brackets after a figure's values.
    package func sentences(noting note: (Figure) -> String?) -> [String] {
        figures.map { figure in
            let groups = Self.groups(of: figure, in: result)
            let values = groups.filter { $0.text != "never" }.map { "\($0.text) in \(names($0.arms))" }
            let never = groups.first { $0.text == "never" }.map { "that never happened in \(names($0.arms))" }
            let basis = result.runs.count > 1 ? " (median of \(result.runs.count) runs)" : ""
            let clauses = values.isEmpty ? ["unbounded: that never happened"] : values + (never.map { [$0] } ?? [])
            let distortion = note(figure).map { " (\($0))" } ?? ""
            return "\(figure.subject)\(basis) was \(clauses.joined(separator: "; "))\(distortion)."
        }
    }

    /// Whether the differences are more than chance: for each figure, every arm against the first one.
    package var evidence: [String] {
        let count = result.runs.count
        guard count >= Difference.minimumRuns else {
            let runs = count > 1 ? "These are \(count) runs" : "This is one run"
            return ["\(runs), so a difference may be chance; --runs 10 shows whether it is."]
        }
        return figures.compactMap { figure in
            let clauses = result.arms.map(\.arm).compactMap { arm in
                result.difference(of: figure, in: arm).map {
                    "\(arm.rawValue) \($0.text), which \($0.isMoreThanChance == true ? "is more than" : "may be") chance"
                }
            }
            guard let baseline = result.baseline(of: figure), !clauses.isEmpty else { return nil }
            return "\(figure.title), mean difference from \(baseline.rawValue) with the same seed (95 % interval): "
                + clauses.joined(separator: "; ") + "."
        }
    }

    /// Arms with the same displayed median, in the order of the arms. Arms to which the figure does not apply are left out.
    private static func groups(of figure: Figure, in result: ExperimentResult) -> [(text: String, arms: [Arm])] {
        guard result.scenario.reasonNotMeasured(figure) == nil else { return [] }
        var groups: [(text: String, arms: [Arm])] = []
        for arm in result.arms.map(\.arm) {
            let median = result.distribution(of: figure, in: arm).value(at: 0.5)
            guard median != nil || figure.awaitsEvent else { continue }
            if let index = groups.firstIndex(where: { $0.text == figure.words(median) }) {
                groups[index].arms.append(arm)
            } else {
                groups.append((figure.words(median), [arm]))
            }
        }
        return groups
    }

    private func names(_ arms: [Arm]) -> String {
        guard arms.count > 1 else { return arms[0].rawValue }
        guard arms.count < result.arms.count else { return "all arms" }
        return arms.dropLast().map(\.rawValue).joined(separator: ", ") + " and " + arms[arms.count - 1].rawValue
    }

    private var chart: BarChart? {
        figures.first.map { figure in
            let bars = result.arms.map { BarChart.Bar(arm: $0.arm, runs: result.distribution(of: figure, in: $0.arm)) }
            return BarChart(
                title: figure.title, figure: figure, top: bars.compactMap(\.runs.values.last).max() ?? 0,
                groups: [("", bars)])
        }
    }

    /// The chart as an SVG file; nil if no figure has a value.
    var chartFile: String? {
        chart.map { $0.file(title: $0.title, subtitle: "\(result.scenario.name) · \(SettingSection.facts(result))") }
    }

    /// The sentences, and a bar for each arm.
    var html: HTML {
        guard let chart else { return "" }
        return """
            <p id="findings">\(sentences.joined(separator: " "))</p>
            <p id="chance">\(evidence.joined(separator: " "))</p>
            <div id="answer-chart" class="panels">\(HTML.figure(chart.html, file: ResultFiles.chartName))</div>
            """
    }
}
