// The parts of a node's status as JSON. GET_NODE_STATUS (StatusReport.swift) combines them; the HTTP port serves each alone.

import Basics
import FailureDetector
import NodeReport
import Remoting

extension NameServer {
    /// Adds the members `node`, `software`, `commit`, `uptimeMillis`, `wallMillis`, `totals` and `counters`.
    package func encodeSummary(now: Instant, wallTime: WallTime, to json: inout JSONWriter) {
        json.member("node", name)
        json.member("software", software)
        json.member("commit", commit)
        json.member("uptimeMillis", now.milliseconds(since: startedAt))
        json.member("wallMillis", wallTime.milliseconds)
        json.member("totals") { json in
            json.member("brokers", registry.tables.live.count)
            let totals = firstHandTotals
            json.member("groups", totals.groups)
            json.member("topics", totals.topics)
            json.member("clusters", totals.clusters)
            json.member("learned", learnedCount)
        }
        json.member("counters") { json in
            for (name, value) in counters.named {
                json.key(name)
                json.add(value)
            }
        }
    }

    /// Adds the members `events` and `lastEventSequence`.
    ///
    /// - Parameters:
    ///   - sequence: only events with a larger number.
    ///   - name: only events about this broker group; nil for all.
    package func encodeEvents(since sequence: UInt64, named name: String? = nil, to json: inout JSONWriter) {
        let chosen = registry.events.since(sequence).filter { name == nil || $0.broker?.name == name }
        json.member("events", chosen) { encodeEvent($1, to: &$0) }
        json.member("lastEventSequence", registry.events.lastSequence)
    }

    /// The kept events with a larger number, oldest first.
    package func events(since sequence: UInt64) -> [TableEvent] { registry.events.since(sequence) }

    /// How a client that asks for a topic's route would be answered.
    package enum RouteView: Hashable, Sendable {
        case route
        case missing
        /// "name server not ready": the client keeps what it has.
        case notReady
    }

    /// Appends the topic's route as a client gets it in the standard dialect, if there is one.
    package func encodeRoute(of topic: String, now: Instant, into output: inout ByteWriter) -> RouteView {
        if topic.withBytes({ refusesLookup(of: $0, for: Audience(), now: now) }) { return .notReady }
        guard let shown = topic.withBytes({ registry.routedTopic(named: $0) }) else { return .missing }
        route(of: shown, for: Audience()).encode(.standard, registry, keyValues, &output)
        return .route
    }

    /// Adds the members `topics` (names, in byte order), `total` and, if there are more, `next`.
    ///
    /// - Parameters:
    ///   - prefix: only names with this prefix.
    ///   - after: only names after this one, which is `next` of the previous page.
    ///   - limit: how many at most; at least 1.
    package mutating func encodeTopics(prefix: String, after: String?, limit: Int, to json: inout JSONWriter) {
        let topics = registry.sortedShownTopics()
        let lower = topics.partitioningIndex { registry.name(of: $0).isAtOrBehind(prefix) }
        let start = after.map { after in
            max(lower, topics.partitioningIndex { !registry.name(of: $0).isAtOrBefore(after) })
        }
        let rest = topics[(start ?? lower)...].prefix(limit + 1).prefix {
            registry.name(of: $0).starts(with: prefix.utf8)
        }
        let page = rest.prefix(limit)
        json.member("topics", page) { $0.add(utf8: registry.name(of: $1)) }
        json.member("total", topics.count)
        if page.count < rest.count, let last = page.last { json.member("next", utf8: registry.name(of: last)) }
    }

    /// Adds one event as an object.
    package func encodeEvent(_ event: TableEvent, to json: inout JSONWriter) {
        var report = NodeEvent(
            sequence: event.sequence, wallMillis: event.wallTime.milliseconds,
            kind: EventKind(rawValue: event.kind.rawValue), broker: event.broker?.name, id: event.broker?.id,
            text: event.text)
        (report.cluster, report.address) = (event.broker?.cluster, event.broker?.address)
        // Parameters need reflection, so they are sent only where the kind and the broker do not identify the change.
        if event.broker == nil || event.kind == .learnedDropped, var parameters = event.facts?.parameters {
            if let group = event.group { parameters["group"] = group }
            report.parameters = parameters
        }
        json.add(encoding: report)
    }

