import Basics
import FailureDetector
import NodeReport
import ProblemCatalogue
import Remoting
import Serving

/// Walks through all topics after the tables have changed, in steps that are short enough for the event loop.
///
/// It applies the `OutageRule`, finds the topics with unread queues, and computes a digest of each group's queues, by which tools
/// compare nodes. Reports read the result of the last complete pass.
struct TopicScan {
    /// A topic for which the `OutageRule` has found a cause. It need not be in use. The times are those of `TopicMemory.Record`.
    struct Outage {
        var topic: String
        var cause: OutageRule.Cause
        var hasRoute: Bool
        var openedAt: Int64?, stoppedAt: Int64?
    }

    /// All that a pass depends on.
    private struct Inputs: Equatable {
        var revision: UInt64
        var failed: [BrokerID], missing: Set<String>
        var goneRevision: Int
        /// See `OutageRule.lost`.
        var lost: Set<String>
        /// Counts polling windows while the memory is full, so that topics that have become idle give way.
        var window: Int64?
    }

    private struct Pass {
        var orders: [String: Bool], lost: Set<String>
        var position = 0
        /// The remembered topics that are still to be checked for a route; nil while the routed ones are read.
        var remembered: [String]?
        var outages: [Outage] = []
        var ordinaryTopics = 0
        var unread: [String: [String]] = [:]
        /// By `ShownGroup.index`: the digest of its queues, and the union of their permissions.
        var groups: [(digest: UInt64, permissions: Int32)] = []
    }

    /// The work of one step, in queue entries.
    private static let stepSize = 40_000
    /// The topics for one call of `admit`.
    static let admissionStep = 1_000
    private static let unreadLimit = 100

    var memory = TopicMemory()
    private(set) var outages: [Outage] = []
    /// How many topics have a route, without those of `SystemTopicNames`.
    private(set) var ordinaryTopics = 0
    /// The topics with more write queues than read queues, sorted.
    private(set) var unreadQueues: [Statement] = []
    /// Of the served groups, sorted by name.
    private(set) var digests: [(broker: String, digest: Int64, since: Instant)] = []
    /// The served groups that have topics, and none with the write bit.
    private(set) var readOnlyGroups: Set<String> = []

    private var pass: Pass?
    /// Those of the last pass that began; nil if another one is needed in any case.
    private var scanned: Inputs?
    /// See `OutageRule.orders`.
    private var orders: [String: Bool] = [:]
    /// For the topics of `unreadQueues`: the groups that have such queues.
    private var unread: [String: [String]] = [:]

    mutating func noteOrder(for group: String, isWipe: Bool) { (orders[group], scanned) = (isWipe, nil) }

    mutating func noteDeletion(of topic: String, in cluster: String?, at wallTime: WallTime) {
        memory.delete(topic, in: cluster, at: wallTime)
        scanned = nil
    }

    /// Does one step if anything has changed, and returns whether more steps are needed.
    mutating func advance(_ node: borrowing NameServer, _ time: Arrival) -> Bool {
        guard var pass = self.pass.take() ?? beginPass(node, time) else { return false }
        var rule = OutageRule(orders: pass.orders, lost: pass.lost)
        // Reading both tables as one takes several times as long.
        var budget = Self.stepSize / (node.registry.learnedCount == 0 ? 1 : 4)
        while budget > 0, pass.remembered == nil, pass.position < node.registry.topicPositions {
            budget -= 1
            if let name = node.registry.routedName(at: pass.position),
                let topic = node.registry.routedTopic(named: name), topic.index == pass.position
            {
                budget -= read(topic, into: &pass, &rule, node, time)
            }
            pass.position += 1
        }
        if budget > 0, pass.remembered == nil { pass.remembered = Array(memory.topics.keys) }
        while budget > 0, let name = pass.remembered?.popLast() {
            let hasRoute = node.hasRoute(name)
            budget -= hasRoute ? 3 : 40
            if !hasRoute, let outage = judge(name, nil, &rule, node, time) { pass.outages.append(outage) }
        }
        if budget > 0 { finish(pass, node, now: time.now) } else { self.pass = pass }
        return budget <= 0
    }

    /// Judges those of these topics for which the memory had no room while they were idle. Call it between two passes.
    mutating func admit(_ names: [String], _ node: borrowing NameServer, _ time: Arrival) {
        // Orders and losses matter only for groups that a record already has.
        var rule = OutageRule(orders: [:])
        for name in names where memory.topics[name] == nil {
            let topic = name.withBytes { isNamedAfterBrokers($0, node) ? nil : node.registry.routedTopic(named: $0) }
            if let topic, let outage = judge(name, topic, &rule, node, time) { outages.append(outage) }
        }
    }

    private mutating func beginPass(_ node: borrowing NameServer, _ time: Arrival) -> Pass? {
        let lost = Set(
            node.lostBrokers(at: time.wallTime).filter { $0.id == 0 && !node.hasMaster($0.name) }.map(\.name))
        let isFull = memory.count(deleted: false) >= TopicMemory.limit
        let inputs = Inputs(
            revision: node.revision, failed: node.detector.failed, missing: node.serving.missingGroups,
            goneRevision: node.registry.goneRevision, lost: lost,
            window: isFull ? time.now.nanoseconds / CallerReport.pollingWindow.wholeNanoseconds : nil)
        return exchange(&scanned, with: inputs) == inputs ? nil : Pass(orders: exchange(&orders, with: [:]), lost: lost)
    }

