import Arguments
import Basics
import ClusterConfiguration
import Commands
import Experiments
import LocalSystem
import TerminalText

/// `hearsay experiment survey`: the single faults of one cluster, and what to change.
struct ExperimentSurveyCommand: LongRunningCommand {
    static let configuration = CommandConfiguration(
        commandName: "survey",
        abstract: "Find the crashes, pauses and cut links that harm a cluster's clients, and what to change.",
        discussion: """
            Reads a running cluster from its NameServers, or takes that of a scenario; see docs/lab/survey.md. Faults are only \
            simulated. Writes survey.html and scenario files to DIR/NAME-survey. Ctrl-C prints the results so far, and the \
            same command resumes. Exits with 0, with 130 after Ctrl-C, or with 2 after an error.

              hearsay experiment survey -n 'ns1;ns2' --site east=10.1.0.0/16 --site west=10.2.0.0/16
              hearsay experiment survey mine.yaml --for 60s,5m
            """)

    @Argument(
        help: ArgumentHelp(
            "A scenario file, or the name of one in --directory. Default: three sites whose clients list all nodes.",
            valueName: "file|name"), completion: .file)
    var scenario: String?
    @OptionGroup var running: LayoutOptions
    @Option(
        help: ArgumentHelp(
            "A site with its networks, hosts or addresses. Can be repeated. Default: the brokers' zones.",
            valueName: "name=network,..."))
    var site: [String] = []
    @Option(help: "The RocketMQ cluster, if the NameServers list several.") var cluster: String?
    @Option(help: "How broker groups elect a master. Default: they do not.") var elections: Scenario.Elections?
    @OptionGroup var directory: ScenarioDirectory
    @Option(
        name: .customLong("for"), parsing: .list,
        help: ArgumentHelp("The lengths of the faults, separated by commas. Default: 5m.", valueName: "durations"))
    var lengths: String?
    @OptionGroup var changes: ScenarioChanges
    @Flag(
        help:
            "Try every fault, and repeat the harmful ones up to 10 times. Default: up to six faults, with five runs each."
    )
    var all = false
    @Option(help: "Runs of each fault. Implies --all.") var runs: Int?
    @Option(help: "Simulated runs in parallel. Default: one per CPU.") var jobs: Int?
    @Option(help: ArgumentHelp("The directory for results.", valueName: "dir"), completion: .directory)
    var output = "experiment-results"
    @Flag(help: "Print the result as one JSON object. Implies --all.") var json = false
    @Flag(help: "Print no progress lines.") var quiet = false

    private var scope: Survey.Scope { all || json || runs != nil ? .all : .brief }

    func validate() throws {
        if running.namesCluster, scenario != nil {
            throw ValidationError("name a scenario or a running cluster, not both")
        }
        guard running.namesCluster || (site.isEmpty && cluster == nil && elections == nil && running.words.isEmpty)
        else {
            throw ValidationError(
                "--site, --cluster, --elections and the options for TLS and accounts need -n or --config")
        }
        guard Set(site.map { $0.prefix { $0 != "=" } }).count <= SiteRule.limit else {
            throw ValidationError("--site can name at most \(SiteRule.limit) sites")
        }
        guard (1...10_000).contains(runs ?? 1) else { throw ValidationError("--runs must be 1 to 10000") }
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
            let subject = try subject()
            let folder = "\(output)/\(subject.scenario.name)-survey"
            let routes = RouteFindings(subject, options: subject.record?.options ?? [], folder: folder)
            try publish(
                [
                    (RouteFindings.listName, routes.topicsToSpread.map { $0 + "\n" }.joined()),
                    (ResultFiles.scenarioName, subject.scenario.yaml ?? ""),
                ] + (subject.record.map { [(ClusterRecord.fileName, $0.text)] } ?? []), in: folder,
                superseding: ["survey.html", "survey.csv", ClusterRecord.fileName]
                    + OutputFiles.names(in: "faults", of: folder, ending: ".yaml"),
                isQuiet: quiet)
            Interruption.catchSignals()
            let screen = SurveyScreen(routes, scope: scope, folder: folder)
            for line in screen.opening where !json { printLine(line) }
            let survey = try Survey(subject, lengths: durations(), scope: scope)
            var study = try SurveyStudy(survey, routes: routes, runs: runs)
            let parts = ExperimentParts(kind: .simulated, folder: folder, watchesNodes: false)
            let interruption = try simulate(&study, parts)
            let report = try writeReport(study, of: subject.scenario, parts)
            if json {
                printJSON(report)
            } else {
                for line in screen.closing(report, of: survey) { printLine(line) }
            }
            if let interruption { throw ExitCode(interruption.exitStatus) }
        } catch {
            throw error as? ExitCode ?? failUsage(error: error)
        }
    }

    private func subject() throws -> SurveyedCluster {
        guard running.namesCluster else {
            return try SurveyedCluster(path: scenario.map(directory.path), changes: changes.settings)
        }
        let sites = try site.map(SiteRule.init)
        let read = try RunningCluster(
            running.layout(resolving: sites.isEmpty ? nil : sites.flatMap(\.hostNames)), cluster: cluster, sites: sites,
            elections: elections)
        return try SurveyedCluster(
            read, options: running.words + option("--cluster", cluster), changes: changes.settings)
    }

    private func simulate(_ study: inout SurveyStudy, _ parts: ExperimentParts) throws -> Interruption? {
        let runner = SweepRunner(parts: parts, logName: "survey.jsonl", changes: [], jobs: jobs)
        var progress = RunProgress(isQuiet: quiet)
        defer { progress.end() }
        do {
            try study.run { batch, take in
                for (one, number) in batch.runs where number == 1 {
                    try writeFile("\(parts.folder)/\(one.file)", one.scenario.yaml ?? "")
                }
                progress.phase = (batch.title, batch.later)
                try runner.run(batch.runs.map { ($0.point, $0.scenario, $1) }, &progress, take: take)
            }
            return nil
        } catch let interruption as Interruption {
            return interruption
        }
    }

    private func writeReport(_ study: SurveyStudy, of scenario: Scenario, _ parts: ExperimentParts) throws
        -> SurveyReport
    {
        let extent = scope == .all && runs == nil ? ["--all"] : option("--runs", runs)
        let report = SurveyReport(study, folder: parts.folder)
        let page = report.page(
            of: scenario, facts: ["seed \(scenario.seed)"] + parts.environment(scenario),
            command: experimentCommand("survey", option("--for", lengths) + changes.words + extent))
        try writeFile("\(parts.folder)/survey.html", page)
        try writeFile("\(parts.folder)/survey.csv", study.sweep.csv(of: scenario.clientFigures))
        return report
    }
}

extension Scenario.Elections: ExpressibleByArgument {}
