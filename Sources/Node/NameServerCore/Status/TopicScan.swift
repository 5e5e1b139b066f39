import Basics
import NodeReport
import ProblemCatalogue
import Remoting

/// Walks through all topics after the tables have changed, in steps that are short enough for the event loop.
///
/// It finds the topics that cannot be written and those with unread queues, and computes a digest of each group's queues, by
/// which tools compare nodes. Reports read the result of the last complete pass.
struct TopicScan {
    /// A topic that has a route, but has lost its last writable queue because of `broker`.
    struct Outage {
        var problem: Problem
        var broker: String
        var since: Instant
    }

    private struct Pass {
        var revision: UInt64
        var position = 0
        var outages: [String: Outage] = [:]
        var unread: [String: [String]] = [:]
        /// By `ShownGroup.index`: the digest of its queues, and the union of their permissions.
        var groups: [(digest: UInt64, permissions: Int32)] = []
    }

    /// The work of one step, in queue entries.
    private static let stepSize = 40_000
    private static let unreadLimit = 100

    private(set) var outages: [String: Outage] = [:]
    /// The topics with more write queues than read queues, sorted.
    private(set) var unreadQueues: [Statement] = []
    /// Of the served groups, sorted by name.
    private(set) var digests: [(broker: String, digest: Int64, since: Instant)] = []
    /// The served groups that have topics, and none with the write bit.
    private(set) var readOnlyGroups: Set<String> = []

    private var pass: Pass?
    private var scannedRevision: UInt64?
    /// For the topics of `unreadQueues`: the groups that have such queues.
    private var unread: [String: [String]] = [:]
    /// By `ShownTopic.index`: the topic's key, and a group that took its sends. Once that group has left, or a slave acts for its
    /// master, only this tells the topic from one that is meant to be read-only.
    private var writers: [(key: UInt32, broker: String)?] = []

    /// Does one step if the tables have changed, and returns whether more steps are needed.
    mutating func advance(_ node: borrowing NameServer, now: Instant) -> Bool {
        guard pass != nil || scannedRevision != node.revision else { return false }
        var pass = self.pass.take() ?? Pass(revision: node.revision)
        var search = WriterSearch(for: Audience(), marks: node.keyValues.drains)
        // Reading both tables as one takes several times as long.
        var budget = Self.stepSize / (node.registry.learnedCount == 0 ? 1 : 4)
        while pass.position < node.registry.topicPositions {
            guard budget > 0 else {
                self.pass = pass
                return true
            }
            budget -= 1
            if let name = node.registry.routedName(at: pass.position),
                let topic = node.registry.routedTopic(named: name), topic.index == pass.position
            {
                budget -= read(topic, into: &pass, &search, node, now: now)
            }
            pass.position += 1
        }
        finish(pass, node, now: now)
        return false
    }

    /// Returns the work that it has done.
    private mutating func read(
        _ topic: ShownTopic, into pass: inout Pass, _ search: inout WriterSearch, _ node: borrowing NameServer,
        now: Instant
    ) -> Int {
        let key = TopicReport.key(node.registry.name(of: topic))
        var (count, writer, unread): (Int, ShownGroup?, [ShownGroup]) = (0, nil, [])
        node.registry.forEachQueue(of: topic) { queue in
            count += 1
            while pass.groups.count <= queue.group.index { pass.groups.append((0, 0)) }
            pass.groups[queue.group.index].digest &+= Self.hash(key, queue.settings)
            pass.groups[queue.group.index].permissions |= queue.settings.permission
            if writer == nil, search.takesSends(queue, node) { writer = queue.group }
            if queue.settings.isWritable, queue.settings.writeQueues > queue.settings.readQueues {
                unread.append(queue.group)
            }
        }
        if !unread.isEmpty, pass.unread.count < Self.unreadLimit, !isSystem(topic, node) {
            pass.unread[node.registry.text(of: topic)] = unread.map { node.registry.text(of: $0) }.sorted()
        }
        while writers.count <= topic.index { writers.append(nil) }
        if let writer {
            writers[topic.index] = (key, node.responder.group(writer, in: .mainPort, node.registry).served.name)
            return count + 10
        }
        if isSystem(topic, node) { return count + 10 }
        let entries = node.route(of: topic, for: Audience()).entries
        if let entry = entries.first(where: \.reachesMaster) {
            writers[topic.index] = (key, entry.group.served.name)
        } else if let (problem, broker) = cause(
            entries, writers[topic.index].flatMap { $0.key == key ? $0.broker : nil }, node)
        {
            let name = node.registry.text(of: topic)
            if pass.outages.count < TopicReport.listLimit {
                pass.outages[name] = Outage(problem: problem, broker: broker, since: outages[name]?.since ?? now)
            }
        } else {
            writers[topic.index] = nil
        }
        return 20 * count + 50
    }

    /// Why no entry takes sends; nil if an operator has ordered it, by a permission, a deletion or a forced drain.
    private func cause(_ entries: [RouteEntry], _ lastWriter: String?, _ node: borrowing NameServer) -> (
        Problem, String
    )? {
        for entry in entries
        where entry.mark?.isForced != true && (!entry.group.hasMaster || entry.group.isMasterExcluded) {
            let name = entry.group.served.name
            if entry.queues.isWritable || name == lastWriter {
                return (entry.group.hasMaster ? .unreachableTopics : .topicOutage, name)
            }
        }
        guard let lastWriter, !node.isDrainForced(lastWriter),
            lastWriter.withBytes({ node.registry.knownGroup(named: $0) }) == nil
        else { return nil }
        return (.lostTopics, lastWriter)
    }

    private func isSystem(_ topic: ShownTopic, _ node: borrowing NameServer) -> Bool {
        let name = node.registry.name(of: topic)
        return SystemTopicNames.contains(name) || node.registry.isClusterOrGroup(name)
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
        (outages, unread, digests, scannedRevision) = (pass.outages, pass.unread, next, pass.revision)
    }
}
