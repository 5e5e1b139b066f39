// The node's HTTP port: health, metrics, the tables and gossip as JSON, a stream of what happens, and the address list for
// RocketMQ's clients. It only looks; nothing that comes here changes a table.

import Basics
import GossipCore
import HTTPServer
import NameServerCore
import Platform
import Remoting

/// Answers HTTP for one node.
final class HTTPShell: HTTPHandler {
    unowned let node: NameServerNode
    var options: HTTPOptions
    let lag: LoopLag
    /// The wall clock at the start.
    let startedAt: WallTime
    private(set) lazy var server = HTTPServer(platform: node.platform, options: options.server, handler: self)
    private lazy var feed = EventFeed(self)
    private lazy var page = options.page?(site)
    /// Pages that take several turns.
    private var walks: [ObjectIdentifier: BrokerWalk] = [:]

    /// Opens the port.
    init(node: NameServerNode, options: HTTPOptions) throws(PlatformError) {
        self.node = node
        self.options = options
        lag = LoopLag(platform: node.platform)
        startedAt = node.platform.wallTime
        try server.start(at: options.listen)
        lag.start()
    }

    /// Where it listens, with the port the system chose.
    var address: Address { server.address ?? options.listen }

    /// Ends streams and connections once their answers have left.
    func stop() {
        lag.stop()
        feed.stop()
        page?.stop()
        walks = [:]
        server.stop()
    }

    /// Takes over the list of nodes, the accepted host names and `hasBrokerMetrics`.
    func reconfigure(_ new: HTTPOptions) {
        options.hasBrokerMetrics = new.hasBrokerMetrics
        server.hosts = new.server.hosts
        guard !options.nodes.elementsEqual(new.nodes, by: ==) else { return }
        options.nodes = new.nodes
        restartPage()
    }

    /// Ends all event streams, so that new access rules apply to their readers.
    func closeStreams() {
        feed.stop()
        restartPage()
    }

    /// Browsers open their streams again.
    private func restartPage() {
        page?.stop()
        page = options.page?(site)
    }

    /// The tables changed.
    func happened(_ event: TableEvent) { feed.publish(event) }

    /// Gossip found something.
    func happened(_ event: GossipEvent) { feed.publish(event) }

    /// The nodes of the page are all that the configuration knows; without one, this node is alone on it.
    private var site: NodePageSite {
        let nodes: () -> [(name: String, address: Address)] = { [unowned node, options] in
            if !options.nodes.isEmpty { return node.withOwnPort(options.nodes) }
            // Nobody can dial every address; this machine's own loopback is one of them.
            let isEvery = ["0.0.0.0", "::"].contains(node.address.host)
            let host = isEvery ? "127.0.0.1" : node.address.host
            return [(node.name, Address(host: host, port: node.address.port))]
        }
        return NodePageSite(
            platform: node.platform, cluster: options.cluster, node: node.name, nodes: nodes,
            dialling: options.pageDialling?(node.platform) ?? NodeDialler(of: node), sign: options.pageSigner)
    }

    // MARK: Requests

    /// Load balancers ask for health, and RocketMQ's clients for the address list, under names of their own: by default
    /// `jmenv.tbsite.net`. Prometheus uses whatever DNS name it has discovered.
    func answersAnyHost(_ request: HTTPRequest) -> Bool {
        isHealthCheck(request) || request.path.first == "rocketmq" || request.path == ["metrics"]
    }

    func isHealthCheck(_ request: HTTPRequest) -> Bool {
        switch request.path.first {
        case "livez", "healthz", "readyz": true
        default: false
        }
    }

    func isFile(_ request: HTTPRequest) -> Bool { page != nil && request.isForConsoleFile }

    func respond(to request: HTTPRequest, _ reply: HTTPReply) {
        node.underWay.pointee.code = RequestUnderWay.http
        defer { node.underWay.pointee.code = RequestUnderWay.idle }
        if let refusal = refusal(of: request, reply) { return reply.send(refusal) }
        switch (request.path.first, request.path.count) {
        case (nil, _) where page == nil, ("api", 1): reply.send(IndexPage.response(hasPage: page != nil))
        case (nil, _), ("page", _): page?.respond(to: request, reply) ?? reply.send(.notFound)
        case ("livez", 1), ("healthz", 1): reply.send(HTTPResponse(.ok, text: "ok"))
        case ("readyz", 1): reply.send(readiness())
        case ("metrics", 1): sendMetrics(reply, namesTopics: isFromLookupNetworks(request, reply))
        case ("favicon.ico", 1): reply.send(HTTPResponse(.noContent, contentType: "", body: []))
        case ("rocketmq", 2) where request.path[1] == "nsaddr" || request.path[1].hasPrefix("nsaddr-"):
            reply.send(addressList(askedAt: reply.localAddress))
        case ("api", 2) where request.path[1] == "stream": feed.open(request, reply)
        case ("api", 2) where request.path[1] == "brokers" && request.parameter("name") == nil: sendBrokers(reply)
        case ("api", 2...): reply.send(answer(api: request))
        default: reply.send(.notFound)
        }
    }

    private func readiness() -> HTTPResponse {
        let report = ReadinessReport(node)
        return .object(report.isReady ? .ok : .serviceUnavailable) { report.encode(to: &$0) }
    }

    private func sendMetrics(_ reply: HTTPReply, namesTopics: Bool) {
        var text = MetricsText()
        appendMetrics(to: &text, namesTopics: namesTopics)
        guard options.hasBrokerMetrics else {
            return reply.send(HTTPResponse(contentType: MetricsText.contentType, body: text.output.array()))
        }
        let age: StaticString = "hearsay_broker_age_seconds"
        text.family(age, .gauge, "Time since the broker's last first-hand heartbeat. Only with http.brokerMetrics.")
        walk(text.output.array(), MetricsText.contentType, reply) { tables, place, now, output in
            tables.forEachBroker(from: place, limit: BrokerWalk.brokersPerTurn, now: now) { broker, time in
                MetricsText.append(
                    age, time,
                    ["cluster": broker.cluster, "group": broker.name, "id": "\(broker.id)", "address": broker.address],
                    to: &output)
            }
        }
    }

    /// All brokers in the order of the table, which is no other than that in which they came or took a place that became
    /// free.
    private func sendBrokers(_ reply: HTTPReply) {
        walk(Array("{\"brokers\":[".utf8), "application/json", reply) { tables, place, now, output in
            var next: Int?
            output.appendJSON(resumes: true) { json in
                next = tables.encodeBrokers(from: place, limit: BrokerWalk.brokersPerTurn, now: now, to: &json)
                guard next == nil else { return }
                json.endArray()
                tables.encodeLearned(now: now, to: &json)
                json.endObject()
            }
            return next
        }
    }

    private func walk(
        _ start: [UInt8], _ contentType: String, _ reply: HTTPReply, _ step: @escaping BrokerWalk.Step
    ) {
        let walk = BrokerWalk(node, start, contentType, reply, step)
        walks[ObjectIdentifier(walk)] = walk
        walk.onDone = { [unowned self] in walks[ObjectIdentifier($0)] = nil }
        walk.go()
    }
}

extension HTTPResponse {
    static let notFound = HTTPResponse(.notFound, text: "404 Not Found: /api lists all paths")
}
