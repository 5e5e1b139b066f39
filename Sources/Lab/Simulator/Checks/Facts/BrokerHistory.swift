import Basics
import BrokerAgent
import Remoting

/// What the brokers really offer to clients, and since when. A group has the topics of its master.
final class BrokerHistory {
    /// TBW102 and every other topic that a master has had, without RocketMQ's other system topics. Sorted.
    private(set) var topics: [String] = []

    private struct Group {
        var master: SimulatedBroker
        var version: DataVersion
        var topics: [String: TopicConfig] = [:]
        /// True time when each topic was last changed or dropped.
        var changedAt: [String: Int64] = [:]
    }

    private unowned let cluster: Cluster
    private var groups: [String: Group] = [:]

    init(_ cluster: Cluster) { self.cluster = cluster }

    /// Notes the changes since the last call. Several changes of one group get the date of the last one.
    func update() {
        for master in cluster.allBrokers where master.brokerID == 0 {
            let (old, table) = (groups[master.replica.name], master.topics)
            if old?.master === master, old?.version == table.dataVersion { continue }
            // What changes on the disk of a stopped master takes effect at its start.
            if old?.master === master, master.topicsChangedAt > master.downSince ?? .max { continue }
            let changedAt = max(master.topicsChangedAt, master.startedAt)
            var group = Group(master: master, version: table.dataVersion)
            for topic in table.all where topic.topicName == TopicTable.defaultTopic || !table.isSystem(topic.topicName)
            {
                group.topics[topic.topicName] = topic
            }
            for name in Set(group.topics.keys).union(old?.changedAt.keys.map { $0 } ?? []) {
                let isSame = old?.master === master && old?.topics[name] == group.topics[name]
                group.changedAt[name] = isSame ? old?.changedAt[name] : changedAt
            }
            groups[master.replica.name] = group
            topics = Set(topics).union(group.topics.keys).sorted()
        }
    }

    /// The master of the broker's group.
    func master(of broker: SimulatedBroker) -> SimulatedBroker { groups[broker.replica.name]?.master ?? broker }

    /// Whether the broker's group has the topic.
    func has(_ topic: String, _ broker: SimulatedBroker) -> Bool { groups[broker.replica.name]?.topics[topic] != nil }

    /// True time when the group's master or its queues of the topic last changed.
    func changedAt(_ topic: String, at broker: SimulatedBroker) -> Int64 {
        groups[broker.replica.name]?.changedAt[topic] ?? 0
    }

    /// Whether the broker answers clients. Only its isolation cuts it off from them, and from the operator's host with them.
    func answersClients(_ broker: SimulatedBroker) -> Bool {
        broker.isUp && broker.host.pause == nil && cluster.world.isSound(broker.host, cluster.administrator.host)
    }

    /// A real slave copies its master's topics every 10 s, so it lacks one that the master has created just before it stopped.
    private func hasCopied(_ topic: String, _ broker: SimulatedBroker, before stop: Int64?) -> Bool {
        guard broker.topics[topic] == nil, let stop else { return true }
        return stop - changedAt(topic, at: broker) >= Duration.seconds(10).wholeNanoseconds
    }

    /// Whether the broker is a slave that has missed its stopped master's last change of the topic.
    func hasMissed(_ topic: String, _ broker: SimulatedBroker) -> Bool {
        !hasCopied(topic, broker, before: master(of: broker).downSince)
    }

    /// True time since which the broker has had its present queues of the topic. A slave that has missed the change gets it when
    /// the master returns.
    func offeredSince(_ topic: String, at broker: SimulatedBroker) -> Int64 {
        let (master, change) = (master(of: broker), changedAt(topic, at: broker))
        return hasCopied(topic, broker, before: master.endedAt) ? change : max(change, master.startedAt)
    }

    /// How many queues of the topic a client can use at the broker.
    func workingQueues(_ topic: String, at broker: SimulatedBroker, _ use: QueueUse) -> Int32 {
        guard answersClients(broker), let config = groups[broker.replica.name]?.topics[topic],
            !hasMissed(topic, broker)
        else { return 0 }
        return switch use {
        case .send: broker.brokerID == 0 && config.perm & PermissionBits.write != 0 ? config.writeQueueNums : 0
        case .read: config.perm & PermissionBits.read != 0 ? config.readQueueNums : 0
        }
    }
}
