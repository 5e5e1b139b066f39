import Basics
import BrokerAgent
import NameServerCore
import NameServerNode
import Remoting
import Serving

/// 40: views and drain marks change routes as docs/routing.md and operations.md say.
///
/// The oracle knows only the main port, and lets a drained broker have the write bit or not. Invariant 39 checks the other side of
/// a drain: that it does not take a topic's last writable broker.
///
/// Limits: it does not check which of several drained or silent brokers takes the sends.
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
        let excluded = node.excludedAddresses
        for place in ClientPlace.all(cluster.options.traits) {
            let answer = place == .inside ? inside : reader.lookUp(topic, from: place, likely: inside)
            let wrong =
                drains(answer.route, server.drainMarks) ?? order(answer.route, server)
                ?? exclusion(answer.route, of: topic, excluded, node, server)
                ?? (place == .outside ? view(answer, of: topic, inside: inside, excluded, node, cluster) : nil)
            if let wrong { return "\(node.host.name), route of \(topic) \(place): \(wrong)" }
        }
        return nil
    }

    /// A drained broker takes sends only if it is the only one that does, and never after `--force`.
    private func drains(_ route: TopicRouteData, _ marks: [String: DrainMark]) -> String? {
        let writable = marks.isEmpty ? [] : route.writableGroups
        return writable.first { marks[$0].map { $0.isForced || writable.count > 1 } == true }
            .map { "\($0) is drained, and producers send to \(writable)" }
    }

    /// A route whose `orderTopicConf` names an awaited group is refused.
    private func order(_ route: TopicRouteData, _ server: NameServerNode) -> String? {
        guard let order = route.orderTopicConf else { return nil }
        let awaited = server.inspectTables { $0.serving.awaitedGroups }.sorted()
        return awaited.first { name in order.split(separator: ";").contains { $0.hasPrefix(name + ":") } }
            .map { "its orderTopicConf names \($0), which is awaited" }
    }

    /// A route names excluded brokers only if it has no others, or in a group whose excluded master takes sends because no other
    /// master can. A master that is drained without `--force` can. Apart from that, an excluded master whose slave cannot act for
    /// it stays listed, and takes no sends. So do all excluded brokers at a node without a majority.
    private func exclusion(
        _ route: TopicRouteData, of topic: String, _ excluded: [String: Set<String>], _ node: SimulatedNode,
        _ server: NameServerNode
    ) -> String? {
        if excluded.isEmpty { return nil }
        var route = route
        let takers = route.writableGroups
        var excluded = excluded
        if node.listsExcluded(in: topic) {
            route.brokerDatas.removeAll { !takers.contains($0.brokerName) && !node.servesMaster(of: $0.brokerName) }
            excluded = excluded.filter { node.excludesMaster(of: $0.key) }
        }
        route.brokerDatas.removeAll {
            node.keepsExcludedMaster(of: $0, in: topic) && !takers.contains($0.brokerName)
                && node.servesAny(of: $0.brokerName)
        }
        func excludedIDs(_ group: BrokerData) -> [Int64] {
            group.brokerAddrs.filter {
                excluded[group.brokerName]?.contains(Gateway.inner($0.value) ?? $0.value) == true
            }.map(\.key)
        }
        guard route.brokerDatas.contains(where: { excludedIDs($0).count < $0.brokerAddrs.count }),
            let restored = route.brokerDatas.first(where: { !excludedIDs($0).isEmpty })
        else { return nil }
        let (writable, marks) = (route.writableGroups, server.drainMarks)
        for group in route.brokerDatas {
            let (name, ids) = (group.brokerName, excludedIDs(group))
            if !ids.isEmpty {
                if ids.contains(0), writable.contains(name) || node.hasOrder(topic) { continue }
                return "names excluded replicas of \(name), although no excluded master takes its sends"
            }
            // Invariant 45 says when an excluded master stays in an ordered topic beside others that take sends.
            guard !node.hasOrder(topic), let address = group.brokerAddrs[0], marks[name]?.isForced != true,
                route.queueDatas.contains(where: { $0.brokerName == name && $0.writeQueueNums > 0 })
            else { continue }
            let master = ReplicaIdentity(
                cluster: group.cluster, name: name, id: 0, address: Gateway.inner(address) ?? address)
            if writable.contains(name)
                || server.inspectTables({ $0.token(of: master) != nil && $0.inspectIsWritable(topic, at: name) })
            {
                return "names the excluded \(restored.brokerName), although \(name) can take sends"
            }
        }
        return nil
    }

    /// A node refuses a route that lacks an expected master and has no writable queue. A view can omit the other writable brokers.
    /// It can also omit the drained broker for whose sake the main port refuses.
    private func refusalMayDiffer(
        _ answer: RouteAnswer, inside: RouteAnswer, inView groups: [BrokerData], _ node: SimulatedNode
    ) -> Bool {
        guard let server = node.node, server.inspectTables({ !$0.serving.missingGroups.isEmpty }) else { return false }
        if inside.code == ResponseCode.systemError, answer.code == ResponseCode.success {
            return server.drainMarks.keys.contains { name in
                !answer.route.brokerDatas.contains { $0.brokerName == name }
            }
        }
        return answer.code == ResponseCode.systemError && inside.code == ResponseCode.success
            && Set(groups.map(\.brokerName)).isDisjoint(with: inside.route.writableGroups)
    }

    /// A view has the route of the main port with outer addresses. It omits brokers without one, and the slaves of such a master.
    private func view(
        _ answer: RouteAnswer, of topic: String, inside: RouteAnswer, _ excluded: [String: Set<String>],
        _ node: SimulatedNode,
        _ cluster: Cluster
    ) -> String? {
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
        guard answer.code == inside.code else {
            let isRight = refusalMayDiffer(answer, inside: inside, inView: expected, node)
            return isRight ? nil : "code \(answer.code), at the main port \(inside.code)"
        }
        // Each view restores excluded brokers for itself, which `exclusion` judges. The other replicas must be the same.
        var differing: Set<String> = []
        for (name, addresses) in excluded.sorted(by: { $0.key < $1.key }) {
            let (shown, wanted) = (
                route.brokerDatas.first { $0.brokerName == name }, expected.first { $0.brokerName == name }
            )
            if shown == wanted { continue }
            differing.insert(name)
            let sets = [shown, wanted].map { Set(($0?.brokerAddrs ?? [:]).values) }
            let mapped = addresses.compactMap(outer)
            let isRestored = sets[0].isStrictSuperset(of: sets[1]) && sets[0].subtracting(sets[1]).isSubset(of: mapped)
            // The master that only one of the two routes shows decides whether the view omits the whole group.
            let master = main.brokerDatas.first { $0.brokerName == name }?.brokerAddrs[0]
            let isOmitted = shown == nil ? mapped.count < addresses.count : master.map { outer($0) == nil } == true
            if !isRestored, !isOmitted { return "has \(sets[0].sorted()) of \(name), must have \(sets[1].sorted())" }
        }
        guard
            route.brokerDatas.filter({ !differing.contains($0.brokerName) })
                == expected.filter({ !differing.contains($0.brokerName) })
        else { return "has \(route.brokerDatas), must have \(expected)" }
        for (queues, group) in zip(route.queueDatas, route.brokerDatas) where !differing.contains(group.brokerName) {
            var same = main.queueDatas.first { $0.brokerName == group.brokerName }
            // The view may lack the other brokers, and then a drained one is the last, or one that has dropped the topic.
            let hasDropped = cluster.allBrokers.contains {
                $0.replica.name == group.brokerName && ($0.dropped[topic] != nil || $0.topics[topic] == nil)
            }
            if hasDropped || node.isDrained(group.brokerName) || node.excludesMaster(of: group.brokerName) {
                same?.perm |= queues.perm & PermissionBits.write
            }
            if queues != same { return "\(group.brokerName) has other queues than at the main port" }
        }
        return route.queueDatas.count == route.brokerDatas.count ? nil : "has queues of other brokers than it names"
    }
}
