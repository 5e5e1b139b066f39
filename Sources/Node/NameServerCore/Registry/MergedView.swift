// Reads the first-hand and the learned table as one (gossip.md 2.8).
//
//     replicas   `learn` and `takeSlot` never leave two replicas in one slot, so the two lists of slots are simply joined.
//                A learned entry whose replica has just registered here adds only topics (GivingWay.swift).
//     group      Its cluster, acting master flag and zone are the first-hand group's, or else those of the learned replica
//                with the smallest id.
//     queues     The first-hand entry of (topic, group) is used, or else that of the learned master or smallest 5.x slave,
//                as for registrations (protocol.md 2.5 step 9). A learned master outranks a first-hand slave, so it also
//                restores the write bit that an acting master has removed (4.8).
//     excluded   Lists omit excluded groups. For routes, `RouteResponder` decides.
//
// Nothing here changes what is served. While nothing is learned, a `Shown…` value has only its first-hand half.

import Basics
import FailureDetector
import Remoting

extension BrokerRegistry {
    // MARK: Groups

    /// The group with this name, even if it is excluded.
    func knownGroup(named name: UnsafeRawBufferPointer) -> ShownGroup? {
        let group = ShownGroup(
            firstHand: tables.group(named: name), learned: learnedTable.isEmpty ? nil : learnedTable.group(named: name))
        return group.firstHand == nil && group.learned == nil ? nil : group
    }

    /// The group with this name, unless it is excluded.
    func shownGroup(named name: UnsafeRawBufferPointer) -> ShownGroup? {
        guard let group = knownGroup(named: name), !isExcluded(group) else { return nil }
        return group
    }

    func shownGroup(_ id: GroupID) -> ShownGroup {
        ShownGroup(
            firstHand: id,
            learned: learnedTable.isEmpty ? nil : learnedTable.group(named: tables.names.groups.bytes(of: id)))
    }

    func shownGroup(_ id: LearnedGroupID) -> ShownGroup {
        ShownGroup(firstHand: tables.group(named: learnedTable.groupNames.bytes(of: id)), learned: id)
    }

    /// The broker name; valid until the tables change.
    @inline(__always) func name(of group: ShownGroup) -> UnsafeRawBufferPointer {
        if let id = group.firstHand { return tables.names.groups.bytes(of: id) }
        guard let id = group.learned else { preconditionFailure("a group of neither table") }
        return learnedTable.groupNames.bytes(of: id)
    }

    func precedes(_ first: ShownGroup, _ second: ShownGroup) -> Bool { name(of: first).precedes(name(of: second)) }

    /// Whether no broker is excluded, as is usual.
    @inline(__always) var excludesNobody: Bool { detector.excludedCount == 0 }

    /// The group's attributes are the first-hand ones, or else those of the learned replica with the smallest id.
    func served(_ group: ShownGroup) -> ServedGroup {
        var served = ServedGroup(name: text(of: group))
        for slot in group.learned.map({ learnedTable.groups[$0.index].slots.reversed() }) ?? [] {
            let summary = learnedTable[slot.replica].replica.summary
            (served.cluster, served.zone) = (summary.identity.cluster, summary.zone)
            served.actsAsMaster = summary.actingMaster == true
            if learnedTable[slot.replica].isGivingWay { continue }
            served.replicas.append(replica(.learned(slot.replica), id: slot.brokerID, at: summary.identity.address))
        }
        if let id = group.firstHand {
            let own = tables.groups[id]
            (served.cluster, served.zone) = (tables.names.clusters.text(of: own.cluster), own.zone)
            served.actsAsMaster = own.actsAsMaster
            for slot in own.slots {
                let live = tables.live(of: slot, in: id)
                var replica = replica(
                    live.map { .firstHand($0) }, id: slot.brokerID, at: tables.names.addresses.text(of: slot.address))
                // Apache looks filter servers up under the group's cluster, not the replica's (protocol.md 2.6 step 2).
                if let owner = tables.live(of: ReplicaKey(cluster: own.cluster, group: id, address: slot.address)) {
                    replica.filterServers = tables.live[owner].registered.filterServers
                }
                served.replicas.append(replica)
            }
        }
        served.replicas.sort { $0.id < $1.id }
        return served
    }

