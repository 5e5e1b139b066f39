import Basics
import Testing

@testable import Experiments

/// Many runs of one scenario, and what they measure together.
@Suite struct ExperimentRunTests {
    @Test func eachRunIsTheScenarioAtAMomentOfItsOwn() {
        let written = Scenario.sample
        let runs = (1...200).map { ExperimentRun($0, of: written) }
        #expect(Set(runs.map(\.seed)).count == 200)
        #expect(runs.allSatisfy { $0.delay >= .zero && $0.delay < written.timings.heartbeat })
        // Anywhere in the heartbeat, not at round times.
        #expect(Set(runs.map { Int(10 * ($0.delay / written.timings.heartbeat)) }) == Set(0..<10))
        #expect(ExperimentRun(7, of: written) == runs[6])

        let run = runs[6].scenario(of: written)
        #expect(run.seed == runs[6].seed && run.duration == written.duration + runs[6].delay)
        for (moved, fault) in zip(run.faults, written.faults) {
            #expect(moved.start - fault.start == runs[6].delay)
            #expect(moved.end == fault.end.map { $0 + runs[6].delay })
        }
    }

    @Test(
        arguments: [
            (0.5, [3.0, 1, 2], 2.0), (0.5, [4, 1, 2, 3], 2.5), (0.95, [1, 2, 3], 3), (0, [3, 1, 2], 1),
            (1, [3, 1, 2], 3), (0.5, [8, 29], 18.5), (0.5, [nil, 1], nil), (0.5, [nil, 1, 2, 4], 3),
            (0.5, [nil, 1, 2], 2), (0.95, [nil, 1, 2], nil), (0.5, [], nil), (0, [nil], nil),
        ] as [(Double, [Double?], Double?)])
    func quantilesAreNearestRanksAndTheMedianIsTheOrdinaryOne(share: Double, values: [Double?], expected: Double?) {
        #expect(Distribution(values).quantile(share) == expected)
    }
}
