import ClusterView
import NodeReport
import Remoting

/// Wipes or restores a broker's write permission.
struct PermissionChange: Change {
    let broker: String
    let grants: Bool

    func plan(at target: ClusterTarget) throws -> ChangePlan {
        try grants ? target.checkKnownOrRemembered(broker: broker) : target.checkKnown(broker, as: .broker)
        let answers = try target.answers(
            RemotingCommand(request: RequestCode.getDrain, fields: ["brokerName": broker, "callersOnly": "true"]))
        let isDone = answers.allSatisfy {
            guard let node = $0.document(NodeDrain.self), node.isKnown else { return false }
            return grants ? node.isAllReadWrite == true : node.topicCount == 0
        }
        let request = RemotingCommand(
            request: grants ? RequestCode.addWritePermOfBroker : RequestCode.wipeWritePermOfBroker,
            fields: ["brokerName": broker])
        var plan = ChangePlan(after: answers)
        plan.writes = [
            .init(action: grants ? .addPermission : .wipePermission, subject: broker, request: request, isDone: isDone)
        ]
        return plan
    }

    func values(in answer: RemotingCommand) -> [String: String]? {
        ["topics": answer[grants ? "addTopicCount" : "wipeTopicCount"] ?? "?"]
    }
}
