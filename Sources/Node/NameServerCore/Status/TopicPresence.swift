import Basics
import FailureDetector
import NodeReport

/// What a command must know before it deletes a topic: whether the name is right, and which masters would bring the topic back.
enum TopicPresence {
    /// - Parameter cluster: only this RocketMQ cluster counts; nil for all.
    static func add(
        to report: inout TopicState, about name: UnsafeRawBufferPointer, in cluster: String?, now: Instant,
        _ node: borrowing NameServer
    ) {
        let (text, topic) = (String(decoding: name, as: UTF8.self), node.registry.routedTopic(named: name))
        var groups: [GroupID] = []
        if let topic { node.registry.forEachQueue(of: topic) { groups.append($0.group) } }
        let remembered = node.topicMemory.topics[text]?.allGroups ?? []
        let clusters = groups.map { node.registry.served($0).cluster } + remembered.map(\.cluster)
        let hasLeft = clusters.isEmpty && [.brokerLeft, .dropped].contains(report.state)
        if hasLeft || clusters.contains(where: { cluster == nil || $0 == cluster }) {
            report.presence = .present
        } else if report.state == .deleted || node.registry.removals[text] != nil {
            report.presence = .deleted
        } else if report.state == .neverRegistered || report.hasRoute && remembered.count < TopicMemory.groupLimit {
            report.presence = .never
        }
        guard let topic else { return }
        report.masters = groups.compactMap { master(of: $0, topic, now: now, node.registry) }.filter {
            cluster == nil || $0.cluster == cluster
        }
    }

    /// Nil unless the master is connected to this node, and seems to run.
    private static func master(of group: GroupID, _ topic: TopicID, now: Instant, _ registry: borrowing BrokerRegistry)
        -> TopicState.Master?
    {
        guard let id = registry.tables.master(of: group) else { return nil }
        let (entry, served) = (registry.tables.live[id], registry.served(group))
        guard !entry.isCopy, entry.connections.current != 0, !registry.detector.hasFailed(.of(id)) else { return nil }
        // A master with light heartbeats registers its table no more often than others do.
        let period = max(entry.times.tolerance, registry.limits.brokerTimeout.wholeNanoseconds / 4)
        return TopicState.Master(
            broker: served.name, cluster: served.cluster, hasTopic: entry.topics.sinceLastTable.contains(topic),
            isNamedLast: entry.topics.lastNamed.contains(topic),
            ageMillis: now.milliseconds(since: entry.times.registeredAt), periodMillis: period / 1_000_000)
    }
}
