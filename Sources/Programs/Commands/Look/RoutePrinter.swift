import Basics
import ClusterView
import NodeReport
import Remoting
import RouteClient
import TerminalText

/// Prints routes as tables or JSON.
struct RoutePrinter {
    var topic: String
    var listsQueues: Bool
    var isJSON: Bool
    /// Why there is no route or no writable queue; nil if there is one.
    var causes: [TopicCause]?
    /// By node, the groups that take no sends; nil for none.
    var obstacles: [String: [GroupObstacle]]?

    private struct Report: Encodable {
        var topic: String
        var nameServer: String?
        var found = true
        var error: String?
        var brokers: [Broker]?
        var orderTopicConf: String?
        var writeQueues: [Queue]?
        var readQueues: [Queue]?
        var nameServers: [Opinion]?
        var agrees: Bool?
        var causes: [TopicCause]?
        var obstacles: [String: [GroupObstacle]]?
    }

    private struct Broker: Encodable {
        var name: String
        var cluster: String
        var addresses: [String: String]
        var readQueues: Int32?
        var writeQueues: Int32?
        var perm: String?
    }

    private struct Queue: Encodable {
        var broker: String
        var queue: Int32

        init(_ queue: MessageQueue) { (broker, self.queue) = (queue.brokerName, queue.queueID) }
    }

    private struct Opinion: Encodable {
        var address: String
        var state: String
        var error: String?
        var differences: [String]
    }

    /// Prints the most common answer, and names the NameServers that answer differently.
    func printOne(of survey: RouteSurvey) -> Conclusion {
        let common = survey.rows.first { $0.differences.isEmpty && error($0) == nil }
        let shown = common ?? survey.rows.first { error($0)?.isAnswer == true } ?? survey.rows[0]
        defer {
            for row in survey.rows where common != nil && (error(row) != nil || !row.differences.isEmpty) {
                let how =
                    error(row) == nil
                    ? "answers differently: \(shortened(row.differences).joined(separator: "; "))"
                    : "gives no route\(reason(row))"
                printError(printable("hearsay: NameServer \(row.nameServer) \(how)"))
            }
        }
        switch shown.route {
        case .success(let route): print(route, from: shown.nameServer)
        case .failure(.noAnswer(let error, let address)): return print(.noNameServer(error, last: address))
        case .failure(let error): return print(error)
        }
        return Conclusion(.route, .all)
    }

    private func print(_ route: TopicRouteData, from nameServer: Address) {
        if isJSON { return printJSON(report(route, from: nameServer)) }
        printLine("topic \(topic), from NameServer \(nameServer)")
        for line in lines(route) { printLine(printable(line)) }
    }

    /// Prints why there is no route.
    func print(_ error: RouteClientError) -> Conclusion {
        if isJSON {
            printJSON(Report(topic: topic, found: false, error: "\(error)", causes: causes))
        } else {
            printError("hearsay: \(error)")
        }
        if case .noRoute = error { return Conclusion(.route, .all, hasFault: true) }
        return Conclusion(.route, .nothing)
    }

    /// Prints what every NameServer says.
    func print(_ survey: RouteSurvey) -> Conclusion {
        let route = survey.rows.lazy.compactMap { row in
            row.differences.isEmpty ? (try? row.route.get()).map { ($0, row.nameServer) } : nil
        }.first
        if isJSON {
            var report =
                route.map { self.report($0.0, from: $0.1) } ?? Report(topic: topic, found: false, causes: causes)
            report.nameServers = survey.rows.map {
                Opinion(
                    address: "\($0.nameServer)", state: state($0), error: error($0)?.description,
                    differences: $0.differences)
            }
            report.agrees = !survey.disagrees
            printJSON(report)
        } else {
            var table = TextTable([.left("NAMESERVER"), .left("ANSWER")])
            for row in survey.rows {
                table.add(["\(row.nameServer)", state(row) + reason(row)])
                for difference in row.differences { table.add(["", "  \(difference)"]) }
            }
            for line in table.lines { printLine(printable(line)) }
            if let route {
                printLine("")
                for line in lines(route.0) { printLine(printable(line)) }
            }
        }
        let answered = survey.rows.count { error($0)?.isAnswer ?? true }
        let hasFault = survey.disagrees || route == nil || survey.rows.contains { error($0) != nil }
        return Conclusion(.route, covered: answered, of: survey.rows.count, hasFault: hasFault)
    }

