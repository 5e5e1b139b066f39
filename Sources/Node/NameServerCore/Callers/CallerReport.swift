// GET_CALLERS (29006), a request of ours: who asks for which topic, as JSON. Ext field `topic`: only that one.

import Basics
import Remoting

/// What a node reports from its `CallerLog`.
enum CallerReport {
    /// Entries of one list in one answer.
    static let listLimit = 50_000
    /// A connection that has not asked for a topic for so long has stopped polling it. Clients poll every 20 to 45 s.
    static let pollingWindow = Duration.seconds(120)

    static func answer(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ node: inout NameServer, _ output: inout ByteWriter
    ) {
        let name = header.field("topic")
        let wanted = name.flatMap { node.callers.names.lookup($0) }
        let slots = Set(node.callers.lookups.filter { $0.topic == wanted }.map(\.slot))
        // The %RETRY% topics of those who ask tell their consumer groups.
        let lookups = node.callers.lookups.filter {
            name == nil || $0.topic == wanted
                || slots.contains($0.slot) && node.callers.names.bytes(of: $0.topic).starts(with: "%RETRY%".utf8)
        }
        let topics: [ShownTopic] =
            if let name { node.registry.routedTopic(named: name).map { [$0] } ?? [] } else {
                Array(node.registry.sortedShownTopics())
            }
        let unasked = topics.filter { !node.callers.isAsked(node.registry.name(of: $0)) }
        let bySlot = Dictionary(grouping: lookups.prefix(listLimit), by: \.slot).sorted { $0.key < $1.key }
        let mark = output.beginAnswer(arrival)
        output.appendObject { json in
            json.member("uptimeMillis", arrival.now.milliseconds(since: node.startedAt))
            json.member("fullMillis", node.callers.fullAt.map { arrival.now.milliseconds(since: $0) })
            json.member("isCut", max(lookups.count, unasked.count) > listLimit)
            json.member("connections", bySlot) { encodeConnection($1.key, $1.value, now: arrival.now, node, to: &$0) }
            json.member("unasked", unasked.prefix(listLimit)) { $0.add(utf8: node.registry.name(of: $1)) }
        }
        ResponseFrame.end(&output, mark)
    }

    private static func encodeConnection(
        _ slot: UInt32, _ lookups: [CallerLog.Lookup], now: Instant, _ node: borrowing NameServer,
        to json: inout JSONWriter
    ) {
        guard let connection = node.callers.connections[Int(slot)] else { return }
        json.object { json in
            json.member("address", connection.address.description)
            json.member("language", connection.language)
            json.member("version", connection.version)
            json.member("view", connection.view)
            json.member("isOpen", connection.isOpen)
            json.member("topics", lookups) { json, lookup in
                json.object { json in
                    json.member("name", node.callers.names.text(of: lookup.topic))
                    json.member("ageMillis", now.milliseconds(since: lookup.at))
                }
            }
        }
    }

    // MARK: Topics that are asked for in vain

    /// Clients ask for these in normal operation, whether they exist or not.
    private static func isNormalMiss(_ topic: String) -> Bool {
        topic.hasPrefix("%RETRY%") || ["TBW102", "RMQ_SYS_TRACE_TOPIC", "DefaultHeartBeatSyncerTopic"].contains(topic)
    }

    /// The topics that clients keep requesting although they have no route, the most requested first.
    static func missingTopics(now: Instant, _ node: borrowing NameServer) -> [(
        id: AskedID, name: String, misses: CallerLog.Misses
    )] {
        var missing: [(id: AskedID, name: String, misses: CallerLog.Misses)] = []
        for (id, misses) in node.callers.misses where misses.count >= 3 && now - misses.last < pollingWindow {
            let name = node.callers.names.text(of: id)
            if Self.isNormalMiss(name) || node.registry.routedTopic(named: node.callers.names.bytes(of: id)) != nil {
                continue
            }
            missing.append((id, name, misses))
        }
        return missing.sorted { ($1.misses.count, $0.name) < ($0.misses.count, $1.name) }
    }

    /// Adds the member `missingTopics`, if there are any: the 20 most asked for, each with up to 5 hosts that ask.
    static func encodeMissingTopics(now: Instant, _ node: borrowing NameServer, to json: inout JSONWriter) {
        let missing = missingTopics(now: now, node)
        if missing.isEmpty { return }
        var hosts = Dictionary(uniqueKeysWithValues: missing.prefix(20).map { ($0.id, Set<String>()) })
        for lookup in node.callers.lookups where now - lookup.at < pollingWindow {
            if let host = node.callers.connections[Int(lookup.slot)]?.address.host { hosts[lookup.topic]?.insert(host) }
        }
        json.member("missingTopics", missing.prefix(20)) { json, topic in
            json.object { json in
                json.member("name", topic.name)
                json.member("count", topic.misses.count)
                json.member("sinceMillis", now.milliseconds(since: topic.misses.first))
                json.member("hosts", Array(hosts[topic.id, default: []].sorted().prefix(5)))
            }
        }
    }
}
