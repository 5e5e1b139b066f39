import TerminalText

/// One scenario at every point of a grid, many times each.
package struct Sweep: Sendable {
    /// What came of one run at one point.
    package struct Record: Hashable, Sendable, Codable {
        /// Stands for all else that it depends on: scenario, driver, seed, program.
        package var study: String
        /// The value at each place that is varied.
        package var point: [String: String]
        /// `ExperimentRun.number`.
        package var run: Int
        /// By arm, then figure; what has no value is left out.
        package var figures: [String: [String: Double]] = [:]
        /// In a survey, how many sends the measured producers made in the first arm.
        package var sends: Int?
        /// `ArmResult.lowerBounds` by arm, then figure; nil if there are none.
        var lowerBounds: [String: [String: Double]]?
        /// The seed and the length in seconds of the run as it was drawn.
        package var seed: UInt64?, duration: Double?

        /// Of a run that has ended.
        package init(study: String, point: [Scenario.Setting], run: Int, arms: [ArmResult]) {
            (self.study, self.point, self.run) = (study, point.byKey, run)
            for arm in arms {
                figures[arm.arm.rawValue] = Dictionary(uniqueKeysWithValues: arm.figures.map { ($0.rawValue, $1) })
            }
            let bounds = arms.filter { !$0.lowerBounds.isEmpty }.map { arm in
                (arm.arm.rawValue, Dictionary(uniqueKeysWithValues: arm.lowerBounds.map { ($0.rawValue, $1) }))
            }
            if !bounds.isEmpty { lowerBounds = Dictionary(bounds) { $1 } }
        }

        func value(of figure: Figure, in arm: Arm) -> FigureValue? {
            lowerBounds?[arm.rawValue]?[figure.rawValue].map { FigureValue(number: $0, isLowerBound: true) }
                ?? figures[arm.rawValue]?[figure.rawValue].map { FigureValue(number: $0) }
        }
    }

    /// More points than anybody waits for.
    package static let pointLimit = 2_000

    /// At least one; curves run along the first.
    package let axes: [Variation]
    let arms: [Arm]
    let runs: Int
    private var records: [[String: String]: [Int: Record]] = [:]

    /// Nothing run yet. Throws when the axes make no grid, or too large a one.
    package init(_ axes: [Variation], arms: [Arm], runs: Int) throws(ExperimentError) {
        guard !axes.isEmpty else {
            throw ExperimentError(
                "the sweep has no axis; use --vary timings.expiry=60s,120s, or add a section vary to the file")
        }
        guard Set(axes.map(\.place)).count == axes.count else { throw ExperimentError("two axes have the same path") }
        guard axes.reduce(1.0, { $0 * Double($1.values.count) }) <= Double(Self.pointLimit) else {
            throw ExperimentError("the grid has more than \(Self.pointLimit) points")
        }
        (self.axes, self.arms, self.runs) = (axes, arms, runs)
    }

    /// Every combination of values.
    package var points: [[Scenario.Setting]] { Self.points(of: axes[...]) }

    static func points(of axes: ArraySlice<Variation>) -> [[Scenario.Setting]] {
        axes.reduce([[]]) { points, axis in
            points.flatMap { point in axis.values.map { point + [Scenario.Setting(key: axis.place, value: $0)] } }
        }
    }

    /// Takes a run in; one that lies outside of the grid does no harm.
    package mutating func add(_ record: Record) { records[record.point, default: [:]][record.run] = record }

    /// The numbers of the runs that a point still lacks.
    package func missingRuns(at point: [Scenario.Setting]) -> [Int] {
        (1...runs).filter { records[point.byKey]?[$0] == nil }
    }

    func records(at point: [Scenario.Setting]) -> [Record] {
        let all = records[point.byKey] ?? [:]
        return (1...runs).compactMap { all[$0] }
    }

    /// What the runs at a point measured.
    package func distribution(of figure: Figure, in arm: Arm, at point: [Scenario.Setting]) -> Distribution {
        Distribution(of: sample(of: figure, in: arm, at: point).map(\.value))
    }

    /// Runs with the same number have the same seed, unless the seed is an axis.
    private func sample(of figure: Figure, in arm: Arm, at point: [Scenario.Setting]) -> Difference.Sample {
        records(at: point).map { ($0.seed ?? UInt64($0.run), $0.value(of: figure, in: arm)) }
    }

    /// By how much an arm exceeds the first one at a point.
    func difference(of figure: Figure, in arm: Arm, at point: [Scenario.Setting]) -> Difference? {
        Difference(figure, sample(of: figure, in: arm, at: point), from: sample(of: figure, in: arms[0], at: point))
    }

    /// By how much an arm at one point exceeds itself at another.
    func difference(of figure: Figure, in arm: Arm, at point: [Scenario.Setting], from baseline: [Scenario.Setting])
        -> Difference?
    {
        Difference(figure, sample(of: figure, in: arm, at: point), from: sample(of: figure, in: arm, at: baseline))
    }

    /// What reports call the levels of a point.
    func labels(of point: [Scenario.Setting]) -> [String] {
        point.map { setting in axes.first { $0.place == setting.key }?.label(of: setting.value) ?? setting.value }
    }

    /// `nodes=3, sites=two in the east`.
    package func name(of point: [Scenario.Setting]) -> String {
        zip(point, labels(of: point)).map { "\($0.key)=\($1)" }.joined(separator: ", ")
    }

    /// For each axis with several levels, a table that compares the other levels with the first. A row has the labels of a point,
    /// and for each arm its difference from the point that has the first level instead, without units.
    package func levelTables(of figure: Figure) -> [(baseline: String, rows: [[String]])] {
        axes.enumerated().filter { $1.values.count > 1 }.map { index, axis in
            let rows = pairs(alongAxis: index).map { point, baseline -> [String] in
                let differences = arms.map { difference(of: figure, in: $0, at: point, from: baseline)?.text ?? "–" }
                return labels(of: point) + differences.map(figure.withoutUnit)
            }
            return (name(of: [Scenario.Setting(key: axis.place, value: axis.values[0])]), rows)
        }
    }

    /// Each point that lacks the first level of the axis, with the point that has that level instead.
    func pairs(alongAxis index: Int) -> [(point: [Scenario.Setting], baseline: [Scenario.Setting])] {
        let first = Scenario.Setting(key: axes[index].place, value: axes[index].values[0])
        return points.filter { $0[index] != first }.map { point in
            var baseline = point
            baseline[index] = first
            return (point, baseline)
        }
    }

    /// The titles of the columns of `rows`.
    package var header: [String] {
        axes.map(\.place) + arms.map(\.rawValue) + arms.dropFirst().map { "\($0.rawValue) - \(arms[0].rawValue)" }
    }

    /// A row for each point: its values, the median of each arm, and each arm's difference from the first, without units.
    package func rows(of figure: Figure) -> [[String]] {
        points.map { point in
            let medians = arms.map { figure.words(distribution(of: figure, in: $0, at: point).value(at: 0.5)) }
            let differences = arms.dropFirst().map { difference(of: figure, in: $0, at: point)?.text ?? "–" }
            return labels(of: point) + (medians + differences).map(figure.withoutUnit)
        }
    }

    /// The medians of `rows` alone. A `*` marks an arm that differs from the first by more than chance.
    package func markedRows(of figure: Figure) -> [[String]] {
        points.map { point in
            labels(of: point)
                + arms.map { arm in
                    let median = figure.withoutUnit(
                        figure.words(distribution(of: figure, in: arm, at: point).value(at: 0.5)))
                    return (difference(of: figure, in: arm, at: point)?.isMoreThanChance == true ? "*" : "") + median
                }
        }
    }

    /// The figures that have a value in some run.
    package var measuredFigures: [Figure] {
        let all = points.flatMap(records)
        return Figure.allCases.filter { figure in
            all.contains { record in arms.contains { record.value(of: figure, in: $0) != nil } }
        }
    }

    /// The scenario's answer, and what clients got. If there is neither, whether nodes lacked live brokers or served dead ones.
    package func mainFigures(of scenario: Scenario) -> [Figure] {
        let measured = measuredFigures
        let main = scenario.answer + Figure.ofClients.filter { measured.contains($0) && !scenario.answer.contains($0) }
        return main.isEmpty ? [.brokerMissing, .deadServed].filter(measured.contains) : main
    }

    /// Figures whose median is not the same everywhere, as it is shown.
    package var changingFigures: [Figure] {
        Figure.allCases.filter { figure in
            Set(
                points.flatMap { point in
                    arms.compactMap { distribution(of: figure, in: $0, at: point).value(at: 0.5).map(figure.words) }
                }
            ).count > 1
        }
    }

    /// A line for each point, run and arm; a column for each axis and each figure, then the run's seed and length, and the
    /// figures whose cell is a lower bound.
    package var csv: String {
        csv(of: Figure.allCases, more: ["seed", "duration", "lowerBounds"]) { record, arm in
            let bounds = Figure.allCases.filter { record.value(of: $0, in: arm)?.isLowerBound == true }
            return [
                record.seed?.description ?? "", record.duration?.description ?? "",
                bounds.map(\.rawValue).joined(separator: " "),
            ]
        }
    }

    /// Only the axes, run, arm and these figures.
    package func csv(of figures: [Figure]) -> String { csv(of: figures, more: []) { _, _ in [] } }

    private func csv(of figures: [Figure], more: [String], cells: (Record, Arm) -> [String]) -> String {
        var lines: [[String]] = [axes.map { csvCell($0.place) } + ["run", "arm"] + figures.map(\.rawValue) + more]
        for point in points {
            for record in records(at: point) {
                for arm in arms {
                    let values = figures.map { record.value(of: $0, in: arm)?.number.description ?? "" }
                    let start =
                        zip(axes, point).map { csvCell($0.name(of: $1.value) ?? $1.value) } + [
                            "\(record.run)", arm.rawValue,
                        ]
                    lines.append(start + values + cells(record, arm))
                }
            }
        }
        return lines.map { $0.joined(separator: ",") + "\n" }.joined()
    }
}

extension [Scenario.Setting] {
    fileprivate var byKey: [String: String] { Dictionary(map { ($0.key, $0.value) }) { $1 } }
}
