// A node's account of itself as JSON, in parts: GET_NODE_STATUS (NodeStatus.swift) puts them together, the HTTP port gives
// each by itself.

import Basics
import Remoting

extension NameServer {
    /// Adds the members `node` to `counters`.
    public func encodeSummary(now: Instant, wallTime: WallTime, to json: inout JSONWriter) {
        json.member("node", name)
        json.member("software", software)
        json.member("commit", commit)
        json.member("uptimeMillis", now.milliseconds(since: startedAt))
        json.member("wallMillis", wallTime.milliseconds)
        json.member("totals") { json in
            json.member("brokers", tables.liveCount)
            json.member("groups", tables.groupCount)
            json.member("topics", tables.topicCount)
            json.member("clusters", tables.clusterCount)
            json.member("learned", hearsay.count)
        }
        json.member("counters") { json in
            for (name, value) in counters.named {
                json.key(name)
                json.add(value)
            }
        }
    }

    /// Adds the members `brokers` and, if there are any, `learned` and `contested`, by cluster, broker name and id.
    ///
    /// - Parameter name: only replicas of this group; nil for all.
    public func encodeBrokers(named name: String? = nil, now: Instant, to json: inout JSONWriter) {
        json.member("brokers", tables.sortedLive(named: name)) { encodeStatus(of: $1, now: now, to: &$0) }
        encodeLearned(named: name, now: now, to: &json)
    }

    /// Adds the elements of `brokers` from a place in the table on.
    ///
    /// - Returns: the place to go on from; nil at the end.
    public func encodeBrokers(from place: Int, limit: Int, now: Instant, to json: inout JSONWriter) -> Int? {
        let end = min(tables.live.count, place + limit)
        for index in min(place, end)..<end where tables.live[index].isInUse {
            encodeStatus(of: index, now: now, to: &json)
        }
        return end < tables.live.count ? end : nil
    }

    /// Adds the members `learned` and `contested`, each if there is any such replica.
    public func encodeLearned(named name: String? = nil, now: Instant, to json: inout JSONWriter) {
        encodeLearnedReplicas(named: name, now: now, to: &json)
        contested.encode(named: name, now: now, tables, to: &json)
    }

    /// Adds the members `events` and `lastEventSequence`.
    ///
    /// - Parameters:
    ///   - sequence: only events with a larger number.
    ///   - name: only events about this broker group; nil for all.
    public func encodeEvents(since sequence: UInt64, named name: String? = nil, to json: inout JSONWriter) {
        let chosen = events.since(sequence).filter { name == nil || $0.broker?.name == name }
        json.member("events", chosen) { encodeEvent($1, to: &$0) }
        json.member("lastEventSequence", events.lastSequence)
    }

    /// The kept events with a larger number, oldest first.
    public func events(since sequence: UInt64) -> [TableEvent] { events.since(sequence) }

    /// How a client that asks for a topic's route would be answered.
    public enum RouteView: Hashable, Sendable {
        case route
        case missing
        /// "name server not ready": the client keeps what it has.
        case notReady
    }

    /// Appends the topic's route as a client gets it in the standard dialect, if there is one.
    public func encodeRoute(of topic: String, now: Instant, into output: inout ByteWriter) -> RouteView {
        if readiness.isFilling || waitForService(now: now) != nil { return .notReady }
        if topic.withBytes({ refusesDefaultTopic($0) }) { return .notReady }
        let shown = topic.withBytes { name in
            ShownTopic(
                firstHand: tables.topicNames.lookup(name), learned: hearsay.isEmpty ? nil : hearsay.topic(named: name))
        }
        guard shown.firstHand != nil || shown.learned != nil, isShown(shown) else {
            return refusesUnknownTopics ? .notReady : .missing
        }
        encodeRoute(of: shown, dialect: .standard, zone: nil, view: .mainPort, into: &output)
        return .route
    }

    /// Adds the members `topics` (names, in byte order), `total` and, if there are more, `next`.
    ///
    /// - Parameters:
    ///   - prefix: only names that begin so.
    ///   - after: only names behind this one: `next` of the page before.
    ///   - limit: how many at most; at least 1.
    public mutating func encodeTopics(prefix: String, after: String?, limit: Int, to json: inout JSONWriter) {
        let topics = sortedShownTopics()
        let lower = topics.partitioningIndex { name(of: $0).isAtOrBehind(prefix) }
        let start = after.map { after in
            max(lower, topics.partitioningIndex { !name(of: $0).isAtOrBefore(after) })
        }
        let rest = topics[(start ?? lower)...].prefix(limit + 1).prefix { name(of: $0).starts(with: prefix.utf8) }
        let page = rest.prefix(limit)
        json.member("topics", page) { $0.add(utf8: name(of: $1)) }
        json.member("total", topics.count)
        if page.count < rest.count, let last = page.last { json.member("next", utf8: name(of: last)) }
    }

    /// Calls `body` with the age of each first-hand replica from a place in the table on, in no particular order.
    ///
    /// - Returns: the place to go on from; nil at the end.
    public func forEachBroker(
        from place: Int, limit: Int, now: Instant, _ body: (ReplicaIdentity, Duration) -> Void
    ) -> Int? {
        let end = min(tables.live.count, place + limit)
        for index in min(place, end)..<end where tables.live[index].isInUse {
            body(tables.identity(of: LiveID(number: UInt32(index))), now - tables.live[index].lastHeard)
        }
        return end < tables.live.count ? end : nil
    }
}

extension UnsafeRawBufferPointer {
    fileprivate func isAtOrBehind(_ text: String) -> Bool { text.withBytes { !precedes($0) } }
    fileprivate func isAtOrBefore(_ text: String) -> Bool { text.withBytes { !$0.precedes(self) } }
}

extension RandomAccessCollection where Index == Int {
    /// The first place whose element passes, when all behind it pass too.
    func partitioningIndex(where passes: (Element) -> Bool) -> Int {
        var (low, high) = (startIndex, endIndex)
        while low < high {
            let middle = (low + high) / 2
            if passes(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
