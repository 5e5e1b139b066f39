import Arguments
import Load

/// `hearsay-bench plot`: pictures of results.
struct PlotCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "plot", abstract: "Draw results as SVG: latency by percentile, throughput, and other figures.",
        discussion: """
            Each file is one line in each chart, and workloads with the same name share a chart. Lines differ in \
            color, dashes and markers, so that they can be distinguished in print. A run at a fixed --rate has no throughput. The exit status is 1 if a file \
            records wrong responses. Each rate of a sweep has its own latency chart. All earlier charts of this command \
            move to earlier/N.
            """)

    @Argument(help: "Result files, as --json writes them.", completion: .file) var files: [String]
    @Option(name: [.customShort("o"), .long], help: "The output directory.", completion: .directory)
    var output = "."

    func run() throws {
        try exiting {
            guard !files.isEmpty, files.count <= Plot.seriesLimit else {
                throw LoadError(.usage, "expected 1 to \(Plot.seriesLimit) files, not \(files.count)")
            }
            var reports: [Report] = []
            for file in files {
                let report = try Report.read(file)
                if report.measurements.isEmpty, report.figures.isEmpty {
                    throw LoadError(.usage, "no measurements in \(file)")
                }
                reports.append(report)
            }
            let short = files.map { $0.split(separator: "/").last.map(String.init) ?? $0 }
            let names = Set(short).count == short.count ? short : files
            let pictures = Plot.pictures(
                reports, names: names.map { $0.hasSuffix(".json") ? String($0.dropLast(5)) : $0 })
            let charts = pictures.map { ("\($0.name).svg", $0.svg) }
            if let earlier = try TextFile.publish(charts, in: output, isEarlier: Plot.isOwn) {
                printLine("the earlier charts are now in \(earlier)")
            }
            for picture in pictures { printLine("\(output)/\(picture.name).svg") }
            let hasWorkloads = reports.contains { !$0.measurements.isEmpty }
            printLine(
                "not drawn: \(hasWorkloads ? "the workloads' CPU time and memory, and " : "")the notes in the files")
            try checkAnswers(in: reports, files: files)
        }
    }
}
