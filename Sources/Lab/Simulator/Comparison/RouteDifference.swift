import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Remoting
import Serving

/// What a client does with a queue.
enum QueueUse: String, CaseIterable {
    case send, read
}

/// One broker in one route, of which a node and its shadow offer different numbers of queues.
struct RouteDifference {
    var topic: String
    var place: ClientPlace
    var broker: SimulatedBroker
    var use: QueueUse
    /// The queues in the node's route, and under Apache's rule.
    var own: Int32, apache: Int32
    /// Whether the node answered "name server not ready".
    var isRefused: Bool
    /// Whether the node's route lets a producer send to any broker.
    var isWritable: Bool

    /// For a violation.
    func text(at node: SimulatedNode, working: Int32) -> String {
        "\(node.host.name)'s route of \(topic) \(place) has \(own) \(use == .send ? "writable" : "readable") queues of "
            + "\(broker.replica.name) on \(broker.host.name), Apache's rule has \(apache), and \(working) really work"
    }
}

/// Finds all differences between the routes of one life of a node and those of its shadow.
final class RouteComparison {
    private let own: RouteReader, apache: RouteReader
    private unowned let cluster: Cluster
    private let brokers: [String: SimulatedBroker]
    private var found: [RouteDifference] = []
    /// All that answers depend on, when `found` was made.
    private var inputs: [UInt64] = []

    init(_ server: NameServerNode, _ shadow: NameServerNode, on host: Host, _ cluster: Cluster) {
        self.cluster = cluster
        own = RouteReader(server, on: host, cluster.options, number: 1)
        apache = RouteReader(shadow, on: host, cluster.options, number: 1)
        brokers = Dictionary(uniqueKeysWithValues: cluster.allBrokers.map { ($0.replica.address, $0) })
    }

    /// The differences at this instant, for every client and every topic of `BrokerHistory`.
    func differences(at node: SimulatedNode, topics: [String]) -> [RouteDifference] {
        var current = [UInt64(node.reloads), own.server.inspectGossip { $0.state == .ready } == true ? 1 : 0]
        for server in [own.server, apache.server] {
            current += server.inspectTables { tables in
                let serving = tables.serving
                let gates = [
                    serving.phase == .copying, serving.isGated, tables.waitForService(now: node.host.now) != nil,
                ]
                return [tables.revision, UInt64(serving.missingGroups.count)] + gates.map { $0 ? 1 : 0 }
            }
        }
        guard current != inputs else { return found }
        inputs = current
        let drained = Set(apache.server.drainMarks.keys)
        found = ClientPlace.all(cluster.options.traits).flatMap { place in
            topics.flatMap { compare($0, from: place, drained: drained) }
        }
        return found
    }

    private func compare(_ topic: String, from place: ClientPlace, drained: Set<String>) -> [RouteDifference] {
        let (answer, reference) = (own.lookUp(topic, from: place), apache.lookUp(topic, from: place))
        if answer.body == reference.body, drained.isEmpty { return [] }
        let route = answer.route
        let (offered, expected) = (
            queues(in: route, place), queues(in: undrained(reference.route, topic, drained), place)
        )
        let isWritable = !route.writableGroups.isEmpty
        return QueueUse.allCases.flatMap { use in
            cluster.allBrokers.compactMap { broker in
                let counts = [offered, expected].map { $0[use]?[broker.index] ?? 0 }
                guard counts[0] != counts[1] else { return nil }
                return RouteDifference(
                    topic: topic, place: place, broker: broker, use: use, own: counts[0], apache: counts[1],
                    isRefused: answer.code == ResponseCode.systemError, isWritable: isWritable)
            }
        }
    }

    /// Apache's NameServer stores a drain mark as any key-value, whereas the shadow obeys it.
    private func undrained(_ route: TopicRouteData, _ topic: String, _ drained: Set<String>) -> TopicRouteData {
        var route = route
        for (index, queues) in route.queueDatas.enumerated() where drained.contains(queues.brokerName) {
            let registered = apache.server.inspectTables { $0.inspectPermission(topic, at: queues.brokerName) }
            route.queueDatas[index].perm = registered ?? queues.perm
        }
        return route
    }

    /// How many queues a route offers, by the broker's number. Producers use the address with id 0, and consumers any.
    private func queues(in route: TopicRouteData, _ place: ClientPlace) -> [QueueUse: [Int: Int32]] {
        let addresses = Dictionary(route.brokerDatas.map { ($0.brokerName, $0.brokerAddrs) }) { $1 }
        var counts: [QueueUse: [Int: Int32]] = [:]
        for queues in route.queueDatas {
            for (id, address) in addresses[queues.brokerName] ?? [:] {
                guard let broker = (place == .outside ? Gateway.inner(address) : address).flatMap({ brokers[$0] })
                else { continue }
                if queues.perm & PermissionBits.read != 0 {
                    counts[.read, default: [:]][broker.index] = queues.readQueueNums
                }
                if id == 0, queues.perm & PermissionBits.write != 0 {
                    counts[.send, default: [:]][broker.index] = queues.writeQueueNums
                }
            }
        }
        return counts
    }
}
