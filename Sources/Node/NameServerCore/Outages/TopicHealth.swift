import Basics
import FailureDetector
import NodeReport
import ProblemCatalogue
import Remoting
import Serving

// What the clients of each topic get, from the `TopicScan` and from their lookups.

extension NameServer {
    /// The names that one outage lists, and those that `idleOutages` lists.
    private static let nameLimit = 200
    /// The clusters whose groups one sentence names.
    private static let clusterLimit = 10
    /// A registration in pieces lacks topics for a moment, so a topic with a route must stay unregistered for so many milliseconds.
    private static let registrationMillis: Int64 = 3_000

    /// The shell stores it, and sets it before the start.
    package var topicMemory: TopicMemory {
        get { topicScan.memory }
        set {
            topicScan.memory = newValue
            topicScan.judgeAll()
        }
    }

    /// Call it once a second. It updates which callers are monitors, and which masters have answered a probe.
    /// Returns the masters that need `BrokerEvent.portExpected`.
    package mutating func watchTopics(now: Instant) -> [BrokerID] {
        callers.judgeListers(topics: topicScan.ordinaryTopics, now: now)
        guard detector.policy.isWatching else { return [] }
        var expected: [BrokerID] = []
        for known in registry.knownGroups {
            let group = responder.group(known, in: .mainPort, registry).served
            guard let master = group.master, let id = master.broker else { continue }
            if detector.expectsAnswers(id) {
                topicScan.memory.set(port: master.address, of: group.name)
            } else if topicScan.memory.ports[group.name] == master.address {
                expected.append(id)
            }
        }
        if topicScan.memory.ports.count > limits.brokers {
            for group in topicScan.memory.ports.keys where !hasMaster(group) {
                topicScan.memory.set(port: nil, of: group)
            }
        }
        return expected
    }

    /// Does one step of the scan if the tables have changed, and one of the views' check if that is due. Returns whether either
    /// needs more steps.
    @discardableResult package mutating func scanTopics(now: Instant, wallTime: WallTime) -> Bool {
        var (scan, watch) = (TopicScan(), ViewWatch())
        swap(&scan, &topicScan)
        let isScanning = scan.advance(&self, Arrival(now: now, wallTime: wallTime))
        topicScan = scan
        swap(&watch, &viewWatch)
        defer { viewWatch = watch }
        return watch.step(self, now: now) || isScanning
    }

    /// Whether the node has had the group, or reports an outage under its name. Iterates over all topics.
    func remembers(group name: String) -> Bool {
        registry.removals.departed.contains { $0.broker == name }
            || topicScan.outages.values.contains { $0.cause.broker == name }
            || topicScan.memory.topics.values.contains {
                ($0.groups + ($0.closedGroups ?? [])).contains { $0.name == name }
            }
    }

    /// The outages of topics in use, by broker group.
    package func topicOutages(now: Instant, wallTime: WallTime) -> [TopicReport.Outage] {
        let inUse = topicScan.outages.values.filter { $0.topic.withBytes { callers.isInUse($0, now: now) } }
        let remembered = inUse.sorted { $0.position ?? .max < $1.position ?? .max }
        return report(remembered + unrememberedOutages(now: now, wallTime: wallTime), now: now, wallTime: wallTime)
    }

    /// The outages that only the clients of a view have, in the order of the views.
    package func viewOutages(now: Instant) -> [(view: String, outage: NodeStatus.ViewOutage)] {
        views.compactMap { view in viewWatch.outage(in: view.name, now: now).map { (view.name, $0) } }
    }

    /// The topics in use that work, but lose the sends to one broker group; by that group.
    package func partialOutages(now: Instant, wallTime: WallTime) -> [TopicReport.Outage] {
        // A group's entry gets the wording of its first topic.
        let all = topicScan.partialOutages.values
        let ordered =
            all.filter { $0.cause.problem == .droppedTopics } + all.filter { $0.cause.problem != .droppedTopics }
        return report(ordered, now: now, wallTime: wallTime)
    }

