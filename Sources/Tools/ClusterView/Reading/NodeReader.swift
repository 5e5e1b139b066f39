// Turns the answers of any NameServer into a `NodeReading`. Only this file decides that a node is Apache's, why it has not answered,
// and what it is called.
//
// Each connection begins with the cluster list (106), which every NameServer serves. Hearsay's own requests follow.
// If the nodes' digests then differ, a second step fetches the queues of those groups, and a third asks which of them are stale.

import Basics
import NodeReport
import Platform
import ProblemCatalogue
import Remoting
import RemotingTransport

/// Reads all nodes at the same time, once or repeatedly.
package final class NodeReader {
    private typealias Answers = [(code: Int32, result: CallResult)]

    /// Apache's NameServer reads its tables without a lock, so 106 fails now and then while brokers register (protocol.md 2.8).
    private static let attempts = 3
    /// What `hearsay diff` needs besides the status.
    static let listRequests = [
        RemotingCommand(request: RequestCode.getAllTopicListFromNameServer),
        RemotingCommand(listing: ClusterComparison.orderNamespace),
        RemotingCommand(request: RequestCode.getAllKVConfig),
    ]

    let client: ClusterClient
    private var last: [NodeReading]
    /// The groups whose queues differed in the last reading.
    private var differing: String?
    /// By node.
    private let unregistered: [UnregisteredTopics]

    package init(_ client: ClusterClient) {
        (self.client, last) = (client, client.nodes.map { NodeReading(name: $0.name, address: $0.address) })
        unregistered = client.nodes.indices.map { UnregisteredTopics(at: $0, over: client) }
    }

    /// Calls back once. Answers are decoded on a worker, because the console runs on the event loop of a node.
    ///
    /// - Parameters:
    ///   - more: `listRequests`, or the lookup of a route.
    ///   - listsGroups: false omits the cluster list at nodes whose status has the brokers.
    package func read(
        _ more: [RemotingCommand] = [], listsGroups: Bool = true, completion: @escaping ([NodeReading]) -> Void
    ) {
        let finish: ([NodeReading]) -> Void = { [self] readings in
            last = readings
            let names = Self.names(of: readings.map { ($0.name, $0.address) }, own: readings.map(\.status?.node))
            for index in last.indices { last[index].name = names[index] }
            completion(last)
        }
        let compare: ([NodeReading]) -> Void = { [self] readings in
            client.platform.offload {
                RouteComparison(readings).question
            } completion: { [self] groups in
                let areListed = exchange(&differing, with: groups) == groups
                if groups == nil { return finish(readings) }
                let explain: ([NodeReading]) -> Void = { [self] in addUnregistered(to: $0, finish) }
                if areListed { return explain(readings) }
                gather(readings.indices, explain) { addQueues(to: readings[$0], at: $0, $1) }
            }
        }
        // A caller that asks for more compares the routes itself, or not at all.
        gather(last.indices, more.isEmpty ? compare : finish) { read($0, more, listsGroups: listsGroups, $1) }
    }

    /// Asks a node who it is. Calls back with neither value for Apache's NameServer.
    package func introduce(_ node: Int, completion: @escaping (Introduction?, RemotingCallError?) -> Void) {
        listGroups(at: node, attempts: 1) { [client] result in
            if case .failure(let error) = result { return completion(nil, error) }
            let request = RemotingCommand(request: RequestCode.getGossipStatus, fields: ["introduce": "true"])
            client.call(request, at: node) { completion($0.document(Introduction.self), nil) }
        }
    }

    /// A node that was given by its address gets the name that it and its peers use, unless another node has that name too.
    static func names(of nodes: [(name: String, address: Address)], own: [String?]) -> [String] {
        zip(nodes, own).map { node, name in
            guard node.name == node.address.description, let name, !name.isEmpty else { return node.name }
            return own.count { $0 == name } == 1 && !nodes.contains { $0.name == name } ? name : node.name
        }
    }

    private func read(
        _ node: Int, _ more: [RemotingCommand], listsGroups: Bool, _ done: @escaping (NodeReading) -> Void
    ) {
        var blank = NodeReading(name: last[node].name, address: last[node].address)
        // While a connection stays open, the same process answers.
        let known = client.isOpen(node) && last[node].isUp && last[node].software != nil ? last[node] : nil
        func send(_ requests: [RemotingCommand], after first: Answers) {
            client.call(requests, at: node) { [client] results in
                let answers = first + zip(requests, results).map { ($0.code, $1) }
                blank.answeredAt = client.platform.now
                let (dated, hasAccepted) = (blank, client.hasAccepted[node])
                client.platform.offload(
                    { dated.taking(answers, hasAccepted: hasAccepted, after: known) }, completion: done)
            }
        }
        var own = [statusRequest(since: known?.status?.lastEventSequence ?? 0)]
        if known == nil || known?.gossip != nil { own.append(RemotingCommand(request: RequestCode.getGossipStatus)) }
        if known?.status != nil, !listsGroups { return send(own + more, after: []) }
        listGroups(at: node, attempts: Self.attempts) { result in
            let requests = (own + more).filter { known?.isApache != true || $0.code < RequestCode.getNodeStatus }
            send(result.code == nil ? [] : requests, after: [(RequestCode.getBrokerClusterInfo, result)])
        }
    }

    private func listGroups(at node: Int, attempts: Int, _ done: @escaping (CallResult) -> Void) {
        client.call(RemotingCommand(request: RequestCode.getBrokerClusterInfo), at: node) { [self] result in
            guard result.code == ResponseCode.systemError, attempts > 1 else { return done(result) }
            listGroups(at: node, attempts: attempts - 1, done)
        }
    }

    private func statusRequest(since event: UInt64) -> RemotingCommand {
        var request = RemotingCommand(request: RequestCode.getNodeStatus, fields: ["sinceEvent": "\(event)"])
        request["topicsOf"] = differing
        return request
    }

    private func addQueues(to reading: NodeReading, at node: Int, _ done: @escaping (NodeReading) -> Void) {
        guard let status = reading.status, status.topics != nil else { return done(reading) }
        client.call(statusRequest(since: status.lastEventSequence), at: node) { [client] result in
            let answers = [(RequestCode.getNodeStatus, result)]
            client.platform.offload({ reading.taking(answers, hasAccepted: true, after: reading) }, completion: done)
        }
    }

    private func addUnregistered(to readings: [NodeReading], _ finish: @escaping ([NodeReading]) -> Void) {
        client.platform.offload {
            RouteComparison(readings).topicsToExplain
        } completion: { [self] topics in
            gather(readings.indices, finish) { node, done in
                unregistered[node].ask(topics[node] ?? []) { groups in
                    var reading = readings[node]
                    reading.unregistered = groups
                    done(reading)
                }
            }
        }
    }
}

