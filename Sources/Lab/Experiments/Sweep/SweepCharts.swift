import Basics
import ClusterConfiguration

/// The charts of a sweep, for its page and as files: curves or bars along the first axis, and heat maps where there are more axes.
package struct SweepCharts {
    private let sweep: Sweep
    /// Every combination of the other axes; one empty one where there are none.
    private let rows: [[Scenario.Setting]]
    private var axis: Variation { sweep.axes[0] }
    /// The main figures, then the others whose medians differ.
    let figures: [Figure]

    /// Charts of one figure; the heat map has all rows.
    static let chartLimit = 12
    /// Where the files are, beside the page.
    package static let directory = "charts"

    package init(_ sweep: Sweep, of scenario: Scenario) {
        (self.sweep, rows) = (sweep, Sweep.points(of: sweep.axes.dropFirst()))
        let answer = SweepAnswer(sweep, of: scenario).figures
        let main = answer + sweep.mainFigures(of: scenario).filter { !answer.contains($0) }
        figures = main + sweep.changingFigures.filter { !main.contains($0) }
    }

    /// An SVG file for each chart that the page draws.
    ///
    /// - Parameter facts: the scenario and the driver, for the subtitles.
    package func files(facts: String) -> [(name: String, text: String)] {
        // With one axis, the bars have their levels' values beside them.
        let numbered = sweep.axes.filter { !$0.hasNames && sweep.axes.count > 1 }.flatMap(\.key)
        let runs = "medians of \(sweep.runs) \(sweep.runs == 1 ? "run" : "runs")"
        let subtitle = ([facts] + numbered + [runs]).joined(separator: " · ")
        func files(_ charts: [Chart], _ stem: String, _ title: String) -> [(name: String, text: String)] {
            charts.enumerated().filter { !$1.isFlat }.map { row, chart in
                (fileName(stem, row: row), chart.file(title: title, subtitle: subtitle + bandNote))
            }
        }
        var all = files(tradeOff, Self.tradeOffName, "\(Figure.falseEvictions.heading), against detection time")
        for figure in figures {
            all += files(curves(of: figure), figure.rawValue, figure.title)
            all += bars(of: figure).enumerated().filter { !$1.isFlat }.map { row, chart in
                (fileName(figure.rawValue, row: row), chart.file(title: barTitle(figure), subtitle: subtitle))
            }
            all += heatMaps(of: figure).map { ($0.fileName, $0.file(subtitle: subtitle)) }
        }
        return all
    }

    static let tradeOffName = "trade-off"

    /// - Parameter row: the position of the chart among those of its figure.
    func fileName(_ stem: String, row: Int) -> String { stem + (rows.count > 1 ? "-\(row + 1)" : "") + ".svg" }

    /// The position of the chart that has this point; the first if it has no chart.
    func row(of point: [Scenario.Setting]) -> Int {
        rows.prefix(Self.chartLimit).firstIndex(of: Array(point.dropFirst())) ?? 0
    }

    /// How many combinations of the other axes have no chart.
    var omittedRows: Int { max(0, rows.count - Self.chartLimit) }

    private func barTitle(_ figure: Figure) -> String { "\(figure.title), by \(axis.place)" }

    /// A group of bars for each level of the first axis, with its difference from the first level. Empty if the axis has curves.
    func bars(of figure: Figure) -> [BarChart] {
        guard positions == nil else { return [] }
        let (top, hasIntervals) = (highest(figure, 1) ?? 0, sweep.runs >= Difference.minimumRuns)
        let key =
            "Δ is the mean difference from \(axis.labels[0]) in the same arm"
            + (hasIntervals ? ", with its 95 % interval." : ".")
        return rows.prefix(Self.chartLimit).map { row in
            let points = axis.values.map { [Scenario.Setting(key: axis.place, value: $0)] + row }
            let groups = points.map { point -> (label: String, bars: [BarChart.Bar]) in
                let bars = sweep.arms.map { arm -> BarChart.Bar in
                    let difference =
                        point == points[0] ? nil : sweep.difference(of: figure, in: arm, at: point, from: points[0])
                    return BarChart.Bar(
                        arm: arm, runs: sweep.distribution(of: figure, in: arm, at: point),
                        note: difference.map { "Δ " + figure.withoutUnit($0.text) })
                }
                return (axis.caption(of: point[0].value), bars)
            }
            return BarChart(
                title: row.isEmpty ? barTitle(figure) : sweep.name(of: row), figure: figure, top: top, groups: groups,
                key: points.count > 1 ? key : "")
        }
    }

    private var bandNote: String { sweep.runs > 1 ? ", and \(Distribution.band(runs: sweep.runs).name)" : "" }

    /// Empty unless a broker dies.
    var tradeOff: [Chart] { highest(.deadServed, 0.5) == nil ? [] : curves(of: .falseEvictions, against: .deadServed) }

    /// A figure upwards, against another one or else against the first axis. Empty if that axis has bars.
    func curves(of figure: Figure, against other: Figure? = nil) -> [Chart] {
        let (band, numbers) = (Distribution.band(runs: sweep.runs), positions)
        guard numbers != nil || other != nil else { return [] }
        let (top, places, labels) = (highest(figure, band.high) ?? 0, numbers ?? [], axis.labels)
        let marks =
            other.map { Chart.scale(to: highest($0, 0.5) ?? 0).map { ($0, ReportText.number($0)) } }
            ?? Array(zip(places, labels))
        return rows.prefix(Self.chartLimit).map { row in
            let lines = sweep.arms.map { arm in
                // A detection time that is only a lower bound has no place.
                let across: [Double?] = other.map { line($0, arm, row).map { $0.value(at: 0.5)?.exact } } ?? places
                let points = line(figure, arm, row).enumerated().compactMap { number, runs -> Chart.Point? in
                    guard let x = across[number], let y = runs.value(at: 0.5), let low = runs.quantile(band.low) else {
                        return nil
                    }
                    return Chart.Point(
                        x: x, y: y.number, band: low...(runs.value(at: band.high)?.exact ?? .infinity),
                        title: "\(labels[number]): \(figure.words(y))", isLowerBound: y.isLowerBound)
                }
                return (arm, other == nil ? points.sorted { $0.x < $1.x } : points)
            }
            return Chart(
                title: row.isEmpty ? figure.heading : sweep.name(of: row), across: other?.heading ?? axis.place,
                marks: marks.sorted { $0.0 < $1.0 }, top: top, lines: lines, joinsPoints: numbers != nil,
                up: row.isEmpty ? nil : figure.heading)
        }
    }

    /// One for each arm; none with a single axis, or if all medians are 0.
    func heatMaps(of figure: Figure) -> [HeatMap] {
        guard sweep.axes.count > 1, let top = highest(figure, 0.5), top > 0 else { return [] }
        return sweep.arms.map { arm in
            let values = rows.map { (sweep.name(of: $0), line(figure, arm, $0).map { $0.value(at: 0.5) }) }
            return HeatMap(figure: figure, arm: arm, axis: axis, rows: values, top: top)
        }
    }

    /// What an arm measured along the first axis.
    private func line(_ figure: Figure, _ arm: Arm, _ row: [Scenario.Setting]) -> [Distribution] {
        axis.values.map { sweep.distribution(of: figure, in: arm, at: [.init(key: axis.place, value: $0)] + row) }
    }

    private func highest(_ figure: Figure, _ share: Double) -> Double? {
        rows.flatMap { row in sweep.arms.flatMap { line(figure, $0, row) } }.compactMap {
            $0.quantile(share) ?? $0.values.last
        }.max()
    }

    /// The values of the first axis as numbers; nil unless all are numbers or durations without a name.
    private var positions: [Double]? {
        let numbers = axis.values.compactMap { Double($0) ?? Duration(text: $0)?.inSeconds }.filter {
            $0.isFinite && $0 >= 0
        }
        return numbers.count == axis.values.count && !axis.hasNames ? numbers : nil
    }
}
