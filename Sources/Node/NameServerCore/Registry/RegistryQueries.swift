// What the readers of the registry get. Lists omit excluded groups. For routes, `RouteResponder` decides.

import Basics
import FailureDetector
import Remoting

extension BrokerRegistry {
    // MARK: Replicas

    /// The entry of a first-hand or learned replica, whether or not another has taken its place in the group.
    func entry(of replica: ReplicaIdentity) -> LiveID? {
        tables.live(of: replica).flatMap { tables.live[$0].registered.brokerID == replica.id ? $0 : nil }
    }

    /// The same for a first-hand replica.
    func token(of replica: ReplicaIdentity) -> ReplicaToken? { entry(of: replica).flatMap { tables.live.own($0) } }

    /// What was learned of the replica; nil when it is not learned.
    func learned(_ replica: ReplicaIdentity) -> LearnedReplica? { entry(of: replica).flatMap { copies[$0] } }

    func identity(of id: BrokerID) -> ReplicaIdentity { tables.identity(of: id.entry) }

    /// The brokers that are excluded from routes.
    var excludedBrokers: [ReplicaIdentity] { detector.excluded.map { identity(of: $0) } }

    /// The entry as a handover has it; nil without gossip.
    func served(_ id: LiveID) -> ServedRegistration? {
        guard var summary = firstHand?.summary(of: id, tables), let key = imageHash else { return nil }
        let image = ReplicaImage(of: id, isHandover: true, under: key, stale, tables)
        summary.registrationHash ^= image.hashChange
        summary.topicCount += image.countChange
        var served = ServedRegistration(
            number: UInt64(id.number), token: tables.live.own(id), summary: summary, imageBytes: image.bytes)
        served.silentSince = detector.silentSince(.of(id))
        served.isWiped = tables.carrier(of: tables.live[id].key.group) == id && isWiped(summary.identity.name)
        return served
    }

    // MARK: Groups

    /// The group with this name, even if it is excluded.
    func knownGroup(named name: UnsafeRawBufferPointer) -> GroupID? { tables.group(named: name) }

    /// The group with this name, unless it is excluded.
    func shownGroup(named name: UnsafeRawBufferPointer) -> GroupID? {
        guard let group = knownGroup(named: name), !isExcluded(group) else { return nil }
        return group
    }

    /// The broker name; valid until the tables change.
    @inline(__always) func name(of group: GroupID) -> UnsafeRawBufferPointer { tables.names.groups.bytes(of: group) }

    func precedes(_ first: GroupID, _ second: GroupID) -> Bool { name(of: first).precedes(name(of: second)) }

    /// Whether no broker is excluded, as is usual.
    @inline(__always) var excludesNobody: Bool { detector.excludedCount == 0 }

    func served(_ id: GroupID) -> ServedGroup {
        let group = tables.groups[id]
        var served = ServedGroup(name: text(of: id))
        (served.cluster, served.zone) = (tables.names.clusters.text(of: group.cluster), group.zone)
        served.actsAsMaster = group.actsAsMaster
        for slot in group.slots {
            let broker = tables.live(of: slot, in: id).map(BrokerID.of)
            var replica = ServedGroup.Replica(
                id: slot.brokerID, address: tables.names.addresses.text(of: slot.address), broker: broker,
                isExcluded: broker.map { detector.isExcluded($0) } ?? false,
                mayReturn: broker.map { detector.isOnlySilent($0) } ?? false,
                isSilent: broker.map { detector.isDrained($0) } ?? false)
            // Apache looks filter servers up under the group's cluster, not the replica's (protocol.md 2.6 step 2).
            if let owner = tables.live(of: ReplicaKey(cluster: group.cluster, group: id, address: slot.address)) {
                replica.filterServers = tables.live[owner].registered.filterServers
            }
            served.replicas.append(replica)
        }
        return served
    }

    /// The replicas of the group with this name that are not excluded, by id.
    func includedReplicas(of name: String) -> [ServedGroup.Replica] {
        name.withBytes { shownGroup(named: $0) }.map { served($0).included } ?? []
    }

    /// Whether all replicas of the group are excluded.
    func isExcluded(_ group: GroupID) -> Bool { !excludesNobody && served(group).included.isEmpty }

