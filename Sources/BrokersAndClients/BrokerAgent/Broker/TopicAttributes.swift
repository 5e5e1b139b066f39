import Remoting

/// The rules of a 5.x broker for the field `attributes` of request 17.
enum TopicAttributes {
    private static let types = ["UNSPECIFIED", "TRANSACTION", "PRIORITY", "FIFO", "DELAY", "LITE", "NORMAL"]
    private static let changeable = ["message.type", "reserve.time"]
    /// Only a new topic takes these.
    private static let fixed = ["queue.type", "cleanup.policy"]
    /// Every value that RocketMQ accepts is a short word or a 64-bit number.
    private static let valueBytes = 32

    /// Applies changes such as `+message.type=FIFO,-reserve.time`. Attributes that are not named stay.
    ///
    /// - Parameter old: nil for a new topic.
    static func applying(_ changes: String, to old: [String: String]?) throws(Refusal) -> [String: String] {
        func refusal(_ remark: String) -> Refusal { Refusal(code: ResponseCode.systemError, remark: remark) }
        var attributes = old ?? [:]
        for change in changes.split(separator: ",") {
            let parts = change.dropFirst().split(separator: "=", maxSplits: 1).map(String.init)
            let (key, value) = (parts.first ?? "", parts.dropFirst().first)
            guard change.first == (value == nil ? "-" : "+"), (value ?? "").utf8.count <= valueBytes else {
                throw refusal("add/alter attribute format is wrong: \(key)")
            }
            guard (changeable + fixed).contains(key) else { throw refusal("unsupported key: \(key)") }
            if old != nil, fixed.contains(key) {
                throw refusal("attempt to update an unchangeable attribute. key: \(key)")
            }
            if key == "message.type", let value, !types.contains(value) {
                throw value == "MIXED"
                    ? Refusal(code: ResponseCode.invalidParameter, remark: "MIXED message type is not supported.")
                    : refusal("value is not in set: [\(types.joined(separator: ", "))]")
            }
            attributes[key] = value
        }
        return attributes
    }
}
