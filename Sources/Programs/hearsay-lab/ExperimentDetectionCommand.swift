import Arguments
import Basics
import Commands
import Experiments
import Glibc
import LocalSystem
import Platform
import TerminalText

/// `hearsay experiment detection`: how well nodes tell dead brokers from living ones.
struct ExperimentDetectionCommand: LongRunningCommand {
    static let configuration = CommandConfiguration(
        commandName: "detection",
        abstract: "Measure how long dead brokers stay in routes, and how often live brokers are removed.",
        discussion: """
            Each run is a cluster of three nodes and six brokers with RocketMQ's timings. The fault starts at a random time \
            between two heartbeats, and every node is asked for a route ten times a second. UNEXCUSED is the time for which a \
            live broker was missing, except from 35 s after it lost contact with all nodes until 3 s after contact returned.

            Exits with 0, or with 2 if a run failed. With --driver netns a run takes minutes; use --records to resume later.

              hearsay experiment detection --mode off,protect
              hearsay experiment detection --fault power-loss,hung --run 17
              hearsay experiment detection --driver netns --records netns.jsonl
              hearsay experiment detection --html detection.html

            Faults: \(DetectionFault.allCases.map { "\($0.rawValue) (\($0.title))" }.joined(separator: ", ")).
            """)

    @Option(help: "The driver: simulated or netns.") var driver = DriverKind.simulated
    @Option(parsing: .list, help: "Run only these faults, separated by commas. Default: all.") var fault: String?
    @Option(parsing: .list, help: "How the nodes run: stock, off, observe, protect or replicate, separated by commas.")
    var mode = "protect"
    @Option(help: "Runs of each fault in each mode. Default: 100, or 10 with netns.") var runs: Int?
    @Option(name: .customLong("run"), help: "Repeat only the run with this number.") var number: Int?
    @Option(help: "The random seed.") var seed: UInt64 = 1
    @Option(help: "Clusters to run in parallel. Default: one per CPU, or 8 with netns.") var jobs: Int?
    @Option(
        help: ArgumentHelp(
            "Append each run to this file as a JSON line, and skip runs that the file already has.",
            valueName: "file"), completion: .file)
    var records: String?
    @Option(
        help: ArgumentHelp(
            "Write an HTML report, and its raw data as a .csv file beside it. With the simulated driver, also sweep each "
                + "detector's threshold and compare the detectors at equal false-removal rates.", valueName: "file"),
        completion: .file)
    var html: String?
    @Option(
        help: ArgumentHelp("The directory for the files of real processes.", valueName: "dir"), completion: .directory
    )
    var output = "experiment-results"
    @Flag(help: "Print JSON, one object per fault and mode.") var json = false
    @Flag(help: "Print no progress lines.") var quiet = false

    func validate() throws {
        guard driver != .live else {
            throw ValidationError("--driver live cannot drop packets; use simulated or netns")
        }
        guard (1...100_000).contains(runs ?? 1) else { throw ValidationError("--runs must be 1 to 100000") }
        guard (1...100_000).contains(number ?? 1) else { throw ValidationError("--run must be 1 to 100000") }
        guard number == nil || runs == nil else { throw ValidationError("--run and --runs cannot be used together") }
        guard (1...100).contains(jobs ?? 1) else { throw ValidationError("--jobs must be 1 to 100") }
        _ = try (faults(), modes())
    }

    private func faults() throws -> [DetectionFault] {
        guard let fault else { return DetectionFault.allCases }
        return try chosen(fault, "--fault", among: DetectionFault.allCases)
    }

    private func modes() throws -> [Arm] { try chosen(mode, "--mode", among: Arm.allCases.filter { $0 != .apache }) }