    /// Whether the group has a master, even an excluded one.
    func hasMaster(_ group: GroupID) -> Bool { tables.groups[group].slot(0) != nil }

    /// The served groups whose master is missing or excluded, by name.
    func masterless() -> [(group: ServedGroup, why: MasterAbsence)] {
        let candidates = sortedShownGroups { !excludesNobody || tables.groups[$0].smallestID != 0 }
        return candidates.compactMap { shown in
            let group = served(shown)
            if group.master?.isExcluded == false { return nil }
            return (group, group.actsAsMaster ? .acting : isReadOnly(shown) ? .readOnly : .lost)
        }
    }

    /// Whether the group has topics, and registers none with the write bit.
    func isReadOnly(_ id: GroupID) -> Bool {
        guard tables.groups[id].topicCount > 0 else { return false }
        let (writable, unregistered) = (tables.groups[id].sum.writable, stale.topics(of: id, tables))
        if writable == 0 || writable > unregistered.count { return writable == 0 }
        return writable
            == unregistered.count {
                (tables.topics.entry(of: id, in: $0)?.permission ?? 0) & PermissionBits.write != 0
            }
    }

    /// Whether a wipe is in force for the topic, or without a topic for any that the group's master registers.
    func isWiped(_ name: String, topic: TopicID? = nil) -> Bool {
        guard let wiped = tables.orders[name]?.wiped, let group = name.withBytes({ knownGroup(named: $0) })
        else { return false }
        if let topic { return wiped.contains(topic) }
        let unregistered = stale.topics(of: group, tables)
        return wiped.contains {
            tables.topics.entry(of: group, in: $0)?.settings.isWritable == false && !unregistered.contains($0)
        }
    }

    // MARK: Queues

    /// Whether one of the topic's groups has only slaves.
    func hasGroupWithoutMaster(_ topic: TopicID) -> Bool { hasQueue(of: topic) { !hasMaster($0.group) } }

    /// Calls `body` with each group's queues of the topic, in no particular order; also with those of excluded groups.
    @inline(__always) func forEachQueue(of topic: TopicID, _ body: (QueueEntry) -> Void) {
        for entry in tables.topics[topic].entries {
            body(QueueEntry(group: entry.group, settings: tables.topics.settings[entry.settings]))
        }
    }

    /// Whether one of the topic's queues passes the test.
    func hasQueue(of topic: TopicID, where passes: (QueueEntry) -> Bool) -> Bool {
        tables.topics[topic].entries.contains {
            passes(QueueEntry(group: $0.group, settings: tables.topics.settings[$0.settings]))
        }
    }

    /// The group's queues of each topic, in no particular order.
    mutating func queues(of group: GroupID) -> [(topic: TopicID, settings: QueueSettings)] {
        tables.topics(of: group).compactMap { topic in
            tables.topics.entry(of: group, in: topic).map { (topic, $0.settings) }
        }
    }

    /// What static topics map to, by broker name, unless their broker is excluded; nil for none.
    func shownMappings(
        of topic: TopicID, showsExcluded: (String) -> Bool
    ) -> [(brokerName: String, info: TopicQueueMappingInfo)]? {
        var shown: [(brokerName: String, info: TopicQueueMappingInfo)] = []
        for mapping in tables.topics.mappings[topic] ?? []
        where excludesNobody || showsExcluded(mapping.brokerName) || !isExcluded(mapping.owner) {
            shown.append((mapping.brokerName, mapping.info))
        }
        return shown.isEmpty ? nil : shown
    }

    /// Each group's queues of the topic by broker name, also those of excluded groups.
    func queues(of topic: TopicID) -> ContiguousArray<QueueEntry> {
        var queues: ContiguousArray<QueueEntry> = []
        queues.reserveCapacity(tables.topics[topic].entries.count)
        forEachQueue(of: topic) { queues.append($0) }
        queues.sort { precedes($0.group, $1.group) }
        return queues
    }

    // MARK: Topics

    /// The topic of this name, if it has a broker.
    func routedTopic(named name: UnsafeRawBufferPointer) -> TopicID? { tables.topic(named: name) }

