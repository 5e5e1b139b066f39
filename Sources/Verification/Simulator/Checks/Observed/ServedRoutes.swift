import Basics
import NameServerCore
import NameServerNode
import Remoting
import Serving

/// The routes that each ready node gives at its main port, as of the last look.
final class ServedRoutes {
    /// What the brokers really have. Its topics are looked up, and those that an operator has added.
    let history: BrokerHistory
    /// By node, then topic. Nil unless the node runs and is ready; a topic is missing while the node refuses it.
    private(set) var routes: [[String: TopicRouteData]?]

    private unowned let cluster: Cluster
    /// By node, with all that its answers depend on.
    private var readers: [(life: Int, reader: RouteReader, inputs: [UInt64])?]
    private var lookedAt: Int64?

    init(_ cluster: Cluster) {
        (self.cluster, history) = (cluster, BrokerHistory(cluster))
        routes = cluster.nodes.map { _ in nil }
        readers = cluster.nodes.map { _ in nil }
    }

    /// Looks again, unless it has done so at this instant.
    func update() {
        guard lookedAt != cluster.world.time else { return }
        lookedAt = cluster.world.time
        history.update()
        let topics = Set(history.topics).union(cluster.administrator.registeredTopics).sorted()
        for node in cluster.nodes {
            guard node.runs, node.phase == .serving, let server = node.node else {
                routes[node.index] = nil
                continue
            }
            if readers[node.index]?.life != node.starts {
                readers[node.index] = (node.starts, RouteReader(server, on: node.host, cluster.options, number: 3), [])
            }
            let (revision, waits) = server.inspectTables { ($0.revision, $0.waitForService(now: node.host.now) != nil) }
            let inputs = [revision, waits ? 1 : 0, UInt64(node.reloads), UInt64(topics.count)]
            guard let known = readers[node.index], known.inputs != inputs || routes[node.index] == nil else { continue }
            readers[node.index]?.inputs = inputs
            read(topics, with: known.reader, at: node.index)
        }
    }

    private func read(_ topics: [String], with reader: RouteReader, at node: Int) {
        var present: [String: TopicRouteData] = [:]
        for topic in topics {
            let answer = reader.lookUp(topic, from: .inside)
            if answer.code != ResponseCode.systemError { present[topic] = answer.route }
        }
        routes[node] = present
    }
}
