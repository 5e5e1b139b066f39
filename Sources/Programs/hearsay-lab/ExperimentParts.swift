import Arguments
import ClusterConfiguration
import Commands
import Experiments
import LocalSystem
import TerminalText

/// What the command line changes of a scenario's file.
struct ScenarioChanges: ParsableArguments {
    @Option(help: "The random seed. Default: the scenario's.") var seed: UInt64?
    @Option(
        parsing: .list,
        help:
            "Run only these arms, separated by commas: stock, off, observe, protect, replicate, apache. Default: the scenario's."
    ) var arms: String?
    @Option(
        help: ArgumentHelp(
            "Override a value of the file, such as timeScale=1 or faults.2.for=30s. Can be repeated.",
            valueName: "place=value"))
    var set: [Scenario.Setting] = []

    func chosenArms() throws -> [Arm]? { try armsListed(in: arms) }

    func load(_ path: String, at point: [Scenario.Setting] = []) throws(ConfigurationErrors) -> Scenario {
        var scenario = try Scenario.load(path: path, with: self.set + point)
        scenario.seed = seed ?? scenario.seed
        scenario.arms = (try? chosenArms()) ?? scenario.arms
        return scenario
    }

    /// All changes as values of a file.
    var settings: [Scenario.Setting] {
        let list = arms.map { "arms=[\(namesListed(in: $0).joined(separator: ", "))]" }
        return self.set + [seed.map { "seed=\($0)" }, list].compactMap { $0.flatMap { Scenario.Setting($0) } }
    }

    /// The same for another command line.
    var words: [String] { option("--seed", seed) + option("--arms", arms) + self.set.flatMap { ["--set", $0.text] } }
}

/// The arms that `--arms` names; nil if the option was not given.
func armsListed(in list: String?) throws -> [Arm]? {
    guard let list else { return nil }
    guard !namesListed(in: list).isEmpty else { throw ValidationError("--arms is empty") }
    return try namesListed(in: list).map { word in
        guard let arm = Arm(rawValue: word) else {
            throw ValidationError(
                "--arms '\(word)' is not one of \(Arm.allCases.map(\.rawValue).joined(separator: ", "))")
        }
        return arm
    }
}

extension Scenario.Setting: ExpressibleByArgument {
    /// Reads `place=value`.
    package init?(argument: String) { self.init(argument) }
}

/// The words of an option; none if it was not given.
func option(_ name: String, _ value: (some CustomStringConvertible)?) -> [String] {
    value.map { [name, $0.description] } ?? []
}

/// Where the drivers come from: the one place that knows which of them there are.
struct ExperimentParts {
    let kind: DriverKind
    /// Where this experiment's files go.
    let folder: String
    var apacheCommand: String?
    var rocketMQ: RocketMQInstallation?
    /// Whether real processes report their progress on standard error.
    var showsProgress = false
    /// See `SimulatedDriver.watchesNodes`.
    var watchesNodes = true

    func driver(seed: UInt64) -> any ExperimentDriver {
        switch kind {
        case .live, .netns:
            let driver = LiveDriver(
                executable: ownExecutable(), workDirectory: "\(folder)/work", seed: seed, apacheCommand: apacheCommand,
                usesNamespaces: kind == .netns)
            driver.rocketMQ = rocketMQ
            if showsProgress { driver.onStatus = { printError($0) } }
            return driver
        case .simulated:
            let driver = SimulatedDriver(seed: seed)
            driver.watchesNodes = watchesNodes
            return driver
        }
    }

    /// Program, machine, and what the driver cannot show.
    func environment(_ scenario: Scenario) -> [String] {
        [programDescription, machineDescription()] + driver(seed: 0).shortcomings(of: scenario)
    }

    func experiment(_ scenario: Scenario) -> Experiment {
        Experiment(
            scenario: scenario, driver: driver(seed: scenario.seed), kind: kind, startedAt: utcTimestamp(),
            environment: environment(scenario), directory: folder)
    }

    /// Real processes take signals and children of this process over: one run at a time. By default, large runs take turns too.
    func threads(_ jobs: Int?, for scenarios: [Scenario]) -> Int {
        kind == .simulated ? jobs ?? scenarios.map(\.parallelRunLimit).reduce(processorCount, min) : 1
    }

    /// Runs a scenario at many moments.
    func result(of written: Scenario, runs: ClosedRange<Int>, jobs: Int?, onRun: (Int) -> Void) throws
        -> ExperimentResult
    {
        let drawn = runs.map { ExperimentRun($0, of: written) }
        var results: [ExperimentResult] = []
        let run = { @Sendable (place: Int) in
            Result { () throws(ExperimentError) in
                let scenario = drawn[place].scenario(of: written)
                let progress = ExperimentProgress(scenario, isQuiet: !showsProgress || kind == .simulated)
                var result = try experiment(scenario).run(onProgress: progress.show)
                // Nobody looks at the others', which would fill the memory.
                if place > 0 { for arm in result.arms.indices { result.arms[arm].keepOnlyNotes() } }
                return result
            }
        }
        try inOrder(drawn.count, threads: threads(jobs, for: [written]), work: run) { place, result in
            results.append(try result.get())
            onRun(place + 1)
        }
        return ExperimentResult(drawn, results, seed: written.seed)
    }

    /// What runs it again from the copy of the scenario beside the results.
    func command(_ name: String, _ options: [String]) -> String {
        let programs = option("--apache-command", apacheCommand) + option("--rocketmq", rocketMQ?.directory)
        return experimentCommand(name, ["--driver", kind.rawValue] + options + programs)
    }
}

/// A command line for the copy of the scenario beside the results.
func experimentCommand(_ name: String, _ options: [String]) -> String {
    "\(ShellCommand("hearsay experiment", [name, ResultFiles.scenarioName], options: options))"
}

extension ExperimentError: MessageWithLines {}