    /// See `TopicReport.closed`.
    func closedTopics(now: Instant) -> [UInt32] {
        let closed = topicScan.closed.filter { $0.withBytes { callers.isInUse($0, now: now) } }
        return Array(closed.map { TopicReport.key($0.utf8) }.sorted().prefix(TopicReport.listLimit))
    }

    /// See `TopicReport.idleOutages`.
    func idleOutages(now: Instant) -> [String] {
        let idle = topicScan.outages.values.filter {
            $0.hasRoute && !$0.topic.withBytes { callers.isInUse($0, now: now) }
        }
        return idle.map(\.topic).first(Self.nameLimit)
    }

    /// Those of the topics in use, by broker group.
    private func report(_ outages: [TopicScan.Outage], now: Instant, wallTime: WallTime) -> [TopicReport.Outage] {
        var found: [TopicReport.Outage] = []
        var places: [String: Int] = [:]
        for outage in outages where outage.topic.withBytes({ callers.isInUse($0, now: now) }) {
            let (cause, since) = (outage.cause, wallTime.age(of: outage.stoppedAt ?? .max))
            let isUnregistered = cause.problem == .unregisteredTopics || cause.problem == .droppedTopics
            if isUnregistered, outage.hasRoute, since < Self.registrationMillis { continue }
            let index = places[cause.broker] ?? found.count
            if index == found.count {
                places[cause.broker] = index
                found.append(.init(.orderedOutage, broker: cause.broker, topics: [], count: 0, sinceMillis: 0))
            }
            // The first topic without an `orderTopicConf` gives the outage its wording.
            if !cause.isOrdered, found[index].problem.problem == .orderedOutage {
                found[index].problem = EventCause(rawValue: cause.problem.rawValue)
            }
            found[index].add(
                outage.topic, hasRoute: outage.hasRoute, since: since, opened: wallTime.age(of: outage.openedAt ?? 0))
        }
        for index in found.indices { found[index].topics = found[index].topics.first(Self.nameLimit) }
        return found.sorted { $0.broker < $1.broker }
    }

    /// The topics without a route and without a record: those whose broker left before a scan saw them, and those that clients keep
    /// requesting from a node that has no broker and waits for none.
    private func unrememberedOutages(now: Instant, wallTime: WallTime) -> [TopicScan.Outage] {
        let isDeserted = content == .empty && serving.missingGroups.isEmpty
        return callers.misses.compactMap { id, misses in
            if misses.isRemembered || now - misses.last >= CallerReport.pollingWindow { return nil }
            let topic = callers.names.text(of: id)
            guard topicScan.memory.topics[topic] == nil, !hasRoute(topic) else { return nil }
            if let removal = registry.removals[topic] {
                guard removal.cause == .brokerLeft, let broker = removal.broker, topic != broker,
                    !isDrainForced(broker),
                    !topic.hasSuffix("_REPLY_TOPIC")
                else { return nil }
                return .init(
                    topic: topic, cause: .init(problem: .lostTopics, broker: broker),
                    stoppedAt: removal.at?.milliseconds)
            }
            let age = now.milliseconds(since: misses.unbrokenSince)
            guard isDeserted, age >= Waits.settlingMillis, misses.isPolled
            else { return nil }
            return .init(
                topic: topic, cause: .init(problem: .unregisteredTopics, broker: ""),
                stoppedAt: wallTime.milliseconds - age)
        }
    }

    /// The topics with more write queues than read queues.
    package var unreadQueues: [Statement] { topicScan.unreadQueues }

    /// The topics in use that have queues in several RocketMQ clusters, by those clusters. If all of them are listed as allowed,
    /// the operator knows them, and the problem is a notice.
    package var sharedTopics: [NodeFinding] {
        topicScan.shared.reports.map { report in
            let isListed = registry.listedClusters?.isSuperset(of: report.clusters) == true
            let groups = report.groups.sorted { $0.key < $1.key }.prefix(Self.clusterLimit).map {
                "\($0): \($1.listed(of: $1.count))"
            }
            let problem: Problem = isListed ? .sharedListedTopic : .sharedTopic
            var finding = NodeFinding(
                Statement(problem, report.clusters.listed, [.detail: groups.joined(separator: "; ")]))
            (finding.topics, finding.topicCount) = (report.topics, report.count)
            return finding
        }
    }

