// A topic stays in the tables as long as its group does, even if the master no longer has it (protocol.md 4.5). Consumers need
// such queues to divide a topic alike at all nodes, and the findings need them as evidence of a lost store. But sends to them fail.
//
//     unregistered   the master's registrations have gone round its table without the topic. That is only reported
//     dropped        the master has proved its table (`TableProof`), in modes protect and replicate. Routes show the queues
//                    as read-only, until a registration names the topic again
//
// No registration brings these queues to a node that has restarted. So images carry them with their marks, and they pass from a
// learned entry to the first-hand group.

import Basics
import FailureDetector
import Remoting

/// Some topics of both tables.
struct TopicSet {
    fileprivate var firstHand: Set<TopicID> = []
    fileprivate var learned: Set<LearnedTopicID> = []

    var isEmpty: Bool { firstHand.isEmpty && learned.isEmpty }

    func contains(_ topic: TopicID) -> Bool { firstHand.contains(topic) }

    func contains(_ topic: ShownTopic) -> Bool {
        topic.firstHand.map(firstHand.contains) == true || topic.learned.map(learned.contains) == true
    }

    /// The positions (`BrokerRegistry.routedName`) of the topics that only one of the two sets has.
    func positions(differingFrom other: TopicSet) -> [Int] {
        firstHand.symmetricDifference(other.firstHand).map { ShownTopic(firstHand: $0).index }
            + learned.symmetricDifference(other.learned).map { ShownTopic(learned: $0).index }
    }
}

extension BrokerRegistry {
    /// The group's topics that its master does not register.
    func unregisteredTopics(of group: ShownGroup) -> TopicSet {
        guard let master = served(group).master?.broker else { return TopicSet() }
        var topics = TopicSet()
        if let id = group.firstHand { topics.firstHand = unregisteredTopics(in: id, of: master) }
        for place in contributor(to: group).map({ learnedTable[$0].places }) ?? []
        where learnedTable[place].topic.marks.presence != .assumed {
            if master.isLearned || firstHandEntry(of: group, in: shownTopic(place.topic)) == nil {
                topics.learned.insert(place.topic)
            }
        }
        return topics
    }

    func unregisteredTopics(in group: GroupID, of master: BrokerID) -> Set<TopicID> {
        if let learned = master.learnedID {
            return topics(
                of: group, outside: learnedTable[learned].places.compactMap { shownTopic($0.topic).firstHand })
        }
        let (entry, count, dropped) = (
            tables.live[master.entry], tables.groups[group].topicCount, droppedTopics(of: group)
        )
        guard entry.applied.underWay == 0, let known = entry.topics.registered else { return dropped }
        if tables.isUntouched(since: master.entry),
            entry.topics.current.count == count || known.count == count && !entry.topics.mayHaveDeleted
        {
            return dropped
        }
        return topics(of: group, outside: known).union(dropped)
    }

    func droppedTopics(of group: GroupID) -> Set<TopicID> {
        guard tables.groups[group].sum.dropped > 0 else { return [] }
        return Set(
            tables.groups[group].topics.filter { tables.topics.entry(of: group, in: $0)?.settings.isDropped == true })
    }

    /// The group's topics apart from these, and from those that request 217 has just added.
    func topics(of group: GroupID, outside known: some Sequence<TopicID>) -> Set<TopicID> {
        var isKnown = [Bool](repeating: false, count: tables.names.topics.bound)
        for topic in known { isKnown[topic.index] = true }
        let others = tables.groups[group].topics.filter {
            !isKnown[$0.index] && tables.topics.entry(of: group, in: $0) != nil
        }
        return Set(others).subtracting(tables.groups[group].addedTopics)
    }
}
