/// The answer to GET_DRAIN (29005). The lists can be long, so the node writes them without these values.
package struct NodeDrain: Decodable, Sendable {
    /// The topics whose last writable broker it is for the clients of one view, one zone, or both.
    package struct Scope: Codable, Sendable {
        package var view: String?
        package var zone: String?
        package var topics: [String]
    }

    /// Since the node started.
    package var uptimeMillis: Int64
    /// Whether it lists the broker.
    package var isKnown: Bool
    /// True if it does not list the broker, but has had it.
    package var isRemembered: Bool?
    /// The broker's mark; nil if it is not drained.
    package var mark: String?
    /// Pairs of connection and topic that poll the broker's routes.
    package var polling: Int?
    /// Those of them that have not fetched the route since the given time.
    package var stale: Int?
    /// One of those.
    package var staleExample: String?
    /// Whether the node has lately left callers out because of its limit.
    package var isFull: Bool?

    package var topicCount: Int
    /// True if all its queues have the permission that `perm add` gives.
    package var isAllReadWrite: Bool?
    package var lastWritable: [String]
    package var lastWritableIn: [Scope]?
    package var ordered: [String]
    package var staticTopics: [String]

    // For the following, see `StaleRoutes` in NameServerCore.
    package var node: String?
    package var fifo: [String]?
    package var keptByProxy: [String]?
    package var closedMillis: Int64?
}
