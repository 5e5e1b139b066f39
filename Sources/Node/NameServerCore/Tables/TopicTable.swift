import Basics
import CUniversalHash
import NodeReport
import Remoting

/// One broker group's queues of one topic: RocketMQ's QueueData.
struct QueueEntry: Equatable {
    var group: GroupID
    var settings: QueueSettings

    init(group: GroupID, settings: QueueSettings) {
        self.group = group
        self.settings = settings
    }

    init(group: GroupID, readQueues: Int32, writeQueues: Int32, permission: Int32, systemFlag: Int32) {
        self.group = group
        settings = QueueSettings(
            readQueues: readQueues, writeQueues: writeQueues, permission: permission, systemFlag: systemFlag)
    }

    var readQueues: Int32 { settings.readQueues }
    var writeQueues: Int32 { settings.writeQueues }
    var permission: Int32 {
        get { settings.permission }
        set { settings.permission = newValue }
    }
    var systemFlag: Int32 { settings.systemFlag }
}

/// A `QueueEntry` as it is kept, in 8 bytes; holds a reference to the settings.
struct KeptEntry {
    var group: GroupID
    var settings: SettingsID
}

/// A topic: who serves it.
struct Topic {
    /// Ordered by group number, with at most one for each group. Each of these groups exists, and lists the topic.
    fileprivate(set) var entries: ContiguousArray<KeptEntry> = []
    /// The tick of the last change of the topic's own part of its route: entries, mappings, and whether and how it is ordered.
    fileprivate(set) var changedAt: UInt64 = 0
    /// `TopicReport.key` of the name, while there are entries.
    fileprivate(set) var key: UInt32 = 0

    func position(of group: GroupID) -> Int? {
        let place = place(of: group)
        return place < entries.count && entries[place].group == group ? place : nil
    }

    /// Where the group's entry stands, or would stand.
    func place(of group: GroupID) -> Int {
        // Most topics live on a handful of brokers, where a straight walk is the fastest search.
        var low = 0
        var high = entries.count
        while high - low > 8 {
            let middle = (low + high) / 2
            if entries[middle].group < group { low = middle + 1 } else { high = middle }
        }
        while low < entries.count, entries[low].group < group { low += 1 }
        return low
    }

    /// Grows the array by an eighth, because doubling would waste too much memory with millions of entries.
    fileprivate mutating func insert(_ entry: KeptEntry, at place: Int) {
        assert(place == 0 || entries[place - 1].group < entry.group)
        assert(place == entries.count || entry.group < entries[place].group)
        if entries.count == entries.capacity { entries.reserveCapacity(entries.count + entries.count / 8 + 1) }
        entries.insert(entry, at: place)
    }
}

/// What a write did to a topic table.
enum EntryChange {
    case same, added, altered
}

/// The topics, with the queues that each broker group has of them.
///
/// Each change of a topic stamps it with the tick that the caller gives.
struct TopicTable: ~Copyable {
    typealias Names = NameTable<TopicKind>

    /// By `TopicID`. An element with entries is a topic, and holds a reference to its name.
    private var topics: ContiguousArray<Topic> = []
    /// How many elements of `topics` have entries.
    private(set) var count = 0
    /// Each entry holds one reference to its settings.
    private(set) var settings = SettingsTable()
    /// The mappings of static topics, ordered by broker name. No list is empty, and each holds a reference to its topic's name.
    private(set) var mappings: [TopicID: ContiguousArray<TopicMapping>] = [:]
    /// The topics that any broker has registered as ordered or FIFO. A topic stays here until it loses its last entry.
    private(set) var ordered: Set<TopicID> = []
    /// Contains every topic, and may contain some that are gone.
    private(set) var directory = TopicDirectory<TopicKind>()
    private var changes = TopicChanges()
    private let inPlace = InPlace()

    // MARK: Reading

    /// The number must be below `bound`.
    subscript(id: TopicID) -> Topic {
        @inline(__always) get { topics[id.index] }
    }

    /// A name with this number or a larger one has never been a topic.
    var bound: Int { topics.count }

    /// Whether a group has queues of the topic.
    func exists(_ id: TopicID) -> Bool { id.index < topics.count && !topics[id.index].entries.isEmpty }

    /// How many topics have an entry of a marked group. The marks are by `GroupID.index`.
    func count(inGroups isMarked: [Bool]) -> Int { topics.count { $0.entries.contains { isMarked[$0.group.index] } } }

    func entry(of group: GroupID, in id: TopicID) -> QueueEntry? {
        guard id.index < topics.count, let position = topics[id.index].position(of: group) else { return nil }
        return QueueEntry(group: group, settings: settings[topics[id.index].entries[position].settings])
    }

    /// Starts to load what `entry(of:in:)` reads.
    func prefetch(_ id: TopicID) {
        guard id.index < topics.count else { return }
        // A topic begins with the address of its entries. Reading them as an array would retain them, and wait for the load.
        topics.withUnsafeBytes {
            hearsay_prefetch($0.load(fromByteOffset: id.index * MemoryLayout<Topic>.stride, as: UnsafeRawPointer?.self))
        }
    }