    /// Adds the members `brokers` and, if there are any, `learned` and `contested`, by cluster, broker name and id.
    ///
    /// - Parameter name: only replicas of this group; nil for all.
    package func encodeBrokers(named name: String? = nil, now: Instant, to json: inout JSONWriter) {
        json.member("brokers", registry.tables.sortedLive(named: name)) {
            BrokerList.encode($1, registry, now: now, to: &$0)
        }
        encodeLearned(named: name, now: now, to: &json)
    }

    /// Adds the elements of `brokers`, starting at the table index `place`.
    ///
    /// - Returns: the index at which to continue; nil at the end.
    package func encodeBrokers(from place: Int, limit: Int, now: Instant, to json: inout JSONWriter) -> Int? {
        forEachEntry(from: place, limit: limit) { BrokerList.encode($0, registry, now: now, to: &json) }
    }

    /// Adds the members `learned` and `contested`, each if there is any such replica.
    package func encodeLearned(named name: String? = nil, now: Instant, to json: inout JSONWriter) {
        BrokerList.encodeLearned(named: name, registry, now: now, to: &json)
        registry.contested.encode(named: name, now: now, registry.tables, to: &json)
    }

    /// Calls `body` with the age of each first-hand replica, starting at the table index `place`, in no particular order.
    ///
    /// - Returns: the index at which to continue; nil at the end.
    package func forEachBroker(
        from place: Int, limit: Int, now: Instant, _ body: (ReplicaIdentity, Duration) -> Void
    ) -> Int? {
        forEachEntry(from: place, limit: limit) {
            body(registry.tables.identity(of: $0), now - registry.tables.live[$0].times.lastHeard)
        }
    }

    private func forEachEntry(from place: Int, limit: Int, _ body: (LiveID) -> Void) -> Int? {
        let end = min(registry.tables.live.bound, place + limit)
        for id in registry.tables.live.ids(in: min(place, end)..<end) { body(id) }
        return end < registry.tables.live.bound ? end : nil
    }

    package var firstHandTotals: (groups: Int, topics: Int, clusters: Int) { registry.tables.firstHandTotals }

    /// The current sizes and counts, for the metrics.
    package func figures(now: Instant) -> TableFigures {
        let liveness = detector.figures
        return TableFigures(
            brokers: registry.tables.live.count, topics: registry.tables.topics.count,
            learned: learnedCount, held: liveness.leased,
            longestHold: liveness.oldestLease.map { now - $0 } ?? .zero, closing: liveness.inDoubt,
            aside: detector.excludedCount, contested: registry.contested.count,
            pendingRegistrations: registrations.count, keyValueBytes: keyValues.byteCount,
            lastEvent: registry.events.lastSequence)
    }

    /// The number of requests for each code that has been received.
    package var requestCounts: [RequestCount] { requests.all }

    /// How often each kind of event happened, in the order of the kinds.
    package var eventCounts: [(kind: TableEvent.Kind, count: Int)] {
        TableEvent.Kind.allCases.map { ($0, registry.events.counts[$0, default: 0]) }
    }
}

extension UnsafeRawBufferPointer {
    fileprivate func isAtOrBehind(_ text: String) -> Bool { text.withBytes { !precedes($0) } }
    fileprivate func isAtOrBefore(_ text: String) -> Bool { text.withBytes { !$0.precedes(self) } }
}

extension RandomAccessCollection where Index == Int {
    /// The index of the first element that passes the test. All later elements must pass it too.
    func partitioningIndex(where passes: (Element) -> Bool) -> Int {
        var (low, high) = (startIndex, endIndex)
        while low < high {
            let middle = (low + high) / 2
            if passes(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
