import Basics
import TestSupport
import TestTraits
import Testing

@testable import Experiments

/// Times that are still running at the end of a run, and what counts as converged.
@Suite struct LowerBoundTests {
    private func result(_ events: [(Double, HistoryEvent.Kind)], arm: Arm = .protect) -> ArmResult {
        let history = (events + [(600, .ended)]).map { HistoryEvent(time: $0.0, $0.1) }
        return ArmFigures.result(history, of: .sample, arm: arm)
    }

    @Test func aRunThatEndsFirstGivesLowerBounds() {
        let found = result([
            (60, .faultBegan(0)), (180, .sight(node: 1, broker: 0, .absent)), (360, .faultEnded(0)),
            (590, .process(.broker(2), .down)),
        ])
        #expect(
            found.lowerBounds == [
                .timeToConverge: 240, .timeToNotice: 540, .routeGap: 420, .deadServed: 10, .deadListed: 10,
            ])
        #expect(
            found.figures[.timeToConverge] == nil
                && Figure.timeToConverge.words(found.values[.timeToConverge]) == "over 240 s")
    }

    @Test func timesThatHaveEndedAreExact() {
        let found = result(
            [(100, .process(.broker(2), .down))] + (0..<3).map { (130, .sight(node: $0, broker: 2, .absent)) },
            arm: .off)
        #expect(found.lowerBounds.isEmpty && found.figures[.deadServed] == 30)
    }

    /// Negative numbers stand for lower bounds.
    @Test(arguments: [
        ([5.0, 17, 25, -26, -26], "25 s"), ([5, 7, -10, -10, -10], "over 10 s"), ([6, -10], "over 8 s"),
        ([5, -6, 20], "over 6 s"),
    ])
    func aLowerBoundCountsInTheMedian(runs: [Double], median: String) {
        let all = Distribution(of: runs.map { FigureValue(number: abs($0), isLowerBound: $0 < 0) })
        #expect(Figure.timeToConverge.words(all.value(at: 0.5)) == median && all.mean == nil)
    }

    @Test func lowerBoundsAreSavedAndShown() throws {
        var scenario = Scenario.sample
        scenario.answer = [.timeToConverge]
        scenario.checks = [Check(figure: .timeToConverge, arms: [.protect], bound: .atMost(300), text: "converges")]
        let arm = result([(60, .faultBegan(0)), (180, .sight(node: 1, broker: 0, .absent)), (360, .faultEnded(0))])
        let once = ExperimentResult(
            scenario: scenario, driver: .simulated, seed: 1, startedAt: "", environment: [], arms: [arm], verdicts: [])
        let both = ExperimentResult((1...2).map { ExperimentRun($0, of: scenario) }, [once, once], seed: 1)
        let directory = TemporaryDirectory()
        try ResultFiles.write(both, into: directory.path)
        #expect(try ResultFiles.read(directory.path) == both)
        #expect(!both.held && both.verdicts.map(\.unknown) == ["the run ends too soon; raise duration"])
        #expect(ExperimentAnswer(both).sentences[0].contains("was over 240 s in protect"))
        #expect(text(of: directory.file("runs.csv"))?.contains(",protect,timeToConverge,240.0,1\n") == true)
    }

    private func convergence(_ faults: String, in arm: Arm) throws -> FigureValue? {
        let scenario = try ScenarioText.read(
            """
            name: s
            title: t
            duration: 30s
            timings: {heartbeat: 5s, scan: 2s, expiry: 60s}
            brokers: [{group: a}, {group: b}]
            topics: [{name: Orders}]
            gossip: {unreachableAfter: 1h}
            faults: [\(faults)]
            """)
        return ArmFigures.result(try Simulated(scenario, arm).history, of: scenario, arm: arm).values[.timeToConverge]
    }

    private static let put = "{at: 5s, putKeyValue: {namespace: N, key: k, value: v}, reaches: ns-3}"

    /// All nodes list both brokers to the end, and the two new topics leave them with equal numbers of topics.
    @Test(
        .slow,
        arguments: [
            put, "{at: 5s, wipeWritePermission: a, reaches: ns-3}",
            "{at: 2s, cut: a <-> ns-3}, {at: 2s, cut: b <-> ns-1 and ns-2}, {at: 5s, createTopic: a, topic: A}, {at: 5s, createTopic: b, topic: B}",
            "{at: 2s, cut: a <-> ns-3}, {at: 5s, move: a}",
        ], [Arm.off, .replicate])
    func nodesThatHoldDifferentThingsHaveNotConverged(faults: String, arm: Arm) throws {
        let found = try convergence("{at: 1s, partition: one, of: nodes}, \(faults)", in: arm)
        #expect(found == FigureValue(number: 25, isLowerBound: true))
    }

    @Test(.slow) func aKeyConvergesWhenItIsReplicatedAfterThePartition() throws {
        let faults = "{at: 1s, for: 9s, partition: one, of: nodes}, \(Self.put)"
        let found = try #require(try convergence(faults, in: .replicate)?.exact)
        #expect(found > 0 && found < 20)
        #expect(try convergence("{at: 5s, createTopic: a, topic: A}", in: .off)?.exact ?? .infinity < 1)
    }
}
