import Basics

extension Scenario {
    /// How many messages one arm has: each send, each read by a consumer or a consumer group, and each route lookup.
    ///
    /// Clients also run for one heartbeat before time 0, and `ExperimentRun` adds up to another one.
    var messagesPerArm: Int {
        var readers: [String: Set<String>] = [:]
        for client in clients where !client.isProducer {
            readers[client.topic, default: []].insert(client.group.map { "group \($0)" } ?? client.name)
        }
        var perSecond = Double(clients.count) / timings.routePoll.inSeconds
        for client in clients {
            guard case .producer(let rate, _) = client.role else { continue }
            perSecond += rate * Double(1 + readers[client.topic, default: []].count)
        }
        return Int(perSecond * (duration + longestHeartbeat * 2).inSeconds)
    }

    /// How many runs at once stay within the limit of messages together.
    package var parallelRunLimit: Int { max(1, Limits.messages / max(1, messagesPerArm)) }
}