    /// All topics in byte order.
    mutating func sorted(by names: borrowing Names) -> ContiguousArray<TopicID> {
        directory.sort(by: names) { topics[$0.index].entries.isEmpty }
        return directory.ids
    }

    /// See `TopicChanges.take`.
    mutating func takeChanges() -> TopicChanges.List? { changes.take() }

    // MARK: Queues

    /// Adds or replaces the group's entry, and returns the former settings. The caller must hold a reference to the name.
    @inline(__always)
    mutating func put(_ entry: QueueEntry, in id: TopicID, at tick: UInt64, _ names: inout Names) -> QueueSettings? {
        while topics.count <= id.index { topics.append(Topic()) }
        let place = topics[id.index].place(of: entry.group)
        if place < topics[id.index].entries.count, topics[id.index].entries[place].group == entry.group {
            let old = topics[id.index].entries[place].settings
            let former = settings[old]
            if former == entry.settings { return former }
            topics[id.index].entries[place].settings = settings.retain(entry.settings)
            settings.release(old)
            stamp(id, at: tick)
            return former
        }
        let isNew = topics[id.index].entries.isEmpty
        topics[id.index].insert(KeptEntry(group: entry.group, settings: settings.retain(entry.settings)), at: place)
        stamp(id, at: tick)
        guard isNew else { return nil }
        names.retain(id)
        topics[id.index].key = TopicReport.key(names.bytes(of: id))
        count += 1
        directory.added(id)
        // Names that came and went since the last listing stay in the directory until it is sorted.
        if directory.ids.count > 2 * count + 1_024 { _ = sorted(by: names) }
        return nil
    }

    /// Removes the group's entry, and the topic with its last one. Returns the former settings; nil if there was no entry.
    mutating func removeEntry(of group: GroupID, from id: TopicID, at tick: UInt64, _ names: inout Names)
        -> QueueSettings?
    {
        guard id.index < topics.count, let position = topics[id.index].position(of: group) else { return nil }
        let old = topics[id.index].entries.remove(at: position).settings
        let former = settings[old]
        settings.release(old)
        stamp(id, at: tick)
        guard topics[id.index].entries.isEmpty else { return former }
        // An array that was emptied still holds its memory.
        topics[id.index].entries = []
        count -= 1
        ordered.remove(id)
        directory.removed()
        changes.add(name: names.bytes(of: id))
        names.release(id)
        return former
    }

    /// Records that a broker has registered the topic as ordered or FIFO.
    mutating func markOrdered(_ id: TopicID, at tick: UInt64) {
        if exists(id), ordered.insert(id).inserted { stamp(id, at: tick) }
    }

    /// Records a change outside the tables that affects the route of a name. `id` is its topic, if there is one.
    mutating func routingChanged(of name: UnsafeRawBufferPointer, _ id: TopicID?, at tick: UInt64) {
        changes.add(name: name)
        if let id { topics[id.index].changedAt = tick }
    }

    private mutating func stamp(_ id: TopicID, at tick: UInt64) {
        topics[id.index].changedAt = tick
        changes.add(id)
    }

    // MARK: Static topics

    /// Stores the mapping under the topic and its broker name, and returns the topic's number.
    mutating func put(
        _ mapping: TopicMapping, underName name: UnsafeRawBufferPointer, at tick: UInt64, _ names: inout Names
    ) -> TopicID {
        let id = names.retain(name)
        while topics.count <= id.index { topics.append(Topic()) }
        var list = mappings[id] ?? []
        if !list.isEmpty { names.release(id) }
        if let place = list.firstIndex(where: { $0.brokerName == mapping.brokerName }) {
            list[place] = mapping
        } else {
            let place = list.firstIndex { mapping.brokerName.precedes($0.brokerName) } ?? list.count
            list.insert(mapping, at: place)
        }
        mappings[id] = list
        topics[id.index].changedAt = tick
        return id
    }

    /// Removes the topic's mappings that the group has registered.
    mutating func removeMappings(of group: GroupID, from id: TopicID, at tick: UInt64, _ names: inout Names) {
        guard var list = mappings[id] else { return }
        list.removeAll { $0.owner == group }
        topics[id.index].changedAt = tick
        mappings[id] = list.isEmpty ? nil : list
        if list.isEmpty { names.release(id) }
    }
}

/// All topics in byte order, for the list requests; sorted again only when topics came or went.
///
/// The sort is Swift's, which takes advantage of runs: a long sorted list with a few new names behind it costs little
/// more than one walk.
struct TopicDirectory<Kind> {
    private(set) var ids: ContiguousArray<NameID<Kind>> = []
    private var isSorted = true

    mutating func added(_ id: NameID<Kind>) {
        ids.append(id)
        isSorted = false
    }

    mutating func removed() { isSorted = false }

    mutating func sort(by names: borrowing NameTable<Kind>, _ isGone: (NameID<Kind>) -> Bool) {
        guard !isSorted else { return }
        ids.removeAll(where: isGone)
        ids.sort { names.precedes($0, $1) }
        var previous: NameID<Kind>?
        ids.removeAll { id in
            defer { previous = id }
            return id == previous
        }
        isSorted = true
    }
}
