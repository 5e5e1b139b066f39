// `/api/…`: one node's account of itself as JSON, encoded by what also answers GET_NODE_STATUS and GET_GOSSIP_STATUS.

import Basics
import FailureDetector
import GossipCore
import HTTPServer
import NameServerCore
import Platform
import Remoting
import Serving

extension HTTPShell {
    /// Names of one page of topics: by default, and at most.
    private static let topicPage = (usual: 1_000, most: 10_000)

    /// The answer to anything below `/api`, the event stream left out.
    func answer(api request: HTTPRequest) -> HTTPResponse {
        let now = node.platform.now
        switch (request.path[1], request.path.count) {
        case ("status", 2):
            return .object { json in
                encodeSummary(to: &json)
                json.member("lastEventSequence", node.inspectTables { $0.figures(now: now).lastEvent })
            }
        case ("brokers", 2):
            let name = request.parameter("name")
            return .object { json in node.inspectTables { $0.encodeBrokers(named: name, now: now, to: &json) } }
        case ("events", 2):
            guard let since = number(request, "since", in: 0...Int.max, default: 0) else { return badNumber("since") }
            return .object { json in node.inspectTables { $0.encodeEvents(since: UInt64(since), to: &json) } }
        case ("history", 2):
            guard let history = node.history else { return failure(.notFound, "this node keeps no history") }
            let question = HistoryLog.Question { name in request.parameter("\(name)").flatMap { Int64($0) } }
            return .object { history.log.encode(question, to: &$0) }
        case ("topics", 2):
            guard let limit = number(request, "limit", in: 1...Self.topicPage.most, default: Self.topicPage.usual)
            else { return badNumber("limit") }
            let (prefix, after) = (request.parameter("prefix") ?? "", request.parameter("after"))
            return .object { node.core.encodeTopics(prefix: prefix, after: after, limit: limit, to: &$0) }
        case ("topics", 3): return route(of: request.path[2])
        case ("gossip", 2):
            guard let gossip = node.gossip else {
                return failure(.notFound, "gossip is off on this node (gossip.mode)")
            }
            return .object { gossip.encodeStatus(to: &$0) }
        case ("explain", 3): return explanation(of: request.path[2])
        default: return failure(.notFound, "unknown path; /api lists all paths")
        }
    }

    /// Adds what the status page and the event stream's summary share.
    func encodeSummary(to json: inout JSONWriter) {
        let (now, wallTime) = (node.platform.now, node.platform.wallTime)
        node.inspectTables { $0.encodeSummary(now: now, wallTime: wallTime, to: &json) }
        json.member("address", node.address.description)
        ReadinessReport(node).encode(to: &json)
        json.member("connections", node.connectionCount)
        guard let figures = node.inspectGossip({ $0.figures(now: now) }) else { return }
        json.member("gossip") { json in
            json.member("state", figures.state.name)
            json.member("protected", node.inspectTables { $0.detector.figures.keptByPeers })
            json.member("late", figures.late)
            json.member("learned", figures.learned)
            json.member("peers", figures.peers.count)
            json.member("connected", figures.peers.count(where: \.isConnected))
            json.member("divergences", figures.peers.reduce(0) { $0 + $1.divergences.values.reduce(0, +) })
        }
    }

    /// `orderTopicConf` is the value of a key-value. Those can be secrets, and this port has no authentication.
    private func route(of topic: String) -> HTTPResponse {
        let now = node.platform.now
        var output = ByteWriter()
        switch node.inspectTables({ $0.encodeRoute(of: topic, now: now, into: &output) }) {
        case .route:
            if !node.settings.orderMessageEnable { return .json(.ok, output) }
            guard var route = try? TopicRouteData.decode(output.bytes) else {
                return failure(.serviceUnavailable, "this route cannot be shown here; run hearsay route")
            }
            if route.orderTopicConf != nil { route.orderTopicConf = "***" }
            return HTTPResponse(contentType: "application/json", body: route.encoded(.standard))
        case .missing:
            return failure(.notFound, "no route for the topic \(topic); clients get TOPIC_NOT_EXIST")
        case .notReady:
            let cause = node.inspectTables { $0.serving.hasLostBrokers } ? "has lost all brokers" : "is not ready"
            return failure(.serviceUnavailable, "this node \(cause); clients keep the route that they have")
        }
    }

    /// Everything that this node knows about one broker group, from the tables, from gossip and from the last events.
    private func explanation(of group: String) -> HTTPResponse {
        let now = node.platform.now
        return .object { json in
            json.member("broker", group)
            json.member("node", node.name)
            node.inspectTables { $0.encodeBrokers(named: group, now: now, to: &json) }
            if let gossip = node.gossip { json.member("gossip") { gossip.encodeAccount(of: group, to: &$0) } }
            node.inspectTables { $0.encodeEvents(since: 0, named: group, to: &json) }
        }
    }

    // MARK: Parameters

    /// A number of the query; nil when it is none, or out of range.
    private func number(_ request: HTTPRequest, _ name: String, in range: ClosedRange<Int>, default usual: Int) -> Int?
    {
        guard let text = request.parameter(name) else { return usual }
        return Int(text).flatMap { range.contains($0) ? $0 : nil }
    }

    private func badNumber(_ name: String) -> HTTPResponse {
        failure(.badRequest, "\(name) must be a number within its range")
    }

    private func failure(_ status: HTTPStatus, _ text: String) -> HTTPResponse {
        .object(status) { $0.member("error", text) }
    }
}

extension HTTPResponse {
    /// An answer of one JSON object.
    static func object(_ status: HTTPStatus = .ok, _ members: (inout JSONWriter) -> Void) -> HTTPResponse {
        HTTPResponse(status, contentType: "application/json", body: JSONWriter.object(.standard, members))
    }
}
