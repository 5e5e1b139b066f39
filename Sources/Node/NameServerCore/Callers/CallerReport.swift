// GET_CALLERS (29006), a request of ours: who asks for which topic, as JSON.
//
//     topic    only the callers of this topic
//     page     `0`, or the member `nextPage` of the previous answer. Without it, one answer has up to `listLimit` lookups
//     unasked  `false` leaves out the topics that nobody has asked for

import Basics
import NodeReport
import Remoting

/// What a node reports from its `CallerLog`.
enum CallerReport {
    /// Entries of one list in one answer.
    static let listLimit = 50_000
    /// A connection that has not asked for a topic for so long has stopped polling it. Clients poll every 20 to 45 s.
    static let pollingWindow = Duration.seconds(120)

    static func answer(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ node: inout NameServer, _ output: inout ByteWriter
    ) throws(RequestError) {
        let (topic, isPaged) = (header.field("topic"), header.field("page") != nil)
        guard let cursor = CallerPage.Cursor(header.string("page") ?? "0") else {
            throw RequestError("page must be 0, or the nextPage of the previous answer")
        }
        var page = CallerPage(from: cursor, reading: isPaged ? CallerPage.size : .max)
        var isComplete = page.readConnections(node.callers, topic: topic, limit: listLimit)
        if let topic {
            if node.registry.routedTopic(named: topic) != nil, !node.callers.isAsked(topic) {
                page.unasked = [String(decoding: topic, as: UTF8.self)]
            }
        } else if header.boolean("unasked") != false, !page.readTopics(node) {
            isComplete = false
        }
        let unasked = isPaged ? page.unasked : Set(page.unasked).sorted()
        let mark = output.beginAnswer(arrival)
        output.appendObject { json in
            json.member("uptimeMillis", arrival.now.milliseconds(since: node.startedAt))
            json.member("fullMillis", node.callers.sinceOverflow(now: arrival.now)?.wholeMilliseconds)
            json.member("isCut", !isPaged && (!isComplete || unasked.count > listLimit))
            if isPaged, !isComplete { json.member("nextPage", page.cursor.description) }
            json.member("connections", page.connections) {
                encodeConnection($1.slot, $1.lookups, now: arrival.now, node, to: &$0)
            }
            json.member("unasked", Array(unasked.prefix(listLimit)))
        }
        ResponseFrame.end(&output, mark)
    }

    private static func encodeConnection(
        _ slot: Int, _ lookups: [LookupTable.Lookup], now: Instant, _ node: borrowing NameServer,
        to json: inout JSONWriter
    ) {
        guard let connection = node.callers.connections[slot] else { return }
        json.object { json in
            json.member("address", connection.address.description)
            json.member("language", connection.language)
            json.member("version", connection.version)
            json.member("view", connection.view)
            json.member("isOpen", connection.isOpen)
            json.member("usesTLS", connection.usesTLS)
            if connection.isMonitor {
                json.member("isMonitor", true)
            } else if connection.isProxy {
                json.member("isProxy", true)
            }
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
        for (id, misses) in node.callers.misses where misses.count >= 3 && misses.isRecent(at: now) {
            let name = node.callers.names.text(of: id)
            if Self.isNormalMiss(name) || node.registry.routedTopic(named: node.callers.names.bytes(of: id)) != nil {
                continue
            }
            missing.append((id, name, misses))
        }
        return missing.sorted { ($1.misses.count, $0.name) < ($0.misses.count, $1.name) }
    }

    /// One of `missingTopics`, with up to 5 hosts that ask for it.
    static func report(
        ofMissing topic: (id: AskedID, name: String, misses: CallerLog.Misses), now: Instant,
        _ node: borrowing NameServer
    ) -> NodeStatus.MissingTopic {
        let (id, name, misses) = topic
        var hosts: Set<String> = []
        for slot in misses.slots.indices.map({ Int(misses.slots[$0]) }) {
            guard let at = node.callers.tables[slot].time(of: id), now - at < pollingWindow,
                let host = node.callers.connections[slot]?.address.host
            else { continue }
            hosts.insert(host)
        }
        return NodeStatus.MissingTopic(
            name: name, count: misses.count, sinceMillis: now.milliseconds(since: misses.first),
            hosts: Array(hosts.sorted().prefix(5)))
    }
}
