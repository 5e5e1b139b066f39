// How long the dead are served, and how long the living are missing, over many runs of many faults:
//
//   DetectionFault ──▶ Scenario ──▶ a driver ──▶ HistoryEvents ──▶ DetectionAccount ──▶ DetectionRecord ──▶ DetectionSummary

import Basics

/// Runs faults, one run at a time.
package struct DetectionStudy: Sendable {
    /// Where: `simulated` or `netns`.
    package var driver: DriverKind
    private let executable: String
    private let workDirectory: String

    /// How often each node is asked for its route: as exact as every figure is.
    private static let routeInterval = Duration.milliseconds(100)

    /// - Parameters:
    ///   - executable: the path of `hearsay`, for real processes.
    ///   - workDirectory: where their files and outputs go while they run, and stay when a run fails.
    package init(driver: DriverKind, executable: String, workDirectory: String) {
        (self.driver, self.executable, self.workDirectory) = (driver, executable, workDirectory)
    }

    /// Runs one fault once. With real processes this takes minutes, and signals and children of this process over.
    ///
    /// - Throws: why it did not come to its end.
    package func run(_ job: DetectionJob) throws(ExperimentError) -> DetectionRecord {
        var scenario = job.fault.scenario(job.setting, run: job.run)
        scenario.arms = [job.mode]
        let folder = "\(workDirectory)/\(job.name)"
        let driver: any ExperimentDriver =
            switch self.driver {
            case .simulated: SimulatedDriver(seed: scenario.seed, routeInterval: Self.routeInterval)
            case .live, .netns:
                LiveDriver(
                    executable: executable, workDirectory: folder, seed: scenario.seed, apacheCommand: nil,
                    usesNamespaces: self.driver == .netns, routeInterval: Self.routeInterval)
            }
        let obstacles = driver.obstacles(to: scenario)
        guard obstacles.isEmpty else { throw ExperimentError(obstacles.joined(separator: "\n")) }
        let tally = Tally(scenario)
        try driver.run(job.mode, of: scenario) { tally.take($0) }
        (driver as? LiveDriver)?.removeWorkDirectory()
        var record = DetectionRecord(
            driver: self.driver, mode: job.mode, timeout: Int(job.setting.timeout.components.seconds),
            heartbeat: Int(job.setting.heartbeat.components.seconds), fault: job.fault, run: job.run,
            seed: job.setting.seed, served: [], missing: [], unexcused: 0, notes: tally.notes)
        record.unreachableAfter = job.setting.unreachableAfter
        record.outage = job.fault.outageSeconds(job.setting, run: job.run)
        if let simulated = driver as? SimulatedDriver {
            record.bytesPerSecond = Int(Double(simulated.controlBytes) / scenario.duration.inSeconds)
        }
        tally.account.finish(&record)
        return record
    }

    /// Filled while a driver runs.
    private final class Tally {
        var account: DetectionAccount
        var notes: [String] = []

        init(_ scenario: Scenario) { account = DetectionAccount(scenario) }

        func take(_ event: HistoryEvent) {
            if case .note(let text) = event.kind, event.time > 0 { notes.append(text) }
            account.take(event)
        }
    }
}
