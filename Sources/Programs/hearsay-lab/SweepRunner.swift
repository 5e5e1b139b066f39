import Commands
import Experiments
import Remoting

/// Runs what a sweep or a survey still lacks, and saves each finished run, so that the same command resumes.
struct SweepRunner {
    let parts: ExperimentParts
    let logName: String
    /// The words of the command line that change a scenario beyond its `yaml` and its point.
    let changes: [String]
    let jobs: Int?
    let isQuiet: Bool

    private static let progressInterval = Duration.seconds(5)

    func fill(_ sweep: inout Sweep, _ grid: [(point: [Scenario.Setting], scenario: Scenario)]) throws {
        let log = try RunLog<Sweep.Record>("\(parts.folder)/\(logName)")
        let studies = Set(grid.map { study(of: $0.scenario) })
        for record in log.records where studies.contains(record.study) { sweep.add(record) }
        let due = grid.flatMap { place in sweep.missingRuns(at: place.point).map { (place: place, run: $0) } }
        let run = { @Sendable (number: Int) in
            Result { () throws(ExperimentError) in
                let ((point, scenario), run) = due[number]
                var arms = try parts.experiment(ExperimentRun(run, of: scenario).scenario(of: scenario)).run { _ in }
                    .arms
                for arm in arms.indices where !parts.watchesNodes {
                    arms[arm].figures = arms[arm].figures.filter { scenario.clientFigures.contains($0.key) }
                }
                return Sweep.Record(study: study(of: scenario), point: point, run: run, arms: arms)
            }
        }
        // A run takes time in proportion to its scenario's duration.
        let (began, total) = (ContinuousClock.now, due.reduce(Duration.zero) { $0 + $1.place.scenario.duration })
        var (nextLine, done) = (began, Duration.zero)
        try inOrder(due.count, threads: parts.threads(jobs), work: run) { number, result in
            try log.add(result.get())
            try sweep.add(result.get())
            done += due[number].place.scenario.duration
            guard !isQuiet, ContinuousClock.now >= nextLine || done == total else { return }
            nextLine = .now + Self.progressInterval
            let left = (began.duration(to: .now) * ((total - done) / done)).components.seconds + 1
            let time = left < 120 ? "\(left) s" : "\((left + 30) / 60) min"
            printError("\(number + 1) of \(due.count) runs" + (done == total ? "" : ", about \(time) left"))
        }
    }

    private func study(of scenario: Scenario) -> String {
        let causes = [scenario.yaml ?? "", parts.kind.rawValue, programDescription] + changes
        return String(Array(causes.joined(separator: "\n").utf8).withUnsafeBytes { Checksum.crc32($0) }, radix: 16)
    }
}