    private func replica(_ broker: BrokerID?, id: Int64, at address: String) -> ServedGroup.Replica {
        ServedGroup.Replica(
            id: id, address: address, broker: broker, isExcluded: broker.map { detector.isExcluded($0) } ?? false,
            isSilent: broker.map { detector.isDrained($0) } ?? false)
    }

    /// The replicas of the group with this name that are not excluded, by id.
    func includedReplicas(of name: String) -> [ServedGroup.Replica] {
        name.withBytes { shownGroup(named: $0) }.map { served($0).included } ?? []
    }

    /// Whether all replicas of the group are excluded.
    func isExcluded(_ group: ShownGroup) -> Bool { !excludesNobody && served(group).included.isEmpty }

    /// Whether the group has a master, even an excluded one.
    func hasMaster(_ group: ShownGroup) -> Bool {
        if let id = group.firstHand, tables.groups[id].slot(0) != nil { return true }
        return group.learned.map { learnedTable.groups[$0.index].slot(0) != nil } ?? false
    }

    // MARK: Queues

    /// Whether one of the topic's groups has only slaves.
    func hasGroupWithoutMaster(_ topic: ShownTopic) -> Bool {
        var isFound = false
        forEachQueue(of: topic) { isFound = isFound || !hasMaster($0.group) }
        return isFound
    }

    /// The learned replica that supplies the group's topics, if there is one.
    func contributor(to group: ShownGroup) -> LearnedID? {
        guard let id = group.learned else { return nil }
        if let master = learnedTable.groups[id.index].slot(0) { return master.replica }
        guard let slot = learnedTable.groups[id.index].slots.first, slot.mayAct else { return nil }
        if let firstHand = group.firstHand, let smallest = tables.groups[firstHand].smallestID,
            smallest < slot.brokerID
        {
            return nil
        }
        return slot.replica
    }

    /// Whether the group's master is learned and a slave is first-hand. The master's queues then outrank the first-hand ones.
    func isMasterLearned(_ group: ShownGroup) -> Bool {
        guard let firstHand = group.firstHand, let learned = group.learned else { return false }
        return tables.groups[firstHand].slot(0) == nil && learnedTable.groups[learned.index].slot(0) != nil
    }

    func firstHandEntry(of group: ShownGroup, in topic: ShownTopic) -> QueueEntry? {
        guard let group = group.firstHand, let topic = topic.firstHand else { return nil }
        return tables.topics.entry(of: group, in: topic)
    }

    /// Calls `body` with each group's queues of the topic, in no particular order; also with those of excluded groups.
    @inline(__always) func forEachQueue(of topic: ShownTopic, _ body: (ShownQueue) -> Void) {
        guard learnedTable.isEmpty else { return forEachQueueOfBothTables(of: topic, body) }
        guard let id = topic.firstHand, id.index < tables.topics.bound else { return }
        for entry in tables.topics[id].entries {
            body(
                ShownQueue(group: ShownGroup(firstHand: entry.group), settings: tables.topics.settings[entry.settings]))
        }
    }

    private func forEachQueueOfBothTables(of topic: ShownTopic, _ body: (ShownQueue) -> Void) {
        var replaced: Set<GroupID> = []
        if let learned = topic.learned {
            for queue in learnedTable.topics[learned.index] {
                let group = shownGroup(learnedTable.group(of: queue.replica))
                guard contributor(to: group) == queue.replica else { continue }
                if let id = group.firstHand, firstHandEntry(of: group, in: topic) != nil {
                    guard isMasterLearned(group) else { continue }
                    replaced.insert(id)
                }
                body(ShownQueue(group: group, settings: queue.settings))
            }
        }
        guard let id = topic.firstHand, id.index < tables.topics.bound else { return }
        for entry in tables.topics[id].entries where replaced.isEmpty || !replaced.contains(entry.group) {
            var queue = ShownQueue(group: shownGroup(entry.group), settings: tables.topics.settings[entry.settings])
            // Only a slave has the topic, so the master may not take sends for it.
            if isMasterLearned(queue.group) { queue.settings.permission &= ~PermissionBits.write }
            body(queue)
        }
    }

