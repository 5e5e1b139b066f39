import Arguments
import Commands
import Experiments

/// `hearsay experiment compare`: results side by side.
struct ExperimentCompareCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "compare",
        abstract: "Compare results: before and after a change, live and simulated, two settings.",
        discussion: """
            A and B are folders that experiment run wrote (experiment-results/NAME). Prints figures side by side and writes \
            a page with all; of results with --runs medians, and whether they differ from A by more than chance. \
            Exits with 0, or with 2 when one of them cannot be read.
            """)

    @Argument(help: ArgumentHelp("A folder of results.", valueName: "a"), completion: .directory) var first: String
    @Argument(help: ArgumentHelp("Another.", valueName: "b"), completion: .directory) var second: String
    @Argument(help: ArgumentHelp("Others.", valueName: "more"), completion: .directory) var more: [String] = []
    @Option(help: ArgumentHelp("The page.", valueName: "file"), completion: .file) var output = "comparison.html"

    func run() throws {
        do throws(ExperimentError) {
            let names = [first, second] + more
            let results = try names.map(ResultFiles.read)
            try writeFile(output, HTMLReport.comparison(results))
            for line in ExperimentTable.comparison(results, names: names) { printLine(line) }
            printLine("")
            printLine("report: \(output)")
        } catch {
            throw failUsage(error)
        }
    }
}
