import Arguments
import Basics
import ClusterView
import Glibc
import NodeReport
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
        /// After `--wait`: the topics whose old route a proxy still has, and why some clients are unknown.
        var keptByProxy: [String]?, notes: [String]?
        /// The nodes of the cluster that the change was not sent to; nil for none.
        var leftOut: [String]?
    }

    private let admin: AdminOptions
    private let target: ClusterTarget
    /// Nil without `--wait`.
    private let pollPeriod: Duration?
    private var written: DrainMark?
    private let readings: [NodeReading]
    private let before: [NodeAnswer<NodeDrain>]
    private var report: Report
    /// Whether the drain leaves the broker writable for some topics.
    private var staysWritable = false

    /// Ends with exit status 2 if no node knows the broker, remembers it or has a mark of it.
    init(broker: String, admin: AdminOptions, pollPeriod: Duration?) throws {
        guard !broker.isEmpty, broker.utf8.count <= 1_024 else {
            throw failUsage("a broker name must have 1 to 1024 bytes")
        }
        (self.admin, self.pollPeriod) = (admin, pollPeriod)
        target = try admin.target(willWiden: pollPeriod != nil && !admin.nodes.allNodes)
        report = Report(broker: broker, leftOut: target.leftOut.isEmpty ? nil : target.leftOut.map(\.name))
        readings = try target.readings()
        before = try target.ask(RemotingCommand(request: RequestCode.getDrain, fields: ["brokerName": broker]))
        if marks.isEmpty, !before.contains(where: { $0.content?.isKnown == true || $0.content?.isRemembered == true }) {
            try target.checkKnown(broker, as: .broker)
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
        let answers: [NodeAnswer<NodeDrain>] = try target.ask(ask("mark", mark.value))
        let nodes = answers.compactMap(\.content)
        let spreads = answers.indices.contains { answers[$0].content != nil && replicatesMarks($0) }
        report.nodes = answers.indices.filter { answers[$0].problem != nil }.map {
            unable(answers[$0], at: $0, gossipSpreads: spreads)
        }
        guard !nodes.isEmpty else { return }
        let effect = DrainEffect(nodes, system: SystemTopics(of: ClusterModel(cluster: "", readings: readings)))
        report.effect = effect
        staysWritable = effect.isLastWritable && !mark.isForced
        guard nodes.contains(where: \.isKnown) else {
            let outage =
                mark.isForced
                ? "Its topics no longer count as an outage." : "Only --force ends an outage of its topics."
            return say("\(report.broker) is not in the routes, and will be drained when it returns. \(outage)")
        }
        for line in effect.lines(broker: report.broker, isForced: mark.isForced) { say(line) }
    }

    /// Sets or deletes the mark at every node.
    mutating func write(_ mark: DrainMark?) throws {
        var request = RemotingCommand(
            request: mark == nil ? RequestCode.deleteKVConfig : RequestCode.putKVConfig,
            fields: ["namespace": DrainMark.namespace, "key": report.broker])
        (request["value"], written) = (mark?.value, mark)
        // A NameServer that cannot drain would store the mark and ignore it.
        let able = before.indices.filter { before[$0].content != nil }
        let answers = Dictionary(uniqueKeysWithValues: zip(able, try target.answers([request], at: able).map { $0[0] }))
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
        ClusterChange.drains.isReplicated(inMode: readings[node].gossip?.mode)
    }

    private var isReplicated: Bool { readings.indices.contains(where: replicatesMarks) }

    /// The result for a node that cannot take the change now.
    private func unable(_ node: NodeAnswer<NodeDrain>, at index: Int, gossipSpreads: Bool) -> Report.Node {
        let isDown = !node.isAnswered && !readings[index].isUp && !readings[index].isRefusing
        return .init(node: node.node, result: gossipSpreads && isDown ? "byGossip" : "failed", remark: node.problem)
    }

    /// Prints what each node did, and waits for clients if all went well.
    mutating func finish() throws {
        let sources = readings.indices.filter(replicatesMarks).map { target.nodes[$0] }
        let unreached = try target.unreached(by: .drains, from: sources)
        for node in report.nodes where !admin.json {
            switch node.result {
            case "done": say("\(node.node): done\(target.extent(unreached: unreached))")
            case "byGossip": say("\(node.node): down; it will receive the change from its peers when it is back")
            default: printError(printable("\(node.node): not done: \(node.remark ?? "no reason given")"))
            }
        }
        var isDone = !report.nodes.contains { $0.result == "failed" }
        if isDone, !unreached.isEmpty {
            target.reportUnreached(unreached)
            isDone = false
        }
        if let pollPeriod, isDone { isDone = try waitForClients(pollPeriod) }
        if admin.json { printJSON(report) }
        if !isDone { throw ExitCode(1) }
    }

    private mutating func waitForClients(_ pollPeriod: Duration) throws -> Bool {
        func fail(_ reason: String) -> Bool {
            let advice = target.options.allNodes ? "run hearsay status" : "repeat the command with --all-nodes"
            printError(printable("hearsay: clients may still get the old routes: \(reason); \(advice)"))
            return false
        }
        let (whole, start) = (try target.widened(), ContinuousClock.now)
        // Without replication, a node that is down would come back with the old routes.
        let down = isReplicated ? [] : whole.nodes.filter { $0.failure != nil }
        let unreached = down.map(\.name)
        guard unreached.isEmpty else { return fail("the change has not reached \(enumeration(shortened(unreached)))") }
        var wait = DrainWait(
            mark: written?.value, isReplicated: isReplicated, pollPeriod: pollPeriod, leftOut: whole.notes)
        var shown = ""
        while true {
            let answers: [NodeAnswer<NodeDrain>] = try whole.ask {
                var request = ask("sinceUptime", "\(wait.sinceUptime(at: $0.name))")
                request["callersOnly"] = "true"
                return request
            }
            switch wait.take(answers, ownNames: whole.nodes.map(\.introduction?.node), at: .now - start) {
            case .failed(let reason): return fail(reason)
            case .waiting(let line):
                if line != shown { say(line) }
                shown = line
                usleep(500_000)
            case .finished:
                (report.fetched, report.keptByProxy, report.notes) = (wait.fetched, wait.keptByProxy, wait.gaps)
                wait.lines.forEach(say)
                if staysWritable {
                    say("Producers still send to \(report.broker) where it is the last writable broker.")
                }
                if report.effect != nil { say("Retries, delayed messages and sends to named queues still arrive.") }
                return true
            }
        }
    }
}
