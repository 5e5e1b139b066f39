import Arguments
import Load
import TerminalText

/// `hearsay-bench`: figures of a NameServer that anyone can repeat.
@main
struct HearsayBench: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "hearsay-bench",
        abstract: "Benchmark a Hearsay node, or any running RocketMQ NameServer.",
        discussion: "Without a subcommand it runs the quick set of `run` on a Hearsay node, which takes two minutes.",
        version: softwareVersion,
        groupedSubcommands: [
            CommandGroup(
                name: "Measure a NameServer",
                subcommands: [
                    CapacityCommand.self, RunCommand.self, SweepCommand.self, PairCommand.self, CompareCommand.self,
                    PlotCommand.self,
                ]),
            CommandGroup(
                name: "Check Hearsay's own performance goals",
                subcommands: [LimitsCommand.self, MicroCommand.self, GossipCommand.self, SoakCommand.self]),
        ], defaultSubcommand: RunCommand.self)
}

extension Report {
    /// The empty results of this command line. The server is asked for its version.
    init(of server: ServerUnderTest?) {
        self.init(server: server?.readLabel() ?? "", command: programWords)
        (version, serverVersion) = (softwareVersion, server?.readVersion())
        serverCPUQuota = server?.cpuQuota
        if let remarks = server?.processRemarks, !remarks.isEmpty { processRemarks = remarks }
    }

    /// The empty results of a command that starts nodes of this program by itself.
    init(ofNodesOf program: Program) throws(LoadError) {
        let node = try ServerUnderTest.node(program)
        defer { node.stop() }
        self.init(of: node)
    }
}

/// Throws if a result file records wrong responses.
func checkAnswers(in reports: [Report], files: [String]) throws(LoadError) {
    guard let index = reports.firstIndex(where: \.hasWrongAnswers) else { return }
    throw LoadError(.wrongAnswer, "\(files[index]) records wrong or missing responses")
}

/// One decimal.
func tenths(_ value: Double) -> String {
    let scaled = Int((value * 10).rounded())
    return "\(scaled / 10).\(abs(scaled % 10))"
}

func printLine(_ line: String) { writeLine(1, line) }

/// The width that tables and text fit.
let outputWidth = 100

/// Prints text for people. Long lines are wrapped, and continue with a deeper indentation.
func printText(_ text: String) {
    for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
        let indent = line.prefix { $0 == " " }.count + 2
        for part in wrapped(String(line), to: outputWidth, indent: indent) { printLine(part) }
    }
}

/// Prints figures, each with whether its brokers answered probes.
func printFigures(_ figures: [LimitFigure]) {
    for (index, figure) in figures.enumerated() {
        // Consecutive figures share one heading.
        if let probes = figure.probes, index == 0 || probes != figures[index - 1].probes {
            printText("for the following figures, " + probes.text)
        }
        printText(figure.line)
    }
}

func writeLine(_ descriptor: Int32, _ line: String) {
    Progress.interrupt(with: line + "\n", to: descriptor)
}
