// When a learned replica registers at this node, its learned entry "gives way" to the first-hand one. The topics may arrive in
// pieces (protocol.md 6.3) or be applied in steps, and clients must not lose any of them in between.
//
//     a registration begins    the replica is first-hand; the learned topics that it has not registered yet are still served
//     a handover arrives late  the same, for a replica that has registered already
//     giving way ends          once the replica has registered all topics that its peers assume it to have, or has proved
//                              its table, or after two periods. The remaining topics stay in its group, as they do at the peers

import Basics
import FailureDetector
import Remoting

extension BrokerRegistry {
    /// Gives an accepted registration its slot. The replica's learned entry gives way, and others with its id or address are removed.
    mutating func takeSlot(for registration: IncomingRegistration, _ directives: inout [Directive]) -> GroupChange {
        guard !learnedTable.isEmpty else { return tables.takeSlot(for: registration) }
        let (replica, group, arrival) = (registration.request.identity, registration.names.group, registration.arrival)
        let supplier = replica.name.withBytes { knownGroup(named: $0) }.flatMap { contributor(to: $0) }
        let change = tables.takeSlot(for: registration)
        // A learned slave has supplied the topics, and this replica has a smaller id.
        if let supplier, contributor(to: shownGroup(group)) != supplier { keepTopics(of: supplier, in: group) }
        for id in learnedTable.entries(excludedBy: replica) {
            let learned = learnedTable[id]
            guard learned.identity == replica else {
                dropLearned(id, .heardFirstHand, arrival, &directives)
                continue
            }
            if learned.isGivingWay { continue }
            if learnedTable.connections[id] == 0 { endOrder(ofLearned: replica) }
            unwatch(id, arrival, &directives)
            beginGivingWay(id, arrival)
            report(.heardFirstHand, of: learned.replica, arrival, &directives)
        }
        return change
    }

    /// Whether the replica is learned, and its port answers this node's probes. That still holds for its first-hand entry.
    func hasAnsweredAsLearned(_ replica: ReplicaIdentity) -> Bool {
        !learnedTable.isEmpty
            && learnedTable.entry(of: replica).flatMap { detector.report(.learned($0)) }?.probe == .probed
    }

    /// The entry of a replica that has registered here before its handover has arrived, if a copy can add to it.
    func earlyEntry(of replica: ReplicaIdentity) -> LiveID? {
        guard let live = token(of: replica), tables.isInPlace(live), learnedTable.entries(excludedBy: replica).isEmpty
        else { return nil }
        return live
    }

    /// Adds the handed-over copy of such a replica.
    mutating func addGivingWay(
        _ replica: LearnedReplica, _ image: LearnedImage, to live: LiveID, _ arrival: Arrival,
        _ directives: inout [Directive]
    ) {
        let id = learnedTable.add(replica, image, &tables)
        beginGivingWay(id, arrival)
        guard tables.live[live].applied.underWay == 0 else { return }
        // An order at this node is newer than the copy.
        if replica.summary.identity.id == 0, tables.orders[replica.summary.identity.name] == nil {
            inheritChanges(of: id, by: live)
            directives.append(.firstHand(.administered))
        }
        endGivingWayIfComplete(id, to: live, hasMappings: false)
    }

    private mutating func beginGivingWay(_ id: LearnedID, _ arrival: Arrival) {
        learnedTable.beginGivingWay(id, end: arrival.now.advanced(byNanoseconds: limits.topicWindow), &tables)
    }

    // MARK: The end

    /// Removes the replica's learned entry if this completed registration leaves no learned topic to wait for.
    mutating func endGivingWay(_ step: RegistrationUnderWay) {
        guard !learnedTable.isEmpty, let id = learnedTable.entryGivingWay(to: step.registration.request.identity) else {
            return
        }
        if step.registration.request.brokerID == 0 { inheritChanges(of: id, by: step.live) }
        endGivingWayIfComplete(id, to: step.live, hasMappings: !step.body.mappingInfos.isEmpty)
    }

    private mutating func endGivingWayIfComplete(_ id: LearnedID, to live: LiveID, hasMappings: Bool) {
        guard tables.contributesTopics(live) else { return endGivingWay(id) }
        // With this setting a registration is the whole table, and removes all other topics of its group.
        if properties.deleteTopicWithBrokerRegistration, !hasMappings {
            learnedTable.remove(id, &tables)
        } else if hasRegisteredAll(of: id, in: tables.live[live].key.group) {
            endGivingWay(id)
        }
    }

