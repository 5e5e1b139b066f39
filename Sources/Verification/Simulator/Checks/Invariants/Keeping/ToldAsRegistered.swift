import Basics
import BrokerAgent
import GossipCore
import NameServerCore
import NameServerNode
import Remoting

/// 21, the other half: what a node would tell its peers of a master is all that the broker has, once that has registered its table twice.
///
/// The other checks compare nodes with each other, and so miss what all of them keep wrongly.
final class ToldAsRegistered: GossipCheck, Invariant {
    let number = 21
    let name = "reported as registered"
    private var nextLook: Int64 = 0
    /// By node and broker: the registration that was wrong at the last look. It may have been a change, which names one topic only.
    private var suspected: [Int: (version: DataVersion, registeredAt: Instant)] = [:]

    /// Between two looks; a slow broker registers once in that time.
    private static let pause: Int64 = 65_000_000_000

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard watch.time >= nextLook else { return nil }
        nextLook = watch.time + Self.pause
        let before = suspected
        suspected = [:]
        for broker in cluster.brokers where broker.replica.id == 0 {
            for node in cluster.nodes {
                guard let hearing = watch.hearing(of: broker.index, at: node), let text = wrong(broker, at: node) else {
                    continue
                }
                let key = node.index * cluster.brokers.count + broker.index
                suspected[key] = (broker.topics.dataVersion, hearing.registeredAt)
                guard let old = before[key], old.version == broker.topics.dataVersion,
                    old.registeredAt != hearing.registeredAt
                else { continue }
                return "\(node.host.name) reports \(text) for \(broker.replica.label)"
            }
        }
        return nil
    }

    private func wrong(_ broker: SimulatedBroker, at node: SimulatedNode) -> String? {
        let version = node.node?.inspectTables { tables in
            tables.token(of: broker.replica).flatMap { tables.summary(of: $0)?.version }
        }
        guard version?.counter == broker.topics.dataVersion.counter,
            let told = node.heardRegistration(of: broker.replica)
        else { return nil }
        let identity = broker.identity
        let fields = RegistrationFields(
            haAddress: "\(identity.haAddress)", zone: identity.zone, actingMaster: identity.enableActingMaster,
            timeoutMillis: (identity.heartbeatTimeout ?? .seconds(120)).wholeMilliseconds)
        if told.fields != fields { return "\(told.fields)" }
        let wrong = broker.topics.all.first { told.topics[$0.topicName] != ImageTopic($0) }
        return wrong.map { "another \($0.topicName)" }
    }
}
