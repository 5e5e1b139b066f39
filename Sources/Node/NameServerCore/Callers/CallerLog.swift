import Basics
import NodeReport

/// What a connection's requests are answered and counted as.
package struct Caller: Hashable, Sendable {
    /// From `NameServer.addCaller`; 0 if its lookups are not counted.
    package var slot: UInt32 = 0
    /// The view that it came through.
    package var view = ViewIndex.mainPort

    /// Not counted, on the main port.
    package init() {}
}

enum AskedKind {}
/// A topic name that somebody has asked for. It need not be a topic of the tables.
typealias AskedID = NameID<AskedKind>

/// Which connection asked for which topic, and when last.
///
/// A repeated lookup is one probe of the connection's hash table and one store. Memory is taken only for a first lookup, and is bounded.
struct CallerLog: ~Copyable {
    struct Limits {
        var connections = 32_768
        var lookups = 262_144
        /// Names without a route.
        var missingTopics = 10_000
    }

    /// A connection, open or closed.
    struct Connection {
        var address: Address
        var language: UInt8
        var version: Int32
        /// The name of its view.
        var view: String?
        var isOpen = true
        /// Whether it has asked for a topic that only RocketMQ's proxy asks for.
        var isProxy = false
        var usesTLS = false
        /// Whether it lists all topics and asks for every route, as Apache's dashboard and exporter do.
        var isMonitor = false
    }

    /// A connection that has listed all topics within `CallerReport.pollingWindow`. An old Java client does that too.
    private struct Lister {
        var listedAt: Instant
        /// How many topics it asks for, and when that number last grew.
        var topics = 0
        var grewAt: Instant
        /// When it was last seen to ask for every route.
        var sweptAt = Instant.never
    }

    /// Lookups of one topic that got no route.
    struct Misses {
        /// Without those that a starting node has refused.
        var count = 0
        var first: Instant
        var last: Instant
        /// The first lookup after a gap of `CallerReport.pollingWindow`.
        var unbrokenSince: Instant
        /// Whether `TopicMemory` had the topic at the last lookup.
        var isRemembered = false
        /// Some of the connections that have asked.
        var slots = SIMD8<UInt32>.zero

        /// Whether the lookups span a poll period. The proxy has the shortest, 20 s.
        var isPolled: Bool { last - unbrokenSince >= .seconds(19) }
        /// Whether a client may still be asking. One that polls repeats a burst of lookups within 30 s.
        func isRecent(at now: Instant) -> Bool { now - last < (isPolled ? CallerReport.pollingWindow : .seconds(35)) }
    }

    /// What is known about one name.
    private struct Name {
        /// The connections that have a lookup of it.
        var users: Int32 = 0
        /// Whether a counted connection has asked for it. Outlasts the lookups while the topic has a route.
        var wasAsked = false
        var showsProxy = false
        /// Whether it is the name of one of RocketMQ's own topics.
        var isSystem = false
        /// `TopicReport.key`.
        var key: UInt32 = 0
        /// Whether `SystemTopicNames` has it. Monitors may skip those.
        var isReserved = false
        /// Whether it has come into use since `takeNewlyUsed` last returned it.
        var isNewlyUsed = false
        /// The last lookup of an application.
        var askedAt = Instant.never

        func isPolled(now: Instant) -> Bool { !isSystem && now < askedAt + CallerReport.pollingWindow }
    }

    /// How long a lookup is remembered.
    static let retention = Duration.seconds(3_600)
    /// No RocketMQ topic has a longer name.
    private static let nameBytes = 255
    /// The table positions that one call of `sweep` reads.
    private static let sweepStep = 65_536
    /// A monitor asks for one topic after the other. A lister that has asked for no new one for so long has finished.
    private static let listerWait = Duration.seconds(10)

    var limits = Limits()
    /// Only names between these two have `isNewlyUsed`.
    private var newlyUsed = (first: Int.max, last: -1)
    private let pollingNanoseconds = CallerReport.pollingWindow.wholeNanoseconds
    /// By slot.
    private var listers: [Int: Lister] = [:]
    private(set) var names = NameTable<AskedKind>()
    /// By `AskedID`.
    private var facts: ContiguousArray<Name> = []
    /// By slot.
    private(set) var connections: [Connection?] = [nil]
    private var vacantSlots: [UInt32] = []
    /// By slot.
    private(set) var tables: ContiguousArray<LookupTable> = [LookupTable()]
    private var count = 0
    private(set) var misses: [AskedID: Misses] = [:]
    /// When something was last left out because of a limit.
    private var fullAt: Instant?
    private var sweptAt = Instant.zero
    /// The sweep in progress: its next slot, and whether it forgets closed connections to make room.
    private var sweeping: (slot: Int, makesRoom: Bool)?

    /// How long ago a lookup was left out because of a limit; nil if it would be forgotten by now.
    func sinceOverflow(now: Instant) -> Duration? { fullAt.flatMap { now - $0 < Self.retention ? now - $0 : nil } }

