import Basics
import BrokerAgent
import NameServerCore
import NameServerNode
import Remoting
import Serving

/// 35: all answers of one instant show the same brokers, those that the node serves, with what they registered.
///
/// Of a broker that is excluded the oracle knows only bounds, and the other checks only whether it is served. This one ties
/// the two together: it asks about one such group in every way there is.
///
/// Limits: it checks one group and one topic of each node in 8 s.
final class OneView: Invariant {
    let number = 35
    let name = "one view"
    private let cluster: Cluster
    private let answers: AnswerChecks
    private var random: SeededGenerator
    /// By node: its last look, and the groups that gossip had a say about then.
    private var last: [(time: Int64, life: Int, revision: UInt64, names: [String])]

    /// Between two looks at one node.
    private static let pause: Int64 = 8_000_000_000

    init(_ cluster: Cluster, _ answers: AnswerChecks) {
        (self.cluster, self.answers) = (cluster, answers)
        random = SeededGenerator(seed: cluster.options.seed ^ 0x5649_4557)
        last = cluster.nodes.map { _ in (0, 0, 0, []) }
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        for node in cluster.nodes where cluster.world.time - last[node.index].time >= Self.pause {
            guard let server = node.node else { continue }
            // A restarted node counts its revisions from 0 again.
            let revision = server.inspectTables { $0.revision }
            if (node.starts, revision) == (last[node.index].life, last[node.index].revision) { continue }
            let names = server.inspectTables { Self.groupsOfGossip(in: $0) }
            let candidates = names + last[node.index].names
            last[node.index] = (cluster.world.time, node.starts, revision, names)
            guard !candidates.isEmpty, let questioner = answers.questioner(of: node) else { continue }
            if let text = look(at: random.pick(candidates), node, questioner) { return "\(node.host.name): \(text)" }
        }
        return nil
    }

    private static func groupsOfGossip(in tables: borrowing NameServer) -> [String] {
        let aside = tables.firstHandTokens.filter { tables.hearing(of: $0)?.aside != nil }
        return tables.learned.map(\.summary.identity.name) + aside.compactMap { tables.summary(of: $0)?.identity.name }
    }

