import Arguments
import Commands
import Experiments

/// `hearsay experiment compare`: results, or the arms of one result, side by side.
struct ExperimentCompareCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "compare",
        abstract: "Compare the arms of one result, or several results.",
        discussion: """
            Arguments are directories that 'experiment run' wrote. With one directory, each arm is compared with the first \
            arm. With several, each result is compared with the first result, arm by arm. A difference is the mean over runs with \
            the same seed, or the difference of the means if the seeds differ. With at least 5 runs on each side, it comes with \
            its 95 % confidence interval. Exits with 0, or with 2 if a result cannot be read.

              hearsay experiment compare experiment-results/one-way-cut --arms off,protect
              hearsay experiment compare before/one-way-cut after/one-way-cut
            """)

    @Argument(help: ArgumentHelp("A result directory.", valueName: "a"), completion: .directory) var first: String
    @Argument(help: ArgumentHelp("A result to compare with it.", valueName: "b"), completion: .directory)
    var second: String?
    @Argument(help: ArgumentHelp("Further results.", valueName: "more"), completion: .directory) var more: [String] = []
    @Option(parsing: .list, help: "Compare only these arms, separated by commas. Default: all.") var arms: String?
    @Option(help: ArgumentHelp("The HTML report to write.", valueName: "file"), completion: .file)
    var output = ExperimentCompareCommand.defaultOutput
    @Flag(help: "Print JSON, one object per figure and arm.") var json = false

    private static let defaultOutput = "comparison.html"

    func validate() throws { _ = try armsListed(in: arms) }

    func run() throws {
        let chosen = try armsListed(in: arms)
        do throws(ExperimentError) {
            let names = [first] + (second.map { [$0] } ?? []) + more
            let results = try names.map(ResultFiles.read)
            for (name, result) in zip(names, results) {
                let present = result.arms.map(\.arm)
                guard let absent = chosen?.first(where: { !present.contains($0) }) else { continue }
                let list = present.map(\.rawValue).joined(separator: ", ")
                throw ExperimentError("\(name) has no arm \(absent.rawValue); its arms are \(list)")
            }
            if second == nil { try compare(chosen, of: results[0]) } else { try compare(results, names, chosen) }
            if !json { printLine("report: \(output)") }
        } catch {
            throw failUsage(error)
        }
    }

    private func save(_ page: String) throws(ExperimentError) {
        guard output == Self.defaultOutput else { return try writeFile(output, page) }
        try publish([(output, page)], in: ".", isQuiet: json)
    }

    private func compare(_ chosen: [Arm]?, of result: ExperimentResult) throws(ExperimentError) {
        let arms = chosen ?? result.arms.map(\.arm)
        guard arms.count > 1 else { throw ExperimentError("a comparison needs two arms or two result directories") }
        try save(HTMLReport.comparison(of: arms, in: result))
        for arm in arms.dropFirst() { show(ResultComparison(arms[0], arm, of: result), showsArms: false) }
        if !json { printLine(result.realism) }
    }

    private func compare(_ all: [ExperimentResult], _ names: [String], _ chosen: [Arm]?) throws(ExperimentError) {
        var results = all
        if let chosen {
            for index in results.indices {
                results[index].arms.removeAll { !chosen.contains($0.arm) }
            }
        }
        try save(HTMLReport.comparison(results))
        for index in results.indices.dropFirst() {
            show(ResultComparison(results[0], results[index], names: (names[0], names[index])), showsArms: true)
        }
    }

    private func show(_ comparison: ResultComparison, showsArms: Bool) {
        if json {
            for row in comparison.rows { printJSON(ComparedFigure(row, of: comparison)) }
        } else {
            for line in ExperimentTable.lines(comparison, showsArms: showsArms) + [""] { printLine(line) }
        }
    }
}

/// A row of a comparison as JSON. What the row lacks is left out.
private struct ComparedFigure: Encodable {
    var figure: Figure
    var arm: String
    /// The names of the two arms or directories.
    var baseline: String, side: String
    var baselineMedian: Double?, median: Double?
    /// With the bounds of its interval.
    var difference: Double?, low: Double?, high: Double?
    var paired: Bool?, differs: Bool?
    var distortion: String?
    /// Only if true: the run ended first, and the true median is higher.
    var baselineMedianIsLowerBound: Bool?, medianIsLowerBound: Bool?

    init(_ row: ResultComparison.Row, of comparison: ResultComparison) {
        (figure, arm, baseline, side) = (row.figure, row.arm.rawValue, comparison.firstName, comparison.secondName)
        (baselineMedian, median, distortion) = (row.first, row.second, row.distortion)
        (difference, paired, differs) = (row.difference?.size, row.difference?.isPaired, row.differs)
        baselineMedianIsLowerBound = row.firstIsLowerBound ? true : nil
        medianIsLowerBound = row.secondIsLowerBound ? true : nil
        (low, high) = (row.difference?.interval?.lowerBound, row.difference?.interval?.upperBound)
    }
}
