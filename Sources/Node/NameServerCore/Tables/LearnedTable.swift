// The registrations that were learned from peers. They are stored apart from the first-hand ones.
//
//     entries   one per learned replica: its registration, and the positions of its queues
//     groups    broker name -> its learned replicas by id
//     topics    name -> the queues that learned replicas brought, in no particular order
//
// The table has its own names, so learned data changes nothing in `RouteTables`, not even a count that a limit uses. Merging
// costs a lookup by name, but only while this table is not empty. Each queue stores its index in its replica's list, and the list
// stores the queue's index in its topic, so that a replica is removed without a search.

import Basics
import FailureDetector
import Remoting

enum LearnedTopicKind {}
enum LearnedGroupKind {}
typealias LearnedTopicID = NameID<LearnedTopicKind>
typealias LearnedGroupID = NameID<LearnedGroupKind>

/// The number of a learned entry; reused after the entry is removed.
struct LearnedID: Hashable {
    let number: UInt32

    var index: Int { Int(number) }
}

extension BrokerID {
    static func learned(_ id: LearnedID) -> BrokerID { .learned(ReplicaToken(number: id.number)) }

    /// Nil for a first-hand broker.
    var learnedID: LearnedID? { isLearned ? LearnedID(number: entry.number) : nil }
}

/// One learned replica's queues of one topic, in 28 bytes. The values are as registered, so that a peer can copy them.
struct LearnedQueue {
    var replica: LearnedID
    /// The index of this queue in the replica's `places`.
    var place: UInt32
    var topic: ImageTopic
    /// Whether an acting master registered it.
    var isReadOnly: Bool

    /// The permission in routes: without the write bit for an acting master (protocol.md 2.5 step 10b).
    var permission: Int32 { isReadOnly ? topic.permission & ~PermissionBits.write : topic.permission }

    var settings: QueueSettings {
        QueueSettings(
            readQueues: topic.readQueues, writeQueues: topic.writeQueues, permission: permission,
            systemFlag: topic.systemFlag, isDropped: topic.marks.presence == .dropped)
    }
}

/// One learned replica.
struct LearnedEntry {
    /// The position of one of the replica's queues in `LearnedTable.topics`.
    struct Place {
        var topic: LearnedTopicID
        var position: UInt32
    }

    var replica: LearnedReplica
    var group: LearnedGroupID
    /// Each leads to a queue of this replica, whose `place` is the index here.
    var places: ContiguousArray<Place> = []
    /// The mappings of its static topics.
    var mappings: [LearnedTopicID: ImageMapping] = [:]
    /// The registration hash as it was learned; that of `replica` follows the changes of operators.
    var learnedHash: UInt64
    /// Deleted topics, each with the time until which a peer may still report it although the broker no longer names it.
    var deletions: [String: Instant] = [:]
    /// An upper bound of the size of its encoded image.
    var imageBytes = RegistrationImage.countBytes

    var identity: ReplicaIdentity { replica.summary.identity }
    var isGivingWay: Bool { if case .givingWay = replica.state { true } else { false } }
}

/// The learned replicas of one broker name.
struct LearnedGroup {
    struct Slot {
        var brokerID: Int64
        var replica: LearnedID
        /// Whether it supplies the group's topics when it has the smallest id. A 5.x slave does. A 4.x slave has only
        /// those that a master has left to its group.
        var mayAct: Bool
    }

    /// Ordered by broker id, one per id.
    var slots: ContiguousArray<Slot> = []
    /// The tick of the last change of its replicas or their queues.
    var changedAt: UInt64 = 0

    func slot(_ brokerID: Int64) -> Slot? { slots.first { $0.brokerID == brokerID } }
}

/// One replica's image within a decoded run of images.
struct LearnedImage {
    var images: RegistrationImages
    var replica: Int

    var count: Int { images.topicCount(of: replica) }

    func forEach(_ body: (UnsafeRawBufferPointer, ImageTopic) -> Void) {
        images.forEachTopic(of: replica, body)
    }
}

/// The learned replicas of one node, at most one per (broker name, id) and (broker name, address).
///
/// Routes merge a learned group with the first-hand group of the same name. So each method that changes what routes show takes the
/// first-hand tables, and stamps both groups with their next tick.
struct LearnedTable: ~Copyable {
    private(set) var topicNames = NameTable<LearnedTopicKind>()
    private(set) var groupNames = NameTable<LearnedGroupKind>()
    /// The number of learned replicas, without those that are giving way. With `givingWayCount`, it counts all entries in use.
    private(set) var count = 0
    private var givingWayCount = 0

