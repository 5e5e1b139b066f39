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
    private static let nearLow: [Double?] = [2, 3, 4, 5, 6]
    private static let high: [Double?] = [11, 12, 13, 14, 15]
    private static let never: [Double?] = [nil, nil, nil, nil, nil]
    private static let rows: [(Figure, [[Double?]], Set<Arm>)] = [
        (.routeGap, [high, high, low], [.protect]), (.routeGap, [high, nearLow, low], [.off, .protect]),
        (.routeGap, [nearLow, low], []), (.routeGap, [[107], [98], [34]], []), (.timeToNotice, [never, high], [.off]),
        (.timeToNotice, [never, never], []), (.gossipBytes, [low, high], []),
        (.routeGap, [Array(repeating: 1.2501, count: 5), Array(repeating: 1.25, count: 5)], []),
    ]

    @Test(arguments: rows) func bestMeansBeyondTheNoise(figure: Figure, values: [[Double?]], best: Set<Arm>) {
        let result = result(figure, values)
        #expect(result.bestArms(figure) == best)
        #expect(FigureTable(result: result).figureTable.text.ranges(of: "title=\"best\"").count == best.count)
    }

    @Test func equalRowsAreFolded() throws {
        let result = result(.routeGap, [Self.low, Self.high])
        for page in [HTMLReport.page(result), HTMLReport.comparison(of: [.stock, .off], in: result)] {
            let parts = page.split(separator: "<summary>1 figure is equal")
            try #require(parts.count == 2)
            #expect(parts.map { $0.contains("#d-routeGap") } == [true, false])
            #expect(parts.map { $0.contains("#d-zombies") } == [false, true])
        }
    }

    @Test func aDifferentWorstRunAndASingleArmAreNotFolded() {
        #expect(!result(.routeGap, [Self.low, [1, 2, 3, 4, 50]]).isEqualInAllArms(.routeGap))
        #expect(!result(.routeGap, [Self.low]).isEqualInAllArms(.routeGap))
    }
}
