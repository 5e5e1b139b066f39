import Basics
import Remoting

/// One replica's place in its group.
struct ReplicaSlot: Equatable {
    /// 0 is the master.
    var brokerID: Int64
    var address: AddressID
    /// The cluster this replica registered under, which need not be the group's: the first registration named that.
    var cluster: ClusterID
}

/// A broker group, RocketMQ's BrokerData: a master and its slaves under one broker name.
struct BrokerGroup {
    /// Ordered by broker id, with at most one for each id. Each slot holds references to its address and its cluster.
    fileprivate(set) var slots: ContiguousArray<ReplicaSlot> = []
    /// The cluster of the group's first registration.
    fileprivate(set) var cluster = ClusterID(number: 0)
    /// `enableActingMaster` of the last registration of any replica.
    fileprivate(set) var actsAsMaster = false
    /// Whether a replica has had id 0, so that the queues may be that master's.
    fileprivate(set) var hasHadMaster = false
    /// `zoneName` of the last registration of any replica.
    fileprivate(set) var zone: String?

    /// Every topic that has an entry of the group. Until `compactTopics`, also topics that had one, and some twice.
    fileprivate(set) var topics: ContiguousArray<TopicID> = []
    /// How many topics have an entry of the group. It is at most the length of `topics`, and 0 if the group does not exist.
    fileprivate(set) var topicCount = 0
    /// The sum over those entries.
    fileprivate(set) var sum = QueueSum()
    /// The topics that request 217 has added since the last registration of several topics. A broker may send that request in
    /// place of registering one topic.
    fileprivate(set) var addedTopics: Set<TopicID> = []
    /// Topics that may have a mapping which this group registered.
    fileprivate(set) var mappedTopics: ContiguousArray<TopicID> = []

    /// The tick of the last change of what routes show of the group itself. It is never after `GroupTable.changedAt`.
    fileprivate(set) var changedAt: UInt64 = 0
    /// The tick of the last change after which a repeated registration may have an effect: of the slots, the queues or a setting.
    fileprivate(set) var revisedAt: UInt64 = 0
    /// Grows when the record of a replica's topics changes, which need not change the group.
    fileprivate(set) var recordRevision: UInt64 = 0

    /// A group exists exactly while it has a slot. It then holds references to its name and to `cluster`.
    var exists: Bool { !slots.isEmpty }

    var smallestID: Int64? { slots.first?.brokerID }

    func slot(_ brokerID: Int64) -> ReplicaSlot? { slots.first { $0.brokerID == brokerID } }
}

/// A cluster: the broker names that are listed under it.
struct Cluster {
    /// Ordered by number. Each holds a reference to its name, and a list that is not empty holds one to the cluster's.
    fileprivate(set) var groups: ContiguousArray<GroupID> = []
}

/// What a registration has changed in its group.
struct GroupChange {
    /// Who had the broker id before.
    var formerSlot: ReplicaSlot?
    var hasActingMasterChanged = false
    var hasZoneChanged = false
    /// Whether the address had a slot under another broker id.
    var hasLeftSlot = false
}

/// The broker groups, and the clusters that list them.
///
/// Each change of a group stamps it with the tick that the caller gives.
struct GroupTable: ~Copyable {
    /// By `GroupID`.
    private var groups: ContiguousArray<BrokerGroup> = []
    /// By `ClusterID`. An element without groups is no cluster.
    private(set) var clusters: ContiguousArray<Cluster> = []
    /// How many groups exist.
    private(set) var count = 0
    /// How many clusters list a group.
    private(set) var clusterCount = 0
    /// The tick of the last change of any group or cluster, apart from their topics.
    private(set) var changedAt: UInt64 = 0
    private let inPlace = InPlace()

    // MARK: Reading

    /// The group must exist, or have existed.
    subscript(id: GroupID) -> BrokerGroup {
        @inline(__always) get { groups[id.index] }
    }

    /// The groups that exist, by number.
    var ids: [GroupID] { groups.indices.compactMap { groups[$0].exists ? GroupID(number: UInt32($0)) : nil } }

    func exists(_ id: GroupID) -> Bool { id.index < groups.count && groups[id.index].exists }

    func exists(_ id: ClusterID) -> Bool { id.index < clusters.count && !clusters[id.index].groups.isEmpty }

    func isListed(_ id: GroupID, in cluster: ClusterID) -> Bool {
        cluster.index < clusters.count && clusters[cluster.index].groups.contains(id)
    }

    // MARK: Slots

