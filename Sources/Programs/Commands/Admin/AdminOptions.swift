import Arguments
import Basics
import ClusterView
import Remoting
import TerminalText

/// Which nodes an administrative command goes to, and how it says what they answered.
struct AdminOptions: ParsableArguments {
    @OptionGroup var nodes: TargetOptions
    @Option(help: "How long to wait for a node.") var timeout = TimeArgument(.seconds(3))
    @Flag(help: "Print JSON.") var json = false

    func target(willWiden: Bool = false) throws -> ClusterTarget {
        try ClusterTarget(nodes, timeout: timeout, willWiden: willWiden)
    }

    /// What one node answered.
    private struct Outcome: Encodable {
        var node: String
        var code: Int32?
        /// Why it was not done, or what is to be known besides.
        var remark: String?
        var values: [String: String]?
        /// The nodes of the cluster that did not get the request; nil for none.
        var leftOut: [String]?

        var isDone: Bool { code == ResponseCode.success }
    }

    /// Asks every node for some values, and prints what each has answered.
    func read(
        _ request: RemotingCommand, at target: ClusterTarget, values: (RemotingCommand) throws -> [String: String]?
    ) throws {
        let leftOut = target.leftOut.isEmpty ? nil : target.leftOut.map(\.name)
        let outcomes = zip(target.nodes, try target.answers(request)).map { node, result in
            var outcome = Outcome(node: node.name, code: result.code, remark: result.reason, leftOut: leftOut)
            guard case .success(let answer) = result, outcome.isDone else { return outcome }
            do {
                (outcome.values, outcome.remark) = (try values(answer) ?? [:], answer.remark)
            } catch {
                (outcome.code, outcome.remark) = (nil, "its answer cannot be read: \(error)")
            }
            return outcome
        }
        if json { printJSON(outcomes) } else { outcomes.forEach(print) }
        try target.exit(with: Conclusion(.task, covered: outcomes.count(where: \.isDone), of: outcomes.count))
    }

    private func print(_ outcome: Outcome) {
        guard let values = outcome.values else {
            let code = outcome.code.map { " (code \($0))" } ?? ""
            return printError(printable("\(outcome.node): not done\(code): \(outcome.remark ?? "no reason given")"))
        }
        if values.isEmpty { printLine("\(outcome.node): nothing") }
        for (key, value) in values.sorted(by: { $0.key < $1.key }) {
            printLine(printable("\(outcome.node): \(key)=\(value)"))
        }
    }
}
