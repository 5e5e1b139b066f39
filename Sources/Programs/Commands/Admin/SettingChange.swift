import ClusterView
import Remoting

/// Changes RocketMQ's settings of running nodes.
struct SettingChange: Change {
    let text: PropertiesText

    func plan(at target: ClusterTarget) throws -> ChangePlan {
        let keys = text.entries.map(\.key)
        try target.checkKnown(keys, as: .setting)
        let answers = try target.answers(RemotingCommand(request: RequestCode.getNameServerConfig))
        let isDone = answers.allSatisfy {
            guard let present = (try? $0.get()).map(settings) else { return false }
            return text.entries.allSatisfy { present[$0.key] == $0.value }
        }
        let request = RemotingCommand(request: RequestCode.updateNameServerConfig, body: text.escaped())
        var plan = ChangePlan(after: answers)
        plan.writes = [.init(action: .set, subject: keys.joined(separator: ", "), request: request, isDone: isDone)]
        return plan
    }
}
