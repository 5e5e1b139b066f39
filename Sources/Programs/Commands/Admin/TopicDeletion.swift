import Arguments
import Basics
import ClusterView
import NodeReport
import Platform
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
            } else if case .failure(.closed(let reason)) = answers[0], !reason.isAboutTLS {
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

extension AdminOptions {
    /// Deletes one group's queues of a topic at all nodes. It asks each node first, and changes none if one would refuse:
    /// consumers that ask different nodes would divide different queues.
    func deleteQueues(of topic: String, at broker: String, in cluster: String?, _ target: ClusterTarget) throws {
        guard target.leftOut.isEmpty else {
            let names = enumeration(shortened(target.leftOut.map(\.name)))
            printError(printable("hearsay: nothing was deleted, because the change would not reach \(names)"))
            throw ExitCode(1)
        }
        var question = TopicState.request(topic)
        question["\(QueueDeletion.abilityField)"] = "true"
        try checkNoneRefuses(target.answers(question).map(Self.inability), target)

        var request = RemotingCommand(request: RequestCode.deleteTopicInNameServer, fields: ["brokerName": broker])
        request["\(QueueDeletion.topicField)"] = topic
        request["clusterName"] = cluster
        var check = request
        check["\(QueueDeletion.checkField)"] = "true"
        let (answers, found) = (try target.answers(check), "\(QueueDeletion.foundField)")
        try checkNoneRefuses(answers.map(Self.refusal), target)
        guard answers.contains(where: { (try? $0.get())?[found] == "true" }) else {
            try target.checkKnownOrRemembered(broker: broker)
            // Not a fault: what is to be gone is gone.
            printError(printable("hearsay: nothing to delete: no node has queues of \(topic) on \(broker)"))
            return try send(check, to: target)
        }
        try send(request, to: target) { answer in
            // An older program has taken the node's place since the check.
            guard answer[found] != nil else { throw UnknownRequest() }
            return nil
        }
    }

    private struct UnknownRequest: Error, CustomStringConvertible {
        let description = "it cannot delete one broker's queues; that needs a Hearsay later than 0.10.0"
    }

    private static func inability(in answer: CallResult) -> (code: Int32?, reason: String)? {
        if answer.document(TopicState.self)?.deletesQueues == true { return nil }
        let isAnswered = [ResponseCode.success, ResponseCode.requestCodeNotSupported].contains(answer.code)
        return isAnswered ? (nil, "\(UnknownRequest())") : refusal(in: answer)
    }

    private static func refusal(in answer: CallResult) -> (code: Int32?, reason: String)? {
        switch answer {
        case .failure(let error): (nil, error.description)
        case .success(let answer):
            answer.code == ResponseCode.success ? nil : (answer.code, answer.remark ?? "no reason given")
        }
    }
}

extension CloseReason {
    /// A node that fails verification runs, and may have the topic.
    fileprivate var isAboutTLS: Bool { if case .secure = self { true } else { false } }
}