    func isAsked(_ name: UnsafeRawBufferPointer) -> Bool {
        names.lookup(name).map { facts[$0.index].wasAsked } ?? false
    }

    /// Whether applications poll this topic, and it is none of RocketMQ's own.
    func isInUse(_ name: UnsafeRawBufferPointer, now: Instant) -> Bool {
        names.lookup(name).map { facts[$0.index].isPolled(now: now) } ?? false
    }

    /// The names of such topics whose `TopicReport.key` passes the test, with or without a route.
    func topicsInUse(now: Instant, where passes: (UInt32) -> Bool) -> [String] {
        facts.indices.filter { facts[$0].users > 0 && facts[$0].isPolled(now: now) && passes(facts[$0].key) }.map {
            names.text(of: AskedID(number: UInt32($0)))
        }
    }

    /// Calls `body` with the key of each such topic that had a route at its last lookup.
    func forEachInUse(now: Instant, _ body: (UInt32) -> Void) {
        for index in facts.indices where facts[index].users > 0 && facts[index].isPolled(now: now) {
            if misses.isEmpty || misses[AskedID(number: UInt32(index))] == nil { body(facts[index].key) }
        }
    }

    /// Returns each topic once after it has come into use.
    mutating func takeNewlyUsed(atMost limit: Int) -> [String] {
        guard newlyUsed.first <= newlyUsed.last else { return [] }
        var found: [String] = []
        for index in newlyUsed.first...newlyUsed.last where facts[index].isNewlyUsed {
            newlyUsed.first = index
            if found.count == limit { return found }
            facts[index].isNewlyUsed = false
            if !facts[index].isSystem { found.append(names.text(of: AskedID(number: UInt32(index)))) }
        }
        newlyUsed = (.max, -1)
        return found
    }

    /// Whether applications poll any topic through this view.
    func isAsked(view: String, now: Instant) -> Bool {
        zip(connections, tables).contains { connection, table in
            connection?.view == view && connection?.isMonitor == false
                && table.all.contains { now - $0.at < CallerReport.pollingWindow }
        }
    }

    /// The topics that applications poll through this view, without RocketMQ's own.
    func topicsInUse(through view: String, now: Instant) -> [AskedID] {
        var isUsed = [Bool](repeating: false, count: facts.count)
        for slot in connections.indices where connections[slot]?.view == view && connections[slot]?.isMonitor == false {
            // It may yet turn out to be a monitor.
            if let lister = listers[slot], now - lister.grewAt < Self.listerWait { continue }
            for lookup in tables[slot].all where now - lookup.at < CallerReport.pollingWindow {
                isUsed[lookup.topic.index] = true
            }
        }
        return facts.indices.filter { isUsed[$0] && facts[$0].isPolled(now: now) }.map { AskedID(number: UInt32($0)) }
    }

    // MARK: Monitors

    mutating func listed(by slot: UInt32, now: Instant) {
        guard slot != 0 else { return }
        listers[Int(slot), default: Lister(listedAt: now, grewAt: now)].listedAt = now
        tables[Int(slot)].isLister = true
    }

    /// Decides which listers are monitors, and lets the lookups of the others count.
    ///
    /// - Parameter topics: `TopicScan.ordinaryTopics`.
    mutating func judgeListers(topics: Int, now: Instant) {
        let since = now + CallerReport.pollingWindow * -1
        for (slot, var lister) in listers {
            let table = tables[slot]
            let count = table.all.count {
                $0.at > since && !facts[$0.topic.index].isReserved && (misses.isEmpty || misses[$0.topic] == nil)
            }
            if count > lister.topics { lister.grewAt = now }
            lister.topics = count
            // Topics are created between two rounds. No application asks for those that are named after brokers.
            let needed = connections[slot]?.isProxy == true ? topics - topics / 10 : topics
            if count >= needed, topics > 0 { lister.sweptAt = now }
            let (isMonitor, isOver) = (lister.sweptAt > since, lister.listedAt <= since)
            connections[slot]?.isMonitor = isMonitor
            if !isMonitor, isOver || now - lister.grewAt >= Self.listerWait {
                for lookup in table.all where lookup.at > lister.sweptAt {
                    use(lookup.topic, at: max(facts[lookup.topic.index].askedAt, lookup.at))
                }
            }
            (listers[slot], tables[slot].isLister) = (isOver ? nil : lister, !isOver)
        }
    }

    // MARK: Recording

    /// Returns its slot, or 0 if there is no room.
    mutating func add(_ connection: Connection, now: Instant) -> UInt32 {
        if vacantSlots.isEmpty, connections.count <= limits.connections {
            vacantSlots.append(UInt32(connections.count))
            connections.append(nil)
            tables.append(LookupTable())
        }
        guard let slot = vacantSlots.popLast() else {
            fullAt = now
            return 0
        }
        connections[Int(slot)] = connection
        return slot
    }

    mutating func noteTLS(_ slot: UInt32) { connections[Int(slot)]?.usesTLS = true }

    mutating func closed(_ slot: UInt32) { connections[Int(slot)]?.isOpen = false }

