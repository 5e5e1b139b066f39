import Arguments
import Basics
import ClusterView
import Glibc
import Remoting
import TerminalText

/// The steps of `drain` and `undrain`: look at the nodes, write the mark at each, and wait for clients.
struct DrainChange {
    private struct Report: Encodable {
        struct Node: Encodable {
            var node: String
            /// `done`, `byGossip` or `failed`.
            var result: String
            var remark: String?
        }

        var broker: String
        var effect: DrainEffect?
        var nodes: [Node] = []
        /// After `--wait`: the pairs of connection and topic that have the new route.
        var fetched: Int?
    }

    private let admin: AdminOptions
    private let readings: [NodeReading]
    private let before: [NodeAnswer<NodeDrain>]
    private var report: Report
    /// Whether the drain leaves the broker writable for some topics.
    private var staysWritable = false

    /// Ends with exit status 2 if no node knows the broker or has a mark of it.
    init(broker: String, admin: AdminOptions) throws {
        guard !broker.isEmpty, broker.utf8.count <= 1_024 else {
            throw failUsage("a broker name must have 1 to 1024 bytes")
        }
        self.admin = admin
        report = Report(broker: broker)
        readings = try admin.readings()
        before = try admin.ask(RemotingCommand(request: RequestCode.getDrain, fields: ["brokerName": broker]))
        if marks.isEmpty, !before.contains(where: { $0.content?.isKnown == true }) {
            try admin.checkKnown(broker, as: .broker)
        }
    }

    /// The marks that the nodes have now.
    var marks: [DrainMark] { before.compactMap { $0.content?.mark.map(DrainMark.init(value:)) } }

    private func ask(_ field: String, _ value: String) -> RemotingCommand {
        var request = RemotingCommand(request: RequestCode.getDrain, fields: ["brokerName": report.broker])
        request[field] = value
        return request
    }

    func say(_ line: String) { if !admin.json { printLine(printable(line)) } }

    /// Shows what the mark would do.
    mutating func preview(_ mark: DrainMark) throws {
        let answers: [NodeAnswer<NodeDrain>] = try admin.ask(ask("mark", mark.value))
        let nodes = answers.compactMap(\.content)
        let spreads = answers.indices.contains { answers[$0].content != nil && replicatesMarks($0) }
        report.nodes = answers.indices.filter { answers[$0].problem != nil }.map {
            unable(answers[$0], at: $0, gossipSpreads: spreads)
        }
        guard !nodes.isEmpty else { return }
        let effect = DrainEffect(nodes, system: SystemTopics(of: ClusterModel(cluster: "", readings: readings)))
        report.effect = effect
        staysWritable = effect.isLastWritable && !mark.isForced
        for line in effect.lines(broker: report.broker, isForced: mark.isForced) { say(line) }
    }

    /// Sets or deletes the mark at every node.
    mutating func write(_ mark: DrainMark?) throws {
        var request = RemotingCommand(
            request: mark == nil ? RequestCode.deleteKVConfig : RequestCode.putKVConfig,
            fields: ["namespace": DrainMark.namespace, "key": report.broker])
        request["value"] = mark?.value
        // A NameServer that cannot drain would store the mark and ignore it.
        let able = before.indices.filter { before[$0].content != nil }
        let answers = Dictionary(uniqueKeysWithValues: zip(able, try admin.answers([request], at: able).map { $0[0] }))
        let spreads = able.contains { index in
            (try? answers[index]?.get())?.code == ResponseCode.success && replicatesMarks(index)
        }
        report.nodes = before.enumerated().map { index, node in
            switch answers[index] {
            case .success(let answer)? where answer.code == ResponseCode.success:
                return .init(node: node.node, result: "done")
            case .success(let answer)?:
                return .init(node: node.node, result: "failed", remark: answer.remark ?? "code \(answer.code)")
            case .failure(let error)?: return .init(node: node.node, result: "failed", remark: "\(error)")
            case nil: return unable(node, at: index, gossipSpreads: spreads)
            }
        }
    }

    private func replicatesMarks(_ node: Int) -> Bool {
        ["protect", "replicate"].contains(readings[node].gossip?.mode)
    }

    /// The result for a node that cannot take the change now.
    private func unable(_ node: NodeAnswer<NodeDrain>, at index: Int, gossipSpreads: Bool) -> Report.Node {
        let isDown = !node.isAnswered && !readings[index].isUp
        return .init(node: node.node, result: gossipSpreads && isDown ? "byGossip" : "failed", remark: node.problem)
    }

    /// Prints what each node did, and waits for clients if all went well.
    mutating func finish(waits: Bool) throws {
        for node in report.nodes where !admin.json {
            switch node.result {
            case "done": say("\(node.node): done")
            case "byGossip": say("\(node.node): down; it will receive the change from its peers when it is back")
            default: printError(printable("\(node.node): not done: \(node.remark ?? "no reason given")"))
            }
        }
        var isDone = !report.nodes.contains { $0.result == "failed" }
        if waits, isDone { isDone = try waitForClients() }
        if admin.json { printJSON(report) }
        if !isDone { throw ExitCode(1) }
    }

    /// Ends within two minutes, because a node no longer counts a client that has not polled for so long.
    private mutating func waitForClients() throws -> Bool {
        let nodes = report.nodes.indices.filter { report.nodes[$0].result == "done" }
        var since: [Int: Int64] = [:]
        var shown = ""
        while true {
            var states: [NodeDrain] = []
            for index in nodes {
                let request = ask("sinceUptime", "\(since[index] ?? .max)")
                let answer: NodeAnswer<NodeDrain> = try admin.ask(request, at: [index])[0]
                guard let state = answer.content, state.isFull != true, state.uptimeMillis >= since[index] ?? 0 else {
                    let reason = answer.problem ?? "it has restarted, or has reached its limit of remembered lookups"
                    printError(
                        printable("\(answer.node): cannot determine which clients have the new routes: \(reason)"))
                    return false
                }
                since[index] = since[index] ?? state.uptimeMillis + 1
                states.append(state)
            }
            let (polling, stale) = (states.compactMap(\.polling).reduce(0, +), states.compactMap(\.stale).reduce(0, +))
            if stale == 0 {
                report.fetched = polling
                say(
                    polling == 0
                        ? "No known client polls this broker's topics."
                        : "Every known client has fetched the new routes (\(polling) in all).")
                if staysWritable {
                    say("Producers still send to \(report.broker) where it is the last writable broker.")
                }
                if report.effect != nil { say("Retries, delayed messages and sends to named queues still arrive.") }
                return true
            }
            let example = states.lazy.compactMap(\.staleExample).first.map { "; waiting for \($0)" } ?? ""
            let line = "\(polling - stale) of \(polling) routes fetched\(example)"
            if line != shown { say(line) }
            shown = line
            usleep(500_000)
        }
    }
}
