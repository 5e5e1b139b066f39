import Testing

@testable import Experiments

/// Checks held against figures.
@Suite struct FigureVerdictTests {
    private static func check(_ bound: Check.Bound, _ arms: [Arm] = [.protect]) -> Check {
        Check(figure: .sendsFailed, arms: arms, bound: bound, text: "")
    }

    private static func judge(_ checks: [Check], _ values: [Arm: Double?]) -> [Verdict] {
        var scenario = Scenario.sample
        scenario.checks = checks
        return Verdicts.judge([figures(values)], by: scenario)
    }

    private static func figures(_ values: [Arm: Double?]) -> Verdicts.Run {
        values.mapValues { $0.map { [.sendsFailed: FigureValue(number: $0)] } ?? [:] }
    }

    @Test func ofSeveralRunsEachMustHoldOrTheQuantileNamed() {
        var scenario = Scenario.sample
        let runs: [Double?] = [1, 2, 3, 4, 2_000]
        scenario.checks = [(nil, 3.0), (0.5, 3), (0.5, 2.9), (0.8, 4), (0.9, 1_000)].map { share, limit in
            Check(figure: .sendsFailed, arms: [.protect], bound: .atMost(limit), text: "", quantile: share)
        }
        scenario.checks.append(FigureVerdictTests.check(.atLeast(2)))
        // Twice as many as without gossip, in each run of its own.
        scenario.checks.append(FigureVerdictTests.check(.atMostOf(.off, factor: 2)))
        let verdicts = Verdicts.judge(
            runs.map { FigureVerdictTests.figures([.protect: $0, .off: $0.map { $0 / 2 }]) }, by: scenario)
        #expect(verdicts.map(\.value) == [2_000, 3, 3, 4, 2_000, 1, 2_000])
        #expect(verdicts.map(\.held) == [false, true, false, true, false, false, true])
    }

    @Test func aCheckOnTheMedianOfTwoRunsDoesNotTakeTheBetterOne() {
        var scenario = Scenario.sample
        scenario.checks = [Check(figure: .sendsFailed, arms: [.protect], bound: .atMost(10), text: "", quantile: 0.5)]
        let verdicts = Verdicts.judge([8, 29].map { FigureVerdictTests.figures([.protect: $0]) }, by: scenario)
        #expect(verdicts == [Verdict(check: 0, arm: .protect, value: 18.5, held: false)])
    }

    /// Rows: the bound, the value in protect and in off, and the outcome. `>3` is a lower bound, and `-` no value.
    @Test(
        arguments: [
            (Check.Bound.atMost(3), "3", "-", "passed"), (.atMost(3), "3.1", "-", "failed"),
            (.atMost(3), "-", "-", "unknown"), (.atMost(3), ">2", "-", "unknown"), (.atMost(3), ">3", "-", "failed"),
            (.atLeast(3), "3", "-", "passed"), (.atLeast(3), "2.9", "-", "failed"), (.atLeast(3), "-", "-", "unknown"),
            (.atLeast(3), ">2", "-", "unknown"), (.atLeast(3), ">3", "-", "passed"),
            (.atMostOf(.off, factor: 0.5), "5", "10", "passed"), (.atMostOf(.off, factor: 0.5), "6", "10", "failed"),
            (.atMostOf(.off, factor: 0.5), "-", "10", "unknown"), (.atMostOf(.off, factor: 0.5), "5", "-", "unknown"),
            (.atMostOf(.off, factor: 0.5), "5", ">10", "passed"), (.atMostOf(.off, factor: 0.5), "6", ">10", "unknown"),
            (.atMostOf(.off, factor: 0.5), ">5", "10", "failed"), (.atMostOf(.off, factor: 1), ">5", ">10", "unknown"),
            (.atMostOf(.stock, factor: 1), "0", "0", "unknown"),
        ] as [(Check.Bound, String, String, String)])
    func bounds(bound: Check.Bound, value: String, other: String, outcome: String) throws {
        func read(_ text: String) -> [Figure: FigureValue] {
            Double(text.drop { $0 == ">" }).map {
                [.sendsFailed: FigureValue(number: $0, isLowerBound: text.hasPrefix(">"))]
            } ?? [:]
        }
        var scenario = Scenario.sample
        scenario.checks = [FigureVerdictTests.check(bound)]
        let verdict = try #require(Verdicts.judge([[.protect: read(value), .off: read(other)]], by: scenario).first)
        #expect((verdict.held ? "passed" : verdict.hasFailed ? "failed" : "unknown") == outcome)
        #expect(verdict.measured == read(value)[.sendsFailed])
    }