    private func chosen<Choice: RawRepresentable<String>>(
        _ list: String, _ option: String, among all: [Choice]
    ) throws -> [Choice] {
        let words = namesListed(in: list)
        guard !words.isEmpty else { throw ValidationError("\(option) is empty") }
        return try words.map { word in
            guard let choice = all.first(where: { $0.rawValue == word }) else {
                throw ValidationError(
                    "\(option) '\(word)' is not one of \(all.map(\.rawValue).joined(separator: ", "))")
            }
            return choice
        }
    }

    func run() throws {
        do {
            if let html { try OutputFiles.prepare(html.lastIndex(of: "/").map { String(html[...$0]) } ?? ".") }
            let log = try RunLog<DetectionRecord>(records)
            let table = try tableJobs()
            let listed = Set(table)
            let picture = try pictureJobs()
            let jobs = table + picture.filter { !listed.contains($0) }
            let known = Dictionary(
                log.records.map(\.current).filter { $0.driver == driver }.map { (DetectionJob($0), $0) },
                uniquingKeysWith: { $1 })
            let due = jobs.filter { known[$0] == nil }
            let fresh = driver == .netns && due.count > 1 ? try runAside(due) : try runHere(due, log)
            let found = known.merging(fresh.map { (DetectionJob($0), $0) }, uniquingKeysWith: { $1 })
            try report(table.compactMap { found[$0] })
            if let html {
                let drawn = picture.isEmpty ? nil : DetectionPicture(picture.compactMap { found[$0] })
                try writePage(html, table.compactMap { found[$0] }, drawn, all: jobs.compactMap { found[$0] })
            }
            if fresh.count < due.count { throw ExitCode(2) }
        } catch let error as ExperimentError {
            throw failUsage(error)
        } catch let error as PlatformError {
            throw failUsage(error)
        }
    }

    private var numbers: ClosedRange<Int> {
        number.map { $0...$0 } ?? 1...(runs ?? (driver == .simulated ? 100 : 10))
    }

    /// Fault by fault, mode by mode.
    private func tableJobs() throws -> [DetectionJob] {
        var setting = DetectionSetting()
        setting.seed = seed
        let modes = try modes()
        return try faults().flatMap { fault in
            modes.flatMap { mode in numbers.map { DetectionJob(fault, in: mode, run: $0, setting: setting) } }
        }
    }

    /// Every point takes three kinds of outage, so half as many runs as a row of the table has are enough.
    private func pictureJobs() throws -> [DetectionJob] {
        guard html != nil, driver == .simulated else { return [] }
        let half = numbers.lowerBound...(numbers.lowerBound + (numbers.count - 1) / 2)
        return DetectionPicture.jobs(modes: try modes(), runs: half, seed: seed)
    }

    // MARK: Running

    private func runHere(_ due: [DetectionJob], _ log: RunLog<DetectionRecord>) throws -> [DetectionRecord] {
        let study = DetectionStudy(
            driver: driver, executable: ownExecutable(), workDirectory: "\(output)/detection")
        var found: [DetectionRecord] = []
        let clock = ContinuousClock()
        var shownAt = clock.now
        // Real processes take signals and children of this process over: one at a time.
        let threads = driver == .simulated ? jobs ?? processorCount : 1
        try inOrder(due.count, threads: threads, work: { number in Result { try study.run(due[number]) } }) {
            number, run in
            let record = try run.get()
            try log.add(record)
            found.append(record)
            guard !quiet, clock.now - shownAt >= .seconds(5) else { return }
            shownAt = clock.now
            printError("\(found.count) of \(due.count) runs: \(due[number].name)")
        }
        return found
    }