    /// The number of a topic that has a route. It stays valid while the topic has one.
    ///
    /// - Parameter namesBrokers: whether it is the name of a cluster or a broker group. A proxy finds brokers by these topics.
    mutating func id(ofRouted name: UnsafeRawBufferPointer, namesBrokers: Bool) -> AskedID {
        let id = names.lookup(name) ?? intern(name)
        if !misses.isEmpty { misses[id] = nil }
        if namesBrokers { (facts[id.index].showsProxy, facts[id.index].isSystem) = (true, true) }
        return id
    }

    private mutating func intern(_ name: UnsafeRawBufferPointer) -> AskedID {
        let id = names.retain(name)
        if id.index == facts.count { facts.append(Name()) }
        let showsProxy = name.elementsEqual("DefaultHeartBeatSyncerTopic".utf8)
        let isReserved = SystemTopicNames.contains(name)
        facts[id.index] = Name(
            showsProxy: showsProxy, isSystem: showsProxy || isReserved, key: TopicReport.key(name),
            isReserved: isReserved)
        return id
    }

    @inline(__always)
    mutating func asked(for topic: AskedID, by slot: UInt32, now: Instant) {
        guard slot != 0 else { return }
        if !tables[Int(slot)].isLister { use(topic, at: now) }
        if !tables[Int(slot)].refresh(topic, at: now) { insert(topic, slot, now) }
    }

    @inline(__always)
    private mutating func use(_ topic: AskedID, at time: Instant) {
        if exchange(&facts[topic.index].askedAt, with: time).nanoseconds <= time.nanoseconds &- pollingNanoseconds {
            facts[topic.index].isNewlyUsed = true
            newlyUsed = (min(newlyUsed.first, topic.index), max(newlyUsed.last, topic.index))
        }
    }

    /// A lookup got no route. Unknown names cannot take the room of a remembered topic.
    mutating func missed(
        _ name: UnsafeRawBufferPointer, by slot: UInt32, isRemembered: Bool, isRefused: Bool, now: Instant
    ) {
        guard slot != 0, !name.isEmpty, name.count <= Self.nameBytes else { return }
        let known = names.lookup(name)
        guard isRemembered || misses.count < limits.missingTopics || known.flatMap({ misses[$0] }) != nil else {
            fullAt = now
            return
        }
        let id = known ?? intern(name)
        var entry = misses[id] ?? Misses(first: now, last: now, unbrokenSince: now)
        if now - entry.last >= CallerReport.pollingWindow { entry.unbrokenSince = now }
        entry.isRemembered = isRemembered
        (entry.count, entry.last, entry.slots[Int(slot) % 8]) = (entry.count + (isRefused ? 0 : 1), now, slot)
        misses[id] = entry
        asked(for: id, by: slot, now: now)
    }

    @inline(never)
    private mutating func insert(_ topic: AskedID, _ slot: UInt32, _ now: Instant) {
        facts[topic.index].wasAsked = true
        if facts[topic.index].showsProxy { connections[Int(slot)]?.isProxy = true }
        guard count < limits.lookups else {
            fullAt = now
            return
        }
        tables[Int(slot)].insert(.init(topic: topic, at: now))
        facts[topic.index].users += 1
        count += 1
    }

    // MARK: Forgetting

    /// Forgets old lookups every ten minutes, and those of closed connections after a limit was reached. A large log takes
    /// several calls.
    ///
    /// - Returns: the names that no lookup refers to any more; `forget` those that have no route.
    mutating func sweep(now: Instant) -> [AskedID] {
        let wasFull = fullAt.map { $0 >= sweptAt } ?? false
        if sweeping == nil, wasFull || now - sweptAt >= .seconds(600) {
            (sweeping, sweptAt) = ((1, wasFull), now.advanced(byNanoseconds: 1))
        }
        guard let (first, makesRoom) = sweeping.take() else { return [] }
        var budget = Self.sweepStep
        for slot in first..<connections.count {
            guard budget > 0 else {
                sweeping = (slot, makesRoom)
                return []
            }
            budget -= tables[slot].capacity + 1
            let isClosed = connections[slot]?.isOpen == false
            for topic in tables[slot].remove(through: isClosed && makesRoom ? now : now + Self.retention * -1) {
                facts[topic.index].users -= 1
                count -= 1
            }
            guard isClosed, tables[slot].count == 0 else { continue }
            (connections[slot], listers[slot], tables[slot].isLister) = (nil, nil, false)
            vacantSlots.append(UInt32(slot))
        }
        var unused: [AskedID] = []
        for index in facts.indices where facts[index].users == 0 {
            let id = AskedID(number: UInt32(index))
            if names.bytes(of: id).baseAddress != nil { unused.append(id) }
            misses[id] = nil
        }
        return unused
    }

    mutating func forget(_ id: AskedID) {
        facts[id.index].isNewlyUsed = false
        names.release(id)
    }
}

extension CallerLog.Limits {
    init(_ limits: NameServerLimits) { self.init(connections: limits.clientLookups / 8, lookups: limits.clientLookups) }
}
