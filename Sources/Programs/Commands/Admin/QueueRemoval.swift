import ClusterView
import NodeReport
import Remoting
import TerminalText

/// Deletes one group's queues of a topic. It changes no node if one would refuse: consumers that ask different nodes would divide
/// different queues.
struct QueueRemoval: Change {
    let topic: String
    let broker: String
    let cluster: String?

    private struct UnknownRequest: Error, CustomStringConvertible {
        let description = "it cannot delete one broker's queues; that needs a Hearsay later than 0.10.0"
    }

    func plan(at target: ClusterTarget) throws -> ChangePlan {
        var plan = ChangePlan()
        guard target.leftOut.isEmpty else {
            let names = enumeration(shortened(target.leftOut.map(\.name)))
            plan.refusals = ["nothing was deleted, because the change would not reach \(names); \(target.advice)"]
            return plan
        }
        let look = try TopicLook(topic, in: cluster, at: target)
        plan.refusals = refusals(look.states, target) { answer in
            if answer.document(TopicState.self)?.deletesQueues == true { return nil }
            let isAnswered = [ResponseCode.success, ResponseCode.requestCodeNotSupported].contains(answer.code)
            return isAnswered ? ": \(UnknownRequest())" : Self.refusal(in: answer)
        }
        guard plan.refusals.isEmpty else { return plan }

        var request = RemotingCommand(request: RequestCode.deleteTopicInNameServer, fields: ["brokerName": broker])
        (request["\(QueueDeletion.topicField)"], request["clusterName"]) = (topic, cluster)
        let answers = try target.answers(request.asCheck)
        plan.refusals = refusals(answers, target, Self.refusal)
        let isFound = answers.contains { (try? $0.get())?["\(QueueDeletion.foundField)"] == "true" }
        if !isFound, plan.refusals.isEmpty { try target.checkKnownOrRemembered(broker: broker) }
        plan.writes = [.init(action: .deleteQueues, subject: "\(topic)/\(broker)", request: request, isDone: !isFound)]
        return plan
    }

    func values(in answer: RemotingCommand) throws -> [String: String]? {
        // An older program has taken the node's place since the check.
        guard answer["\(QueueDeletion.foundField)"] != nil else { throw UnknownRequest() }
        return nil
    }

    private func refusals(
        _ answers: [ClusterTarget.Answer], _ target: ClusterTarget, _ reason: (ClusterTarget.Answer) -> String?
    ) -> [String] {
        zip(target.nodes, answers).compactMap { node, answer in
            reason(answer).map { "nothing was deleted, because of \(node.name)\($0)" }
        }
    }

    private static func refusal(in answer: ClusterTarget.Answer) -> String? {
        answer.code == ResponseCode.success ? nil : "\(answer.code.map { " (code \($0))" } ?? ""): \(answer.reason)"
    }
}