    /// Adds the member `topics` (`TopicReport`), with the queues of the named groups.
    mutating func encodeTopicReport(
        _ summary: TopicSummary, groups names: [String], _ arrival: Arrival, to json: inout JSONWriter
    ) {
        let now = arrival.now
        json.member("topics") { json in
            var count = 0
            json.name("inUse")
            json.array { json in
                callers.forEachInUse(now: now) { key in
                    count += 1
                    if count <= TopicReport.listLimit { json.add(key) }
                }
            }
            json.member("inUseCount", count)
            json.member("outages", unlessEmpty: summary.outages)
            json.member("partialOutages", unlessEmpty: summary.partialOutages)
            if !summary.closed.isEmpty { json.member("closed", summary.closed) { $0.add($1) } }
            json.member("idleOutages", unlessEmpty: summary.idleOutages)
            json.member("deleted") { json in
                for deletion in topicScan.memory.deletions {
                    json.key(deletion.topic)
                    json.add(arrival.wallTime.age(of: deletion.at))
                }
            }
            json.member("digests", topicScan.groups.digests) { json, entry in
                json.object { json in
                    json.member("broker", entry.broker)
                    json.member("digest", entry.digest)
                    if entry.registered != entry.digest { json.member("registered", entry.registered) }
                    json.member("sinceMillis", now.milliseconds(since: entry.since))
                }
            }
            var room = TopicReport.listLimit
            if !names.isEmpty { json.member("groups", names) { encodeQueues(of: $1, room: &room, now: now, to: &$0) } }
        }
    }

    /// Sets `isClosed`.
    func markedIfClosed(_ outage: TopicReport.Outage) -> TopicReport.Outage {
        guard outage.problem.problem == .droppedTopics else { return outage }
        for name in outage.topics {
            guard let topic = name.withBytes({ registry.routedTopic(named: $0) }) else { continue }
            let entries = route(of: topic, for: Audience()).entries
            if entries.contains(where: { $0.takesSends && $0.group.served.name == outage.broker }) { return outage }
        }
        var outage = outage
        outage.isClosed = true
        return outage
    }

    /// Adds a `TopicReport.Group`, unless the group is unknown or there is no room.
    private mutating func encodeQueues(of name: String, room: inout Int, now: Instant, to json: inout JSONWriter) {
        let group = name.withBytes { registry.knownGroup(named: $0) }
        let departed = group == nil ? registry.removals.departed.last { $0.broker == name } : nil
        guard room > 0, group != nil || departed != nil else { return }
        let queues = group.map { registry.queues(of: $0) } ?? []
        let inUse =
            departed.map { gone in callers.topicsInUse(now: now) { gone.byKey[$0] != nil }.first(Self.nameLimit) } ?? []
        let listed = Set(departed?.queues.map(\.topic) ?? [])
        let former =
            (departed?.queues ?? [])
            + inUse.filter { !listed.contains($0) }.compactMap { topic in
                departed?.byKey[TopicReport.key(topic.utf8)].map { (topic: topic, settings: $0) }
            }
        func add(_ settings: QueueSettings, to json: inout JSONWriter) {
            json.array { json in
                json.add(settings.readQueues)
                json.add(settings.writeQueues)
                json.add(settings.permission)
                json.add(settings.systemFlag)
            }
        }
        json.object { json in
            json.member("broker", name)
            json.member("queues") { json in
                for (topic, settings) in queues.prefix(room) {
                    json.key(utf8: registry.name(of: topic))
                    add(settings, to: &json)
                }
                for (topic, settings) in former {
                    json.key(topic)
                    add(settings, to: &json)
                }
            }
            json.member("inUse", unlessEmpty: inUse)
            json.member("omitted", departed.map { max(0, $0.count - former.count) } ?? max(0, queues.count - room))
        }
        room -= queues.count
    }
}
