import Remoting

/// Asks every node for the routes of many topics, one batch at a time, and compares them.
final class TopicSweep {
    private(set) var comparison: TopicComparison
    /// By node: why some of its routes could not be compared.
    private(set) var notes: [String?]
    private let client: ClusterClient
    private let names: [String]
    private var isAsked: [Bool]
    /// By node; nil for Apache's NameServer, which cannot report stale queues.
    private let unregistered: [UnregisteredTopics?]

    init(_ readings: [NodeReading], over client: ClusterClient) {
        (self.client, names, isAsked) = (client, readings.map(\.name), readings.map(\.isUp))
        (comparison, notes) = (TopicComparison(readings), readings.map { _ in nil })
        unregistered = readings.indices.map {
            readings[$0].status == nil ? nil : UnregisteredTopics(at: $0, over: client)
        }
    }

    func compare(_ topics: ArraySlice<String>, batchSize: Int, completion: @escaping () -> Void) {
        guard !topics.isEmpty, isAsked.contains(true) else { return completion() }
        let batch = topics.prefix(batchSize)
        let take: ([[CallResult]]) -> Void = { [self] results in
            let routes = batch.enumerated().map { index, topic in
                (topic, results.enumerated().map { $1.isEmpty ? .unknown : answer($1[index], of: $0) })
            }
            add(routes) { [self] in compare(topics.dropFirst(batchSize), batchSize: batchSize, completion: completion) }
        }
        let requests = batch.map { RemotingCommand(inspectingRouteOf: $0) }
        gather(names.indices, take) { client.call(isAsked[$0] ? requests : [], at: $0, completion: $1) }
    }

    /// Asks the nodes which of the differing queues are stale, and then adds the routes to the comparison.
    private func add(_ routes: [(topic: String, answers: [TopicAnswer])], completion: @escaping () -> Void) {
        let witnesses = routes.map { comparison.witnesses($0.answers) }
        let take: ([[String: Set<String>]]) -> Void = { [self] reports in
            for ((topic, answers), nodes) in zip(routes, witnesses) {
                let groups = Dictionary(uniqueKeysWithValues: nodes.map { ($0, reports[$0][topic] ?? []) })
                comparison.add(topic, answers, unregistered: groups)
            }
            completion()
        }
        gather(names.indices, take) { node, done in
            guard isAsked[node], let unregistered = unregistered[node] else { return done([:]) }
            unregistered.ask(zip(routes, witnesses).filter { $1.contains(node) }.map(\.0.topic), completion: done)
        }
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
