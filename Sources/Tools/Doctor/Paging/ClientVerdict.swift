import Basics
import ClusterView
import Remoting

/// Decides the one question that pages: does this producer fail to send, or this group fail to consume?
///
/// A producer fails if no NameServer is ready, or if a ready one's route has no writable master, or has one that cannot take
/// a 4 kB send from this host. Retries excuse nothing. Every client also fails if a NameServer of its list stays unready.
///
/// A step can fail while the client works. What could not be checked is no failure.
struct ClientVerdict {
    let list: ClientList
    let question: Question
    let path: PathFacts
    /// Nil for a producer.
    let group: GroupCheck?

    /// For how many runs a NameServer of the list has refused this client's lookups; nil unless that is too long.
    var unreadyRuns: Int? {
        path.servers.filter { list.forJava.contains($0.address) && question.topicsOrAll.contains(where: $0.isUnready) }
            .compactMap { path.unready.lastingRuns(of: $0.address) }.max()
    }

    var fails: Bool {
        if unreadyRuns != nil { return true }
        if question.legalTopics != question.topics || group?.failsToConsume == true { return true }
        // Clients may accept a certificate that this command cannot verify.
        let mayHaveServer = path.servers.contains { list.forJava.contains($0.address) && $0.isUnverified }
        return question.topicsOrAll.contains { topic in
            let servers = path.servers.filter { list.forJava.contains($0.address) && $0.isInService(for: topic) }
            // A client stays with a NameServer that answers, so a wrong answer of one is enough.
            return servers.isEmpty && !mayHaveServer
                || servers.contains { fails(topic, at: $0) }
        }
    }

    private func fails(_ topic: String?, at server: ServerFacts) -> Bool {
        guard let topic else { return SendForecast(nil, at: server, path) >= .someFail }
        // Automatic creation is no excuse: running producers keep the topic's last route.
        guard let route = server.routes[topic] else { return server.missingRight(on: topic) == nil }
        let (targets, sources) = (route.targets(of: topic), route.queueDatas.filter(\.isReadable).map(\.brokerName))
        let groups = Dictionary(grouping: ListedBroker.all(in: route.brokerDatas), by: \.name)
        func isLost(_ name: String) -> Bool {
            let replicas = groups[name] ?? []
            return (replicas.first { $0.id == 0 }.map { [$0] } ?? replicas).allSatisfy { !mayServe(topic, $0) }
        }
        if group == nil { return SendForecast(topic, at: server, path) >= .someFail || targets.allSatisfy(isLost) }
        // No new messages go to a broker that is drained, read-only or without a master.
        return RouteCheck.unreadQueues(of: topic, in: route) != nil || sources.allSatisfy(isLost)
            || targets.contains(where: isLost)
    }

    private func mayServe(_ topic: String, _ broker: ListedBroker) -> Bool {
        if group != nil, path.losses[broker.address]?.stopsReading == true { return false }
        return switch path.brokers[broker.address] {
        case .answers(let answers):
            // Another broker stores messages, but does not have those that wait in this one.
            !answers.missingTopics.contains(topic) && (group == nil || !answers.isOther(than: broker.name))
        case .fails(.hung): path.sends[broker] == .stored
        case nil, .fails, .isNameServer, .denies(.rejected): false
        case .denies, .isProxy: true
        }
    }
}

extension ServerFacts {
    /// False if it is silent, so that clients ask another one, or if it refuses lookups so that they keep their routes.
    fileprivate func isInService(for topic: String?) -> Bool {
        if case .fails = state { return false }
        guard let lookup = lookups[topic ?? Examination.defaultTopic] else { return true }
        return lookup.code != nil && !isUnready(for: topic)
    }
}