    /// Each in a process of its own, which runs this very command for one job.
    private func runAside(_ due: [DetectionJob]) throws -> [DetectionRecord] {
        let folder = "\(output)/detection"
        try makeDirectories(folder)
        let file = records ?? "\(folder)/runs.jsonl"
        if records == nil { try publish([], in: folder, superseding: ["runs.jsonl"], isQuiet: quiet) }
        let workers = SideBySide(executable: ownExecutable(), directory: folder, limit: jobs ?? 8)
        let commands = due.map { job in
            (
                name: job.name,
                arguments: [
                    "experiment", "detection", "--driver", driver.rawValue, "--fault", job.fault.rawValue, "--mode",
                    job.mode.rawValue, "--run", "\(job.run)", "--seed", "\(seed)", "--records", file, "--output",
                    output,
                    "--quiet", "--json",
                ]
            )
        }
        try workers.run(commands) { ended, failure in
            if let failure { lines(of: "\(failure.name) failed: \(failure.text)").forEach(printError) }
            if !quiet { printError("\(ended) of \(due.count) runs") }
        }
        let wanted = Set(due)
        return try RunLog<DetectionRecord>(file).records.map(\.current).filter {
            $0.driver == driver && wanted.contains(DetectionJob($0))
        }
    }

    // MARK: Telling

    private func writePage(
        _ file: String, _ records: [DetectionRecord], _ picture: DetectionPicture?, all: [DetectionRecord]
    ) throws {
        let data = (file.hasSuffix(".html") ? String(file.dropLast(".html".count)) : file) + ".csv"
        func name(_ path: String) -> String { String(path.split(separator: "/").last ?? "") }
        var words = ["--driver", driver.rawValue, "--mode", mode]
        words += option("--fault", fault) + option("--runs", runs) + option("--run", number)
        words += ["--seed", "\(seed)", "--html", name(file)]
        let facts = [
            "driver \(driver.rawValue)", "seed \(seed)", "\(all.count) runs", programDescription, machineDescription(),
        ]
        let page = DetectionPage.page(
            DetectionSummary.of(records), picture: picture, facts: facts,
            command: "\(ShellCommand("hearsay experiment detection", options: words))", dataFile: name(data))
        try writeFile(file, page)
        try writeFile(data, DetectionPicture.csv(all))
        if !json { for line in (picture?.lines ?? []) + ["report: \(file)"] { printLine(line) } }
    }

    private func report(_ records: [DetectionRecord]) throws {
        let summaries = DetectionSummary.of(records)
        if json {
            for summary in summaries { printJSON(summary) }
        } else {
            for line in DetectionTable.lines(summaries) { printLine(line) }
        }
        let disturbed = records.filter { !$0.notes.isEmpty }
        if let first = disturbed.first, !quiet {
            printError("\(disturbed.count) runs have warnings; the first is: \(first.notes[0])")
        }
    }
}

/// The summaries as people read them.
private enum DetectionTable {
    static func lines(_ summaries: [DetectionSummary]) -> [String] {
        let hasSends = summaries.contains { $0.sendsFailed != nil }
        var table = TextTable(
            [
                .left("FAULT"), .left("MODE"), .right("RUNS"), .right("DEAD SERVED: MEDIAN"), .right("P95"),
                .right("WORST"), .right("LIVE MISSING: RUNS"), .right("WORST"), .right("SUM"), .right("UNEXCUSED"),
            ] + (hasSends ? [.right("SENDS FAILED"), .right("RETRIED")] : []))
        for summary in summaries {
            let isQuiet = summary.runsWithMissing == 0
            table.add(
                [
                    summary.fault.rawValue, summary.mode.rawValue, "\(summary.runs)", seconds(summary.servedMedian),
                    seconds(summary.servedP95), seconds(summary.servedWorst), "\(summary.runsWithMissing)",
                    isQuiet ? "0" : seconds(summary.missingWorst), isQuiet ? "0" : seconds(summary.missingSum),
                    summary.missingUnexcused == 0 ? "0" : seconds(summary.missingUnexcused),
                ]
                    + (hasSends
                        ? [summary.sendsFailed, summary.sendsRepeated].map { $0.map(oneDecimal) ?? "" } : []))
        }
        return table.lines
    }

    private static func seconds(_ value: Double?) -> String { value.map { "\(oneDecimal($0)) s" } ?? "–" }
}