    /// Whether one of the topic's queues passes the test. It stops at the first one, where that is first-hand.
    func hasQueue(of topic: ShownTopic, where passes: (ShownQueue) -> Bool) -> Bool {
        if let id = topic.firstHand, id.index < tables.topics.bound {
            for entry in tables.topics[id].entries {
                let queue = ShownQueue(group: shownGroup(entry.group), settings: tables.topics.settings[entry.settings])
                if !isMasterLearned(queue.group), passes(queue) { return true }
            }
        }
        var isFound = false
        if !learnedTable.isEmpty { forEachQueue(of: topic) { isFound = isFound || passes($0) } }
        return isFound
    }

    /// The group's queues of each topic, in no particular order.
    mutating func queues(of group: ShownGroup) -> [(topic: ShownTopic, settings: QueueSettings)] {
        var queues: [(topic: ShownTopic, settings: QueueSettings)] = []
        var replaced: Set<TopicID?> = []
        let outranks = isMasterLearned(group)
        for place in contributor(to: group).map({ learnedTable[$0].places }) ?? [] {
            let topic = shownTopic(place.topic)
            guard outranks || firstHandEntry(of: group, in: topic) == nil else { continue }
            if outranks { replaced.insert(topic.firstHand) }
            queues.append((topic, learnedTable.topics[place.topic.index][Int(place.position)].settings))
        }
        guard let id = group.firstHand else { return queues }
        for topic in tables.topics(of: id) where replaced.isEmpty || !replaced.contains(topic) {
            guard var settings = tables.topics.entry(of: id, in: topic)?.settings else { continue }
            if outranks { settings.permission &= ~PermissionBits.write }
            queues.append((shownTopic(topic), settings))
        }
        return queues
    }

    /// What static topics map to, by broker name, unless their broker is excluded; nil for none.
    func shownMappings(
        of topic: ShownTopic, showsExcluded: (String) -> Bool
    ) -> [(brokerName: String, info: TopicQueueMappingInfo)]? {
        var shown: [(brokerName: String, info: TopicQueueMappingInfo)] = []
        for mapping in topic.firstHand.flatMap({ tables.topics.mappings[$0] }) ?? []
        where excludesNobody || showsExcluded(mapping.brokerName) || !isExcluded(shownGroup(mapping.owner)) {
            shown.append((mapping.brokerName, mapping.info))
        }
        guard let learned = topic.learned else { return shown.isEmpty ? nil : shown }
        for queue in learnedTable.topics[learned.index] {
            guard let info = learnedTable.entries[queue.replica.index]?.mappings[learned]?.info, let name = info.bname
            else {
                continue
            }
            let group = shownGroup(learnedTable.group(of: queue.replica))
            guard contributor(to: group) == queue.replica, showsExcluded(name) || !isExcluded(group) else { continue }
            if isMasterLearned(group) { shown.removeAll { $0.brokerName == name } }
            if !shown.contains(where: { $0.brokerName == name }) { shown.append((name, info)) }
        }
        return shown.isEmpty ? nil : shown.sorted { $0.brokerName.precedes($1.brokerName) }
    }

    /// Each group's queues of the topic by broker name, also those of excluded groups.
    func queues(of topic: ShownTopic) -> ContiguousArray<ShownQueue> {
        var queues: ContiguousArray<ShownQueue> = []
        if let id = topic.firstHand, id.index < tables.topics.bound {
            queues.reserveCapacity(tables.topics[id].entries.count)
        }
        forEachQueue(of: topic) { queues.append($0) }
        queues.sort { precedes($0.group, $1.group) }
        return queues
    }

    // MARK: Topics

    /// The topic of this name, if it has a broker.
    func routedTopic(named name: UnsafeRawBufferPointer) -> ShownTopic? {
        let topic = ShownTopic(
            firstHand: tables.names.topics.lookup(name),
            learned: learnedTable.isEmpty ? nil : learnedTable.topic(named: name))
        return isShown(topic) ? topic : nil
    }

