import Basics
import ClusterView
import HTTPServer
import NodeReport
import Platform
import Remoting

/// Finds the topics of one broker for `/page/broker-topics`.
///
/// The node's status names them, also for a broker that is in no route. The scan then looks up their routes, one batch at a time,
/// because only those show a drain. Where the status lacks names, as with Apache's NameServer, it tries all topics of the cluster.
final class BrokerTopicScan {
    /// Topics in one response.
    static let topicLimit = 200
    /// Routes that one scan looks up at most, to bound the load on the node.
    static let lookupLimit = 5_000
    /// Lookups in flight. A route over 1,000 brokers has about 200 kB, so a batch stays within a few megabytes.
    private static let batchSize = 25

    /// What the reader asks for.
    struct Query: Sendable {
        var broker: String
        var cluster: String
        /// The node whose routes are read.
        var node: String
        /// Only topics whose names contain this text, in any case.
        var search: String
        /// These topics are checked last, so that a limit cuts them off first.
        var system: SystemTopics
        var isRouted = true
    }

    private struct Topic: Sendable {
        var name: String
        var queues: QueueData
    }

    private let query: Query
    private let client: ClusterClient
    private let reply: HTTPReply
    private let onEnd: () -> Void
    private var candidates: [String] = []
    private var checked = 0
    private var omitted = 0
    /// How many topics match; nil if the status does not show that.
    private var count: Int?
    private var found: [Topic] = []
    /// Of a broker that has left: its topics that clients still ask for.
    private var inUse: [String] = []

    /// - Parameters:
    ///   - client: of `query.node` alone. The scan closes it.
    ///   - onEnd: called once, when the scan has replied or the reader has left.
    init(_ query: Query, client: ClusterClient, reply: HTTPReply, onEnd: @escaping () -> Void) {
        (self.query, self.client, self.reply, self.onEnd) = (query, client, reply, onEnd)
    }

    /// Starts the scan, which keeps itself alive until it ends.
    func start() {
        let request = RemotingCommand(
            request: RequestCode.getNodeStatus, fields: ["sinceEvent": "\(Int64.max)", "topicsOf": query.broker])
        client.call(request, at: 0) { [self, query] result in
            if result.code == nil { return fail("does not respond: \(result.reason)") }
            client.platform.offload { () -> (TopicReport.Group?, [String]) in
                let group = result.document(NodeStatus.self)?.topics?.groups?.first
                return (group, Self.matching(group.map { Array($0.queues.keys) } ?? [], query))
            } completion: { [self] (group: TopicReport.Group?, names: [String]) in
                take(group, matching: names)
            }
        }
    }

    private func take(_ group: TopicReport.Group?, matching names: [String]) {
        if let group, group.omitted == 0 || query.search.isEmpty { count = names.count + group.omitted }
        if query.isRouted, count == nil { return listCluster() }
        inUse = group?.inUse ?? []
        let used = Set(inUse)
        (candidates, omitted) = (names.filter(used.contains) + names.filter { !used.contains($0) }, group?.omitted ?? 0)
        if query.isRouted { return checkNextBatch() }
        checked = min(names.count, Self.topicLimit)
        found = candidates.prefix(checked).compactMap { name in
            group?.queues[name].flatMap(QueueShape.init).map { Topic(name: name, queues: $0.data) }
        }
        end(.json(result))
    }

    private func listCluster() {
        let list = RemotingCommand(request: RequestCode.getTopicsByCluster, fields: ["cluster": query.cluster])
        client.call(list, at: 0) { [self, query] result in
            guard let body = bodies([result])?.first else { return }
            client.platform.offload {
                Self.candidates(in: body, query)
            } completion: { [self] names in
                guard let names else { return fail("returned an invalid topic list") }
                candidates = names
                checkNextBatch()
            }
        }
    }

    private static func candidates(in body: [UInt8], _ query: Query) -> [String]? {
        (try? TopicList.decode(body)).map { matching($0.topicList, query) }
    }

    private static func matching(_ all: [String], _ query: Query) -> [String] {
        let names = all.filter(SearchText(query.search).matches).sorted()
        return names.filter { !query.system.contains($0) } + names.filter(query.system.contains)
    }

    private func checkNextBatch() {
        let size = min(Self.batchSize, Self.topicLimit - found.count, Self.lookupLimit - checked)
        let names = Array(candidates.dropFirst(checked).prefix(size))
        if names.isEmpty || reply.isVoid { return end(.json(result)) }
        client.call(names.map { RemotingCommand(inspectingRouteOf: $0) }, at: 0) {
            [self, broker = query.broker] results in
            guard let bodies = bodies(results) else { return }
            client.platform.offload {
                zip(names, bodies).compactMap { name, body in
                    let queues = (try? TopicRouteData.decode(body))?.queueDatas.first { $0.brokerName == broker }
                    return queues.map { Topic(name: name, queues: $0) }
                }
            } completion: { [self] (topics: [Topic]) in
                checked += names.count
                found += topics
                checkNextBatch()
            }
        }
    }

    /// The bodies of the responses; empty for a topic without a route. Any other error ends the scan and returns nil.
    private func bodies(_ results: [CallResult]) -> [[UInt8]]? {
        guard let failed = results.first(where: { $0.body == nil && $0.code != ResponseCode.topicNotExist }) else {
            return results.map { $0.body ?? [] }
        }
        fail("\(failed.code == nil ? "does not respond" : "refused the request"): \(failed.reason)")
        return nil
    }

    private var result: [UInt8] {
        JSONWriter.object { json in
            json.member("node", query.node)
            let unchecked = candidates.count - checked + omitted
            json.member("count", unchecked == 0 ? found.count : count)
            json.member("unchecked", unchecked)
            json.member("inUse", inUse)
            json.member("topics", found) { json, topic in
                json.object { json in
                    json.member("name", topic.name)
                    json.member("system", query.system.contains(topic.name))
                    json.member("read", topic.queues.readQueueNums)
                    json.member("write", topic.queues.writeQueueNums)
                    json.member("perm", topic.queues.perm)
                }
            }
        }
    }

    private func fail(_ reason: String) { end(.failure(.serviceUnavailable, "\(query.node) \(reason)")) }

    private func end(_ response: HTTPResponse) {
        client.close()
        reply.send(response)
        onEnd()
    }
}
