import Arguments
import ClusterConfiguration
import Commands
import Experiments
import Glibc
import LocalSystem
import TerminalText

/// `hearsay experiment sweep`: one scenario over a grid of values.
struct ExperimentSweepCommand: LongRunningCommand {
    static let configuration = CommandConfiguration(
        commandName: "sweep",
        abstract: "Run a scenario for every combination of the given values, and draw curves and heat maps.",
        discussion: """
            An axis is a path in the scenario file and a list of values. Paths use dots, and list entries count from 1. \
            A value can have a name, as in {name: short, value: 20s}. \
            Without --vary, the file's section vary is used. Writes sweep.html, sweep.csv and charts/*.svg to DIR/NAME-sweep. Finished runs \
            are saved there, so the same command resumes an interrupted sweep. Checks are not evaluated. Exits with 0, or \
            with 2 if a run failed.

              hearsay experiment sweep node-placement
              hearsay experiment sweep partition-heals --vary nodes=3,9,25
              hearsay experiment sweep one-way-cut --vary timings.expiry=60s,120s,240s --vary faults.1.for=20s,1m,3m
            """)

    @Argument(
        help: ArgumentHelp("A scenario file, or the name of one in --directory.", valueName: "file|name"),
        completion: .file)
    var scenario: String
    @OptionGroup var directory: ScenarioDirectory
    @Option(help: ArgumentHelp("An axis of the sweep. Can be repeated.", valueName: "place=a,b,c")) var vary:
        [Variation] = []
    @Option(help: "How the cluster is run.") var driver = DriverKind.simulated
    @OptionGroup var changes: ScenarioChanges
    @Option(help: "Runs at each point. Default: 10, or 1 on real processes.") var runs: Int?
    @Option(help: "Simulated runs in parallel. Default: one per CPU.") var jobs: Int?
    @Option(help: ArgumentHelp("The directory for results.", valueName: "dir"), completion: .directory) var output =
        "experiment-results"
    @Flag(help: "Print every figure, not only the answer and what clients got.") var allFigures = false
    @Flag(help: "Print no progress lines.") var quiet = false

    func validate() throws {
        guard (1...10_000).contains(runs ?? 1) else { throw ValidationError("--runs must be 1 to 10000") }
        guard (1...1_000).contains(jobs ?? 1) else { throw ValidationError("--jobs must be 1 to 1000") }
        _ = try changes.chosenArms()
    }

    func run() throws {
        do {
            let path = directory.path(of: scenario)
            let written = try changes.load(path)
            var sweep = try Sweep(
                vary.isEmpty ? written.variations : vary, arms: written.arms,
                runs: runs ?? (driver == .simulated ? 10 : 1))
            // All of them before anything runs: the last value may be the wrong one.
            let grid = try sweep.points.map { (point: $0, scenario: try changes.load(path, at: $0)) }
            let parts = ExperimentParts(kind: driver, folder: "\(output)/\(written.name)-sweep")
            try OutputFiles.prepare(parts.folder)
            try SweepRunner(parts: parts, logName: "sweep.jsonl", changes: changes.words, jobs: jobs)
                .fill(&sweep, grid, isQuiet: quiet)
            try report(sweep, of: written, grid, parts)
        } catch {
            throw failUsage(error: error)
        }
    }