    /// Whether a cluster or a broker group has this name.
    func isClusterOrGroup(_ name: UnsafeRawBufferPointer) -> Bool {
        tables.names.clusters.lookup(name) != nil || knownGroup(named: name) != nil
            || !learnedTable.isEmpty && learnedTable.clusters.keys.contains { $0.utf8.elementsEqual(name) }
    }

    /// The end of the positions of `routedName`.
    var topicPositions: Int { 2 * max(tables.names.topics.bound, learnedTable.topicNames.bound) }

    /// For a walk through all topics in several steps: a topic keeps its position. It may have two, and many positions are empty.
    func routedName(at position: Int) -> UnsafeRawBufferPointer? {
        topicName(at: position).flatMap { routedTopic(named: $0) == nil ? nil : $0 }
    }

    /// The same for every name that a table holds, with or without a route.
    func topicName(at position: Int) -> UnsafeRawBufferPointer? {
        let (number, isLearned) = (UInt32(position / 2), position % 2 == 1)
        guard number < (isLearned ? learnedTable.topicNames.bound : tables.names.topics.bound) else { return nil }
        let name =
            isLearned
            ? learnedTable.topicNames.bytes(of: .init(number: number))
            : tables.names.topics.bytes(of: .init(number: number))
        return name.baseAddress == nil ? nil : name
    }

    /// Whether a broker may have registered the topic as ordered or FIFO. That is assumed for a topic that is known only
    /// from an image without marks.
    func mayBeOrdered(_ topic: ShownTopic) -> Bool {
        var isRegistered = false
        if let id = topic.firstHand, tables.topics.exists(id) {
            if tables.topics.ordered.contains(id) { return true }
            isRegistered = true
        }
        guard let id = topic.learned else { return !isRegistered }
        for queue in learnedTable.topics[id.index] {
            let ordering = queue.topic.marks.ordering
            if ordering == .ordered || ordering == .unknown && !isRegistered { return true }
        }
        return false
    }

    func text(of topic: ShownTopic) -> String { String(decoding: name(of: topic), as: UTF8.self) }

    /// The name; valid until the tables change.
    @inline(__always) func name(of topic: ShownTopic) -> UnsafeRawBufferPointer {
        if let id = topic.firstHand { return tables.names.topics.bytes(of: id) }
        guard let id = topic.learned else { preconditionFailure("a topic of neither table") }
        return learnedTable.topicNames.bytes(of: id)
    }

    func shownTopic(_ id: TopicID) -> ShownTopic {
        ShownTopic(
            firstHand: id,
            learned: learnedTable.isEmpty ? nil : learnedTable.topic(named: tables.names.topics.bytes(of: id)))
    }

    func shownTopic(_ id: LearnedTopicID) -> ShownTopic {
        ShownTopic(firstHand: tables.names.topics.lookup(learnedTable.topicNames.bytes(of: id)), learned: id)
    }

    /// Whether the topic has at least one broker.
    func isShown(_ topic: ShownTopic) -> Bool {
        if let id = topic.firstHand, tables.topics.exists(id) { return true }
        var isShown = false
        forEachQueue(of: topic) { _ in isShown = true }
        return isShown
    }

    /// All topics that have a broker, in byte order.
    mutating func sortedShownTopics() -> ContiguousArray<ShownTopic> {
        let firstHand = tables.sortedTopics()
        if learnedTable.isEmpty {
            return ContiguousArray(firstHand.lazy.map { ShownTopic(firstHand: $0) })
        }
        let learned = learnedTable.sortedTopics()
        var shown: ContiguousArray<ShownTopic> = []
        shown.reserveCapacity(firstHand.count + learned.count)
        var next = 0
        for id in firstHand {
            let name = tables.names.topics.bytes(of: id)
            var topic = ShownTopic(firstHand: id)
            while next < learned.count {
                let other = learnedTable.topicNames.bytes(of: learned[next])
                if other.isSame(as: name) { topic.learned = learned[next] } else if name.precedes(other) { break }
                if topic.learned == nil { appendIfShown(shownTopic(learned[next]), to: &shown) }
                next += 1
            }
            shown.append(topic)
        }
        for id in learned[next...] { appendIfShown(shownTopic(id), to: &shown) }
        return shown
    }