    /// Steps 1, 2, 3 and 5 of a registration (protocol.md 2.5): lists the group, takes its flags, and frees the address's slots
    /// under other ids. The caller must then call `setSlot`, unless another address keeps the id.
    mutating func join(_ key: ReplicaKey, _ request: RegistrationRequest, at tick: UInt64, _ names: inout TableNames)
        -> GroupChange
    {
        let (index, actsAsMaster) = (key.group.index, request.actingMaster == true)
        list(key.group, in: key.cluster, at: tick, &names)
        guard exists(key.group) else {
            while groups.count <= index { groups.append(BrokerGroup()) }
            groups[index] = BrokerGroup()
            (groups[index].cluster, groups[index].actsAsMaster) = (key.cluster, actsAsMaster)
            groups[index].zone = request.zone
            names.groups.retain(key.group)
            names.clusters.retain(key.cluster)
            count += 1
            return GroupChange()
        }
        var change = GroupChange(formerSlot: groups[index].slot(request.brokerID))
        change.hasActingMasterChanged = exchange(&groups[index].actsAsMaster, with: actsAsMaster) != actsAsMaster
        change.hasZoneChanged = groups[index].zone != request.zone
        if change.hasZoneChanged { groups[index].zone = request.zone }
        change.hasLeftSlot = removeSlots(in: key.group, at: tick, &names) {
            $0.address == key.address && $0.brokerID != request.brokerID
        }
        if change.hasActingMasterChanged || change.hasZoneChanged { stamp(key.group, at: tick) }
        return change
    }

    /// Puts a replica into its slot. Whoever had the broker id loses it.
    mutating func setSlot(_ slot: ReplicaSlot, in id: GroupID, at tick: UInt64, _ names: inout TableNames) {
        guard groups[id.index].slot(slot.brokerID) != slot else { return }
        list(id, in: slot.cluster, at: tick, &names)
        _ = removeSlots(in: id, at: tick, &names) { $0.brokerID == slot.brokerID }
        let place = groups[id.index].slots.firstIndex { slot.brokerID < $0.brokerID } ?? groups[id.index].slots.count
        groups[id.index].slots.insert(slot, at: place)
        if slot.brokerID == 0 { groups[id.index].hasHadMaster = true }
        names.addresses.retain(slot.address)
        names.clusters.retain(slot.cluster)
        stamp(id, at: tick)
    }

    /// Removes the slots for which `isGone` is true, and returns whether there were any. If none is left, the caller must call
    /// `setSlot` or `remove`.
    mutating func removeSlots(
        in id: GroupID, at tick: UInt64, _ names: inout TableNames, where isGone: (ReplicaSlot) -> Bool
    ) -> Bool {
        var hasRemoved = false
        while let place = groups[id.index].slots.firstIndex(where: isGone) {
            let slot = groups[id.index].slots.remove(at: place)
            names.clusters.release(slot.cluster)
            names.addresses.release(slot.address)
            hasRemoved = true
        }
        if hasRemoved { stamp(id, at: tick) }
        return hasRemoved
    }

    /// Forgets a group that has lost its slots and its queues. It leaves the clusters' lists only if `cluster` lists it: a request
    /// that names another cluster leaves them as they are (protocol.md 2.9).
    mutating func remove(_ id: GroupID, from cluster: ClusterID, at tick: UInt64, _ names: inout TableNames) {
        precondition(groups[id.index].slots.isEmpty, "group \(id.number) still has \(groups[id.index].slots)")
        assert(groups[id.index].topicCount == 0 && groups[id.index].sum == QueueSum(), "a removed group has queues")
        let home = exchange(&groups[id.index], with: BrokerGroup()).cluster
        routingChanged(id, at: tick)
        count -= 1
        unlistIfGone(id, from: cluster, at: tick, &names)
        names.clusters.release(home)
        names.groups.release(id)
    }

    // MARK: Clusters

    private mutating func list(_ id: GroupID, in cluster: ClusterID, at tick: UInt64, _ names: inout TableNames) {
        while clusters.count <= cluster.index { clusters.append(Cluster()) }
        let place = clusters[cluster.index].groups.firstIndex { !($0 < id) } ?? clusters[cluster.index].groups.count
        if place < clusters[cluster.index].groups.count, clusters[cluster.index].groups[place] == id { return }
        if clusters[cluster.index].groups.isEmpty {
            names.clusters.retain(cluster)
            clusterCount += 1
        }
        clusters[cluster.index].groups.insert(id, at: place)
        names.groups.retain(id)
        changedAt = tick
    }