extension NodeReading {
    /// As many events as a node keeps in its status.
    private static let eventLimit = 64

    /// - Parameter known: the last reading over the same connection.
    fileprivate func taking(_ answers: [(Int32, CallResult)], hasAccepted: Bool, after known: NodeReading?) -> Self {
        var reading = self
        (reading.software, reading.isApache) = (known?.software, known?.isApache ?? false)
        reading.clusters = known?.clusters ?? [:]
        for (code, result) in answers {
            switch result {
            case .success(let answer): reading.take(answer, to: code)
            case .failure(let error): if reading.isUp { reading.fail(error, hasAccepted: hasAccepted) }
            }
        }
        let events = (known?.status?.events ?? []) + (reading.status?.events ?? [])
        reading.status?.events = events.suffix(Self.eventLimit)
        // The answers of a node that fails halfway cannot be relied on.
        if !reading.isUp { (reading.status, reading.gossip) = (nil, nil) }
        return reading
    }

    private mutating func fail(_ cause: RemotingCallError, hasAccepted: Bool) {
        (error, isHung) = (cause.description, cause == .timeout && hasAccepted)
        if case .closed(.system(let error)) = cause { isPortClosed = error.name == "ECONNREFUSED" }
        switch cause {
        case .closed(.secure(.unverifiedServer)): failure = .nodeUnverified
        case .closed(.secure),
            .closed(.endOfStream) where hasAccepted, .closed(.system) where hasAccepted:
            if software == nil { failure = .nodeCloses }
        default: break
        }
    }

    /// Decodes the answer to a request with this code.
    package mutating func take(_ answer: RemotingCommand, to code: Int32) {
        let (result, isDenied) = (CallResult.success(answer), answer.code == ResponseCode.noPermission)
        let remark = answer.remark?.split(separator: "\n").first.map { ", \($0)" } ?? ""
        let refusal = result.body == nil ? "code \(answer.code)\(remark)" : result.reason
        software = software ?? softwareName(version: answer.version, language: answer.language)
        switch code {
        case RequestCode.getBrokerClusterInfo:
            groups = result.decoded(ClusterInfo.self)?.brokerAddrTable
            if groups == nil { error = "it does not list its brokers: \(refusal)" }
            if isDenied { failure = .nodeDenies }
        case RequestCode.getNodeStatus:
            status = result.document(NodeStatus.self)
            (software, isApache) = (status?.software ?? software, answer.code == ResponseCode.requestCodeNotSupported)
            if isDenied { (error, failure) = ("it refuses its status: \(refusal)", .nodeDenies) }
            if status == nil, result.body != nil { notes.append("its status cannot be read; upgrade this node") }
        case RequestCode.getGossipStatus: gossip = result.document(GossipReport.self)
        case RequestCode.getAllKVConfig:
            keyValues = result.body.flatMap { try? KVConfigFile(decoding: $0) }?.configTable
        case RequestCode.getAllTopicListFromNameServer:
            topics = result.decoded(TopicList.self).map { Set($0.topicList) }
            if topics == nil { notes.append("it does not list its topics: \(refusal)") }
        case RequestCode.getKVListByNamespace:
            orderTopics = answer.code == ResponseCode.queryNotFound ? [:] : result.decoded(KVTable.self)?.table
            if orderTopics == nil { notes.append("it does not list \(ClusterComparison.orderNamespace): \(refusal)") }
        default: route = result.decoded(TopicRouteData.self)
        }
    }
}
