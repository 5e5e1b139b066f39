import Basics
import ClusterView
import Remoting
import RouteClient

/// Reads the types of topics, which routes do not show, at one 5.x master each. Only remarks and advice depend on them.
struct TypeSurvey {
    let dialer: Dialer

    /// Adds the topics that a group reads, that only one broker group has, or that a master has lost.
    func addTypes(to path: PathFacts, _ questions: [Question], _ done: @escaping (PathFacts) -> Void) {
        let lone = path.servers.flatMap { $0.routes.filter { $1.queueDatas.count == 1 }.keys }
        let lost = path.brokers.values.flatMap { facts -> Set<String> in
            if case .answers(let answers) = facts { answers.missingTopics } else { [] }
        }
        var wanted = Set(questions.filter { $0.group != nil }.flatMap(\.topics) + lone + lost)
        var shares: [(address: Address, topics: [String])] = []
        for (broker, topics) in path.used.sorted(by: { $0.key < $1.key }) where broker.id == 0 {
            guard case .answers(let answers) = path.brokers[broker.address], path.isIdentified(broker),
                answers.keepsTypes, let address = Address(asInJava: broker.address[...])
            else { continue }
            // A broker logs an error for a missing topic.
            let own = wanted.intersection(topics).subtracting(answers.missingTopics).subtracting(
                answers.deniedTopics.keys)
            wanted.subtract(own)
            if !own.isEmpty { shares.append((address, own.sorted())) }
        }
        inBatches(shares) { (share, done: @escaping ([CallResult]) -> Void) in
            let requests = share.topics.map {
                RemotingCommand(request: RequestCode.getTopicConfig, fields: ["topic": $0])
            }
            dialer.askInTurn(share.address, requests, done)
        } then: { results in
            var path = path
            for (topic, result) in zip(shares.flatMap(\.topics), results.joined()) {
                path.configs[topic] = result.body.flatMap(TopicConfig.init(json:))
            }
            done(path)
        }
    }
}
