import Basics
import ClusterView
import NodeReport
import Remoting
import RemotingTransport
import TerminalText

/// What the nodes know of a topic that is to be deleted.
struct TopicLook {
    /// Each node's answers to EXPLAIN_TOPIC and to a lookup.
    let states: [ClusterTarget.Answer], routes: [ClusterTarget.Answer]
    private let cluster: String?
    private let documents: [TopicState?]

    /// Ends with exit status 2 for a wrong name of the topic or the cluster.
    init(_ topic: String, in cluster: String?, at target: ClusterTarget) throws {
        var request = TopicState.request(topic)
        (request["\(QueueDeletion.abilityField)"], request["clusterName"]) = ("true", cluster)
        let answers = try target.answers([RemotingCommand(inspectingRouteOf: topic), request])
        (routes, states) = (answers.map { $0[0] }, answers.map { $0[$0.count - 1] })
        (self.cluster, documents) = (cluster, states.map { $0.document(TopicState.self) })
        let presences = documents.map { $0?.presence }
        if presences.contains(.present) { return }
        if let cluster { try target.checkKnown(cluster, as: .cluster) }
        guard presences.contains(.never), !presences.contains(.deleted), groups.isEmpty else { return }
        let sentence = try target.unknown([topic], .topic).first
        throw failUsage(printable(sentence ?? "no node knows a topic '\(topic)' in the cluster \(cluster ?? "")"))
    }

    /// The groups of the cluster that a route lists.
    private var groups: [BrokerData] {
        routes.flatMap { $0.decoded(TopicRouteData.self)?.brokerDatas ?? [] }.filter {
            cluster == nil || $0.cluster == cluster
        }
    }

    /// Whether every node shows that there is nothing to delete.
    var isGone: Bool {
        groups.isEmpty
            && zip(documents, routes).allSatisfy { state, route in
                state.map { $0.presence == .deleted || $0.presence == .never }
                    ?? (route.code == ResponseCode.topicNotExist || route.body != nil)
            }
    }

    /// The running masters whose last table has the topic. Each is as the node with its newest registration reports it.
    var registrants: [TopicState.Master] {
        let masters: [TopicState.Master] = documents.flatMap { $0?.masters ?? [] }
        let newest = grouped(masters, by: \.broker).compactMap { same in same.min { $0.ageMillis < $1.ageMillis } }
        return newest.filter(\.hasTopic).sorted { $0.broker < $1.broker }
    }

    /// The groups whose masters may bring the topic back, although no node has shown that. Sorted.
    var possibleRegistrants: [String] {
        let states = documents.compactMap { $0 }
        let judged = states.flatMap { $0.masters ?? [] }.map(\.broker)
        let dropped = states.flatMap { $0.obstacleKinds ?? [] }.filter { $0.obstacle == .unregistered }.map(\.broker)
        let left = states.filter { $0.state == .brokerLeft }.compactMap(\.broker)
        return Set(groups.map(\.brokerName)).subtracting(judged + dropped).union(left).sorted()
    }
}
