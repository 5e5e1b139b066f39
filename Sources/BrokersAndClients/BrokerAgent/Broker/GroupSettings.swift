import Basics
import Remoting

/// The consumer groups (200) and request modes (401) that admin tools have stored. The broker reports them, but does not obey them.
struct GroupSettings: Sendable {
    /// Real bodies have about 400 bytes.
    private static let bodyBytes = 4_096

    private let limit: Int
    private let release: BrokerRelease
    /// By group: the given settings, each as JSON.
    private var groups: [String: [String: [UInt8]]] = [:]
    /// By topic, and then by group.
    private var modes: [String: [String: [UInt8]]] = [:]
    private var modeCount = 0

    /// - Parameter limit: for the groups, and for the modes.
    init(limit: Int, release: BrokerRelease) { (self.limit, self.release) = (limit, release) }

    var names: [String] { Array(groups.keys) }

    /// UPDATE_AND_CREATE_SUBSCRIPTIONGROUP (200), which resets omitted settings.
    mutating func putGroup(_ command: RemotingCommand) -> RemotingCommand {
        guard let name = Self.text("groupName", in: command), var settings = JSONMembers(command.body)?.values,
            groups[name] != nil || groups.count < limit
        else { return Self.refusal(of: command) }
        if var attributes = JSONMembers(command.body, in: "attributes") {
            let added = attributes.values.filter { $0.key.hasPrefix("+") }.map { (String($0.dropFirst()), $1) }
            attributes.values = Dictionary(added) { $1 }
            settings["attributes"] = attributes.encoded
        }
        if release == .v4 {
            for key in ["attributes", "consumeMessageOrderly", "groupRetryPolicy"] { settings[key] = nil }
        }
        groups[name] = settings
        return .response(to: command, code: ResponseCode.success)
    }

    /// SET_MESSAGE_REQUEST_MODE (401).
    mutating func putMode(_ command: RemotingCommand, _ topics: TopicTable) -> RemotingCommand {
        guard let topic = Self.text("topic", in: command), let group = Self.text("consumerGroup", in: command),
            modes[topic]?[group] != nil || modeCount < limit, let entry = JSONMembers(command.body)?.encoded
        else { return Self.refusal(of: command) }
        guard topics[topic] != nil else {
            return .response(to: command, code: ResponseCode.topicNotExist, remark: "topic[\(topic)] not exist")
        }
        if modes[topic, default: [:]].updateValue(entry, forKey: group) == nil { modeCount += 1 }
        return .response(to: command, code: ResponseCode.success)
    }

    /// Any group has the defaults until request 200 names it.
    func write(group name: String, to body: inout JSONWriter) {
        let yes = Array("true".utf8)
        var defaults = [
            "consumeBroadcastEnable": yes, "consumeEnable": yes, "groupName": JSONWriter.text { $0.add(name) },
        ]
        if release == .v5 { defaults["consumeMessageOrderly"] = Array("false".utf8) }
        Self.write(name, defaults.merging(groups[name] ?? [:]) { $1 }, to: &body)
    }

    func writeModes(to body: inout JSONWriter) {
        for (topic, entries) in modes.sorted(by: { $0.key < $1.key }) { Self.write(topic, entries, to: &body) }
    }

    private static func write(_ name: String, _ members: [String: [UInt8]], to body: inout JSONWriter) {
        body.key(name)
        body.object { json in
            for (key, value) in members.sorted(by: { $0.key < $1.key }) {
                json.key(key)
                json.add { $0.append(value) }
            }
        }
    }

    private static func text(_ key: String, in command: RemotingCommand) -> String? {
        guard command.body.count <= bodyBytes, let value = JSONMembers(command.body)?.values[key] else { return nil }
        return value.withUnsafeBytes {
            var reader = JSONReader($0)
            return try? reader.readString()
        }
    }

    private static func refusal(of command: RemotingCommand) -> RemotingCommand {
        .response(to: command, code: ResponseCode.systemError, remark: "the body cannot be read, or exceeds a limit")
    }
}
