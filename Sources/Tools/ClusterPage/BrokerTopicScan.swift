import Basics
import ClusterView
import HTTPServer
import NodeReport
import Platform
import Remoting

/// Finds the topics of one broker for `/page/broker-topics`.
///
/// The scan lists the topics of the broker's cluster and looks up their routes, one batch at a time. A broker that is in no
/// route has the topics that the node's status remembers.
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
    private var found: [Topic] = []

    /// - Parameters:
    ///   - client: of `query.node` alone. The scan closes it.
    ///   - onEnd: called once, when the scan has replied or the reader has left.
    init(_ query: Query, client: ClusterClient, reply: HTTPReply, onEnd: @escaping () -> Void) {
        (self.query, self.client, self.reply, self.onEnd) = (query, client, reply, onEnd)
    }

    /// Starts the scan, which keeps itself alive until it ends.
    func start() {
        guard query.isRouted else { return readStatus() }
        // After one of Hearsay's own requests, the node does not list this connection as a client.
        let own = RemotingCommand(request: RequestCode.explainTopic, fields: ["topic": query.broker])
        let list = RemotingCommand(request: RequestCode.getTopicsByCluster, fields: ["cluster": query.cluster])
        client.call([own, list], at: 0) { [self, query] results in
            guard let body = bodies([results[1]])?.first else { return }
            client.platform.offload {
                Self.candidates(in: body, query)
            } completion: { [self] names in
                guard let names else { return fail("returned an invalid topic list") }
                candidates = names
                checkNextBatch()
            }
        }
    }

    private func readStatus() {
        let request = RemotingCommand(
            request: RequestCode.getNodeStatus, fields: ["sinceEvent": "\(Int64.max)", "topicsOf": query.broker])
        client.call(request, at: 0) { [self, query] result in
            client.platform.offload {
                let group = result.document(NodeStatus.self)?.topics?.groups?.first
                let topics = Self.matching(group.map { Array($0.queues.keys) } ?? [], query).compactMap { name in
                    group?.queues[name].flatMap(QueueShape.init).map { Topic(name: name, queues: $0.data) }
                }
                return (
                    Array(topics.prefix(Self.topicLimit)),
                    max(0, topics.count - Self.topicLimit) + (group?.omitted ?? 0)
                )
            } completion: { [self] (list: ([Topic], Int)) in
                (found, omitted) = list
                end(.json(self.result))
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
            json.member("unchecked", candidates.count - checked + omitted)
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
