import Basics
import NameServerCore
import Platform
import Remoting
import RemotingTransport
import Serving

/// Asks the other NameServers for their broker groups with request 106, which Apache's NameServer answers too.
final class ListedNodes {
    /// The other nodes. A reload changes them.
    var nodes: [(name: String, address: Address)] { didSet { forbidden = [] } }

    private unowned let node: NameServerNode
    /// The nodes whose access rules reject the request. They log each attempt, so they are not asked again until a reload.
    private var forbidden: Set<String> = []
    private var connections: [RemotingConnection] = []
    private var isStopped = false

    init(node: NameServerNode) { (self.node, nodes) = (node, node.options.otherNodes) }

    /// Calls back once with `ServingEvent.answers` or `noAnswer`, within `ServingTimeouts.answer`; at once if there is nobody to ask.
    func ask(except skipped: [String], completion: @escaping (ServingEvent) -> Void) {
        let asked = nodes.filter { !skipped.contains($0.name) && !forbidden.contains($0.name) }
        var (pending, withBrokers, masters) = (asked.count, [String](), Set<String>())
        guard pending > 0 else { return completion(.answers(nodes: [], masters: [])) }
        var isAnswered = false
        var options = RemotingConnectionOptions()
        options.sign = node.options.signer
        let (platform, limits) = (NodeDialler(of: node), node.options.limits)
        connections = asked.map { RemotingConnection(platform: platform, address: $0.address, options: options) }
        for (name, connection) in zip(asked.map(\.name), connections) {
            let request = RemotingCommand(request: RequestCode.getBrokerClusterInfo)
            connection.call(request, timeout: ServingTimeouts.answer) { [weak self, weak connection] result in
                connection?.close()
                guard let self, !isStopped else { return }
                let groups = groups(in: result, of: name).filter { $0.key.utf8.count <= limits.nameBytes }
                if !groups.isEmpty { withBrokers.append(name) }
                masters.formUnion(groups.filter { $0.value.brokerAddrs[0] != nil }.keys.sorted().prefix(limits.brokers))
                if case .success = result { isAnswered = true }
                pending -= 1
                if pending == 0 {
                    node.advance { completion(isAnswered ? .answers(nodes: withBrokers, masters: masters) : .noAnswer) }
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
