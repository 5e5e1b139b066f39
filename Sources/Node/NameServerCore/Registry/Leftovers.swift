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

/// What one image of a group carries beyond its registration.
struct Leftovers {
    /// The group's topics that the image lacks, by number.
    var extra: [(id: TopicID, topic: ImageTopic)] = []
    /// It omits `assumed`.
    var presence: [TopicID: TopicMarks.Presence] = [:]
}

extension BrokerRegistry {
    // MARK: Reading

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

    private func unregisteredTopics(in group: GroupID, of master: BrokerID) -> Set<TopicID> {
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

    private func droppedTopics(of group: GroupID) -> Set<TopicID> {
        guard tables.groups[group].sum.dropped > 0 else { return [] }
        return Set(
            tables.groups[group].topics.filter { tables.topics.entry(of: group, in: $0)?.settings.isDropped == true })
    }

    /// The group's topics apart from these, and from those that request 217 has just added.
    private func topics(of group: GroupID, outside known: some Sequence<TopicID>) -> Set<TopicID> {
        var isKnown = [Bool](repeating: false, count: tables.names.topics.bound)
        for topic in known { isKnown[topic.index] = true }
        let others = tables.groups[group].topics.filter {
            !isKnown[$0.index] && tables.topics.entry(of: group, in: $0) != nil
        }
        return Set(others).subtracting(tables.groups[group].addedTopics)
    }

    // MARK: The proof

    /// Call it after each accepted registration, unless it repeats one whose proof `isSettled`.
    ///
    /// - Parameter isRepetition: it is the same as the previous one, and came over the same connection.
    @inline(never)
    mutating func advanceProof(of live: LiveID, isRepetition: Bool, now: Instant) {
        // A repeated piece is recognised without being recorded, so the record does not show which one came last.
        guard tables.live[live].applied.pieces.isEmpty else { return tables.setProof(.none, of: live) }
        let since = isRepetition ? tables.live[live].proof.start ?? now : now
        guard detector.policy == .protect, tables.live[live].registered.brokerID == 0,
            tables.live[live].topics.mayHaveNamedAll
        else { return tables.setProof(.settled(since: since), of: live) }
        guard now - since >= proofDuration else { return tables.setProof(.repeating(since: since), of: live) }
        tables.setProof(.settled(since: since), of: live)
        if !learnedTable.isEmpty { endGivingWay(of: tables.identity(of: live)) }
        let (group, table) = (tables.live[live].key.group, tables.live[live].topics.lastNamed)
        guard tables.groups[group].topicCount > table.count + tables.groups[group].sum.dropped else { return }
        for topic in topics(of: group, outside: table).sorted() { tables.markDropped(topic, in: group) }
    }

    /// The broker has sent a registration that was not applied, so its next one begins a new proof.
    mutating func interruptProof(of replica: ReplicaIdentity) {
        if let live = tables.live(of: replica) { tables.setProof(.none, of: live) }
    }

    /// The same for a request whose sender is known only by its connection.
    mutating func interruptProofs(on connection: UInt64) {
        for live in tables.live.entries(on: connection) { tables.setProof(.none, of: live) }
    }

    // MARK: To other nodes

    /// Empty unless the replica supplies its group's topics. If none does, as after the master of a 4.x slave has left, they go
    /// with the replica that has the smallest id.
    func leftovers(of live: LiveID) -> Leftovers {
        let group = tables.live[live].key.group
        guard tables.groups.exists(group), let first = tables.groups[group].slots.first,
            tables.topicSource(of: group) ?? tables.live(of: first, in: group) == live
        else { return Leftovers() }
        var leftovers = Leftovers()
        if tables.live[live].registered.brokerID == 0 {
            for topic in unregisteredTopics(in: group, of: .firstHand(live)) {
                leftovers.presence[topic] = .unregistered
            }
        }
        for topic in droppedTopics(of: group) { leftovers.presence[topic] = .dropped }
        let (record, contributes) = (tables.live[live].topics, tables.live[live].applied.contributes)
        if contributes, firstHand?.residueCount(of: live, tables) == 0 { return leftovers }
        // A handover has the additions of 217 as changes of operators.
        let added = contributes ? firstHand?.unregisteredAdditions(to: group, tables) ?? [] : []
        for id in topics(of: group, outside: record.image == nil ? [] : record.ids).subtracting(added).sorted() {
            guard let entry = tables.topics.entry(of: group, in: id),
                ImageLimits.nameBytes.contains(tables.names.topics.bytes(of: id).count)
            else { continue }
            var topic = ImageTopic(
                readQueues: entry.readQueues, writeQueues: entry.writeQueues, permission: entry.permission,
                systemFlag: entry.systemFlag)
            topic.marks = TopicMarks(isExtra: true)
            leftovers.extra.append((id, topic))
        }
        return leftovers
    }

    /// A digest of `leftovers` that is the same at all nodes which have the same ones; 0 without any.
    func marksDigest(of replica: ReplicaToken) -> UInt64 {
        guard let live = tables.live.inUse(replica), let hash = imageHash else { return 0 }
        let leftovers = leftovers(of: live)
        var digest: UInt64 = 0
        for topic in Set(leftovers.extra.map(\.id)).union(leftovers.presence.keys) {
            let presence = UInt64(leftovers.presence[topic]?.rawValue ?? 0)
            digest &+= hash.hash(tables.names.topics.bytes(of: topic)) &* (2 * presence + 1)
        }
        return digest
    }

    // MARK: From a learned entry

    /// Call it before a learned entry is removed. If it supplies the topics of a group that has a first-hand replica, they stay.
    mutating func leaveTopics(of id: LearnedID) {
        let group = shownGroup(learnedTable.group(of: id))
        if let firstHand = group.firstHand, contributor(to: group) == id { keepTopics(of: id, in: firstHand) }
    }

    /// Gives the first-hand group the learned entry's topics that it lacks, and the marks of those that its master has not named.
    mutating func keepTopics(of id: LearnedID, in group: GroupID) {
        let entry = learnedTable[id]
        let master = tables.groups[group].slot(0).flatMap { tables.live(of: $0, in: group) }
        let isReadOnly = tables.groups[group].actsAsMaster && tables.groups[group].slot(0) == nil
        var mappings: [TopicQueueMapping] = []
        var named: Set<TopicID>?
        for place in entry.places {
            let (queue, name) = (learnedTable[place], learnedTable.topicNames.bytes(of: place.topic))
            if let topic = tables.names.topics.lookup(name), tables.topics.entry(of: group, in: topic) != nil {
                guard queue.settings.isDropped else { continue }
                if named == nil { named = Set(master.map { tables.live[$0].topics.ids } ?? []) }
                if named?.contains(topic) == false { tables.markDropped(topic, in: group) }
                continue
            }
            var kept = QueueEntry(group: group, settings: queue.settings)
            if isReadOnly { kept.permission &= ~PermissionBits.write }
            let topic = tables.put(kept, underName: name).id
            if queue.topic.marks.ordering == .ordered || queue.topic.isOrdered { tables.markOrdered(topic) }
            if let info = entry.mappings[place.topic]?.info {
                mappings.append(TopicQueueMapping(topic: learnedTable.topicNames.text(of: place.topic), info: info))
            }
        }
        if !mappings.isEmpty { tables.put(mappings, of: group) }
    }
}