    /// Returns the work that it has done.
    private mutating func read(
        _ topic: ShownTopic, into pass: inout Pass, _ rule: inout OutageRule, _ node: borrowing NameServer,
        _ time: Arrival
    ) -> Int {
        let name = node.registry.name(of: topic)
        let key = TopicReport.key(name)
        var (count, unread): (Int, [ShownGroup]) = (0, [])
        node.registry.forEachQueue(of: topic) { queue in
            count += 1
            while pass.groups.count <= queue.group.index { pass.groups.append((0, 0)) }
            pass.groups[queue.group.index].digest &+= Self.hash(key, queue.settings)
            pass.groups[queue.group.index].permissions |= queue.settings.permission
            if queue.settings.isWritable, queue.settings.writeQueues > queue.settings.readQueues {
                unread.append(queue.group)
            }
        }
        if SystemTopicNames.contains(name) { return count + 10 }
        pass.ordinaryTopics += 1
        if isNamedAfterBrokers(name, node) { return count + 10 }
        let (text, work) = (node.registry.text(of: topic), rule.work)
        if !unread.isEmpty, pass.unread.count < Self.unreadLimit {
            pass.unread[text] = unread.map { node.registry.text(of: $0) }.sorted()
        }
        if let outage = judge(text, topic, &rule, node, time) { pass.outages.append(outage) }
        return count + 20 + rule.work - work
    }

    /// Applies the rule, and keeps the memory within its limits. Idle topics give way to those in use.
    private mutating func judge(
        _ name: String, _ topic: ShownTopic?, _ rule: inout OutageRule, _ node: borrowing NameServer, _ time: Arrival
    ) -> Outage? {
        let old = memory.topics[name]
        let (record, cause) = rule.judge(name, topic, remembered: old, node, at: time.wallTime)
        let isDeleted = record.isDeleted == true
        let count = memory.count(deleted: isDeleted) + (old == nil || old?.isDeleted != record.isDeleted ? 1 : 0)
        let isOutdated = topic == nil && time.wallTime.age(of: record.stoppedAt ?? .max) > TopicMemory.retentionMillis
        if count > (isDeleted ? TopicMemory.idleDeletedLimit : TopicMemory.idleLimit) || isOutdated {
            // After a start, clients need time to ask again.
            let mayBeInUse =
                old != nil && time.now - node.startedAt < CallerReport.pollingWindow
                || name.withBytes { node.callers.isInUse($0, now: time.now) }
            let isRecentDeletion =
                isDeleted && !isOutdated && record.stoppedAt ?? 0 > memory.deletions.first?.at ?? .max
            guard mayBeInUse || isRecentDeletion, count <= TopicMemory.limit else {
                if old != nil { memory.set(name, to: nil) }
                return nil
            }
        }
        if record != old { memory.set(name, to: record) }
        return cause.map {
            Outage(
                topic: name, cause: $0, hasRoute: topic != nil, openedAt: record.openedAt, stoppedAt: record.stoppedAt)
        }
    }

    /// Each broker creates a topic for its group, one for its cluster, and one for that cluster's replies.
    private func isNamedAfterBrokers(_ name: UnsafeRawBufferPointer, _ node: borrowing NameServer) -> Bool {
        let suffix = "_REPLY_TOPIC".utf8
        let stem = name.dropLast(name.suffix(suffix.count).elementsEqual(suffix) ? suffix.count : 0)
        return node.registry.isClusterOrGroup(UnsafeRawBufferPointer(rebasing: stem))
    }

    private static func hash(_ key: UInt32, _ settings: QueueSettings) -> UInt64 {
        func mix(_ hash: UInt64, _ value: Int32) -> UInt64 {
            let product = (hash ^ UInt64(UInt32(bitPattern: value))) &* 0x9E37_79B9_7F4A_7C15
            return product ^ product >> 29
        }
        return mix(
            mix(mix(mix(UInt64(key) << 32, settings.readQueues), settings.writeQueues), settings.permission),
            settings.systemFlag)
    }

    private mutating func finish(_ pass: Pass, _ node: borrowing NameServer, now: Instant) {
        var (earlier, next) = (digests[...], digests)
        next.removeAll(keepingCapacity: true)
        readOnlyGroups = []
        for group in node.registry.sortedShownGroups() {
            let name = node.registry.text(of: group)
            let (sum, permissions) = group.index < pass.groups.count ? pass.groups[group.index] : (0, 0)
            if sum != 0, permissions & PermissionBits.write == 0 { readOnlyGroups.insert(name) }
            // 48 bits are a number in every JSON reader.
            let digest = Int64(sum >> 16)
            earlier = earlier.drop { $0.broker.precedes(name) }
            let kept = earlier.first.flatMap { $0.broker == name && $0.digest == digest ? $0.since : nil }
            next.append((name, digest, kept ?? now))
        }
        if pass.unread != unread {
            unreadQueues = pass.unread.sorted { $0.key < $1.key }.map {
                Statement(.unreadQueues, $0.key, [.brokers: $0.value.listed])
            }
        }
        (outages, unread, digests, ordinaryTopics) = (pass.outages, pass.unread, next, pass.ordinaryTopics)
    }
}
