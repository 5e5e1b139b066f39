import Arguments
import Basics
import ClusterView
import Remoting
import RemotingTransport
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

    /// Sends the request to every node at once and prints what each answered; `values` reads what an answer tells.
    ///
    /// Throws exit status 1 when a node did not do it, or when a change will not reach a node that is left out.
    func send(
        _ request: RemotingCommand, to target: ClusterTarget,
        values: (RemotingCommand) throws -> [String: String]? = { _ in nil }
    ) throws {
        let outcomes = zip(target.nodes, try target.answers(request)).map { node, answer -> Outcome in
            switch answer {
            case .failure(let error): return Outcome(node: node.name, remark: error.description)
            case .success(let answer):
                var outcome = Outcome(node: node.name, code: answer.code, remark: answer.remark)
                guard outcome.isDone else { return outcome }
                do {
                    outcome.values = try values(answer)
                } catch {
                    outcome.code = nil
                    outcome.remark = "its answer cannot be read: \(error)"
                }
                return outcome
            }
        }
        try report(outcomes, of: ClusterChange([request]), target)
    }

    /// Sends many requests to every node, and prints how many each has done and why it did not do the others.
    func send(_ requests: [RemotingCommand], to target: ClusterTarget, counting noun: String) throws {
        let outcomes = zip(target.nodes, try target.answers(requests)).map { node, answers in
            let done = answers.count { (try? $0.get())?.code == ResponseCode.success }
            let count = "\(done) of \(requests.count) \(noun)"
            switch answers.first(where: { (try? $0.get())?.code != ResponseCode.success }) {
            case nil: return Outcome(node: node.name, code: ResponseCode.success, remark: count)
            case .failure(let error)?: return Outcome(node: node.name, remark: "\(error); done: \(count)")
            case .success(let answer)?:
                return Outcome(
                    node: node.name, code: answer.code, remark: "\(answer.remark ?? "refused"); done: \(count)")
            }
        }
        try report(outcomes, of: ClusterChange(requests), target)
    }

    /// Ends with exit status 1 if any node has a reason against a change, and prints the reasons.
    ///
    /// - Parameter refusals: in the order of the nodes, with the response code if there is one.
    func checkNoneRefuses(_ refusals: [(code: Int32?, reason: String)?], _ target: ClusterTarget) throws {
        guard refusals.contains(where: { $0 != nil }) else { return }
        let outcomes = zip(target.nodes, refusals).map { node, refusal in
            Outcome(
                node: node.name, code: refusal?.code, remark: refusal?.reason ?? "not sent, because of another node")
        }
        try report(outcomes, of: nil, target)
    }

    /// - Parameter change: nil if the requests only read.
    private func report(_ outcomes: [Outcome], of change: ClusterChange?, _ target: ClusterTarget) throws {
        var outcomes = outcomes
        let leftOut = target.leftOut.map(\.name)
        for index in outcomes.indices where !leftOut.isEmpty { outcomes[index].leftOut = leftOut }
        let sources = zip(target.nodes, outcomes).filter { $1.isDone && change?.isReplicated(by: $0) == true }.map(\.0)
        let unreached = try change.map { try target.unreached(by: $0, from: sources) } ?? leftOut
        let extent = target.extent(unreached: unreached)
        if json { printJSON(outcomes) } else { for outcome in outcomes { print(outcome, extent: extent) } }
        guard outcomes.allSatisfy(\.isDone) else { throw ExitCode(1) }
        guard change != nil else { return try target.checkCoverage() }
        guard unreached.isEmpty else {
            target.reportUnreached(unreached)
            throw ExitCode(1)
        }
    }

    private func print(_ outcome: Outcome, extent: String) {
        switch (outcome.isDone, outcome.values) {
        case (false, _):
            let code = outcome.code.map { " (code \($0))" } ?? ""
            printError(printable("\(outcome.node): not done\(code): \(outcome.remark ?? "no reason given")"))
        case (true, nil):
            printLine(printable("\(outcome.node): done\(extent)\(outcome.remark.map { "; \($0)" } ?? "")"))
        case (true, let values?):
            if values.isEmpty { printLine("\(outcome.node): nothing") }
            for (key, value) in values.sorted(by: { $0.key < $1.key }) {
                printLine(printable("\(outcome.node): \(key)=\(value)"))
            }
        }
    }
}
