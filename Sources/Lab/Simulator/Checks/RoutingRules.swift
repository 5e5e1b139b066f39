import Basics
import BrokerAgent
import NameServerNode
import Remoting

/// 40: views and drain marks change routes as docs/routing.md says.
///
/// The oracle knows only the main port, and lets a drained broker have the write bit or not. Invariant 39 checks the other side of
/// a drain: that it does not take a topic's last writable broker.
final class RoutingRules: Invariant {
    let number = 40
    let name = "views and drains"
    private var random: SeededGenerator
    /// By node.
    private var readers: [(life: Int, reader: RouteReader)?]

    init(_ cluster: Cluster) {
        random = SeededGenerator(seed: cluster.options.seed ^ 0x4452_4149_4E53)
        readers = cluster.nodes.map { _ in nil }
    }

    /// Checks one route at one node each second.
    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        let node = random.pick(cluster.nodes)
        guard node.runs, let server = node.node else { return nil }
        if readers[node.index]?.life != node.starts {
            readers[node.index] = (node.starts, RouteReader(server, on: node.host, cluster.options, number: 2))
        }
        guard let reader = readers[node.index]?.reader else { return nil }
        let topic = random.pick(["topic-0", TopicTable.defaultTopic, random.pick(cluster.allBrokers).ownTopic])
        let inside = reader.lookUp(topic, from: .inside)
        for place in ClientPlace.all(cluster.options.traits) {
            let answer = place == .inside ? inside : reader.lookUp(topic, from: place)
            let wrong =
                drains(answer.route, server.drainMarks)
                ?? (place == .outside ? view(answer, inside: inside, node, cluster) : nil)
            if let wrong { return "\(node.host.name), route of \(topic) \(place): \(wrong)" }
        }
        return nil
    }

    /// A drained broker takes sends only if it is the only one that does, and never after `--force`.
    private func drains(_ route: TopicRouteData, _ marks: [String: DrainMark]) -> String? {
        let writable = route.writableGroups
        return writable.first { marks[$0].map { $0.isForced || writable.count > 1 } == true }
            .map { "\($0) is drained, and producers send to \(writable)" }
    }

    /// A view has the route of the main port with outer addresses. It omits brokers without one, and the slaves of such a master.
    private func view(
        _ answer: RemotingCommand, inside: RemotingCommand, _ node: SimulatedNode, _ cluster: Cluster
    ) -> String? {
        guard answer.code == inside.code else { return "code \(answer.code), at the main port \(inside.code)" }
        let (route, main) = (answer.route, inside.route)
        func outer(_ address: String) -> String? {
            let isMapped =
                cluster.options.mapsAll(afterReloads: node.reloads)
                || cluster.allBrokers.contains {
                    $0.replica.address == address
                        && cluster.options.isInView(broker: $0.index, afterReloads: node.reloads)
                }
            return isMapped ? Gateway.outer(address) : nil
        }
        let expected: [BrokerData] = main.brokerDatas.compactMap { group in
            var shown = group
            shown.brokerAddrs = group.brokerAddrs.compactMapValues(outer)
            let lacksMaster = group.brokerAddrs[0] != nil && shown.brokerAddrs[0] == nil
            return shown.brokerAddrs.isEmpty || lacksMaster ? nil : shown
        }
        guard route.brokerDatas == expected else { return "has \(route.brokerDatas), must have \(expected)" }
        for (queues, group) in zip(route.queueDatas, expected) {
            var same = main.queueDatas.first { $0.brokerName == group.brokerName }
            // The view may lack the other brokers, and then a drained one is the last.
            if node.isDrained(group.brokerName) { same?.perm |= queues.perm & PermissionBits.write }
            if queues != same { return "\(group.brokerName) has other queues than at the main port" }
        }
        return route.queueDatas.count == expected.count ? nil : "has queues of other brokers than it names"
    }
}
