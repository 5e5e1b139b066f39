import Basics
import TestSupport
import TestTraits
import Testing

@testable import Experiments

/// The size of a difference, and the sentences and tables that report results.
@Suite struct DifferenceTests {
    /// Runs with the seeds from `firstSeed` on.
    private func runs(_ values: [Double?], firstSeed: UInt64 = 1) -> Difference.Sample {
        values.enumerated().map { (firstSeed + UInt64($0), $1.map { FigureValue(number: $0) }) }
    }

    /// Student's sleep data, for which R's `t.test` gives 0.700 to 2.460 paired, and -0.205 to 3.365 unpaired.
    @Test(arguments: [(1, true, 0.700, 2.460), (11, false, -0.205, 3.365)])
    func runsArePairedUnlessTheirSeedsDiffer(firstSeed: UInt64, isPaired: Bool, low: Double, high: Double) throws {
        let baseline = runs([0.7, -1.6, -0.2, -1.2, -0.1, 3.4, 3.7, 0.8, 0, 2])
        let side = runs([1.9, 0.8, 1.1, 0.1, -0.1, 4.4, 5.5, 1.6, 4.6, 3.4], firstSeed: firstSeed)
        let found = try #require(Difference(.deadServed, side, from: baseline))
        let interval = try #require(found.interval)
        #expect(abs(found.size - 1.58) < 1e-9 && found.isPaired == isPaired && found.isMoreThanChance == isPaired)
        #expect(abs(interval.lowerBound - low) < 0.001 && abs(interval.upperBound - high) < 0.001)
    }

    @Test(arguments: [5, 30], [1, 100] as [UInt64])
    func theIntervalMissesTheTrueShiftInAboutOneOfTwenty(count: Int, firstSeed: UInt64) {
        var random = SeededGenerator(seed: 3)
        func draw(_ range: ClosedRange<Double>) -> [Double?] {
            (0..<count).map { _ in Double.random(in: range, using: &random) }
        }
        let missed = (0..<1_000).count { _ in
            Difference(.deadServed, runs(draw(7...37), firstSeed: firstSeed), from: runs(draw(0...30)))?
                .interval?.contains(7) != true
        }
        #expect((30...75).contains(missed))
    }

    private static let texts: [(side: [Double?], baseline: [Double?], text: String?, differs: Bool?)] = [
        ([1, 2, 3, 4, 5], [11, 12, 13, 14, 15], "-10 s (-10 s to -10 s)", true),
        ([1, 2, 3, 4, 5], [1, 2, 3, 4, 5, 600], "0 s (0 s to 0 s)", false),
        ([2, 2, 2, 2, 2], [1.999, 1.999, 1.999, 1.999, 1.999], "0 s (0 s to 0 s)", false),
        ([0, 0, 0, 0, 10], [0, 0, 0, 0, 0], "+2 s (-3.6 s to +7.6 s)", false),
        ([3, 3, 3, 3], [1, 1, 1, 1], "+2 s", nil), ([3], [1], "+2 s", nil), ([nil, 1], [1, 2], nil, nil),
        ([], [1], nil, nil),
    ]

    @Test(arguments: texts)
    func theVerdictFollowsThePrintedInterval(side: [Double?], baseline: [Double?], text: String?, differs: Bool?) {
        let found = Difference(.deadServed, runs(side), from: runs(baseline))
        #expect(found?.text == text && found?.isMoreThanChance == differs)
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

    @Test(arguments: [3.0, 8]) func withoutAnAnswerTheReportOpensWithWhatClientsGot(failed: Double) throws {
        let faults = "\nfaults: [{at: 1s, partition: bridge, of: nodes}]\nchecks: [{brokerMissing: 0}]"
        let result = ExperimentResult(
            scenario: try ScenarioText.read(ScenarioText.minimal + faults), driver: .simulated, seed: 1, startedAt: "",
            environment: [],
            arms: [
                ArmResult(arm: .stock, history: [], figures: [.brokerMissing: 9, .sendsFailed: 8]),
                ArmResult(arm: .protect, history: [], figures: [.brokerMissing: 20, .sendsFailed: failed]),
            ], verdicts: [])
        #expect(ExperimentAnswer(result).figures == [.sendsFailed, .brokerMissing])
        #expect(
            HTMLReport.page(result).contains(
                "Fault 1 is the partition bridge of nodes: ns-1 | ns-2 | ns-3 (the middle side reaches both others)."))
    }

    @Test(.slow) func oneDirectoryComparesItsArms() throws {
        let directory = TemporaryDirectory()
        let sample = ReportSample.standard
        let runs = (1...5).map { ExperimentRun($0, of: sample.scenario) }
        try ResultFiles.write(ExperimentResult(runs, runs.map { _ in sample }, seed: 1), into: directory.path)
        let command = ["compare", directory.path, "--output", directory.file("c.html"), "--arms"]
        let (ending, process) = try experiment(command + ["off,protect"])
        #expect(ending == .exit(0))
        let row = try #require(process.outputLines.first { $0.hasPrefix("Longest send outage") })
        let cells = row.split(separator: " ").dropFirst(3).joined(separator: " ")
        #expect(cells.hasPrefix("9.4 s 6.2 s yes -3.2 s (-3.2 s to -3.2 s) may be too low: "))
        #expect(text(of: directory.file("c.html"))?.contains("-3.2 s (-3.2 s to -3.2 s)") == true)
        let json = try experiment(command + ["off,protect", "--json"]).process.outputLines
        let failed = try #require(json.first { $0.contains("\"figure\":\"sendsFailed\"") })
        for field in ["difference\":-4,", "low\":-4,", "high\":-4,", "differs\":true", "paired\":true"] {
            #expect(failed.contains(field))
        }
        for (arms, message) in [("off", "needs two arms"), ("off,stock", "has no arm stock")] {
            let refused = try experiment(command + [arms])
            #expect(refused.ending == .exit(2) && refused.process.errorText.contains(message))
        }
    }
}