    /// By `LearnedID`; nil for a number that is not in use.
    private(set) var entries: ContiguousArray<LearnedEntry?> = []
    private var unused: ContiguousArray<LearnedID> = []
    /// By `LearnedTopicID`; empty for a number that is not in use.
    private(set) var topics: ContiguousArray<ContiguousArray<LearnedQueue>> = []
    /// By `LearnedGroupID`; without slots for a number that is not in use.
    private(set) var groups: ContiguousArray<LearnedGroup> = []
    /// How many learned replicas registered under each cluster name.
    private(set) var clusters: [String: Int] = [:]
    /// The registration connections of the entries that have replaced a first-hand one; 0 once closed, as there.
    private(set) var connections: [LearnedID: UInt64] = [:]
    private var byAddress: [String: [LearnedID]] = [:]
    private(set) var topicCount = 0
    private var directory = TopicDirectory<LearnedTopicKind>()
    private var changes = TopicChanges()
    /// No learned replica has changed after this tick.
    private(set) var changedAt: UInt64 = 0

    var isEmpty: Bool { count + givingWayCount == 0 }

    // MARK: Looking up

    subscript(id: LearnedID) -> LearnedEntry {
        guard let entry = entries[id.index] else { preconditionFailure("learned entry \(id.number) is not in use") }
        return entry
    }

    subscript(place: LearnedEntry.Place) -> LearnedQueue { topics[place.topic.index][Int(place.position)] }

    func group(of id: LearnedID) -> LearnedGroupID {
        guard let group = entries[id.index]?.group else { preconditionFailure("\(id.number) is not in use") }
        return group
    }

    func topic(named name: UnsafeRawBufferPointer) -> LearnedTopicID? { topicNames.lookup(name) }

    func group(named name: UnsafeRawBufferPointer) -> LearnedGroupID? { groupNames.lookup(name) }

    func entry(of identity: ReplicaIdentity) -> LearnedID? {
        guard let id = anyEntry(of: identity), !self[id].isGivingWay else { return nil }
        return id
    }

    /// The entry of a replica that is now first-hand, if some of its learned topics are still served.
    func entryGivingWay(to identity: ReplicaIdentity) -> LearnedID? {
        guard givingWayCount > 0, let id = anyEntry(of: identity), self[id].isGivingWay else { return nil }
        return id
    }

    /// The entries whose time of giving way has ended before `now`.
    func entriesGivingWay(until now: Instant) -> [LearnedID] {
        if givingWayCount == 0 { return [] }
        return entries.indices.compactMap { index in
            guard case .givingWay(let end) = entries[index]?.replica.state, end < now else { return nil }
            return LearnedID(number: UInt32(index))
        }
    }

    func anyEntry(of identity: ReplicaIdentity) -> LearnedID? {
        guard let group = identity.name.withBytes({ groupNames.lookup($0) }) else { return nil }
        return groups[group.index].slots.first { self[$0.replica].identity == identity }?.replica
    }

    /// The replica with this broker name and address, whatever its cluster and id.
    func entry(name: String, address: String) -> LearnedID? {
        entries(at: address).first { self[$0].identity.name == name }
    }

    /// The replicas with this advertised address.
    func entries(at address: String) -> [LearnedID] { byAddress[address, default: []].filter { !self[$0].isGivingWay } }

    /// The entries of the group with the same id or the same address as `identity`, including its own.
    func entries(excludedBy identity: ReplicaIdentity) -> [LearnedID] {
        guard let group = identity.name.withBytes({ groupNames.lookup($0) }) else { return [] }
        return groups[group.index].slots.filter {
            $0.brokerID == identity.id || self[$0.replica].identity.address == identity.address
        }.map(\.replica)
    }

    // MARK: Changing

    /// Outdates the cached answers that contain the group of this name, or any learned replica.
    mutating func routingChanged(ofGroup name: UnsafeRawBufferPointer, _ tables: inout RouteTables) {
        tables.routingChanged(ofGroup: name)
        changedAt = tables.now
        if let id = groupNames.lookup(name) { groups[id.index].changedAt = changedAt }
    }

    private mutating func stamp(_ id: LearnedID, _ tables: inout RouteTables) {
        assert(isConsistent(id), "the learned entry of \(self[id].identity.label) does not fit the table")
        routingChanged(ofGroup: groupNames.bytes(of: group(of: id)), &tables)
    }

