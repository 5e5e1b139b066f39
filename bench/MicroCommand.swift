import Arguments
import Load

/// `hearsay-bench micro`: single steps of the node, without sockets.
struct MicroCommand: LongRunningCommand {
    static let configuration = CommandConfiguration(
        commandName: "micro",
        abstract: "Measure the thread CPU time of individual request-handling steps, in this process.")

    @Argument(help: "The steps to measure. Default: all.") var parts: [MicroBenchmark] = []
    @Option(help: "Rounds; the fastest and the median are shown.") var rounds = 51
    @Option(help: "Topics per body, or brokers per table.") var size = 1_000
    @Option(help: "Write all figures to this file as JSON.", completion: .file) var json: String?

    func run() throws {
        try exiting {
            try TextFile.prepare(json)
            guard rounds > 0, (1...Fleet.topicLimit).contains(size) else {
                throw LoadError(.usage, "out of range: --rounds \(rounds) --size \(size)")
            }
            var report = Report(of: nil)
            printText(softwareVersion)
            for part in parts.isEmpty ? MicroBenchmark.allCases : parts {
                Activity.begin(part.rawValue)
                var figure = part.run(size: size, rounds: rounds)
                figure.probes = nil
                printText(figure.line)
                report.figures.append(figure)
            }
            if let json { try report.write(json) }
        }
    }
}

extension MicroBenchmark: ExpressibleByArgument {}
