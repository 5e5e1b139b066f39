import Basics
import ClusterView
import Glibc
import NodeReport
import Remoting
import TerminalText

/// Sets or deletes a broker's drain mark, and waits for clients if that is wanted.
struct DrainChange: Change {
    private struct Details: Encodable {
        var broker: String
        var effect: DrainEffect?
        /// After `--wait`: the pairs of connection and topic that have the new route.
        var fetched: Int?
        /// After `--wait`: the topics whose old route a proxy still has, and why some clients are unknown.
        var keptByProxy: [String]?, notes: [String]?
    }

    private var report: Details
    /// Nil for `undrain`.
    private var mark: DrainMark?
    /// Nil without `--wait`.
    private let pollPeriod: Duration?
    /// Whether gossip copies drains between some of the nodes.
    private var isReplicated = false

    var details: (any Encodable)? { report }

    /// Ends with exit status 2 for a name that no broker can have.
    init(broker: String, mark: DrainMark?, pollPeriod: Duration?) throws {
        guard !broker.isEmpty, broker.utf8.count <= 1_024 else {
            throw failUsage("a broker name must have 1 to 1024 bytes")
        }
        (report, self.mark, self.pollPeriod) = (Details(broker: broker), mark, pollPeriod)
    }

    private func ask(_ field: String, _ value: String) -> RemotingCommand {
        var request = RemotingCommand(request: RequestCode.getDrain, fields: ["brokerName": report.broker])
        request[field] = value
        return request
    }

    mutating func plan(at target: ClusterTarget) throws -> ChangePlan {
        let (broker, readings) = (report.broker, try target.readings())
        let before: [NodeAnswer<NodeDrain>] = try target.ask(ask("callersOnly", "true"))
        let nodes = before.compactMap(\.content)
        if !nodes.contains(where: { $0.mark != nil || $0.isKnown || $0.isRemembered == true }) {
            try target.checkKnown(broker, as: .broker)
        }
        isReplicated = target.nodes.contains(where: ClusterChange.drains.isReplicated)
        var plan = ChangePlan()
        // That includes Apache's NameServer, which would store the mark and ignore it.
        for (index, node) in before.enumerated() {
            let isDown = !node.isAnswered && !readings[index].isUp && !readings[index].isRefusing
            plan.obstacles[index] = node.problem.map { .init(reason: $0, isDown: isDown) }
        }
        // A repeated drain keeps its time, and so its place among the drained brokers of a topic.
        if let earlier = nodes.compactMap(\.mark).map({ DrainMark(value: $0).since }).min() { mark?.since = earlier }
        if let mark { plan.lines = try preview(mark, readings, target) }

        var request = RemotingCommand(
            request: mark == nil ? RequestCode.deleteKVConfig : RequestCode.putKVConfig,
            fields: ["namespace": DrainMark.namespace, "key": broker])
        request["value"] = mark?.value
        let isDone = nodes.allSatisfy { $0.mark == mark?.value }
        plan.writes = [
            .init(action: mark == nil ? .undrain : .drain, subject: broker, request: request, isDone: isDone)
        ]
        return plan
    }

    /// Describes what the mark would do.
    private mutating func preview(_ mark: DrainMark, _ readings: [NodeReading], _ target: ClusterTarget) throws
        -> [String]
    {
        let nodes: [NodeDrain] = try target.ask(ask("mark", mark.value)).compactMap(\.content)
        if nodes.isEmpty { return [] }
        let effect = DrainEffect(nodes, system: SystemTopics(of: ClusterModel(cluster: "", readings: readings)))
        report.effect = effect
        if nodes.contains(where: \.isKnown) { return effect.lines(broker: report.broker, isForced: mark.isForced) }
        let outage =
            mark.isForced ? "Its topics no longer count as an outage." : "Only --force ends an outage of its topics."
        return ["\(report.broker) is not in the routes, and will be drained when it returns. \(outage)"]
    }

    mutating func verify(at target: ClusterTarget, output: (String) -> Void) throws -> String? {
        guard let pollPeriod else { return nil }
        return try waitForClients(pollPeriod, target, output).map {
            "clients may still get the old routes: \($0); \(target.advice)"
        }
    }

    /// Returns why it has failed.
    private mutating func waitForClients(_ pollPeriod: Duration, _ target: ClusterTarget, _ output: (String) -> Void)
        throws -> String?
    {
        let (whole, start) = (try target.widened(), ContinuousClock.now)
        // Without replication, a node that is down would come back with the old routes.
        let unreached = isReplicated ? [] : whole.nodes.filter { $0.failure != nil }.map(\.name)
        guard unreached.isEmpty else { return "the change has not reached \(enumeration(shortened(unreached)))" }
        var wait = DrainWait(
            mark: mark?.value, isReplicated: isReplicated, pollPeriod: pollPeriod, leftOut: whole.notes)
        var shown = ""
        while true {
            let answers: [NodeAnswer<NodeDrain>] = try whole.ask {
                var request = ask("sinceUptime", "\(wait.sinceUptime(at: $0.name))")
                request["callersOnly"] = "true"
                return request
            }
            switch wait.take(answers, ownNames: whole.nodes.map(\.introduction?.node), at: .now - start) {
            case .failed(let reason): return reason
            case .waiting(let line):
                if line != shown { output(line) }
                shown = line
                usleep(500_000)
            case .finished:
                (report.fetched, report.keptByProxy, report.notes) = (wait.fetched, wait.keptByProxy, wait.gaps)
                wait.lines.forEach(output)
                if report.effect?.isLastWritable == true, mark?.isForced == false {
                    output("Producers still send to \(report.broker) where it is the last writable broker.")
                }
                if report.effect != nil { output("Retries, delayed messages and sends to named queues still arrive.") }
                return nil
            }
        }
    }
}
