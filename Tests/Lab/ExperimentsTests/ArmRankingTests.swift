import Testing

@testable import Experiments

/// Which rows a report folds away, and which arms it marks as best.
@Suite struct ArmRankingTests {
    /// A result with these runs of `stock`, `off` and `protect`. `zombies` is 0 everywhere.
    private func result(_ figure: Figure, _ values: [[Double?]]) -> ExperimentResult {
        let results = values[0].indices.map { run in
            let arms = zip([Arm.stock, .off, .protect], values).map { arm, values in
                var figures: [Figure: Double] = [.zombies: 0]
                figures[figure] = values[run]
                return ArmResult(arm: arm, history: [], figures: figures)
            }
            return ExperimentResult(
                scenario: .sample, driver: .simulated, seed: 1, startedAt: "", environment: [], arms: arms, verdicts: []
            )
        }
        return ExperimentResult(results.indices.map { ExperimentRun($0 + 1, of: .sample) }, results, seed: 1)
    }

    private static let low: [Double?] = [1, 2, 3, 4, 5]
    private static let nearLow: [Double?] = [3, 1, 5, 3, 6]
    private static let high: [Double?] = [11, 12, 13, 14, 15]
    private static let never: [Double?] = [nil, nil, nil, nil, nil]
    private static let rows: [(Figure, [[Double?]], Set<Arm>)] = [
        (.routeGap, [high, high, low], [.protect]), (.routeGap, [high, nearLow, low], [.off, .protect]),
        (.routeGap, [nearLow, low], []), (.routeGap, [[107], [98], [34]], []),
        (.timeToNotice, [never, high, low], [.protect]),
        (.routeGap, [[2, 3, 4, 5, 6], low], [.off]),
        (.timeToNotice, [never, never], []), (.gossipBytes, [low, high], []),
        (.routeGap, [Array(repeating: 1.2501, count: 5), Array(repeating: 1.25, count: 5)], []),
    ]

    @Test(arguments: rows) func bestMeansBeyondTheNoise(figure: Figure, values: [[Double?]], best: Set<Arm>) {
        let result = result(figure, values)
        #expect(result.bestArms(figure) == best)
        #expect(FigureTable(result: result).others.text.ranges(of: "title=\"best\"").count == best.count)
    }

    /// Pairing finds the first of these differences, although it is small beside the spread of the runs.
    @Test(arguments: [([11.0, 52, 91, 132, 171], true), ([14.0, 48, 93, 127, 171], false)])
    func theAnswerTheMarkAndTheComparisonAgree(stock: [Double], differs: Bool) throws {
        let result = result(.routeGap, [stock, [10, 50, 90, 130, 170]])
        let row = try #require(ResultComparison(.stock, .off, of: result).rows.first { $0.figure == .routeGap })
        let clause = try "off \(#require(row.difference).text), which \(differs ? "is more than" : "may be") chance."
        #expect(row.differs == differs && ExperimentAnswer(result).evidence.first?.hasSuffix(clause) == true)
        #expect(result.bestArms(.routeGap) == (differs ? [.off] : []))
    }

    @Test func resultsWithOneArmEachAreComparedAcrossArms() throws {
        var (first, second) = (result(.routeGap, [Self.high]), result(.routeGap, [Self.high, Self.low]))
        second.arms.removeFirst()
        #expect(ResultComparison(first, second).rows.last?.difference?.text == "-10 s (-10 s to -10 s)")
        #expect(ResultComparison(first, second).method.hasSuffix(" paired by seed."))
        first.runs[0].seed += 1
        #expect(ResultComparison(first, second).method.hasSuffix("unpaired because the seeds differ."))
    }

    @Test func aComparisonFoldsEqualRows() throws {
        let page = HTMLReport.comparison(of: [.stock, .off], in: result(.routeGap, [Self.low, Self.high]))
        let parts = page.split(separator: "<summary>Figures that are equal in both (1)")
        try #require(parts.count == 2)
        #expect(parts.map { $0.contains("#d-routeGap") } == [true, false])
        #expect(parts.map { $0.contains("#d-zombies") } == [false, true])
    }

    @Test func aDifferentWorstRunAndASingleArmAreNotFolded() {
        #expect(!result(.routeGap, [Self.low, [1, 2, 3, 4, 50]]).isEqualInAllArms(.routeGap))
        #expect(!result(.routeGap, [Self.low]).isEqualInAllArms(.routeGap))
    }
}
