import TerminalText

/// One entry of the `plan` that every command with `--dry-run` prints.
package struct PlannedChange: Encodable, Hashable, Sendable {
    package enum Action: String, Encodable, Sendable {
        case drain, undrain, put, delete, wipePermission, addPermission, set
        case createTopic, spreadTopic, createGroup, deleteTopic, deleteQueues

        fileprivate var words: String {
            switch self {
            case .drain, .undrain, .put, .delete, .set: rawValue
            case .wipePermission: "wipe the write permission of"
            case .addPermission: "add the write permission of"
            case .createTopic: "create the topic"
            case .spreadTopic: "spread the topic"
            case .createGroup: "create the consumer group"
            case .deleteTopic: "delete the topic"
            case .deleteQueues: "delete the queues"
            }
        }
    }

    package let action: Action
    package let subject: String
    /// The NameServers or broker groups that get the write.
    package let servers: [String]

    package init(_ action: Action, _ subject: String, at servers: [String]) {
        (self.action, self.subject, self.servers) = (action, subject, servers)
    }

    package static func lines(_ plan: [PlannedChange]) -> [String] {
        if plan.isEmpty { return ["plan: no change"] }
        return plan.map { "plan: \($0.action.words) \($0.subject) at \(enumeration(shortened($0.servers)))" }
    }
}