    private func look(at name: String, _ node: SimulatedNode, _ asker: Questioner) -> String? {
        guard let all = asker.read(ClusterInfo.self, RequestCode.getBrokerClusterInfo) else {
            return "106 is not answered"
        }
        let members = asker.read(
            BrokerMemberGroup.self, RequestCode.getBrokerMemberGroup, ["clusterName": "", "brokerName": name])
        if members?.brokerAddrs != all.brokerAddrTable[name]?.brokerAddrs ?? [:] {
            return "901 and 106 differ on \(name)"
        }
        if let text = served(all, node) ?? clusters(all, asker) { return text }
        let learned = node.learnedRegistrations(of: name, withExtras: true)
        let broker = cluster.brokers.first { $0.replica.name == name }
        // Clients ask for the first, so its route is kept.
        let topics = learned.first?.content.topics.keys.sorted() ?? []
        let topic = random.pick(["topic-0", broker?.ownTopic ?? (topics.isEmpty ? "topic-1" : random.pick(topics))])
        let answer = asker.ask(RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": topic]))
        guard let answer, answer.code != ResponseCode.systemError else { return nil }
        let route = answer.code == ResponseCode.success ? (try? TopicRouteData.decode(answer.body)) ?? nil : nil
        let queues = route?.queueDatas.first { $0.brokerName == name }
        let takesSends = route?.writableGroups.contains(name) == true
        let wrong =
            replicas(of: route, topic, all, node) ?? lists(topic, route, all, asker, node)
            ?? all.brokerAddrTable[name].flatMap { group in
                broker.flatMap {
                    topic == $0.ownTopic ? asOwn(queues, of: $0, group, node, takesSends: takesSends) : nil
                }
            }
        return wrong.map { "route of \(topic): \($0)" }
    }

    // MARK: Answers among each other

    private func served(_ all: ClusterInfo, _ node: SimulatedNode) -> String? {
        let shown = all.brokerAddrTable.flatMap { name, data in
            data.brokerAddrs.map { "\(name):\($0.key) at \($0.value)" }
        }.sorted()
        let served = node.node?.inspectTables { $0.served.sorted() }
        return shown == served ? nil : "106 names \(shown), served are \(served ?? [])"
    }

    private func clusters(_ all: ClusterInfo, _ asker: Questioner) -> String? {
        let listed = all.clusterAddrTable.flatMap { cluster, names in names.map { "\(cluster)/\($0)" } }.sorted()
        let groups = all.brokerAddrTable.map { "\($0.value.cluster)/\($0.key)" }.sorted()
        if listed != groups { return "106 lists \(listed), and has \(groups)" }
        let names = asker.read(TopicList.self, RequestCode.getSystemTopicListFromNameServer)?.topicList ?? []
        return Set(names) == Set(all.clusterAddrTable.keys).union(all.brokerAddrTable.keys)
            ? nil : "304 names \(names), 106 \(listed)"
    }

    /// But that a slave may act under the id 0, that an excluded master stays listed beside a slave that cannot, and that excluded
    /// masters are restored if no other master takes sends, or the topic is ordered.
    private func replicas(of route: TopicRouteData?, _ topic: String, _ all: ClusterInfo, _ node: SimulatedNode)
        -> String?
    {
        // A route names excluded brokers if it has no others.
        guard route?.brokerDatas.contains(where: { all.brokerAddrTable[$0.brokerName] != nil }) == true else {
            return nil
        }
        let writable = route?.writableGroups ?? []
        let silent = writable.filter { all.brokerAddrTable[$0]?.brokerAddrs[0] == nil }
        let excluded = node.excludedAddresses
        let kept = (node.hasOrder(topic) ? route?.brokerDatas ?? [] : []).filter { group in
            group.brokerAddrs[0].map { excluded[group.brokerName]?.contains($0) == true } == true
        }
        let restored = kept.map(\.brokerName) + (silent == writable ? Array(silent) : [])
        for shown in route?.brokerDatas ?? [] {
            let staysListed =
                node.keepsExcludedMaster(of: shown, in: topic) && all.brokerAddrTable[shown.brokerName] != nil
            if staysListed, shown.brokerAddrs[0] == nil { return "\(shown) lacks its excluded master" }
            if node.listsExcluded(in: topic), let addresses = excluded[shown.brokerName] {
                let listed = all.brokerAddrTable[shown.brokerName]?.brokerAddrs.values.map { $0 } ?? []
                if Set(shown.brokerAddrs.values).subtracting(addresses) == Set(listed).subtracting(addresses) {
                    continue
                }
                return "\(shown) has other replicas than the excluded ones and those of 106"
            }
            if restored.contains(shown.brokerName) || staysListed && !writable.contains(shown.brokerName) {
                let others = shown.brokerAddrs.filter { excluded[shown.brokerName]?.contains($0.value) != true }
                if others == all.brokerAddrTable[shown.brokerName]?.brokerAddrs ?? [:] { continue }
                return "\(shown) has other replicas than the excluded ones and those of 106"
            }
            guard var group = all.brokerAddrTable[shown.brokerName] else { return "\(shown.brokerName) is not in 106" }
            if shown.brokerAddrs[0] != nil, group.enableActingMaster == true,
                let smallest = group.brokerAddrs.keys.min()
            {
                group.brokerAddrs[0] = group.brokerAddrs.removeValue(forKey: smallest)
            }
            if shown != group { return "\(shown), in 106 \(group)" }
        }
        return nil
    }

    /// Settings may switch either list off.
    private func lists(
        _ topic: String, _ route: TopicRouteData?, _ all: ClusterInfo, _ asker: Questioner, _ node: SimulatedNode
    ) -> String? {
        if let list = asker.read(TopicList.self, RequestCode.getAllTopicListFromNameServer),
            list.topicList.contains(topic) != (route != nil)
        {
            return route == nil ? "there is none, but 206 lists the topic" : "206 does not list the topic"
        }
        let cluster = random.pick(DailyLife.clusters)
        guard let list = asker.read(TopicList.self, RequestCode.getTopicsByCluster, ["cluster": cluster]) else {
            return nil
        }
        let isThere =
            route?.brokerDatas.contains { $0.cluster == cluster && all.brokerAddrTable[$0.brokerName] != nil } == true
        // A route omits a group whose master the node still waits for.
        let awaited = node.node?.inspectTables { $0.serving.missingGroups } ?? []
        let mayBeOmitted = all.clusterAddrTable[cluster]?.contains(where: awaited.contains) == true
        return list.topicList.contains(topic) == isThere || !isThere && mayBeOmitted
            ? nil : "224 disagrees about \(cluster)"
    }

    // MARK: Answers and registrations

    /// The own topic of a broker that stays who it is: there with its master, and read-only while a slave acts.
    private func asOwn(
        _ queues: QueueData?, of master: SimulatedBroker, _ group: BrokerData, _ node: SimulatedNode, takesSends: Bool
    )
        -> String?
    {
        let hasMaster = group.brokerAddrs[0] != nil
        guard let queues else {
            let isRegistered = node.heardRegistration(of: master.replica)?.topics[master.ownTopic] != nil
            let mayBeDeleted = cluster.options.traits.contains(.deleteTopicWithBrokerRegistration)
            return hasMaster && isRegistered && !mayBeDeleted ? "lacks \(group.brokerName)" : nil
        }
        // Invariant 39 judges the write bit of these.
        if cluster.administrator.hasSetPermissions(of: group.brokerName) || master.wasReadOnly
            || node.isDrained(group.brokerName)
        {
            return nil
        }
        // A copy also carries the topics that its source still routes to the master.
        let copies = node.learnedRegistrations(of: group.brokerName, withExtras: true)
        if let learned = copies.first(where: { $0.replica == master.replica }),
            learned.content.topics[master.ownTopic] == nil, node.heardRegistration(of: master.replica) == nil
        {
            return takesSends ? "is writable although the learned \(master.replica.label) lacks it" : nil
        }
        // No other group has the topic, so an excluded master is restored.
        if !hasMaster, node.excludedAddresses[group.brokerName]?.contains(master.replica.address) == true {
            return takesSends ? nil : "lacks its last writable broker, the excluded \(master.replica.label)"
        }
        let isWritable = queues.perm & PermissionBits.write != 0
        return isWritable == (hasMaster || group.enableActingMaster != true)
            ? nil : "\(group) has the permission \(queues.perm)"
    }
}

extension Questioner {
    /// Nil for a refusal.
    func read<Body: RemotingBody>(
        _ type: Body.Type, _ code: Int32, _ fields: KeyValuePairs<String, String> = [:]
    ) -> Body? {
        guard let answer = ask(RemotingCommand(request: code, fields: fields)), answer.code == ResponseCode.success
        else { return nil }
        return try? type.decode(answer.body)
    }
}