    private func appendIfShown(_ topic: ShownTopic, to shown: inout ContiguousArray<ShownTopic>) {
        if isShown(topic) { shown.append(topic) }
    }

    /// All topics that have a queue of one of the groups, in byte order.
    mutating func shownTopics(of groups: [ShownGroup]) -> ContiguousArray<ShownTopic> {
        var found: ContiguousArray<ShownTopic> = []
        var seen: Set<TopicID> = []
        var seenLearned: Set<LearnedTopicID> = []
        for group in groups {
            guard let id = group.firstHand else { continue }
            for topic in tables.topics(of: id) where seen.insert(topic).inserted { found.append(shownTopic(topic)) }
        }
        for group in groups {
            guard let replica = contributor(to: group) else { continue }
            for place in learnedTable[replica].places where seenLearned.insert(place.topic).inserted {
                let topic = shownTopic(place.topic)
                if let id = topic.firstHand, seen.contains(id) { continue }
                found.append(topic)
            }
        }
        found.sort { name(of: $0).precedes(name(of: $1)) }
        return found
    }

    // MARK: Lists

    /// All groups, excluded ones too, in no particular order.
    var knownGroups: [ShownGroup] {
        var groups = tables.groups.ids.map { shownGroup($0) }
        for index in learnedTable.groups.indices where !learnedTable.groups[index].slots.isEmpty {
            let group = shownGroup(LearnedGroupID(number: UInt32(index)))
            if group.firstHand == nil { groups.append(group) }
        }
        return groups
    }

    /// The groups that are not excluded, by name.
    func sortedShownGroups(where isWanted: (ShownGroup) -> Bool = { _ in true }) -> [ShownGroup] {
        var groups = knownGroups
        groups.removeAll { !isWanted($0) || isExcluded($0) }
        groups.sort { precedes($0, $1) }
        return groups
    }

    /// Each cluster with the broker names listed under it, both by name. A learned replica lists its broker name under
    /// the cluster it registered with, as a registration does.
    func sortedShownClusters() -> [(name: String, groups: [String])] {
        var names: [String: Set<String>] = [:]
        for (index, cluster) in tables.groups.clusters.enumerated() {
            // A name without a group is listed all the same (protocol.md 2.9).
            let listed = cluster.groups.filter { !tables.groups.exists($0) || !isExcluded(shownGroup($0)) }
            let shown = Set(listed.map { tables.names.groups.text(of: $0) })
            if !shown.isEmpty { names[tables.names.clusters.text(of: ClusterID(number: UInt32(index)))] = shown }
        }
        for entry in learnedTable.entries {
            guard let entry, !entry.isGivingWay, !isExcluded(shownGroup(entry.group)) else { continue }
            let identity = entry.identity
            names[identity.cluster, default: []].insert(identity.name)
        }
        return names.keys.sorted { $0.precedes($1) }.map { cluster in
            (cluster, names[cluster, default: []].sorted { $0.precedes($1) })
        }
    }

    /// The groups listed under the cluster, each once; names without a group are left out.
    func shownGroups(inCluster name: UnsafeRawBufferPointer) -> [ShownGroup] {
        var groups: [ShownGroup] = []
        var known: Set<LearnedGroupID> = []
        if let cluster = tables.cluster(named: name) {
            for id in tables.groups.clusters[cluster.index].groups {
                // A list may name a group that is gone, or only learned (protocol.md 2.9).
                guard let group = shownGroup(named: tables.names.groups.bytes(of: id)) else { continue }
                groups.append(group)
                if let learned = group.learned { known.insert(learned) }
            }
        }
        let cluster = String(decoding: name, as: UTF8.self)
        guard learnedTable.clusters[cluster] != nil else { return groups }
        for entry in learnedTable.entries {
            guard let entry, !entry.isGivingWay, entry.identity.cluster == cluster, known.insert(entry.group).inserted
            else { continue }
            if !isExcluded(shownGroup(entry.group)) { groups.append(shownGroup(entry.group)) }
        }
        return groups
    }

    /// The broker name as text.
    func text(of group: ShownGroup) -> String { String(decoding: name(of: group), as: UTF8.self) }
}
