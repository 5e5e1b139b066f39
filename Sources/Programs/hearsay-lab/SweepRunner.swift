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

    typealias Job = (point: [Scenario.Setting], scenario: Scenario, run: Int)

    func fill(_ sweep: inout Sweep, _ grid: [(point: [Scenario.Setting], scenario: Scenario)], isQuiet: Bool) throws {
        let all = grid.flatMap { place in sweep.missingRuns(at: place.point).map { (place.point, place.scenario, $0) } }
        var progress = RunProgress(isQuiet: isQuiet)
        try run(all, &progress) { sweep.add($0) }
    }

    /// Hands over a record for each job, the saved ones first.
    func run(_ all: [Job], _ progress: inout RunProgress, take: (Sweep.Record) -> Void) throws {
        let log = try RunLog<Sweep.Record>("\(parts.folder)/\(logName)")
        let saved = Dictionary(grouping: log.records, by: \.run)
        let due = all.filter { job in
            let wanted = Sweep.Record(study: study(of: job.scenario), point: job.point, run: job.run, arms: [])
            let record = saved[job.run]?.last { $0.study == wanted.study && $0.point == wanted.point }
            if let record { take(record) }
            return record == nil
        }
        // A run takes time in proportion to its scenario's duration and arms.
        let costs = due.map { $0.scenario.duration * $0.scenario.arms.count }
        var left = costs.reduce(Duration.zero, +)
        try perform(due) { number, result in
            try log.add(result.get())
            try take(result.get())
            left -= costs[number]
            progress.finished(number + 1, of: due.count, cost: costs[number], left: left)
        }
    }

    private func perform(_ due: [Job], take: (Int, Result<Sweep.Record, any Error>) throws -> Void) throws {
        let work = { @Sendable (number: Int) in Result { try record(of: due[number]) } }
        // Real processes need the signals of this thread.
        guard parts.kind == .simulated else { return try inOrder(due.count, threads: 1, work: work, take: take) }
        let threads = parts.threads(jobs, for: due.map(\.scenario))
        try inBackground(due.count, threads: threads, check: Interruption.check, work: work, take: take)
    }

    private func record(of job: Job) throws -> Sweep.Record {
        let (point, scenario, run) = job
        let drawn = ExperimentRun(run, of: scenario).scenario(of: scenario)
        var arms = try parts.experiment(drawn).run { _ in }.arms
        for arm in arms.indices where !parts.watchesNodes {
            arms[arm].figures = arms[arm].figures.filter { scenario.clientFigures.contains($0.key) }
            arms[arm].lowerBounds = [:]
        }
        var record = Sweep.Record(study: study(of: scenario), point: point, run: run, arms: arms)
        (record.seed, record.duration) = (drawn.seed, drawn.duration.seconds)
        if !parts.watchesNodes { record.sends = arms[0].sends(in: scenario) }
        return record
    }

    private func study(of scenario: Scenario) -> String {
        let causes = [scenario.yaml ?? "", parts.kind.rawValue, programDescription] + changes
        return String(Array(causes.joined(separator: "\n").utf8).withUnsafeBytes { Checksum.crc32($0) }, radix: 16)
    }
}