    /// Whether the comments of the fields hold for this entry.
    private func isConsistent(_ id: LearnedID) -> Bool {
        let entry = self[id]
        for (index, place) in entry.places.enumerated() {
            let queue = topics[place.topic.index][Int(place.position)]
            if queue.replica != id || queue.place != index { return false }
        }
        return count + givingWayCount == entries.count - unused.count
            && groups[entry.group.index].slot(entry.identity.id)?.replica == id
    }

    /// See `TopicChanges.take`.
    mutating func takeChangedTopics() -> TopicChanges.List? { changes.take() }

    mutating func setConnection(_ connection: UInt64?, of id: LearnedID) { connections[id] = connection }

    /// Adds a replica. No entry of its group may have its id or its address.
    mutating func add(_ replica: LearnedReplica, _ image: LearnedImage, _ tables: inout RouteTables) -> LearnedID {
        let identity = replica.summary.identity
        precondition(entries(excludedBy: identity).isEmpty, "\(identity.label) is to stand where another one stands")
        let group = identity.name.withBytes { groupNames.retain($0) }
        while groups.count <= group.index { groups.append(LearnedGroup()) }
        let id = unused.popLast() ?? LearnedID(number: UInt32(entries.count))
        if id.index == entries.count { entries.append(nil) }
        entries[id.index] = LearnedEntry(replica: replica, group: group, learnedHash: replica.summary.registrationHash)
        count += 1
        clusters[identity.cluster, default: 0] += 1
        byAddress[identity.address, default: []].append(id)
        putQueues(of: id, image)
        let slot = LearnedGroup.Slot(
            brokerID: identity.id, replica: id,
            mayAct: replica.summary.actingMaster != nil || image.count > replica.summary.topicCount)
        let slots = groups[group.index].slots
        let place = slots.firstIndex { identity.id < $0.brokerID } ?? slots.count
        groups[group.index].slots.insert(slot, at: place)
        stamp(id, &tables)
        return id
    }

    private mutating func putQueues(of id: LearnedID, _ image: LearnedImage) {
        let summary = self[id].replica.summary
        let isReadOnly = summary.identity.id != 0 && summary.actingMaster == true
        var places: ContiguousArray<LearnedEntry.Place> = []
        places.reserveCapacity(image.count)
        var imageBytes = RegistrationImage.countBytes
        image.forEach { name, topic in
            places.append(putQueue(topic, named: name, of: id, at: places.count, isReadOnly: isReadOnly))
            imageBytes += RegistrationImage.encodedBytes(topic, name)
        }
        var mappings: [LearnedTopicID: ImageMapping] = [:]
        image.images.forEachMapping(of: image.replica) { name, mapping in
            if let topic = topicNames.lookup(name) { mappings[topic] = mapping }
            imageBytes += mapping.encodedBytes
        }
        if !mappings.isEmpty { imageBytes += RegistrationImage.countBytes }
        entries[id.index]?.places = places
        entries[id.index]?.mappings = mappings
        entries[id.index]?.imageBytes = imageBytes
    }

    private mutating func putQueue(
        _ topic: ImageTopic, named name: UnsafeRawBufferPointer, of id: LearnedID, at place: Int, isReadOnly: Bool
    ) -> LearnedEntry.Place {
        let number = topicNames.retain(name)
        while topics.count <= number.index { topics.append([]) }
        changes.add(number)
        topics[number.index].append(
            LearnedQueue(replica: id, place: UInt32(place), topic: topic, isReadOnly: isReadOnly))
        // The queue is added first, because `topicAppeared` may remove topics without queues from the directory.
        if topics[number.index].count == 1 { topicAppeared(number) }
        return .init(topic: number, position: UInt32(topics[number.index].count - 1))
    }

    /// Adds or changes a topic of a replica, and updates the registration hash.
    mutating func put(
        _ topic: ImageTopic, named name: UnsafeRawBufferPointer, on id: LearnedID, hash: KeyedHash,
        _ tables: inout RouteTables
    ) {
        stamp(id, &tables)
        var entry = self[id]
        entry.deletions[String(decoding: name, as: UTF8.self)] = nil
        let number = topicNames.lookup(name)
        if let number, let position = topics[number.index].firstIndex(where: { $0.replica == id }) {
            entry.replica.summary.registrationHash ^= topics[number.index][position].topic.hash(name: name, under: hash)
            if topics[number.index][position].topic.marks.isExtra { entry.replica.summary.topicCount += 1 }
            topics[number.index][position].topic = topic
            changes.add(number)
        } else {
            let isReadOnly = entry.identity.id != 0 && entry.replica.summary.actingMaster == true
            entry.places.append(
                putQueue(topic, named: name, of: id, at: entry.places.count, isReadOnly: isReadOnly))
            entry.replica.summary.topicCount += 1
        }
        entry.replica.summary.registrationHash ^= topic.hash(name: name, under: hash)
        entry.imageBytes += RegistrationImage.encodedBytes(topic, name)
        entries[id.index] = entry
    }

