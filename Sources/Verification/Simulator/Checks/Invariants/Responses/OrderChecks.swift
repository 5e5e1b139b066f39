import Basics
import BrokerAgent
import GossipCore
import NameServerCore
import NameServerNode
import Remoting

/// 45: a silent master keeps its writable queues of an ordered topic, and a group has the same addresses there as in other routes.
///
/// Invariant 3 checks that the master leaves at its timeout, and invariant 40 that it takes no sends of other topics.
///
/// Limits: it looks at the main port. It leaves out runs with `deleteTopicWithBrokerRegistration`, groups with
/// elections, 4.x masters, and groups whose queues an operator or the broker has ever closed or removed.
final class KeysStay: GossipCheck, Invariant {
    let number = 45
    let name = "keys of ordered topics stay"
    private let served: ServedRoutes

    init(_ watch: GossipWatch, _ served: ServedRoutes) {
        self.served = served
        super.init(watch)
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        served.update()
        let topic = SimulatedBroker.orderedTopic
        for node in cluster.nodes {
            guard let routes = served.routes[node.index], let route = routes[topic] else { continue }
            for master in cluster.brokers where node.excludesMaster(of: master.replica.name) {
                let name = master.replica.name
                let (own, other) = (route.group(name), routes["topic-0"]?.group(name))
                if let own, let other, own != other, master.identity.enableActingMaster != true {
                    return "\(node.host.name) has \(own) in the route of \(topic), and \(other) in another"
                }
                if mustKeep(master, at: node), !route.writableGroups.contains(name) {
                    return "\(node.host.name) moves the keys of \(topic) away from \(name), which is only silent"
                }
            }
        }
        return nil
    }

    /// Whether the master has registered the topic as FIFO and writable, and nothing but its silence speaks against it.
    private func mustKeep(_ master: SimulatedBroker, at node: SimulatedNode) -> Bool {
        let (cluster, name, topic) = (watch.cluster, master.replica.name, SimulatedBroker.orderedTopic)
        guard master.roles == [master.replica], master.replica.id == 0, master.identity.release == .v5,
            node.excludedAddresses[name]?.contains(master.replica.address) == true,
            master.topics[topic] != nil, master.dropped[topic] == nil, !master.wasReadOnly,
            // With this setting of Apache's, an increment deletes the master's other topics.
            !cluster.options.traits.contains(.deleteTopicWithBrokerRegistration),
            !cluster.administrator.deeds.contains(where: { Self.concerns($0.command, name) })
        else { return false }
        // A close or a refusal may show a kill, unless the master has since answered a probe of this node, or registered there.
        let own = cluster.truth.wire[node, master]
        let sign = max(
            0, max(own.answeredAt ?? 0, own.registeredAt ?? 0) - IntendedDifference.recovery.wholeNanoseconds)
        let isDoubted = max(cluster.truth.wire.doubtedAt[master.index] ?? 0, own.refusalReportedAt ?? 0) > sign
        let slaveMayAct = master.identity.enableActingMaster == true && node.servesAny(of: name)
        return !isDoubted && !slaveMayAct
    }

    private static func concerns(_ command: OperatorCommand, _ name: String) -> Bool {
        switch command {
        case .wipeWritePermission(name), .deleteTopic(SimulatedBroker.orderedTopic),
            .deleteTopicOfCluster(SimulatedBroker.orderedTopic, _):
            true
        default: command.subject == "\(DrainMark.namespace)/\(name)"
        }
    }
}

extension TopicRouteData {
    fileprivate func group(_ name: String) -> BrokerData? { brokerDatas.first { $0.brokerName == name } }
}
