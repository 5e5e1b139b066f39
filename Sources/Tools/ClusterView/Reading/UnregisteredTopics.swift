import Basics
import NodeReport
import Platform
import Remoting

/// Asks one node which masters do not register some topics, and keeps the answers for a short time.
///
/// It uses EXPLAIN_TOPIC, which release 0.11.0 answers too.
final class UnregisteredTopics {
    /// How long answers are kept. Screens read every second, and thousands of topics can differ for days.
    private static let lifetime = Duration.seconds(10)
    /// The topics that are asked for at a time, which bounds what waits in sockets.
    private static let batchSize = 64

    private let client: ClusterClient
    private let node: Int
    private var groups: [String: Set<String>] = [:]
    private var expiry: Instant?

    init(at node: Int, over client: ClusterClient) { (self.node, self.client) = (node, client) }

    /// Calls back with those groups for each topic. A topic that the node does not explain has none.
    func ask(_ topics: [String], completion: @escaping ([String: Set<String>]) -> Void) {
        let now = client.platform.now
        if expiry.map({ now >= $0 }) ?? true { (groups, expiry) = ([:], now + Self.lifetime) }
        fetch(topics.filter { groups[$0] == nil }[...]) { [self] in completion(groups) }
    }

    private func fetch(_ topics: ArraySlice<String>, completion: @escaping () -> Void) {
        if topics.isEmpty { return completion() }
        let batch = topics.prefix(Self.batchSize)
        client.call(batch.map(TopicState.request), at: node) { [self] results in
            if results.contains(where: { $0.code == nil }) { return completion() }
            for (topic, result) in zip(batch, results) {
                let obstacles = result.document(TopicState.self)?.obstacleKinds ?? []
                groups[topic] = Set(obstacles.filter { $0.obstacle == .unregistered }.map(\.broker))
            }
            fetch(topics.dropFirst(Self.batchSize), completion: completion)
        }
    }
}