    @Test func everyCheckIsJudgedInEachOfItsArmsThatRan() {
        let checks = [
            FigureVerdictTests.check(.atMost(1), [.off, .protect]),
            FigureVerdictTests.check(.atLeast(1), [.apache, .off]),
        ]
        let verdicts = FigureVerdictTests.judge(checks, [.off: 2, .protect: 0])
        #expect(
            verdicts == [
                Verdict(check: 0, arm: .off, value: 2, held: false),
                Verdict(check: 0, arm: .protect, value: 0, held: true),
                Verdict(check: 1, arm: .off, value: 2, held: true),
            ])
    }

    // MARK: - Experiments

    /// Tells one failed send in each arm, and whom it was asked to run with.
    private final class ScriptedDriver: ExperimentDriver {
        var faults: [String] = []
        var ran: [(Arm, UInt64)] = []
        var failure: ExperimentError?

        func run(
            _ arm: Arm, of scenario: Scenario, onEvent: @escaping (HistoryEvent) -> Void
        ) throws(ExperimentError) {
            ran.append((arm, scenario.seed))
            onEvent(HistoryEvent(time: 1, .send(client: 0, .init(broker: nil, attempts: 3, latencyMillis: 5))))
            if let failure { throw failure }
            onEvent(HistoryEvent(time: 600, .ended))
        }

        func obstacles(to scenario: Scenario) -> [String] { faults }
    }

    @Test func anExperimentRunsEveryArmAndJudges() throws {
        var scenario = Scenario.sample
        scenario.checks = [FigureVerdictTests.check(.atMost(0))]
        let driver = ScriptedDriver()
        var told: [String] = []
        let experiment = Experiment(
            scenario: scenario, driver: driver, kind: .live, seed: 9, startedAt: "now", environment: ["here"])
        let result = try experiment.run { progress in
            switch progress {
            case .began(let arm): told.append("began \(arm)")
            case .event(let arm, let event): told.append("\(event.time) \(arm)")
            case .finished(let result): told.append("finished \(result.arm)")
            }
        }
        #expect(driver.ran.map(\.0) == [.off, .protect] && driver.ran.map(\.1) == [9, 9])
        #expect(
            told == [
                "began off", "1.0 off", "600.0 off", "finished off", "began protect", "1.0 protect", "600.0 protect",
                "finished protect",
            ])
        #expect(result.arms.map(\.figures[.sendsFailed]) == [1, 1] && result.arms[0].history.count == 2)
        #expect(result.verdicts == [Verdict(check: 0, arm: .protect, value: 1, held: false)] && !result.held)
        #expect((result.seed, result.startedAt, result.environment) == (9, "now", ["here"]))
    }

    @Test func aSimulatedRunDoesNotSayWhenItWas() throws {
        let experiment = Experiment(
            scenario: .sample, driver: ScriptedDriver(), kind: .simulated, startedAt: "now")
        let result = try experiment.run { _ in }
        #expect(result.startedAt.isEmpty && result.seed == Scenario.sample.seed)
    }

    @Test func whatADriverCannotDoIsSaidBeforeAnythingStarts() {
        let driver = ScriptedDriver()
        driver.faults = ["no drift here", "no apache"]
        let experiment = Experiment(scenario: .sample, driver: driver, kind: .live)
        #expect(throws: ExperimentError("no drift here\nno apache")) { try experiment.run { _ in } }
        #expect(driver.ran.isEmpty)
        (driver.faults, driver.failure) = ([], ExperimentError("a node died"))
        #expect(throws: ExperimentError("a node died")) { try experiment.run { _ in } }
        #expect(driver.ran.count == 1)
    }
}
