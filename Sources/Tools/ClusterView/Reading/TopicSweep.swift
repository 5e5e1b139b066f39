import Remoting

/// Asks every node for the routes of many topics, one batch at a time, and compares them.
final class TopicSweep {
    private(set) var comparison: TopicComparison
    /// By node: why some of its routes could not be compared.
    private(set) var notes: [String?]
    private let client: ClusterClient
    private let names: [String]
    private var isAsked: [Bool]

    init(_ readings: [NodeReading], over client: ClusterClient) {
        (self.client, names, isAsked) = (client, readings.map(\.name), readings.map(\.isUp))
        (comparison, notes) = (TopicComparison(readings), readings.map { _ in nil })
    }

    func compare(_ topics: ArraySlice<String>, batchSize: Int, completion: @escaping () -> Void) {
        guard !topics.isEmpty, isAsked.contains(true) else { return completion() }
        let batch = topics.prefix(batchSize)
        let take: ([[CallResult]]) -> Void = { [self] results in
            for (index, topic) in batch.enumerated() {
                comparison.add(topic, results.enumerated().map { $1.isEmpty ? .unknown : answer($1[index], of: $0) })
            }
            compare(topics.dropFirst(batchSize), batchSize: batchSize, completion: completion)
        }
        let requests = batch.map { RemotingCommand(inspectingRouteOf: $0) }
        gather(names.indices, take) { client.call(isAsked[$0] ? requests : [], at: $0, completion: $1) }
    }

    private func answer(_ result: CallResult, of node: Int) -> TopicAnswer {
        if let route = result.decoded(TopicRouteData.self) {
            return .queues(Dictionary(route.queueDatas.map { ($0.brokerName, QueueShape($0)) }) { first, _ in first })
        }
        switch result.code {
        case ResponseCode.topicNotExist: return .none
        case ResponseCode.success: notes[node] = "\(names[node]): a route cannot be read"
        case let code?: notes[node] = "\(names[node]): it refuses routes, code \(code) \(result.reason)"
        case nil:
            isAsked[node] = false
            notes[node] = "\(names[node]): it stopped answering while routes were compared: \(result.reason)"
        }
        return .unknown
    }
}
