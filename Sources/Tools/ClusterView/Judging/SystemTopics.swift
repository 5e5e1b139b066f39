import NodeReport

/// Tells the topics that RocketMQ makes for itself from those of its users (protocol.md 6.8).
package struct SystemTopics: Sendable {
    /// A cluster proxy creates it on every master, with the request that creates a user's topic.
    private static let ofProxies = "DefaultHeartBeatSyncerTopic"

    /// Every broker makes one named after its cluster, one after its group, and one for replies.
    private let own: Set<String>

    /// - Parameter model: whose brokers' names count; nil for none.
    package init(of model: ClusterModel?) {
        own = (model?.brokers ?? []).reduce(into: []) {
            $0.formUnion([$1.cluster, $1.name, "\($1.cluster)_REPLY_TOPIC"])
        }
    }

    /// Whether nobody but RocketMQ itself uses it.
    package func contains(_ topic: String) -> Bool {
        Array(topic.utf8).withUnsafeBytes(SystemTopicNames.contains) || own.contains(topic) || topic == Self.ofProxies
    }
}
