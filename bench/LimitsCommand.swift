import Arguments
import Load

/// `hearsay-bench limits`: our node beside what this machine can do at most.
struct LimitsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "limits",
        abstract: "Measure a Hearsay node against minimal C servers and the project's performance goals.",
        discussion: """
            Starts a node and the C server, runs them alternately, and shows the median of the pairwise ratios. Goals \
            use CPU time ratios, which do not depend on the load generator's speed. The exit status is 1 if a goal is \
            missed, or a response was wrong.
            """)

    @Argument(help: "What to measure. Default: everything.") var parts: [Limits.Part] = []
    @OptionGroup var gossip: GossipOption
    @OptionGroup var programs: Programs
    @Option(help: "Number of alternating pairs of runs.") var rounds = 7
    @Option(help: "Seconds per run.") var seconds = 1.0
    @Option(help: "Scale factor for the brokers and topics of the large measurements.") var scale = 1.0
    @Option(help: "Write all figures to this file as JSON.", completion: .file) var json: String?

    func run() throws {
        try exiting {
            try TextFile.prepare(json)
            var limits = Limits(node: try programs.node, limitServer: try programs.limitServer)
            limits.pinning = try programs.pinning
            limits.gossip = try gossip.mode
            limits.rounds = rounds
            limits.length = .seconds(seconds)
            limits.scale = scale
            guard rounds > 0, seconds > 0, scale > 0, scale <= 1 else {
                throw LoadError(.usage, "out of range: --rounds \(rounds) --seconds \(seconds) --scale \(scale)")
            }
            var report = try Report(ofNodesOf: limits.node)
            printText(report.versions)
            printLine("load average \(MachineFacts.loadAverage); \(rounds) rounds of \(tenths(seconds)) s")
            for part in parts.isEmpty ? Limits.Part.allCases : parts {
                Activity.begin(part.rawValue)
                let measured = try limits.measure(part)
                report.figures += measured
                printFigures(measured)
                if let json { try report.write(json) }
            }
            if report.hasWrongAnswers || report.figures.contains(where: { $0.isReached == false }) { throw ExitCode(1) }
        }
    }
}

extension Limits.Part: ExpressibleByArgument {}
