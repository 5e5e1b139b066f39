import Basics

/// A scenario with the driver that runs it.
package struct Experiment {
    /// What to run.
    package var scenario: Scenario
    /// Where, for the record; `driver` does it.
    package var kind: DriverKind
    private let driver: any ExperimentDriver
    private let startedAt: String
    private let environment: [String]
    private let directory: String?

    /// An experiment.
    ///
    /// - Parameters:
    ///   - seed: decides what chance decides; nil = the scenario's.
    ///   - startedAt: UTC text for the report; a simulated run has none, so that the same run has the same report.
    ///   - environment: program and machine, a line each, for the report.
    ///   - directory: where the histories of arms that have ended are kept; nil = in memory.
    package init(
        scenario: Scenario, driver: any ExperimentDriver, kind: DriverKind, seed: UInt64? = nil, startedAt: String = "",
        environment: [String] = [], directory: String? = nil
    ) {
        (self.scenario, self.driver, self.kind) = (scenario, driver, kind)
        self.startedAt = kind == .simulated ? "" : startedAt
        (self.environment, self.directory) = (environment, directory)
        if let seed { self.scenario.seed = seed }
    }

    /// What happened a moment ago.
    package enum Progress {
        /// Everybody of the arm is being started.
        case began(Arm)
        /// Something happened in the arm.
        case event(Arm, HistoryEvent)
        /// The arm is over, with these figures.
        case finished(ArmResult)
    }

    /// Runs all arms, one after the other.
    ///
    /// - Throws: what the driver cannot do, before anything starts; or why an arm did not come to its end.
    package func run(onProgress: @escaping (Progress) -> Void) throws(ExperimentError) -> ExperimentResult {
        let obstacles = driver.obstacles(to: scenario)
        guard obstacles.isEmpty else { throw ExperimentError(obstacles.joined(separator: "\n")) }
        var results: [ArmResult] = []
        for arm in scenario.arms {
            onProgress(.began(arm))
            let history = History()
            try driver.run(arm, of: scenario) { event in
                history.events.append(event)
                onProgress(.event(arm, event))
            }
            var result = ArmFigures.result(history.events, of: scenario, arm: arm)
            // A driver may keep the closure.
            history.events = []
            if let directory { result.moveHistory(to: directory) }
            onProgress(.finished(result))
            results.append(result)
        }
        return ExperimentResult(
            scenario: scenario, driver: kind, seed: scenario.seed, startedAt: startedAt, environment: environment,
            arms: results,
            verdicts: Verdicts.judge(
                [Dictionary(uniqueKeysWithValues: results.map { ($0.arm, $0.values) })], by: scenario))
    }

    /// Filled while a driver runs.
    private final class History {
        var events: [HistoryEvent] = []
    }
}
