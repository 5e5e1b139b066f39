import Basics
import TestSupport
import Testing

@testable import Experiments

/// The size of a difference, and the sentences and tables that report results.
@Suite struct DifferenceTests {
    @Test(arguments: [
        (0, 0, false), (5, 0, false), (0, 6, true), (9, 1, true), (8, 2, false), (5_050, 4_950, false),
        (5_200, 4_800, true),
    ])
    func theSignTest(less: Int, more: Int, isMoreThanChance: Bool) {
        let seconds: [Double?] = Array(repeating: 1, count: less) + Array(repeating: nil, count: more) + [2]
        let paired = PairedRuns(.sendsFailed, seconds.map { (2, $0) })
        #expect((paired.less, paired.more, paired.isMoreThanChance) == (less, more, isMoreThanChance))
    }

    @Test(arguments: 1...20) func theSizeIsTheMedianOfAllPairs(seed: Int) throws {
        var random = SeededGenerator(seed: UInt64(seed))
        func draw() -> [Double] {
            (0..<Int.random(in: 1...30, using: &random)).map { _ in Double(Int.random(in: 0...40, using: &random)) / 3 }
        }
        let (side, baseline) = (draw(), draw())
        let pairs = side.flatMap { value in baseline.map { value - $0 } }.sorted()
        let found = try #require(Difference(Distribution(side), from: Distribution(baseline)))
        #expect(found.size == (pairs[(pairs.count - 1) / 2] + pairs[pairs.count / 2]) / 2)
        #expect((found.interval != nil) == (min(side.count, baseline.count) >= 5))
    }

    @Test func theIntervalMissesTheTrueShiftInAboutOneOfAHundred() {
        var random = SeededGenerator(seed: 3)
        func draw(_ range: ClosedRange<Double>) -> Distribution {
            Distribution((0..<15).map { _ in Double.random(in: range, using: &random) })
        }
        let missed = (0..<1_000).count { _ in
            Difference(draw(7...37), from: draw(0...30))?.interval?.contains(7) != true
        }
        #expect((1...25).contains(missed))
    }

    @Test func aDifferenceHasASignAndAUnit() {
        let (fast, slow) = (Distribution([1, 2, 3, 4, 5]), Distribution([11, 12, 13, 14, 15]))
        #expect(Difference(fast, from: slow)?.text(.deadServed) == "-10 s (-14 s to -6 s)")
        #expect(Difference(Distribution([3]), from: Distribution([1]))?.text(.sendsFailed) == "+2")
        #expect(Difference(Distribution([nil, 1]), from: slow) == nil)
    }

    @Test func theAnswerNamesTheValuesOfAllArms() {
        var scenario = Scenario.sample
        scenario.answer = [.timeToNotice]
        let result = ExperimentResult(
            scenario: scenario, driver: .simulated, seed: 1, startedAt: "", environment: [],
            arms: [
                ArmResult(arm: .stock, history: [], figures: [.falseEvictions: 0, .brokerMissing: 9]),
                ArmResult(arm: .off, history: [], figures: [.falseEvictions: 0, .brokerMissing: 9]),
                ArmResult(
                    arm: .protect, history: [], figures: [.falseEvictions: 0, .brokerMissing: 0, .timeToNotice: 4]),
            ], verdicts: [])
        #expect(
            ExperimentAnswer(result).sentences == [
                "The time until a node reported a divergence was 4 s in protect; that never happened in stock and off.",
                "The time for which nodes lacked a reachable broker was 9 broker·s in stock and off; 0 broker·s in protect.",
            ])
        #expect(HTMLReport.page(result).contains("<p id=\"findings\">The time until a node"))
    }

    @Test func oneDirectoryComparesItsArms() throws {
        let directory = TemporaryDirectory()
        let sample = ReportSample.standard
        let runs = (1...5).map { ExperimentRun($0, of: sample.scenario) }
        try ResultFiles.write(ExperimentResult(runs, runs.map { _ in sample }, seed: 1), into: directory.path)
        let command = ["compare", directory.path, "--output", directory.file("c.html"), "--arms"]
        let (ending, process) = try experiment(command + ["off,protect"])
        #expect(ending == .exit(0))
        let row = try #require(process.outputLines.first { $0.hasPrefix("Longest send outage") })
        #expect(
            row.split(separator: " ").dropFirst(3).joined(separator: " ") == "9.4 s 6.2 s yes -3.2 s (-3.2 s to -3.2 s)"
        )
        #expect(text(of: directory.file("c.html"))?.contains("-3.2 s (-3.2 s to -3.2 s)") == true)
        for (arms, message) in [("off", "needs two arms"), ("off,stock", "has no arm stock")] {
            let refused = try experiment(command + [arms])
            #expect(refused.ending == .exit(2) && refused.process.errorText.contains(message))
        }
    }
}
