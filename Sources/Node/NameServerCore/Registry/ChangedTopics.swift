// What `TopicScan` needs in order to read only what has changed. Positions are those of `topicName(at:)`.

import Basics
import NodeReport

extension BrokerRegistry {
    /// The topics whose queues or order have changed since the last call; nil if that may be any.
    mutating func takeChangedTopics() -> (positions: [Int], names: [String])? {
        let (own, learned) = (tables.takeChangedTopics(), learnedTable.takeChangedTopics())
        guard let own, let learned else { return nil }
        return (own.numbers.map { 2 * Int($0) } + learned.numbers.map { 2 * Int($0) + 1 }, own.names + learned.names)
    }

    /// The positions of a name: the one that stands for its route, if it has one, and its other one.
    func positions(of name: UnsafeRawBufferPointer) -> (topic: ShownTopic?, own: Int?, others: (Int?, Int?)) {
        let topic = ShownTopic(
            firstHand: tables.names.topics.lookup(name),
            learned: learnedTable.isEmpty ? nil : learnedTable.topic(named: name))
        let (firstHand, learned) = (topic.firstHand.map { 2 * $0.index }, topic.learned.map { 2 * $0.index + 1 })
        if let id = topic.firstHand, tables.topics.exists(id) { return (topic, firstHand, (nil, learned)) }
        return isShown(topic) ? (topic, learned, (firstHand, nil)) : (nil, nil, (firstHand, learned))
    }

    /// Calls `body` with the position of each topic of the group, also of those that its routes do not show at present.
    func forEachPosition(of group: ShownGroup, _ body: (Int) -> Void) {
        if let id = group.firstHand { for topic in tables.groups[id].topics { body(2 * topic.index) } }
        guard let id = group.learned else { return }
        for slot in learnedTable.groups[id.index].slots {
            for place in learnedTable[slot.replica].places { body(2 * place.topic.index + 1) }
        }
    }

    /// The sum of the group's queues, and how many it had to read for that. The tables keep the sums of first-hand groups.
    mutating func sum(of group: ShownGroup) -> (sum: QueueSum, work: Int) {
        if let id = group.firstHand, contributor(to: group) == nil { return (tables.groups[id].sum, 1) }
        var sum = QueueSum()
        let queues = queues(of: group)
        for (topic, settings) in queues { sum.add(settings, key: TopicReport.key(name(of: topic))) }
        return (sum, 1 + queues.count)
    }

    /// The names for which `isClusterOrGroup` is true, apart from those of groups.
    var clusterNames: Set<String> {
        let own = (0..<UInt32(tables.names.clusters.bound)).map { ClusterID(number: $0) }
            .filter { tables.names.clusters.bytes(of: $0).baseAddress != nil }
        return Set(own.map { tables.names.clusters.text(of: $0) }).union(learnedTable.clusters.keys)
    }
}