    private func report(
        _ sweep: Sweep, of written: Scenario, _ grid: [(point: [Scenario.Setting], scenario: Scenario)],
        _ parts: ExperimentParts
    ) throws {
        let axes = vary.flatMap { ["--vary", $0.text] }
        let (remarks, environments) = (
            SweepRemarks(grid, name: sweep.name(of:)), grid.map { parts.environment($0.scenario) }
        )
        // The first point may be a baseline, at which nothing is distorted.
        let distortion = { (figure: Figure) in
            zip(grid, environments).compactMap { $0.scenario.distortion(of: figure, driver: driver, environment: $1) }
                .first
        }
        let page = SweepPage.text(
            sweep, of: written, driver: driver,
            facts: ["driver \(driver.rawValue)", "seed \(written.seed)"] + parts.environment(written)
                + written.shortcomings,
            command: parts.command("sweep", axes + changes.words + option("--runs", runs)), remarks: remarks,
            distortion: distortion)
        // A reader such as `head` must not end the program between printing and saving.
        signal(SIGPIPE, SIG_IGN)
        let main = sweep.mainFigures(of: written)
        let others = sweep.measuredFigures.filter { !main.contains($0) }
        let answer = SweepAnswer(sweep, of: written)
        let findings = answer.figures.flatMap(answer.paragraphs) + answer.doubts
        for line in findings.flatMap({ wrapped($0, to: 120, indent: 2) }) + [""] { printLine(line) }
        for line in table(sweep, main + (allFigures ? others : []), arms: written.arms, distortion) { printLine(line) }
        for line in levels(sweep, answer.figures, arms: written.arms) + sweep.axes.flatMap(\.key) { printLine(line) }
        if !allFigures { printLine("\(others.count) other figures are in sweep.csv; --all-figures prints them.") }
        for sentence in remarks.partitions { printLine(sentence) }
        printLine(written.realism(of: written.arms, driver: driver))
        for sentence in written.shortcomings { printLine("note: \(sentence)") }
        for sentence in remarks.warnings { printLine("warning: \(sentence)") }
        let charts = SweepCharts(sweep, of: written).files(facts: "\(written.name), \(driver.rawValue)")
        try publish(
            charts.map { ("\(SweepCharts.directory)/\($0.name)", $0.text) }
                + [(ResultFiles.scenarioName, written.yaml ?? ""), ("sweep.csv", sweep.csv), ("sweep.html", page)],
            in: parts.folder,
            superseding: OutputFiles.names(in: SweepCharts.directory, of: parts.folder, ending: ".svg"),
            isQuiet: quiet)
        printLine("report: \(parts.folder)/sweep.html")
    }

    /// A table for each axis: the differences of its other levels from the first.
    private func levels(_ sweep: Sweep, _ figures: [Figure], arms: [Arm]) -> [String] {
        let all = figures.map(sweep.levelTables)
        let columns = (sweep.axes.map(\.place) + arms.map(\.rawValue)).map { TextTable.Column.right($0) }
        return (all.first ?? []).enumerated().flatMap { axis, first -> [String] in
            var table = TextTable([.left("DIFFERENCES")] + columns)
            for (figure, tables) in zip(figures, all) {
                for (number, row) in tables[axis].rows.enumerated() {
                    table.add([number == 0 ? figure.heading : ""] + row)
                }
            }
            return [
                "",
                "Mean differences from \(first.baseline), with their 95 % interval from \(Difference.minimumRuns) runs on:",
            ] + table.lines + [""]
        }
    }

    /// The medians, and below them what the marks mean and which figures are distorted.
    private func table(_ sweep: Sweep, _ figures: [Figure], arms: [Arm], _ distortion: (Figure) -> String?) -> [String]
    {
        var table = TextTable([.left("MEDIANS")] + (sweep.axes.map(\.place) + arms.map(\.rawValue)).map { .right($0) })
        var isMarked = false
        for figure in figures {
            for (number, row) in sweep.markedRows(of: figure).enumerated() {
                table.add([number == 0 ? figure.heading : ""] + row)
                isMarked = isMarked || row.suffix(arms.count).contains { $0.hasPrefix("*") }
            }
        }
        let legend =
            "* differs from \(arms[0].rawValue) by more than chance; sweep.html has the differences and their intervals."
        var seen: Set<String> = []
        let notes = figures.compactMap(distortion).filter { seen.insert($0).inserted }.map { note in
            "\(figures.filter { distortion($0) == note }.map(\.title).joined(separator: "; ")) \(note)."
        }
        return table.lines + [""] + (isMarked ? [legend] : []) + notes
    }
}

extension Variation: ExpressibleByArgument {
    /// Reads `place=a,b,c`.
    package init?(argument: String) { self.init(argument) }
}
