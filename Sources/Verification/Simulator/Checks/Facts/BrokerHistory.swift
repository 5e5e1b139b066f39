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
        /// Each topic's changes in true time. A dropped topic has no configuration.
        var changes: [String: [(time: Int64, config: TopicConfig?)]]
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
            var group = Group(master: master, version: table.dataVersion, changes: old?.changes ?? [:])
            for topic in table.all where topic.topicName == TopicTable.defaultTopic || !table.isSystem(topic.topicName)
            {
                group.topics[topic.topicName] = topic
            }
            for name in Set(group.topics.keys).union(group.changes.keys) {
                let isSame = old?.master === master && old?.topics[name] == group.topics[name]
                if !isSame { group.changes[name, default: []].append((changedAt, group.topics[name])) }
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
        groups[broker.replica.name]?.changes[topic]?.last?.time ?? 0
    }

    /// Whether the group has the same queues of the topic as at a true time.
    func isAsAt(_ time: Int64, _ topic: String, _ broker: SimulatedBroker) -> Bool {
        let group = groups[broker.replica.name]
        return group?.changes[topic]?.last { $0.time <= time }?.config == group?.topics[topic]
    }

    /// Whether the broker answers clients. Only its isolation cuts it off from them, and from the operator's host with them.
    func answersClients(_ broker: SimulatedBroker) -> Bool {
        broker.isUp && broker.host.pause == nil && cluster.world.isSound(broker.host, cluster.administrator.host)
    }

    /// Whether the broker is a slave that lacks a topic which its master created just before it stopped. A real one copies every 10 s.
    func hasMissed(_ topic: String, _ broker: SimulatedBroker) -> Bool {
        guard has(topic, broker), broker.topics[topic] == nil, let stop = master(of: broker).downSince else {
            return false
        }
        let copiedAt = stop - Duration.seconds(10).wholeNanoseconds
        return groups[broker.replica.name]?.changes[topic]?.last { $0.time <= copiedAt }?.config == nil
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