    /// Gives a slave topics of its group that it has not registered, unless it has them. It then supplies the group's topics.
    mutating func addExtras(
        _ extras: [(name: String, topic: ImageTopic)], to id: LearnedID, _ tables: inout RouteTables
    ) {
        let (group, isReadOnly) = (group(of: id), self[id].replica.summary.actingMaster == true)
        for (name, topic) in extras where self[id].places.count < ImageLimits.topics {
            name.withBytes { name in
                if let known = topicNames.lookup(name), topics[known.index].contains(where: { $0.replica == id }) {
                    return
                }
                var topic = topic
                topic.marks = TopicMarks(ordering: topic.marks.ordering, presence: topic.marks.presence, isExtra: true)
                let place = putQueue(topic, named: name, of: id, at: self[id].places.count, isReadOnly: isReadOnly)
                entries[id.index]?.places.append(place)
                entries[id.index]?.imageBytes += RegistrationImage.encodedBytes(topic, name)
            }
        }
        if !extras.isEmpty, let slot = groups[group.index].slots.firstIndex(where: { $0.replica == id }) {
            groups[group.index].slots[slot].mayAct = true
        }
        stamp(id, &tables)
    }

    /// Removes a topic from a replica, and updates the registration hash. Returns whether the replica had it.
    private mutating func removeTopic(
        named name: UnsafeRawBufferPointer, from id: LearnedID, hash: KeyedHash, _ tables: inout RouteTables
    ) -> Bool {
        guard let topic = topicNames.lookup(name), let queue = topics[topic.index].first(where: { $0.replica == id })
        else { return false }
        stamp(id, &tables)
        takeQueue(at: self[id].places[Int(queue.place)])
        guard var entry = entries[id.index].take(), let last = entry.places.popLast() else { return false }
        if Int(queue.place) < entry.places.count {
            entry.places[Int(queue.place)] = last
            topics[last.topic.index][Int(last.position)].place = queue.place
        }
        if !queue.topic.marks.isExtra { entry.replica.summary.topicCount -= 1 }
        entry.replica.summary.registrationHash ^= queue.topic.hash(name: name, under: hash)
        entry.replica.summary.registrationHash ^=
            entry.mappings.removeValue(forKey: topic)?.hash(name: name, under: hash) ?? 0
        entries[id.index] = entry
        topicNames.release(topic)
        return true
    }

    /// Changes the permission of every topic of a replica, and updates the registration hash.
    mutating func changePermissions(
        of id: LearnedID, hash: KeyedHash, _ tables: inout RouteTables,
        _ permission: (UnsafeRawBufferPointer, ImageTopic) -> Int32
    ) {
        stamp(id, &tables)
        var difference: UInt64 = 0
        for place in self[id].places {
            let (name, old) = (topicNames.bytes(of: place.topic), topics[place.topic.index][Int(place.position)].topic)
            var new = old
            new.permission = permission(name, old)
            topics[place.topic.index][Int(place.position)].topic = new
            changes.add(place.topic)
            difference ^= old.hash(name: name, under: hash) ^ new.hash(name: name, under: hash)
        }
        entries[id.index]?.replica.summary.registrationHash ^= difference
    }

    /// Gives each topic the permission that it has in `earlier`.
    mutating func restore(
        _ earlier: [String: ImageTopic], on id: LearnedID, hash: KeyedHash, _ tables: inout RouteTables
    ) {
        if earlier.isEmpty { return }
        changePermissions(of: id, hash: hash, &tables) {
            (earlier[String(decoding: $0, as: UTF8.self)] ?? $1).permission
        }
        if self[id].replica.summary.registrationHash != self[id].learnedHash {
            entries[id.index]?.replica.isAsRegistered = false
        }
    }

