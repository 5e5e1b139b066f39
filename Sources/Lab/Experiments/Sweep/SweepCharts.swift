import Basics
import ClusterConfiguration

/// The charts of a sweep, for its page and as files: curves along the first axis, and heat maps where there are more axes.
package struct SweepCharts {
    private let sweep: Sweep
    /// Every combination of the other axes; one empty one where there are none.
    private let rows: [[Scenario.Setting]]
    private var axis: Variation { sweep.axes[0] }
    /// The main figures, then the others whose medians differ.
    let figures: [Figure]

    /// Curves of one figure; the heat map has all rows.
    private static let chartLimit = 12
    /// Where the files are, beside the page.
    package static let directory = "charts"

    package init(_ sweep: Sweep, of scenario: Scenario) {
        (self.sweep, rows) = (sweep, Sweep.points(of: sweep.axes.dropFirst()))
        let main = sweep.mainFigures(of: scenario)
        figures = main + sweep.changingFigures.filter { !main.contains($0) }
    }

    /// An SVG file for each chart that the page draws.
    ///
    /// - Parameter facts: the scenario and the driver, for the subtitles.
    package func files(facts: String) -> [(name: String, text: String)] {
        let subtitle = "\(facts) · medians of \(sweep.runs) \(sweep.runs == 1 ? "run" : "runs")"
        func files(_ charts: [Chart], _ stem: String, _ title: String) -> [(name: String, text: String)] {
            charts.enumerated().filter { !$1.isFlat }.map { row, chart in
                (
                    stem + (rows.count > 1 ? "-\(row + 1)" : "") + ".svg",
                    chart.file(title: title, subtitle: subtitle + bandNote)
                )
            }
        }
        return files(tradeOff, "trade-off", "\(Figure.falseEvictions.heading), against detection time")
            + figures.flatMap { figure in
                files(curves(of: figure), figure.rawValue, rows.count > 1 ? figure.heading : figure.title)
                    + heatMaps(of: figure).map {
                        ("\(figure.rawValue)-\($0.arm.rawValue).svg", $0.file(subtitle: subtitle))
                    }
            }
    }

    private var bandNote: String { sweep.runs > 1 ? ", and \(Distribution.band(runs: sweep.runs).name)" : "" }

    /// Empty unless a broker dies.
    var tradeOff: [Chart] { highest(.deadServed, 0.5) == nil ? [] : curves(of: .falseEvictions, against: .deadServed) }

    /// A figure upwards, against another one or else against the first axis.
    func curves(of figure: Figure, against other: Figure? = nil) -> [Chart] {
        let (band, numbers) = (Distribution.band(runs: sweep.runs), positions)
        let top = highest(figure, band.high) ?? 0
        let places = numbers ?? axis.values.indices.map { Double($0) + 0.5 }
        let marks =
            other.map { Chart.scale(to: highest($0, 0.5) ?? 0).map { ($0, ReportText.number($0)) } }
            ?? Array(zip(places, axis.values))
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
                        title: "\(axis.values[number]): \(figure.words(y))", isLowerBound: y.isLowerBound)
                }
                return (arm, other == nil ? points.sorted { $0.x < $1.x } : points)
            }
            return Chart(
                title: row.isEmpty ? figure.heading : name(row), across: other?.heading ?? axis.place,
                marks: marks.sorted { $0.0 < $1.0 }, top: top, lines: lines, joinsPoints: numbers != nil,
                axisEnd: numbers == nil && other == nil ? Double(places.count) : nil)
        }
    }

    /// One for each arm; none with a single axis, or if all medians are 0.
    func heatMaps(of figure: Figure) -> [HeatMap] {
        guard sweep.axes.count > 1, let top = highest(figure, 0.5), top > 0 else { return [] }
        return sweep.arms.map { arm in
            let values = rows.map { (name($0), line(figure, arm, $0).map { $0.value(at: 0.5) }) }
            return HeatMap(figure: figure, arm: arm, axis: axis, rows: values, top: top)
        }
    }

    /// What an arm measured along the first axis.
    private func line(_ figure: Figure, _ arm: Arm, _ row: [Scenario.Setting]) -> [Distribution] {
        axis.values.map { sweep.distribution(of: figure, in: arm, at: [.init(key: axis.place, value: $0)] + row) }
    }

    private func highest(_ figure: Figure, _ share: Double) -> Double? {
        rows.flatMap { row in sweep.arms.flatMap { line(figure, $0, row) } }.compactMap {
            $0.quantile(share) ?? $0.median
        }.max()
    }

    private func name(_ row: [Scenario.Setting]) -> String { row.map(\.text).joined(separator: ", ") }

    /// The values of the first axis as numbers; nil unless all are numbers or durations.
    private var positions: [Double]? {
        let numbers = axis.values.compactMap { Double($0) ?? Duration(text: $0)?.inSeconds }.filter {
            $0.isFinite && $0 >= 0
        }
        return numbers.count == axis.values.count ? numbers : nil
    }
}
