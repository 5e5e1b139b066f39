import Arguments
import Glibc
import TerminalText

/// `hearsay-bench`: figures of a NameServer that anyone can repeat.
@main
struct HearsayBench: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "hearsay-bench",
        abstract: "Benchmark a Hearsay node, or any running RocketMQ NameServer.",
        discussion: "Without a subcommand it runs the quick set of `run` on a Hearsay node, which takes two minutes.",
        subcommands: [
            CapacityCommand.self, RunCommand.self, SweepCommand.self, PairCommand.self, CompareCommand.self,
            PlotCommand.self,
            LimitsCommand.self, MicroCommand.self, GossipCommand.self, SoakCommand.self,
        ], defaultSubcommand: RunCommand.self)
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

func writeLine(_ descriptor: Int32, _ line: String) {
    let bytes = Array((line + "\n").utf8)
    bytes.withUnsafeBytes { _ = write(descriptor, $0.baseAddress, $0.count) }
}
