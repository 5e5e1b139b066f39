import Arguments
import ClusterConfiguration
import Commands
import Experiments
import Glibc
import LocalSystem
import TerminalText

/// `hearsay experiment agree`: whether virtual time tells the truth.
struct ExperimentAgreeCommand: LongRunningCommand {
    static let configuration = CommandConfiguration(
        commandName: "agree",
        abstract: "Compare real-network runs with simulated runs. Needs root.",
        discussion: """
            Each arm runs once on real processes in network namespaces, in real time, and many times in the simulator. Every \
            figure except latencies must be \(Agreement.bounds). Reports go to DIR/agree. Exits with 0 if all figures agree, \
            with 1 if one does not, and with 2 if a run failed.

              hearsay experiment agree
              hearsay experiment agree slow-link --arms off,protect
            """)

    @Argument(
        help: ArgumentHelp(
            "Scenario files, or names of scenarios in --directory. Default: all.", valueName: "file|name"),
        completion: .file)
    var scenarios: [String] = []
    @OptionGroup var directory: ScenarioDirectory
    @OptionGroup var changes: ScenarioChanges
    @Option(help: "Maximum number of simulated runs per arm. Stops as soon as all figures agree.") var runs = 60
    @Option(help: "Real clusters to run in parallel. They are mostly idle.") var jobs = 36
    @Option(help: ArgumentHelp("The directory for results.", valueName: "dir"), completion: .directory) var output =
        "experiment-results"
    @Flag(help: "Print no progress lines.") var quiet = false

    private var folder: String { "\(output)/agree" }

    func validate() throws {
        guard (1...10_000).contains(runs) else { throw ValidationError("--runs must be 1 to 10000") }
        guard (1...100).contains(jobs) else { throw ValidationError("--jobs must be 1 to 100") }
        _ = try changes.chosenArms()
    }

    func run() throws {
        var status: Int32 = 0
        do {
            let paths = scenarios.isEmpty ? directory.listing() ?? [] : scenarios.map(directory.path)
            let loaded = try paths.map { try changes.load($0) }
            guard !loaded.isEmpty else { throw ExperimentError("no scenarios in \(directory.directory)") }
            let driver = ExperimentParts(kind: .netns, folder: folder).driver(seed: 0)
            for scenario in loaded {
                if let obstacle = driver.obstacles(to: scenario).first {
                    throw ExperimentError("\(scenario.name): \(obstacle)")
                }
            }
            try runLive(Array(zip(paths, loaded)))
            for scenario in loaded { status = max(status, try judge(scenario)) }
        } catch {
            throw failUsage(error: error)
        }
        if status > 0 { throw ExitCode(status) }
    }

    private func results(_ scenario: Scenario, _ arm: Arm) -> String {
        "\(folder)/\(arm.rawValue)/\(scenario.name)"
    }

    /// The longest first, so that all end at about the same time.
    private func runLive(_ files: [(path: String, scenario: Scenario)]) throws {
        try makeDirectories(folder)
        var commands: [(name: String, arguments: [String])] = []
        for (path, scenario) in files.sorted(by: { $0.scenario.duration > $1.scenario.duration }) {
            for arm in scenario.arms {
                try ResultFiles.moveAside(in: results(scenario, arm))
                let own = [
                    "--arms", arm.rawValue, "--run", "1", "--set", "timeScale=1", "--output",
                    "\(folder)/\(arm.rawValue)", "--quiet",
                ]
                commands.append(
                    (
                        "\(scenario.name)-\(arm.rawValue)",
                        ["experiment", "run", path, "--driver", "netns"] + changes.words + own
                    ))
            }
        }
        // A violated check is no failure here: whoever could not run leaves no results.
        try SideBySide(executable: ownExecutable(), directory: folder, limit: jobs).run(commands) { ended, _ in
            if !quiet { printError("\(ended) of \(commands.count) live runs") }
        }
    }

    /// More runs only widen the span, so those that are left out could not change the verdict.
    private func agreements(of live: ExperimentResult, _ written: Scenario) throws -> [Agreement] {
        var scenario = written
        scenario.arms = live.arms.map(\.arm)
        let parts = ExperimentParts(kind: .simulated, folder: folder)
        var (done, found) = ([ExperimentRun](), [Agreement]())
        repeat {
            var simulated = try parts.result(
                of: scenario, runs: done.count + 1...min(runs, done.count + processorCount), jobs: nil
            ) { _ in }
            done += simulated.runs
            simulated.runs = done
            found = Agreement.all(live: live, simulated: simulated)
        } while done.count < runs && !found.allSatisfy(\.holds)
        return found
    }

    /// Prints what agrees and what does not; answers with the exit status.
    private func judge(_ scenario: Scenario) throws -> Int32 {

        var all: [Agreement] = []
        for arm in scenario.arms {
            guard let live = try? ResultFiles.read(results(scenario, arm)) else {
                printLine("\(scenario.name): the run failed; see \(folder)/\(scenario.name)-\(arm.rawValue).log")
                return 2
            }
            all += try agreements(of: live, scenario)
        }
        printLine("\(scenario.name): \(all.count(where: \.holds)) of \(all.count) figures agree")
        for one in all where !one.holds {
            let (live, least, worst) = (
                one.figure.text(one.live), one.figure.words(one.simulated.value(at: 0)),
                one.figure.words(one.simulated.value(at: 1))
            )
            printLine("  \(one.figure.title) in \(one.arm.rawValue): \(live), simulated \(least) to \(worst)")
        }
        return all.allSatisfy(\.holds) ? 0 : 1
    }
}
