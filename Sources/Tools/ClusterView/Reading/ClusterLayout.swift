import Basics
import NodeReport
import Remoting
import TerminalText

/// Where a cluster's brokers and topics are. It is the union of all nodes' answers, so a node that lacks a broker does not change it.
package struct ClusterLayout {
    package struct Topic {
        /// The groups that take sends.
        package var groups: Set<String>
        /// The most queues for writing on one group.
        package var queues: Int
        /// Whether it is ordered, FIFO or static, so that its queues must stay as they are.
        package var isFixed: Bool

        package init(groups: Set<String> = [], queues: Int = 0, isFixed: Bool = false) {
            (self.groups, self.queues, self.isFixed) = (groups, queues, isFixed)
        }
    }

    /// Includes the nodes that have not answered.
    package var nodes: [Address] = []
    package var groups: [String: BrokerData] = [:]
    /// By cluster, the groups in the status of Hearsay's nodes. Unlike `groups`, it has those that are excluded or recently lost.
    package var knownGroups: [String: Set<String>] = [:]
    /// Without system topics.
    package var topics: [String: Topic] = [:]
    /// Whether a node has listed the FIFO topics, which Apache's NameServer cannot.
    package var showsFIFO = false
    /// The gossip mode of each node that has answered.
    package var gossipModes: [String] = []
    /// The IP addresses of hosts that are names.
    package var resolved: [String: [String]] = [:]
    /// What could not be read, a clause each.
    package var gaps: [String] = []

    package init() {}
}

/// Reads a `ClusterLayout` from NameServers alone. Its lookups do not count as use of a topic.
package final class LayoutReader {
    /// Lookups in flight at one node, far below the queue of Apache's NameServer.
    private static let batchSize = 200

    private let client: ClusterClient
    private var layout = ClusterLayout()
    private var ordered: Set<String> = []

    package init(_ client: ClusterClient) { self.client = client }

    package func read(completion: @escaping (ClusterLayout) -> Void) {
        NodeReader(client).read(NodeReader.listRequests.filter { $0.code != RequestCode.getAllKVConfig }) {
            [self] readings in
            for reading in readings { take(reading) }
            let system = SystemTopics(of: ClusterModel(cluster: "", readings: readings, after: nil))
            let names = Set(readings.flatMap { $0.topics ?? [] }).filter { !system.contains($0) }.sorted()
            let finish: ([Void]) -> Void = { [self] _ in
                let unread = names.filter { layout.topics[$0] == nil }
                if !unread.isEmpty { layout.gaps.append("no node gave a route for \(enumeration(shortened(unread)))") }
                for name in ordered { layout.topics[name]?.isFixed = true }
                completion(layout)
            }
            gather(readings.indices.filter { readings[$0].isUp }, finish) { node, done in
                let groups = Set(readings[node].status?.brokers.map(\.name) ?? []).sorted()
                readFIFOTopics(of: groups[...], at: node) { [self] in readRoutes(of: names[...], at: node) { done(()) }
                }
            }
        }
    }

    private func take(_ reading: NodeReading) {
        layout.nodes.append(reading.address)
        layout.gaps += (reading.error.map { [$0] } ?? reading.notes).map { "\(reading.place): \($0)" }
        guard reading.isUp else { return }
        layout.gossipModes.append(reading.gossip?.modeName ?? "off")
        ordered.formUnion((reading.orderTopics ?? [:]).keys)
        for broker in reading.status?.brokers ?? [] {
            layout.knownGroups[broker.cluster, default: []].insert(broker.name)
        }
        for broker in reading.status?.lost ?? [] { layout.knownGroups[broker.cluster, default: []].insert(broker.name) }
        layout.groups.merge(reading.groups ?? [:]) { known, other in
            var group = known
            // Nodes can differ in a replica's id after an election.
            group.brokerAddrs.merge(other.brokerAddrs.filter { !known.brokerAddrs.values.contains($1) }) { old, _ in old
            }
            return group
        }
    }

    /// The report on what a drain would do lists them. It changes nothing.
    private func readFIFOTopics(of groups: ArraySlice<String>, at node: Int, _ done: @escaping () -> Void) {
        guard let group = groups.first else { return done() }
        client.call(RemotingCommand(request: RequestCode.getDrain, fields: ["brokerName": group]), at: node) { [self] in
            guard let topics = $0.document(NodeDrain.self)?.fifo else { return done() }
            ordered.formUnion(topics)
            if groups.count == 1 { layout.showsFIFO = true }
            readFIFOTopics(of: groups.dropFirst(), at: node, done)
        }
    }

    private func readRoutes(of topics: ArraySlice<String>, at node: Int, _ done: @escaping () -> Void) {
        guard !topics.isEmpty else { return done() }
        let batch = topics.prefix(Self.batchSize)
        client.call(batch.map { RemotingCommand(inspectingRouteOf: $0) }, at: node) { [self] results in
            for (topic, result) in zip(batch, results) {
                if let route = result.decoded(TopicRouteData.self) { take(route, of: topic) }
            }
            guard results.allSatisfy({ $0.code != nil }) else {
                layout.gaps.append("\(client.nodes[node].name) stopped answering while routes were read")
                return done()
            }
            readRoutes(of: topics.dropFirst(Self.batchSize), at: node, done)
        }
    }

    private func take(_ route: TopicRouteData, of name: String) {
        var topic = layout.topics[name] ?? ClusterLayout.Topic()
        if route.topicQueueMappingByBroker?.isEmpty == false { topic.isFixed = true }
        for data in route.queueDatas where data.perm & PermissionBits.write != 0 && data.writeQueueNums > 0 {
            topic.groups.insert(data.brokerName)
            topic.queues = max(topic.queues, Int(data.writeQueueNums))
        }
        layout.topics[name] = topic
    }
}