    /// Whether the cluster lists the broker name although none of its own replicas has a slot in that group. Another cluster may
    /// use the same name.
    func isListedInVain(_ id: GroupID, in cluster: ClusterID) -> Bool {
        isListed(id, in: cluster) && !groups[id.index].slots.contains { $0.cluster == cluster }
    }

    /// Removes such a name from the cluster's list. The name of a group that is gone also leaves the other lists.
    mutating func unlistIfGone(_ id: GroupID, from cluster: ClusterID, at tick: UInt64, _ names: inout TableNames) {
        guard isListedInVain(id, in: cluster) else { return }
        for index in exists(id) ? cluster.index..<cluster.index + 1 : clusters.indices {
            guard let place = clusters[index].groups.firstIndex(of: id) else { continue }
            clusters[index].groups.remove(at: place)
            if clusters[index].groups.isEmpty {
                clusterCount -= 1
                names.clusters.release(ClusterID(number: UInt32(index)))
            }
            names.groups.release(id)
        }
        changedAt = tick
    }

    // MARK: The topics of a group

    /// Follows a change of the group's entry in a topic. Nil stands for no entry.
    @inline(__always)
    mutating func queuesChanged(
        of id: GroupID, in topic: TopicID, key: UInt32, from old: QueueSettings?, to new: QueueSettings?,
        at tick: UInt64
    ) {
        if let old { groups[id.index].sum.subtract(old, key: key) } else { groups[id.index].topics.append(topic) }
        if let new { groups[id.index].sum.add(new, key: key) }
        groups[id.index].topicCount += (new == nil ? 0 : 1) - (old == nil ? 0 : 1)
        groups[id.index].revisedAt = tick
    }

    /// Reserves memory for the group's list of topics, if it has none yet.
    mutating func expectTopics(_ count: Int, of id: GroupID) {
        if groups[id.index].topics.isEmpty { groups[id.index].topics.reserveCapacity(count) }
    }

    /// Leaves each topic that has an entry of the group once in its list, and no other.
    mutating func compactTopics(of id: GroupID, _ table: borrowing TopicTable) {
        guard groups[id.index].topics.count != groups[id.index].topicCount else { return }
        var kept = groups[id.index].topics.sorted()
        var previous: TopicID?
        kept.removeAll { topic in
            defer { previous = topic }
            return topic == previous || table.entry(of: id, in: topic) == nil
        }
        precondition(
            kept.count == groups[id.index].topicCount,
            "group \(id.number) lists \(kept.count) topics and counts \(groups[id.index].topicCount)")
        groups[id.index].topics = ContiguousArray(kept)
    }

    mutating func noteAdded(_ topic: TopicID, to id: GroupID) { groups[id.index].addedTopics.insert(topic) }

    mutating func forgetAddedTopics(of id: GroupID) { groups[id.index].addedTopics = [] }

    mutating func noteMapped(_ topic: TopicID, by id: GroupID) {
        if groups[id.index].mappedTopics.last != topic { groups[id.index].mappedTopics.append(topic) }
    }

    // MARK: Stamps

    /// Outdates the cached routes that contain the group, and the remembered registrations of its replicas.
    mutating func stamp(_ id: GroupID, at tick: UInt64) {
        routingChanged(id, at: tick)
        revise(id, at: tick)
    }

    /// Outdates only the cached routes.
    mutating func routingChanged(_ id: GroupID, at tick: UInt64) {
        (groups[id.index].changedAt, changedAt) = (tick, tick)
    }

    /// Outdates only the remembered registrations.
    mutating func revise(_ id: GroupID, at tick: UInt64) { groups[id.index].revisedAt = tick }

    mutating func reviseAll(at tick: UInt64) {
        for index in groups.indices { groups[index].revisedAt = tick }
    }

    mutating func recordChanged(in id: GroupID) { groups[id.index].recordRevision += 1 }

    // MARK: Invariants

    /// Checks the group's slots, its count of topics and its stamp.
    func assertInvariants(of id: GroupID) {
        let group = groups[id.index]
        assert(zip(group.slots, group.slots.dropFirst()).allSatisfy { $0.brokerID < $1.brokerID }, "\(group.slots)")
        assert((0...group.topics.count).contains(group.topicCount), "group \(id.number) does not list all its topics")
        assert(group.exists || group.topicCount == 0, "group \(id.number) has topics, but no replica")
        assert(group.changedAt <= changedAt, "group \(id.number) has changed after the table's last change")
    }
}
