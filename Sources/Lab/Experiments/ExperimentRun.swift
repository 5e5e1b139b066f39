// A single run shows one moment: how soon a node notices a lost heartbeat depends on when between two of them the link went. So an
// experiment can be run many times, each with its own seed and its own moment, and its figures are distributions.

import Basics

/// One of several runs of a scenario.
package struct ExperimentRun: Hashable, Sendable {
    /// From 1; with the scenario's seed it decides everything else.
    package var number: Int
    /// Decides what chance decides in it.
    package var seed: UInt64
    /// By how much later than written everything goes wrong: a part of the time between two heartbeats.
    package var delay: Duration
    /// What came of it.
    package var figures: [Arm: [Figure: Double]]
    /// See `ArmResult.lowerBounds`; only the arms that have any.
    var lowerBounds: [Arm: [Figure: Double]] = [:]

    /// `figures` with `lowerBounds`.
    var values: Verdicts.Run {
        Dictionary(uniqueKeysWithValues: figures.map { ($0, FigureValue.all($1, lowerBounds: lowerBounds[$0] ?? [:])) })
    }

    init(number: Int, seed: UInt64, delay: Duration, figures: [Arm: [Figure: Double]]) {
        (self.number, self.seed, self.delay, self.figures) = (number, seed, delay, figures)
    }

    /// Draws it.
    package init(_ number: Int, of scenario: Scenario) {
        var random = SeededGenerator(seed: scenario.seed ^ (UInt64(number) &* 0x9E37_79B9_7F4A_7C15))
        // No more digits than every reader of JSON keeps.
        let seed = random.next() >> 32
        let period = scenario.replicas.map { $0.heartbeat ?? scenario.timings.heartbeat }.max() ?? .zero
        let delay = Int64.random(in: 0..<max(1, period.wholeMilliseconds), using: &random)
        self.init(number: number, seed: seed, delay: .milliseconds(delay), figures: [:])
    }

    /// The scenario as it is run.
    package func scenario(of written: Scenario) -> Scenario {
        var scenario = written
        scenario.seed = seed
        scenario.duration += delay
        for index in scenario.faults.indices {
            scenario.faults[index].start += delay
            scenario.faults[index].end = scenario.faults[index].end.map { $0 + delay }
        }
        return scenario
    }
}

extension ExperimentResult {
    /// Several runs as one result: the histories of the first one, the figures of all, and verdicts over all.
    ///
    /// - Parameters:
    ///   - results: at least one, one for each run.
    ///   - seed: the scenario's, which the runs were drawn with.
    package init(_ runs: [ExperimentRun], _ results: [ExperimentResult], seed: UInt64) {
        self = results[0]
        self.seed = seed
        self.runs = zip(runs, results).map { run, result in
            var run = run
            run.figures = Dictionary(uniqueKeysWithValues: result.arms.map { ($0.arm, $0.figures) })
            for arm in result.arms where !arm.lowerBounds.isEmpty { run.lowerBounds[arm.arm] = arm.lowerBounds }
            return run
        }
        // Only the first run's histories are kept, so they also get the stalls of the others.
        for (run, result) in zip(runs, results).dropFirst() {
            for index in arms.indices where result.overloadedArms.contains(arms[index].arm) {
                let time = arms[index].history.first?.time ?? 0
                arms[index].history.insert(
                    HistoryEvent(time: time, .note("\(StallWatch.note) in run \(run.number)")), at: 0)
            }
        }
        verdicts = Verdicts.judge(self.runs.map(\.values), by: scenario)
    }

    /// What the runs measured in an arm; of a single run just that.
    package func distribution(of figure: Figure, in arm: Arm) -> Distribution {
        Distribution(of: sample(of: figure, in: arm).map(\.value))
    }

    /// The same values in the order of the runs, each with its seed.
    func sample(of figure: Figure, in arm: Arm) -> Difference.Sample {
        if runs.isEmpty { return arms.filter { $0.arm == arm }.map { (seed, $0.values[figure]) } }
        return runs.compactMap { run in
            run.figures[arm].map { (run.seed, FigureValue.all($0, lowerBounds: run.lowerBounds[arm] ?? [:])[figure]) }
        }
    }
}
