import Remoting

/// A topic as one master has it.
struct Copy: Hashable {
    var master: Master
    var config: TopicConfig
    /// Whether any queue has ever had a message.
    var isUsed = false
    /// False for a 4.x broker, whose copy may belong to a topic of any type.
    var keepsAttributes = true
    var isStatic = false

    /// Nil if the broker keeps none.
    var type: String? { keepsAttributes ? config.attributes[TopicRequest.MessageType.key] ?? "NORMAL" : nil }
    var isWritable: Bool { config.isWritable }

    /// A change of the permission alone. It names no attribute: those stay, and some cannot be set twice.
    func with(perm: Int32) -> Copy {
        var copy = self
        (copy.config.perm, copy.config.attributes) = (perm, [:])
        return copy
    }

    /// Request 17, which creates or overwrites the topic.
    var update: RemotingCommand {
        var request = RemotingCommand(
            request: RequestCode.updateAndCreateTopic,
            fields: [
                "topic": config.topicName, "defaultTopic": "TBW102", "readQueueNums": "\(config.readQueueNums)",
                "writeQueueNums": "\(config.writeQueueNums)", "perm": "\(config.perm)",
                "topicFilterType": config.topicFilterType.rawValue, "topicSysFlag": "\(config.topicSysFlag)",
                "order": "\(config.order)",
            ])
        if !config.attributes.isEmpty {
            request["attributes"] = config.attributes.map { "+\($0)=\($1)" }.sorted().joined(separator: ",")
        }
        return request
    }
}

extension TopicConfig {
    var isWritable: Bool { perm & PermissionBits.write != 0 && writeQueueNums > 0 }
}

/// What one broker group has of one topic.
enum Holding {
    case missing(Master)
    case copy(Copy)
    case unknown(Fault)

    var group: String {
        switch self {
        case .missing(let master): master.name
        case .copy(let copy): copy.master.name
        case .unknown(let fault): fault.server ?? ""
        }
    }
}
