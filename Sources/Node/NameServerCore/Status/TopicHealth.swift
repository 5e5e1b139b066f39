// What the clients of each topic get, from the last `TopicScan` and from their lookups.

import Basics
import NodeReport
import ProblemCatalogue
import Remoting
import Serving

extension NameServer {
    /// The names that one outage lists, and those that `idleOutages` lists.
    private static let nameLimit = 200

    /// Does one step of the scan if the tables have changed, and returns whether more steps are needed.
    @discardableResult package mutating func scanTopics(now: Instant) -> Bool {
        var scan = TopicScan()
        swap(&scan, &topicScan)
        defer { topicScan = scan }
        return scan.advance(self, now: now)
    }

    /// The topics in use that cannot be written, by broker group. Groups that a starting node still waits for have none.
    package func topicOutages(now: Instant, wallTime: WallTime) -> [TopicReport.Outage] {
        if topicScan.outages.isEmpty && callers.misses.isEmpty { return [] }
        var found: [String: TopicReport.Outage] = [:]
        func add(_ topic: String, _ problem: Problem, _ broker: String, _ since: Int64?) {
            var outage =
                found.removeValue(forKey: broker)
                ?? .init(problem, broker: broker, topics: [], count: 0, sinceMillis: nil)
            outage.topics.append(topic)
            outage.count += 1
            if let since { outage.sinceMillis = max(since, outage.sinceMillis ?? 0) }
            found[broker] = outage
        }
        for (topic, outage) in topicScan.outages where topic.withBytes({ callers.isInUse($0, now: now) }) {
            add(topic, outage.problem, outage.broker, now.milliseconds(since: outage.since))
        }
        for id in callers.misses.keys where callers.isInUse(callers.names.bytes(of: id), now: now) {
            let topic = callers.names.text(of: id)
            guard let removal = registry.removals[topic], removal.cause == .brokerLeft, let broker = removal.broker,
                topic != broker, !isDrainForced(broker), topicScan.outages[topic] == nil, !hasRoute(topic),
                // Otherwise the group has returned without the topic.
                broker.withBytes({ registry.knownGroup(named: $0) }) == nil || !hasMaster(broker)
            else { continue }
            add(topic, .lostTopics, broker, removal.at.map { max(0, wallTime.milliseconds - $0.milliseconds) })
        }
        return found.filter { !serving.awaitedGroups.contains($0.key) }.sorted { $0.key < $1.key }.map { _, outage in
            var outage = outage
            outage.topics = Self.first(outage.topics)
            return outage
        }
    }

    /// The first `nameLimit` names in byte order, without sorting them all.
    private static func first(_ names: some Sequence<String>) -> [String] {
        var kept: [String] = []
        for name in names where kept.count < nameLimit || name < kept[nameLimit - 1] {
            kept.insert(name, at: kept.partitioningIndex { name < $0 })
            if kept.count > nameLimit { kept.removeLast() }
        }
        return kept
    }

    /// The topics with more write queues than read queues.
    package var unreadQueues: [Statement] { topicScan.unreadQueues }

    /// Adds the member `topics` (`TopicReport`), with the queues of the named groups.
    mutating func encodeTopicReport(groups names: [String], _ arrival: Arrival, to json: inout JSONWriter) {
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
            json.member("outages", unlessEmpty: topicOutages(now: now, wallTime: arrival.wallTime))
            let idle = topicScan.outages.keys.filter { !$0.withBytes { callers.isInUse($0, now: now) } }
            json.member("idleOutages", unlessEmpty: Self.first(idle))
            json.member("digests", topicScan.digests) { json, entry in
                json.object { json in
                    json.member("broker", entry.broker)
                    json.member("digest", entry.digest)
                    json.member("sinceMillis", now.milliseconds(since: entry.since))
                }
            }
            var room = TopicReport.listLimit
            if !names.isEmpty { json.member("groups", names) { encodeQueues(of: $1, room: &room, to: &$0) } }
        }
    }

    /// Adds a `TopicReport.Group`, unless the group is unknown or there is no room.
    private mutating func encodeQueues(of name: String, room: inout Int, to json: inout JSONWriter) {
        let group = name.withBytes { registry.knownGroup(named: $0) }
        let departed = group == nil ? registry.removals.departed.last { $0.broker == name } : nil
        guard room > 0, group != nil || departed != nil else { return }
        let queues = group.map { registry.queues(of: $0) } ?? []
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
                for (topic, settings) in departed?.queues ?? [] {
                    json.key(topic)
                    add(settings, to: &json)
                }
            }
            json.member("omitted", departed.map { max(0, $0.count - $0.queues.count) } ?? max(0, queues.count - room))
        }
        room -= queues.count
    }
}
