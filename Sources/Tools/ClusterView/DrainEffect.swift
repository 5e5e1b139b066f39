import TerminalText

/// One node's answer to GET_DRAIN (29005).
public struct NodeDrain: Decodable, Sendable {
    /// Since the node started.
    public var uptimeMillis: Int64
    /// Whether it lists the broker.
    public var isKnown: Bool
    /// The broker's mark; nil if it is not drained.
    public var mark: String?
    /// Pairs of connection and topic that poll the broker's routes.
    public var polling: Int?
    /// Those of them that have not fetched the route since the given time.
    public var stale: Int?
    /// One of those.
    public var staleExample: String?
    /// Whether the node has lately left callers out because of its limit.
    public var isFull: Bool?

    var topicCount: Int
    var lastWritable: [String]
    var ordered: [String]
    var staticTopics: [String]
}

/// What draining a broker does, according to all nodes.
public struct DrainEffect: Encodable, Sendable {
    /// How many writable topics it has.
    public var topicCount: Int
    /// Topics that no other broker takes sends for. RocketMQ's own are left out, except TBW102.
    public var lastWritable: [String]
    /// Topics with an `orderTopicConf`, whose senders ignore the write permission.
    public var ordered: [String]
    /// Static topics, whose senders ignore it too.
    public var staticTopics: [String]

    /// Merges the answers.
    public init(_ nodes: [NodeDrain], system: SystemTopics) {
        topicCount = nodes.map(\.topicCount).max() ?? 0
        lastWritable = Set(nodes.flatMap(\.lastWritable)).filter { $0 == "TBW102" || !system.contains($0) }.sorted()
        ordered = Set(nodes.flatMap(\.ordered)).sorted()
        staticTopics = Set(nodes.flatMap(\.staticTopics)).sorted()
    }

    /// For people.
    public func lines(broker: String, isForced: Bool) -> [String] {
        func section(_ title: String, _ topics: [String]) -> [String] {
            topics.isEmpty ? [] : [title] + topics.map { "  \($0)" }
        }
        let last =
            isForced
            ? "It is the last writable broker of these topics. Sends to them will fail:"
            : "It is the last writable broker of these topics, and stays writable for them (--force drains them too):"
        let lines =
            ["\(broker) has \(counted(topicCount, "writable topic")), including system topics."]
            + section(last, lastWritable)
            + section("Senders of these topics ignore a drain, because they follow orderTopicConf:", ordered)
            + section("Senders of these static topics ignore a drain:", staticTopics)
            + ["Keys that producers hash over the queues move to other queues, so their order can break."]
        return lines.map(printable)
    }
}