    private func hasRegisteredAll(of id: LearnedID, in group: GroupID) -> Bool {
        learnedTable[id].places.allSatisfy { place in
            if learnedTable[place].topic.marks.presence != .assumed { return true }
            let topic = tables.names.topics.lookup(learnedTable.topicNames.bytes(of: place.topic))
            return topic.flatMap { tables.topics.entry(of: group, in: $0) } != nil
        }
    }

    /// Removes the entries whose two periods have passed. That changes no route, so the scan is early enough.
    mutating func endOverdueGivingWay(now: Instant) {
        for id in learnedTable.entriesGivingWay(until: now) {
            // The broker may only be slow to send its pieces.
            if let live = token(of: learnedTable[id].identity) { tables.recordMayLackTopics(of: live) }
            endGivingWay(id)
        }
    }

    /// Removes the entry that is giving way to the replica, if there is one.
    mutating func endGivingWay(of replica: ReplicaIdentity) {
        if let id = learnedTable.entryGivingWay(to: replica) { endGivingWay(id) }
    }

    mutating func endGivingWay(_ id: LearnedID) {
        leaveTopics(of: id)
        learnedTable.remove(id, &tables)
    }

    /// Whether a master's registration has waited in its connection while a later one, learned from a peer, replaced its entry.
    func hasLearnedLater(than registration: IncomingRegistration, _ body: RegistrationBody) -> Bool {
        let (request, arrival) = (registration.request, registration.arrival)
        guard request.brokerID == 0, !learnedTable.connections.isEmpty,
            let id = learnedTable.entry(of: request.identity),
            learnedTable.connections[id] == arrival.connection
        else { return false }
        // The timestamps show no order, because the broker's clock may have been set back.
        return body.dataVersion.counter ?? .max < learnedTable[id].replica.summary.version.counter ?? .min
    }

    // MARK: The topics that stay

    /// Call it before a learned entry is removed. If it supplies the topics of a group that has another replica, they stay.
    mutating func leaveTopics(of id: LearnedID) {
        let group = shownGroup(learnedTable.group(of: id))
        guard contributor(to: group) == id else { return }
        if let firstHand = group.firstHand { return keepTopics(of: id, in: firstHand) }
        guard let heir = learnedSlave(of: group, besides: id) else { return }
        let topics = learnedTable[id].places.map {
            (learnedTable.topicNames.text(of: $0.topic), learnedTable[$0].topic)
        }
        learnedTable.addExtras(topics, to: heir, &tables)
    }

    /// Call it before a group loses its last first-hand replica. If a learned slave is left, the topics stay with it.
    mutating func leaveTopics(of group: GroupID) {
        guard !learnedTable.isEmpty, let heir = learnedSlave(of: shownGroup(group), besides: nil) else { return }
        let topics = tables.groups[group].topics.sorted().compactMap { id in
            extraTopic(id, of: group).map { topic in
                var topic = topic
                let isDropped = tables.topics.entry(of: group, in: id)?.settings.isDropped == true
                topic.marks = TopicMarks(ordering: ordering(of: id), presence: isDropped ? .dropped : .assumed)
                return (tables.names.topics.text(of: id), topic)
            }
        }
        learnedTable.addExtras(topics, to: heir, &tables)
    }

    /// The group's other learned replica with the smallest id, unless that is a master.
    private func learnedSlave(of group: ShownGroup, besides id: LearnedID?) -> LearnedID? {
        let slots = group.learned.map { learnedTable.groups[$0.index].slots } ?? []
        let first = slots.first { $0.replica != id && !learnedTable[$0.replica].isGivingWay }
        return first?.brokerID == 0 ? nil : first?.replica
    }

    /// Gives the first-hand group the learned entry's topics that it lacks, and those that its master has not registered here. A
    /// slave may have registered the latter, but with its own queues, and without marks or what an operator has changed.
    mutating func keepTopics(of id: LearnedID, in group: GroupID) {
        let entry = learnedTable[id]
        let master = tables.groups[group].slot(0).flatMap { tables.live(of: $0, in: group) }
        let isReadOnly = tables.groups[group].actsAsMaster && tables.groups[group].slot(0) == nil
        var mappings: [TopicQueueMapping] = []
        var named: Set<TopicID>?
        for place in entry.places {
            let (queue, name) = (learnedTable[place], learnedTable.topicNames.bytes(of: place.topic))
            if let topic = tables.names.topics.lookup(name), let known = tables.topics.entry(of: group, in: topic) {
                let differsAtMaster = entry.identity.id == 0 && master != nil && known.settings != queue.settings
                guard differsAtMaster || queue.topic.marks.presence != .assumed else { continue }
                if named == nil { named = Set(master.map { tables.live[$0].topics.ids } ?? []) }
                if named?.contains(topic) == true { continue }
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
