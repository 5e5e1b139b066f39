// GET_DRAIN (29005), a request of ours: what a drain of one broker does or would do, as JSON.
//
//     brokerName    the broker
//     mark          a `DrainMark` to assume for it; without it, the marks in force count
//     sinceUptime   also list the callers that have not asked again since this node was so many milliseconds old

import Basics
import FailureDetector
import Remoting

extension NameServer {
    mutating func drainReport(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter) {
        guard let broker = header.string("brokerName") else { return fail("brokerName is missing", arrival, &output) }
        var marks = keyValues.drains
        if let assumed = header.string("mark") { marks[broker] = DrainMark(value: assumed) }
        let group = broker.withBytes { registry.shownGroup(named: $0) }
        let effect = effect(of: marks, on: registry.shownTopics(of: group.map { [$0] } ?? []), at: broker)
        let mark = output.beginAnswer(arrival)
        output.appendObject { json in
            json.member("uptimeMillis", arrival.now.milliseconds(since: startedAt))
            json.member("isKnown", group != nil)
            json.member("mark", keyValues[DrainMark.namespace, broker])
            json.member("topicCount", effect.writable.count)
            json.member("lastWritable", Array(effect.last.prefix(Self.listLimit)))
            json.member("ordered", Array(effect.ordered.prefix(Self.listLimit)))
            json.member("staticTopics", Array(effect.mapped.prefix(Self.listLimit)))
            guard let uptime = header.integer("sinceUptime") else { return }
            encodeStaleCallers(of: effect.writable, before: uptime, now: arrival.now, to: &json)
        }
        ResponseFrame.end(&output, mark)
    }

    private struct DrainEffect {
        /// The topics that the broker registered as writable.
        var writable: Set<String> = []
        /// Those of them that no other broker takes sends for.
        var last: [String] = []
        /// Those whose senders ignore the write bit.
        var ordered: [String] = []
        var mapped: [String] = []
    }

    private func effect(of marks: [String: DrainMark], on topics: ContiguousArray<ShownTopic>, at broker: String)
        -> DrainEffect
    {
        var effect = DrainEffect()
        for topic in topics {
            var entries = responder.route(of: topic, for: Audience(), marks: marks, registry, keyValues).shown
            guard let own = entries.firstIndex(where: { $0.group.served.name == broker }),
                entries.remove(at: own).undrainedPermission & PermissionBits.write != 0
            else { continue }
            let name = String(decoding: registry.name(of: topic), as: UTF8.self)
            effect.writable.insert(name)
            if !entries.contains(where: \.takesSends) { effect.last.append(name) }
            if properties.orderMessageEnable, keyValues[KeyValueStore.orderTopicNamespace, name] != nil {
                effect.ordered.append(name)
            }
            if registry.shownMappings(of: topic, showsExcluded: { _ in true }) != nil { effect.mapped.append(name) }
        }
        return effect
    }

    /// Adds how many pairs of connection and topic are polling, how many of them have an older route, and the first of those.
    private func encodeStaleCallers(
        of topics: Set<String>, before uptime: Int64, now: Instant, to json: inout JSONWriter
    ) {
        var ids: Set<AskedID> = []
        for topic in topics {
            if let id = topic.withBytes({ callers.names.lookup($0) }) { ids.insert(id) }
        }
        var (polling, stale) = (0, [(address: Address, topic: AskedID)]())
        for lookup in callers.lookups where now - lookup.at < Self.pollingWindow && ids.contains(lookup.topic) {
            guard let connection = callers.connections[Int(lookup.slot)], connection.isOpen else { continue }
            polling += 1
            if lookup.at.milliseconds(since: startedAt) < uptime { stale.append((connection.address, lookup.topic)) }
        }
        json.member("polling", polling)
        json.member("stale", stale.count)
        json.member("staleExample", stale.first.map { "\($0.address) for \(callers.names.text(of: $0.topic))" })
        json.member("isFull", callers.fullAt.map { now - $0 < Self.pollingWindow } ?? false)
    }

    /// How many brokers are marked as drained.
    public var drainedCount: Int { keyValues.drains.count }

    /// The brokers that are drained because their master is silent, by name.
    public var autoDrainedBrokers: [String] {
        detector.drainedCount == 0
            ? []
            : registry.sortedShownGroups().filter { registry.served($0).master?.isSilent == true }.map {
                registry.text(of: $0)
            }
    }

    /// Adds the members `drained`, `autoDrained` and `wiped`, each if there is any.
    func encodeDrains(at wallTime: WallTime, to json: inout JSONWriter) {
        if !keyValues.drains.isEmpty {
            json.member("drained", keyValues.drains.sorted { $0.key < $1.key }.prefix(limits.brokers)) { json, drain in
                json.object { json in
                    json.member("name", drain.key)
                    json.member("isForced", drain.value.isForced)
                    let since = drain.value.since.milliseconds
                    if since > 0 { json.member("sinceMillis", max(0, wallTime.milliseconds - since)) }
                }
            }
        }
        let (silent, wiped) = (autoDrainedBrokers, wipedBrokers)
        if !silent.isEmpty { json.member("autoDrained", silent) }
        if !wiped.isEmpty { json.member("wiped", wiped) }
    }
}