    /// Computes the registration hash of every replica from the beginning.
    mutating func rehash(with hash: KeyedHash) {
        for index in entries.indices {
            guard let entry = entries[index] else { continue }
            var sum = RegistrationFields(entry.replica.summary).hash(under: hash)
            for place in entry.places {
                let topic = topics[place.topic.index][Int(place.position)].topic
                sum ^= topic.hash(name: topicNames.bytes(of: place.topic), under: hash)
            }
            for (topic, mapping) in entry.mappings {
                sum ^= mapping.hash(name: topicNames.bytes(of: topic), under: hash)
            }
            entries[index]?.replica.summary.registrationHash = sum
            entries[index]?.learnedHash = sum
        }
    }

    /// Removes a topic as `removeTopic` does, and remembers the deletion until `end`.
    mutating func deleteTopic(
        named name: UnsafeRawBufferPointer, from id: LearnedID, until end: Instant, hash: KeyedHash,
        _ tables: inout RouteTables
    ) {
        guard removeTopic(named: name, from: id, hash: hash, &tables) else { return }
        entries[id.index]?.deletions[String(decoding: name, as: UTF8.self)] = end
    }

    /// Forgets the deletions that ended before `now`, and returns the replicas that had any.
    mutating func endDeletions(now: Instant) -> [LearnedID] {
        var changed: [LearnedID] = []
        for index in entries.indices {
            guard let deletions = entries[index]?.deletions, deletions.values.contains(where: { $0 < now }) else {
                continue
            }
            entries[index]?.deletions = deletions.filter { $0.value >= now }
            changed.append(LearnedID(number: UInt32(index)))
        }
        return changed
    }

    private mutating func topicAppeared(_ id: LearnedTopicID) {
        topicCount += 1
        directory.added(id)
        if directory.ids.count > 2 * topicCount + 1_024 { sortDirectory() }
    }

    private mutating func sortDirectory() { directory.sort(by: topicNames) { topics[$0.index].isEmpty } }

    /// All topics that have a queue, in byte order.
    mutating func sortedTopics() -> ContiguousArray<LearnedTopicID> {
        sortDirectory()
        return directory.ids
    }

    /// Takes a state that gossip has reported.
    mutating func setLease(_ state: LearnedState, of id: LearnedID) {
        if case .givingWay = state { preconditionFailure("only `beginGivingWay` lets an entry give way") }
        entries[id.index]?.replica.state = state
    }

    /// Marks the replica as first-hand. The entry stays until `end` at the latest.
    mutating func beginGivingWay(_ id: LearnedID, end: Instant, _ tables: inout RouteTables) {
        precondition(!self[id].isGivingWay, "learned entry \(id.number) gives way already")
        entries[id.index]?.replica.state = .givingWay(until: end)
        count -= 1
        givingWayCount += 1
        stamp(id, &tables)
    }

    /// Removes a replica and its queues.
    @discardableResult
    mutating func remove(_ id: LearnedID, _ tables: inout RouteTables) -> LearnedReplica {
        stamp(id, &tables)
        let entry = self[id]
        let identity = entry.identity
        for place in entry.places {
            takeQueue(at: place)
            topicNames.release(place.topic)
        }
        groups[entry.group.index].slots.removeAll { $0.replica == id }
        if let others = clusters[identity.cluster], others > 1 {
            clusters[identity.cluster] = others - 1
        } else {
            clusters[identity.cluster] = nil
        }
        byAddress[identity.address]?.removeAll { $0 == id }
        if byAddress[identity.address]?.isEmpty == true { byAddress[identity.address] = nil }
        groupNames.release(entry.group)
        entries[id.index] = nil
        unused.append(id)
        if entry.isGivingWay { givingWayCount -= 1 } else { count -= 1 }
        return entry.replica
    }

    /// Removes a queue by moving the topic's last queue to its position.
    private mutating func takeQueue(at place: LearnedEntry.Place) {
        let position = Int(place.position)
        guard let last = topics[place.topic.index].popLast() else {
            preconditionFailure("topic \(place.topic.number) has no queue at \(position)")
        }
        changes.add(place.topic)
        if position < topics[place.topic.index].count {
            topics[place.topic.index][position] = last
            entries[last.replica.index]?.places[Int(last.place)].position = place.position
        } else if topics[place.topic.index].isEmpty {
            // An array that was emptied still holds its memory.
            topics[place.topic.index] = []
            topicCount -= 1
            directory.removed()
            changes.add(name: topicNames.bytes(of: place.topic))
        }
    }

    func entries(on connection: UInt64) -> [LearnedID] {
        connections.isEmpty ? [] : connections.filter { $0.value == connection }.keys.sorted { $0.number < $1.number }
    }
}
