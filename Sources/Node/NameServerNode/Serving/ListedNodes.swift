import AccessControl
import Basics
import NameServerCore
import Platform
import Remoting
import RemotingTransport
import Serving

/// Asks the other NameServers for their broker groups with request 106, which Apache's NameServer answers too.
final class ListedNodes {
    /// The other nodes. A reload changes them.
    var nodes: [(name: String, address: Address)] {
        didSet { (forbidden, answers) = ([], answers.filter { answer in nodes.contains { $0.name == answer.key } }) }
    }

    private unowned let node: NameServerNode
    /// The nodes whose access rules reject the request. They log each attempt, so they are not asked again until a reload.
    private var forbidden: Set<String> = []
    /// The brokers in each node's last answer.
    private var answers: [String: Set<ReplicaIdentity>] = [:]
    private var connections: [RemotingConnection] = []
    private var isStopped = false

    init(node: NameServerNode) { (self.node, nodes) = (node, node.options.otherNodes) }

    /// The brokers that the nodes had when they were last asked, in no particular order.
    var brokers: some Sequence<ReplicaIdentity> { answers.values.joined() }

    func has(_ broker: ReplicaIdentity) -> Bool { answers.values.contains { $0.contains(broker) } }

    /// Calls back once with `ServingEvent.answers` or `noAnswer`, within `ServingTimeouts.answer`; at once if there is nobody to ask.
    func ask(except skipped: [String], completion: @escaping (ServingEvent) -> Void) {
        let asked = nodes.filter { !skipped.contains($0.name) && !forbidden.contains($0.name) }
        var (pending, withBrokers, masters) = (asked.count, [String](), Set<String>())
        guard pending > 0 else { return completion(.answers(nodes: [], masters: [])) }
        var isAnswered = false
        var options = RemotingConnectionOptions()
        options.sign = node.options.signer
        let (platform, limits) = (NodeDialler(of: node), node.options.limits)
        let opened = asked.map { RemotingConnection(platform: platform, address: $0.address, options: options) }
        connections += opened
        for (name, connection) in zip(asked.map(\.name), opened) {
            let request = RemotingCommand(request: RequestCode.getBrokerClusterInfo)
            connection.call(request, timeout: ServingTimeouts.answer) { [weak self, weak connection] result in
                connection?.close()
                guard let self, !isStopped else { return }
                connections.removeAll { $0 === connection }
                let groups = groups(in: result, of: name).filter { $0.key.utf8.count <= limits.nameBytes }
                answers[name] = Set(groups.values.flatMap(\.replicas))
                if !groups.isEmpty { withBrokers.append(name) }
                let rules = node.access.policy.rules
                let awaited = groups.filter {
                    $0.value.brokerAddrs[0] != nil && rules.admits(cluster: $0.value.cluster)
                }
                masters.formUnion(awaited.keys.sorted().prefix(limits.brokers))
                if case .success = result { isAnswered = true }
                pending -= 1
                if pending == 0 {
                    node.advance {
                        node.refusedBrokers.peersAnswered()
                        completion(isAnswered ? .answers(nodes: withBrokers, masters: masters) : .noAnswer)
                    }
                }
            }
        }
    }

    func stop() {
        isStopped = true
        for connection in connections { connection.close() }
    }

    /// The groups of an answer that have a broker; none after any failure.
    private func groups(in result: Result<RemotingCommand, RemotingCallError>, of name: String) -> [String: BrokerData]
    {
        guard case .success(let answer) = result else { return [:] }
        if answer.code == ResponseCode.noPermission {
            forbidden.insert(name)
            node.log.logger.warning(
                "\(name) rejects this node's request for its brokers; allow this node in its access.lookup",
                metadata: ["event": "refused", "peer": name])
        }
        guard answer.code == ResponseCode.success, let info = try? ClusterInfo.decode(answer.body) else { return [:] }
        return info.brokerAddrTable.filter { !$0.value.brokerAddrs.isEmpty }
    }
}

extension BrokerData {
    fileprivate var replicas: [ReplicaIdentity] {
        brokerAddrs.map { ReplicaIdentity(cluster: cluster, name: brokerName, id: $0.key, address: $0.value) }
    }
}