    private func state(_ row: RouteSurvey.Row) -> String {
        switch row.route {
        case .success: row.differences.isEmpty ? "agrees" : "differs"
        case .failure(.noRoute): "no route"
        case .failure: "no answer"
        }
    }

    /// Why a NameServer said nothing about the topic.
    private func error(_ row: RouteSurvey.Row) -> RouteClientError? {
        switch row.route {
        case .success, .failure(.noRoute): nil
        case .failure(let error): error
        }
    }

    private func reason(_ row: RouteSurvey.Row) -> String {
        switch error(row) {
        case nil: ""
        case .noAnswer(let error, _): ": \(error)"
        case let error?: ": \(error)"
        }
    }

    // MARK: One route

    private func lines(_ route: TopicRouteData) -> [String] {
        var table = TextTable([
            .left("BROKER"), .left("CLUSTER"), .right("ID"), .left("ROLE"), .left("ADDRESS"), .right("READ"),
            .right("WRITE"), .left("PERM"),
        ])
        for broker in route.brokerDatas.sorted(by: { $0.brokerName < $1.brokerName }) {
            let queues = route.queueDatas.first { $0.brokerName == broker.brokerName }
            for replica in broker.replicas {
                table.add([
                    broker.brokerName, broker.cluster, "\(replica.brokerID)",
                    replica.brokerID == 0 ? "master" : "slave",
                    replica.address, queues.map { "\($0.readQueueNums)" } ?? "-",
                    queues.map { "\($0.writeQueueNums)" } ?? "-", queues.map { perm($0.perm) } ?? "-",
                ])
            }
        }
        var lines = table.lines
        if let order = route.orderTopicConf { lines.append("ordered: \(order)") }
        if listsQueues {
            for (name, queues) in [
                ("write", QueueDerivation.publishQueues(of: topic, in: route)),
                ("read", QueueDerivation.subscribeQueues(of: topic, in: route)),
            ] {
                lines += ["", "\(queues.count) queues to \(name)"]
                lines += queues.map { "  \($0.brokerName) \($0.queueID)" }
            }
        }
        return lines
    }

    private func report(_ route: TopicRouteData, from nameServer: Address) -> Report {
        var report = Report(topic: topic, nameServer: "\(nameServer)", causes: causes, obstacles: obstacles)
        report.orderTopicConf = route.orderTopicConf
        report.brokers = route.brokerDatas.sorted { $0.brokerName < $1.brokerName }.map { broker in
            let queues = route.queueDatas.first { $0.brokerName == broker.brokerName }
            return Broker(
                name: broker.brokerName, cluster: broker.cluster,
                addresses: Dictionary(
                    broker.replicas.map { ("\($0.brokerID)", $0.address) }, uniquingKeysWith: { first, _ in first }),
                readQueues: queues?.readQueueNums, writeQueues: queues?.writeQueueNums,
                perm: queues.map { perm($0.perm) })
        }
        if listsQueues {
            report.writeQueues = QueueDerivation.publishQueues(of: topic, in: route).map(Queue.init)
            report.readQueues = QueueDerivation.subscribeQueues(of: topic, in: route).map(Queue.init)
        }
        return report
    }

    private func perm(_ bits: Int32) -> String {
        let letters = [(PermissionBits.read, "r"), (PermissionBits.write, "w"), (PermissionBits.inherit, "x")]
        return letters.map { bits & $0.0 != 0 ? $0.1 : "-" }.joined()
    }
}
