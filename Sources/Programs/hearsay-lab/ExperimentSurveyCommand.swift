import Arguments
import Basics
import ClusterConfiguration
import Commands
import Experiments

/// `hearsay experiment survey`: every kind of single fault in one cluster.
struct ExperimentSurveyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "survey",
        abstract: "Simulate every kind of single fault in a cluster, and list those that harm its clients.",
        discussion: """
            Takes the cluster of a scenario, and ignores its faults and checks. If the file lists no arms, they are stock and \
            protect. Writes survey.html, survey.csv and a scenario file for each fault to DIR/NAME-survey. The same command \
            resumes an interrupted survey. Exits with 0, or with 2 if a run failed.

              hearsay experiment survey
              hearsay experiment survey mine.yaml --for 60s,5m
            """)

    @Argument(
        help: ArgumentHelp(
            "A scenario file, or the name of one in --directory. Default: three sites whose clients list all nodes.",
            valueName: "file|name"), completion: .file)
    var scenario: String?
    @OptionGroup var directory: ScenarioDirectory
    @Option(
        name: .customLong("for"), parsing: .list,
        help: ArgumentHelp("The lengths of the faults, separated by commas. Default: 5m.", valueName: "durations"))
    var lengths: String?
    @OptionGroup var changes: ScenarioChanges
    @Option(help: "Runs of each fault.") var runs = 10
    @Option(help: "Simulated runs in parallel. Default: one per CPU.") var jobs: Int?
    @Option(help: ArgumentHelp("The directory for results.", valueName: "dir"), completion: .directory)
    var output = "experiment-results"
    @Flag(help: "Print the result as one JSON object.") var json = false
    @Flag(help: "Print no progress lines.") var quiet = false

    func validate() throws {
        guard (1...10_000).contains(runs) else { throw ValidationError("--runs must be 1 to 10000") }
        guard (1...1_000).contains(jobs ?? 1) else { throw ValidationError("--jobs must be 1 to 1000") }
        guard try !durations().isEmpty else { throw ValidationError("--for is empty") }
        if try changes.chosenArms()?.contains(.apache) == true {
            throw ValidationError("a survey is simulated, so it has no arm apache; stock has Apache's rule")
        }
    }

    private func durations() throws -> [Duration] {
        let all = try namesListed(in: lengths ?? "5m").map { word in
            guard let length = Duration(text: word), length >= .seconds(1), length <= .seconds(12 * 3_600) else {
                throw ValidationError("--for '\(word)' is not a duration from 1s to 12h, such as 60s or 5m")
            }
            return length
        }
        return Set(all).sorted()
    }

    func run() throws {
        do {
            let survey = try Survey(path: scenario.map(directory.path), changes: changes.settings, lengths: durations())
            let folder = "\(output)/\(survey.cluster.name)-survey"
            let parts = ExperimentParts(kind: .simulated, folder: folder, watchesNodes: false)
            try makeDirectories("\(folder)/faults")
            try writeFile("\(folder)/\(ResultFiles.scenarioName)", survey.cluster.yaml ?? "")
            for one in survey.cases { try writeFile("\(folder)/\(one.file)", one.scenario.yaml ?? "") }
            var sweep = try survey.sweep(runs: runs)
            try SweepRunner(parts: parts, logName: "survey.jsonl", changes: [], jobs: jobs, isQuiet: quiet)
                .fill(&sweep, survey.cases.map { ($0.point, $0.scenario) })
            let report = SurveyReport(survey, sweep, folder: folder)
            let page = report.page(
                of: survey.cluster, facts: ["seed \(survey.cluster.seed)"] + parts.environment(survey.cluster),
                command: experimentCommand("survey", option("--for", lengths) + changes.words + ["--runs", "\(runs)"]))
            try writeFile("\(folder)/survey.html", page)
            try writeFile("\(folder)/survey.csv", sweep.csv(of: survey.cluster.clientFigures))
            if json { printJSON(report) } else { for line in report.lines { printLine(line) } }
        } catch {
            throw failUsage("\(error)")
        }
    }
}