    /// Whether a cluster or a broker group has this name.
    func isClusterOrGroup(_ name: UnsafeRawBufferPointer) -> Bool {
        tables.names.clusters.lookup(name) != nil || knownGroup(named: name) != nil
    }

    /// The end of the positions of `routedName`.
    var topicPositions: Int { tables.names.topics.bound }

    /// For a walk through all topics in several steps: a topic keeps its position. Many positions are empty.
    func routedName(at position: Int) -> UnsafeRawBufferPointer? {
        topicName(at: position).flatMap { routedTopic(named: $0) == nil ? nil : $0 }
    }

    /// The same for every name that the tables hold, with or without a route.
    func topicName(at position: Int) -> UnsafeRawBufferPointer? {
        guard position < tables.names.topics.bound else { return nil }
        let name = tables.names.topics.bytes(of: .init(number: UInt32(position)))
        return name.baseAddress == nil ? nil : name
    }

    /// Whether a broker has registered the topic as ordered or FIFO.
    func mayBeOrdered(_ topic: TopicID) -> Bool { tables.topics.ordered.contains(topic) }

    func text(of topic: TopicID) -> String { String(decoding: name(of: topic), as: UTF8.self) }

    /// The name; valid until the tables change.
    @inline(__always) func name(of topic: TopicID) -> UnsafeRawBufferPointer { tables.names.topics.bytes(of: topic) }

    /// All topics that have a broker, in byte order.
    mutating func sortedShownTopics() -> ContiguousArray<TopicID> { tables.sortedTopics() }

    /// All topics that have a queue of one of the groups, in byte order.
    mutating func shownTopics(of groups: [GroupID]) -> ContiguousArray<TopicID> {
        var found: ContiguousArray<TopicID> = []
        var seen: Set<TopicID> = []
        for group in groups {
            for topic in tables.topics(of: group) where seen.insert(topic).inserted { found.append(topic) }
        }
        found.sort { name(of: $0).precedes(name(of: $1)) }
        return found
    }

    // MARK: Lists

    /// All groups, excluded ones too, in no particular order.
    var knownGroups: [GroupID] { tables.groups.ids }

    /// The groups that are not excluded, by name.
    func sortedShownGroups(where isWanted: (GroupID) -> Bool = { _ in true }) -> [GroupID] {
        var groups = knownGroups
        groups.removeAll { !isWanted($0) || isExcluded($0) }
        groups.sort { precedes($0, $1) }
        return groups
    }

    /// The names for which `isClusterOrGroup` is true, apart from those of groups.
    var clusterNames: Set<String> {
        let ids = (0..<UInt32(tables.names.clusters.bound)).map { ClusterID(number: $0) }
            .filter { tables.names.clusters.bytes(of: $0).baseAddress != nil }
        return Set(ids.map { tables.names.clusters.text(of: $0) })
    }

    /// Each cluster with the broker names listed under it, both by name.
    func sortedShownClusters() -> [(name: String, groups: [String])] {
        var names: [String: Set<String>] = [:]
        for (index, cluster) in tables.groups.clusters.enumerated() {
            // A name without a group is listed all the same (protocol.md 2.9).
            let listed = cluster.groups.filter { !tables.groups.exists($0) || !isExcluded($0) }
            let shown = Set(listed.map { tables.names.groups.text(of: $0) })
            if !shown.isEmpty { names[tables.names.clusters.text(of: ClusterID(number: UInt32(index)))] = shown }
        }
        return names.keys.sorted { $0.precedes($1) }.map { cluster in
            (cluster, names[cluster, default: []].sorted { $0.precedes($1) })
        }
    }

    /// The groups listed under the cluster, each once; names without a group are left out (protocol.md 2.9).
    func shownGroups(inCluster name: UnsafeRawBufferPointer) -> [GroupID] {
        guard let cluster = tables.cluster(named: name) else { return [] }
        return tables.groups.clusters[cluster.index].groups.filter { tables.groups.exists($0) && !isExcluded($0) }
    }

    /// The broker name as text.
    func text(of group: GroupID) -> String { String(decoding: name(of: group), as: UTF8.self) }
}
