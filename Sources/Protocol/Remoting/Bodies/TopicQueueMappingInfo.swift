import Basics

/// Which logical queues of a static topic a broker holds (protocol.md 3.3, 3.4; v5).
public struct TopicQueueMappingInfo: RemotingBody {
    /// The broker.
    public var bname: String?
    /// Logical queue id to physical queue id.
    public var currIdMap: [Int64: Int32] = [:]
    /// Ignored by everybody but the broker.
    public var dirty = false
    /// The higher one counts where two brokers name a queue.
    public var epoch: Int64 = 0
    /// Default `__global__`.
    public var scope: String? = "__global__"
    /// The topic.
    public var topic: String?
    /// Logical queues of the topic.
    public var totalQueues: Int32 = 0

    /// Everything at its default.
    public init() {}

    /// See `RemotingBody`.
    public init(members reader: inout JSONReader) throws(RemotingError) {
        while let key = try reader.nextKey() { try read(key, &reader) }
    }

    private static let members: [StaticString] = [
        "bname", "currIdMap", "dirty", "epoch", "scope", "topic", "totalQueues",
    ]

    private mutating func read(_ key: JSONText, _ reader: inout JSONReader) throws(RemotingError) {
        switch key {
        case "bname": bname = try reader.readString()
        case "currIdMap":
            let map = try reader.readIntegerMap { reader throws(RemotingError) in try reader.readInt32() }
            currIdMap = map ?? [:]
        case "dirty": dirty = try reader.readBoolean() ?? dirty
        case "epoch": epoch = try reader.readInt64() ?? epoch
        case "scope": scope = try reader.readString()
        case "topic": topic = try reader.readString()
        case "totalQueues": totalQueues = try reader.readInt32() ?? totalQueues
        default:
            guard let known = key.spelling(among: Self.members) else { return try reader.skipValue() }
            try read(known, &reader)
        }
    }

    /// See `RemotingBody`.
    public func writeMembers(to json: inout JSONWriter) {
        json.member("bname", bname)
        json.member("currIdMap", integerMap: currIdMap) { $0.add($1) }
        json.member("dirty", dirty)
        json.member("epoch", wide: epoch)
        json.member("scope", scope)
        json.member("topic", topic)
        json.member("totalQueues", totalQueues)
    }
}

/// One entry of a registration's `topicQueueMappingInfoMap`.
package struct TopicQueueMapping: Hashable, Sendable {
    /// The key in the map; the topic the NameServer files the mapping under.
    package var topic: String
    /// The mapping.
    package var info: TopicQueueMappingInfo

    /// Puts the two together.
    package init(topic: String, info: TopicQueueMappingInfo) {
        self.topic = topic
        self.info = info
    }
}
