import Arguments
import ClusterConfiguration
import Commands
import Experiments
import Glibc
import Platform
import TerminalText

/// `hearsay experiment run`: all arms of one or more scenarios, with a report each.
struct ExperimentRunCommand: LongRunningCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract:
            "Run scenarios, check the results and write a report for each.",
        discussion: """
            Writes report.html, results.json, and each arm's history and timeline (SVG) to DIR/NAME. An earlier result \
            moves to DIR/NAME/earlier/N. Exits with 0 if every check \
            passed, with 1 if one failed or is unknown, and with 2 if a scenario could not be run or saved.

            Results depend on when a fault starts between two heartbeats. With --runs, each run has its own seed, and its \
            faults and its end come up to one heartbeat later. Figures are then distributions, and a check must pass in every run unless it names a quantile.

              hearsay experiment run consumer-group-cut --runs 20
              hearsay experiment run consumer-group-cut --run 17

            With --rocketmq, brokers and clients are Apache's own. That needs root and a JDK, and runs in real time.

              sudo hearsay experiment run consumer-group-cut --rocketmq /opt/rocketmq
            """)

    @Argument(
        help: ArgumentHelp("Scenario files, or names of scenarios in --directory.", valueName: "file|name"),
        completion: .file)
    var scenarios: [String]
    @OptionGroup var directory: ScenarioDirectory
    @Option(help: "How the cluster is run. Default: simulated; live for the arm apache, or with --set timeScale.")
    var driver: DriverKind?
    @OptionGroup var changes: ScenarioChanges
    @Option(help: "Run each scenario this many times, with random fault times.") var runs: Int?
    @Option(
        name: .customLong("run"),
        help: "Repeat only the run with this number. Beside a result of --runs, it goes to DIR/NAME/run-N.") var number:
        Int?
    @Option(help: "Simulated runs in parallel. Default: one per CPU.") var jobs: Int?

    @Option(help: ArgumentHelp("The directory for results.", valueName: "dir"), completion: .directory)
    var output = "experiment-results"
    @Option(
        help: ArgumentHelp(
            "Add the arm apache, and start its NameServers with this command. {port} and {config} are substituted.",
            valueName: "command"))
    var apacheCommand: String?
    @Option(
        name: .customLong("rocketmq"),
        help: ArgumentHelp(
            "Run the brokers and Java clients of the RocketMQ in this directory, in network namespaces. The arm apache "
                + "replaces stock. Default arms: apache and protect.", valueName: "dir"), completion: .directory)
    var rocketMQ: String?
    @Flag(help: "Print the result as JSON, one object per scenario.") var json = false
    @Flag(help: "Print every figure, not only what clients got.") var allFigures = false
    @Flag(help: "Print no progress lines.") var quiet = false

    func validate() throws {
        if scenarios.isEmpty {
            throw ValidationError("name a scenario; hearsay experiment list shows the shipped ones")
        }
        guard (1...10_000).contains(runs ?? 1) else { throw ValidationError("--runs must be 1 to 10000") }
        guard (1...10_000).contains(number ?? 1) else { throw ValidationError("--run must be 1 to 10000") }
        guard number == nil || runs == nil else { throw ValidationError("--run and --runs cannot be used together") }
        guard (1...1_000).contains(jobs ?? 1) else { throw ValidationError("--jobs must be 1 to 1000") }
        _ = try changes.chosenArms()
        guard let rocketMQ else { return }
        if rocketMQ.isEmpty { throw ValidationError("--rocketmq is empty; name RocketMQ's directory") }
        if let driver, driver != .netns {
            throw ValidationError("--rocketmq runs in network namespaces; leave out --driver \(driver.rawValue)")
        }
        if apacheCommand != nil {
            throw ValidationError("--rocketmq starts Apache's NameServer itself; leave out --apache-command")
        }
        if let scale = changes.set.last(where: { $0.key == "timeScale" }), scale.value != "1" {
            throw ValidationError("--rocketmq runs in real time; leave out --set \(scale.text)")
        }
    }

    func run() throws {
        var prepared = try load()
        let installation = rocketMQ.map { RocketMQInstallation(directory: $0) }
        if let installation {
            prepared = prepared.map { $0.running(on: installation.versions, arms: try? changes.chosenArms()) }
            try announce(prepared, on: installation)
        }
        for scenario in prepared {
            for sentence in scenario.unjudgeableChecks { printError("\(scenario.name): warning: \(sentence)") }
        }
        // A reader such as `head` must not end the program between printing and saving.
        signal(SIGPIPE, SIG_IGN)
        var worst: Int32 = 0
        for scenario in prepared {
            do {
                worst = max(worst, try run(scenario, parts(of: scenario, installation)))
            } catch let error as ExperimentError {
                lines(of: "hearsay: \(scenario.name) could not be run: \(error)").forEach(printError)
                worst = 2
                if error == .interrupted { break }
            }
        }
        if worst > 0 { throw ExitCode(worst) }
    }

    private func parts(of scenario: Scenario, _ installation: RocketMQInstallation?) -> ExperimentParts {
        let usual = scenario.usualDriver(setsTimeScale: changes.set.contains { $0.key == "timeScale" })
        var folder = "\(output)/\(scenario.name)"
        if let number, ResultFiles.hasSeveralRuns(in: folder) { folder += "/run-\(number)" }
        return ExperimentParts(
            kind: installation == nil ? driver ?? usual : .netns, folder: folder,
            apacheCommand: apacheCommand, rocketMQ: installation, showsProgress: !quiet)
    }

    /// Real programs need a long time. So this refuses before the first scenario if any cannot run, and prints the time.
    private func announce(_ scenarios: [Scenario], on installation: RocketMQInstallation) throws {
        var printed: Set<String> = []
        for scenario in scenarios {
            let obstacles = parts(of: scenario, installation).driver(seed: 0).obstacles(to: scenario)
            for obstacle in obstacles where printed.insert(obstacle).inserted {
                printError(printable("hearsay: \(scenario.name) cannot be run: \(obstacle)"))
            }
        }
        guard printed.isEmpty else { throw ExitCode(2) }
        for scenario in scenarios where !quiet {
            printError(printable("\(scenario.name): \(installation.forecast(of: scenario, runs: runs ?? 1))"))
        }
    }

    /// All files, before anything starts; prints the faults of all of them.
    private func load() throws -> [Scenario] {
        var loaded: [Scenario] = []
        var isFaulty = false
        for word in scenarios {
            do throws(ConfigurationErrors) {
                var scenario = try changes.load(directory.path(of: word))
                if changes.arms == nil, apacheCommand != nil, !scenario.arms.contains(.apache) {
                    scenario.arms.append(.apache)
                }
                if let other = loaded.first(where: { $0.name == scenario.name }) {
                    printError(
                        "hearsay: \(word) has the name \(other.name), like an earlier scenario; rename one so that their results stay apart"
                    )
                    isFaulty = true
                }
                loaded.append(scenario)
            } catch {
                lines(of: "\(error)").forEach(printError)
                isFaulty = true
            }
        }
        if isFaulty { throw ExitCode(2) }
        return loaded
    }

    /// What came of the run as it is written, or of those asked for.
    private func result(of scenario: Scenario, _ parts: ExperimentParts) throws -> ExperimentResult {
        guard let numbers = number.map({ $0...$0 }) ?? runs.map({ 1...$0 }) else {
            let progress = ExperimentProgress(scenario, isQuiet: quiet)
            return try parts.experiment(scenario).run { progress.show($0) }
        }
        return try parts.result(of: scenario, runs: numbers, jobs: jobs) {
            if !quiet { printError("\(scenario.name): \($0) of \(numbers.count) runs") }
        }
    }

    /// Runs one scenario; returns the exit status.
    private func run(_ scenario: Scenario, _ parts: ExperimentParts) throws -> Int32 {
        let folder = parts.folder
        try OutputFiles.prepare(folder)
        let shortcomings = parts.driver(seed: 0).shortcomings(of: scenario) + scenario.shortcomings
        var result = try result(of: scenario, parts)
        result.command = parts.command("run", changes.words + option("--runs", runs) + option("--run", number))
        if json {
            printJSON(ExperimentSummary(result, folder: folder, shortcomings: shortcomings))
        } else {
            for line in ExperimentTable(result, showsAll: allFigures).lines { printLine(line) }
            for sentence in shortcomings { printLine("note: \(sentence)") }
            for sentence in result.warnings { printLine("warning: \(sentence)") }
        }
        do {
            printEarlierResult(try ResultFiles.publish(result, in: folder), isQuiet: quiet)
        } catch {
            printError("hearsay: the result of \(scenario.name) was not saved: \(error)")
            return 2
        }
        if !json { printLine("report: \(folder)/report.html") }
        return result.held ? 0 : 1
    }
}
