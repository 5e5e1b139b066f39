import Basics
import ClusterView
import Remoting
import RouteClient

/// A consumer group, the queues that it should read, and the masters that can be asked about it.
struct GroupTarget {
    let name: String
    let topic: String
    let isFIFO: Bool
    /// Of all NameServers' routes together, sorted.
    let queues: [MessageQueue]
    /// The same by broker group.
    let queuesByBroker: [String: [MessageQueue]]
    /// Members know the queues of a static topic under other names.
    let isStatic: Bool
    let faultOfName: Verdict?
    /// By broker group.
    private(set) var masters: [String: Address] = [:]

    /// The broker groups that have readable queues and a master, whether or not it can be asked.
    private(set) var groupsWithMaster: Set<String> = []

    /// Nil for a producer.
    init?(_ question: Question, _ path: PathFacts) {
        guard let name = question.group, let topic = question.topics.first else { return nil }
        (self.name, self.topic, faultOfName) = (name, topic, question.faultOfGroup)
        isFIFO = path.configs[topic]?.isFIFO == true
        let routes = faultOfName == nil ? path.servers.compactMap { $0.routes[topic] } : []
        queues = Set(routes.flatMap { QueueDerivation.subscribeQueues(of: topic, in: $0) }).sorted()
        isStatic = routes.contains { $0.topicQueueMappingByBroker?.isEmpty == false }
        queuesByBroker = Dictionary(grouping: queues, by: \.brokerName)
        for broker in path.used.keys.sorted() where broker.id == 0 && queuesByBroker[broker.name] != nil {
            groupsWithMaster.insert(broker.name)
            if path.losses[broker.address]?.stopsReading == true { continue }
            let canBeAsked =
                switch path.brokers[broker.address] {
                case .answers(let answers): !answers.isOther(than: broker.name) && answers.missingTopics.isEmpty
                case .denies(.lacks): !path.isBehindProxy(broker)
                default: false
                }
            if canBeAsked { masters[broker.name] = Address(asInJava: broker.address[...]) }
        }
    }
}
