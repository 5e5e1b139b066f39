import Basics
import Foundation
import Remoting
import RemotingTransport
import Simulator
import TestSupport

/// What the nodes have answered in one situation. Each line has, between tabs: the nodes, the request, the code and the body.
struct RecordedAnswers {
    /// The nodes' addresses in the simulator.
    static let addresses = (1...3).map { Address(host: "10.0.0.\($0)", port: 9876) }
    static let topics = ["topic-0", "only-broker-1", "only-broker-2"]

    var text = ""

    private static var requests: [RemotingCommand] {
        let plain = [
            RequestCode.getGossipStatus, RequestCode.getBrokerClusterInfo, RequestCode.getAllTopicListFromNameServer,
            RequestCode.getAllKVConfig, RequestCode.getCallers,
        ]
        let others: [RemotingCommand] = [
            .init(request: RequestCode.getGossipStatus, fields: ["introduce": "true"]),
            .init(request: RequestCode.getNodeStatus, fields: ["topicsOf": "broker-1\nbroker-2"]),
            .init(request: RequestCode.getKVListByNamespace, fields: ["namespace": "ORDER_TOPIC_CONFIG"]),
            .init(request: RequestCode.getDrain, fields: ["brokerName": "broker-1"]),
        ]
        return plain.map { RemotingCommand(request: $0) } + others
            + topics.map { RemotingCommand(inspectingRouteOf: $0) }
            + topics.map { RemotingCommand(request: RequestCode.explainTopic, fields: ["topic": $0, "kinds": "true"]) }
    }

    static func key(of request: RemotingCommand) -> String {
        ["\(request.code)", request["topic"], request["introduce"].map { _ in "introduce" }].compactMap { $0 }
            .joined(separator: " ")
    }

    /// Reads the file. With `HEARSAY_RECORD=1`, it first records that again.
    init(of situation: Situation) throws {
        let path = Repository.path("Tests/Tools/OperatorTests/Records/\(situation.name).answers")
        guard ProcessInfo.processInfo.environment["HEARSAY_RECORD"] != nil else {
            text = try String(contentsOfFile: path, encoding: .utf8)
            return
        }
        let day = situation.play()
        var nodes: [String: String] = [:]
        for node in Self.addresses.indices {
            for case (let request, .success(let answer)) in zip(Self.requests, day.ask(Self.requests, at: node)) {
                let body = answer.code == 0 ? String(decoding: answer.body, as: UTF8.self) : answer.remark ?? ""
                let line = "\(Self.key(of: request))\t\(answer.code)\t\(body.replacing("\n", with: " "))"
                nodes[line, default: ""] += "\(node + 1)"
            }
        }
        text = nodes.sorted { $0.key < $1.key }.map { "\($0.value)\t\($0.key)\n" }.joined()
        try text.write(toFile: path, atomically: true, encoding: .utf8)
    }

    /// By `key(of:)`; empty for a node that is down.
    func answers(of node: Int) -> [String: (code: Int32, body: String)] {
        let rows = text.components(separatedBy: "\n").map { $0.components(separatedBy: "\t") }
        return Dictionary(
            uniqueKeysWithValues: rows.filter { $0[0].contains("\(node + 1)") }.map { ($0[1], (Int32($0[2])!, $0[3])) })
    }
}

/// A server that gives one node's recorded answers.
final class ReplayedNode: RemotingServerHandler {
    /// Apache's 5.x refuses Hearsay's own requests, and its 4.x ignores them (protocol.md, Appendix A).
    enum Kind { case hearsay, apache5, apache4, hung, denying, closing }

    var answers: [String: (code: Int32, body: String)] = [:]
    /// Added to the recorded uptime, so that a live view does not see a restart in each round.
    var elapsedMillis = { 0 }
    /// The code of each request so far.
    private(set) var codes: [Int32] = []
    var kind: Kind

    init(_ kind: Kind?) { self.kind = kind ?? .hearsay }

    func received(_ request: RemotingCommand, from peer: RemotingPeer) {
        codes.append(request.code)
        let isOwn = request.code >= RequestCode.getNodeStatus
        var (code, body) = answers[RecordedAnswers.key(of: request)] ?? (ResponseCode.topicNotExist, "not recorded")
        switch kind {
        case .hung: return
        case .closing: return peer.close()
        case .denying: (code, body) = (ResponseCode.noPermission, "no rule allows this")
        case .apache4: if isOwn { return }
        case .apache5:
            guard isOwn else { break }
            (code, body) = (ResponseCode.requestCodeNotSupported, " request type \(request.code) not supported")
        case .hearsay: if request.code == RequestCode.getNodeStatus { body = (try? status(body, for: request)) ?? "" }
        }
        var answer = RemotingCommand.response(
            to: request, code: code, remark: code == 0 ? nil : body, body: code == 0 ? Array(body.utf8) : [])
        if kind == .apache4 { answer.version = RemotingVersion.v4_9_8 }
        peer.send(answer)
    }

    func closed(_ peer: RemotingPeer) {}

    /// The recording has all events and the queues of all groups. This leaves those that the request selects.
    private func status(_ body: String, for request: RemotingCommand) throws -> String {
        typealias Object = [String: Any]
        var status = try JSONSerialization.jsonObject(with: Data(body.utf8)) as? Object ?? [:]
        let (since, groups) = (Int(request["sinceEvent"] ?? "") ?? 0, request["topicsOf"] ?? "")
        status["events"] = (status["events"] as? [Object])?.filter { $0["sequence"] as? Int ?? 0 > since }
        status["uptimeMillis"] = (status["uptimeMillis"] as? Int ?? 0) &+ elapsedMillis()
        var topics = status["topics"] as? Object ?? [:]
        topics["groups"] = (topics["groups"] as? [Object])?.filter { groups.contains($0["broker"] as? String ?? "?") }
        status["topics"] = topics
        return String(decoding: try JSONSerialization.data(withJSONObject: status), as: UTF8.self)
    }
}
