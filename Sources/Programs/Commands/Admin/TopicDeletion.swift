import Arguments
import Basics
import ClusterView
import NodeReport
import Remoting
import RemotingTransport
import TerminalText

extension ClusterTarget {
    /// Refuses unless the nodes show that at most one RocketMQ cluster has the topic.
    ///
    /// Ends with exit status 2 for several clusters, and with 1 if that could not be checked.
    func checkOneClusterHas(_ topic: String) throws {
        let requests = [
            RemotingCommand(inspectingRouteOf: topic), RemotingCommand(request: RequestCode.getBrokerClusterInfo),
            TopicState.request(topic), RemotingCommand(request: RequestCode.getNodeStatus),
        ]
        var (clusters, unchecked, down) = (Set<String>(), [String](), [String]())
        for (node, answers) in zip(nodes, try answers(requests)) {
            if let found = Self.clusters(in: answers) {
                clusters.formUnion(found)
            } else if case .failure(.closed) = answers[0] {
                down.append("\(node.name): \(answers[0].reason)")
            } else {
                unchecked.append("\(node.name): \(answers[0].reason)")
            }
        }
        guard clusters.count < 2 else {
            throw failUsage(
                printable(
                    "\(topic) was not deleted: several RocketMQ clusters have it (\(enumeration(shortened(clusters.sorted())))). "
                        + "Choose one with --cluster, or add --force to delete it from all"))
        }
        // A node that is down gets no deletion either, and every broker also registers with the others.
        guard let reason = unchecked.first ?? (down.count == nodes.count ? down.first : nil) else { return }
        printError(
            printable(
                "hearsay: \(topic) was not deleted: cannot check which RocketMQ clusters have it (\(reason)). "
                    + "Choose one with --cluster, or add --force"))
        throw ExitCode(1)
    }

    /// The clusters that may have the topic at one node; nil if its answers do not show that.
    private static func clusters(in answers: [Answer]) -> [String]? {
        let routed = answers[0].decoded(TopicRouteData.self)?.brokerDatas.map(\.cluster)
        guard routed != nil || answers[0].code == ResponseCode.topicNotExist else {
            let all = answers.dropFirst().first?.decoded(ClusterInfo.self)?.clusterAddrTable.keys
            return all.flatMap { $0.count < 2 ? Array($0) : nil }
        }
        // A route omits a broker that the node has excluded.
        let hidden = answers.dropFirst(2).first?.document(TopicState.self)?.obstacleKinds?.map(\.broker) ?? []
        let brokers = answers.dropFirst(3).first?.document(NodeStatus.self)?.brokers ?? []
        return (routed ?? []) + brokers.filter { hidden.contains($0.name) }.map(\.cluster)
    }
}
