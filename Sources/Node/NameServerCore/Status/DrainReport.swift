// GET_DRAIN (29005), a request of ours: what a drain of one broker does or would do, as JSON.
//
//     brokerName    the broker
//     mark          a `DrainMark` to assume for it; without it, the marks in force count
//     sinceUptime   also list the callers that have not asked again since this node was so many milliseconds old

import Basics
import FailureDetector
import Remoting

/// The answer to GET_DRAIN.
enum DrainReport {
    static func answer(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ node: inout NameServer, _ output: inout ByteWriter
    ) throws(RequestError) {
        guard let broker = header.string("brokerName") else { throw RequestError("brokerName is missing") }
        var marks = node.keyValues.drains
        if let assumed = header.string("mark") { marks[broker] = DrainMark(value: assumed) }
        let group = broker.withBytes { node.registry.shownGroup(named: $0) }
        let topics = node.registry.shownTopics(of: group.map { [$0] } ?? [])
        // Clients of other zones do not send to the broker.
        let zone = group.flatMap { node.registry.served($0).zone }
        let audiences = node.responder.audiences(zones: zone.map { [$0] } ?? [])
        let effect = effect(of: marks, on: topics, at: broker, for: audiences, node)
        let mark = output.beginAnswer(arrival)
        output.appendObject { json in
            json.member("uptimeMillis", arrival.now.milliseconds(since: node.startedAt))
            json.member("node", node.name)
            json.member("isKnown", group != nil)
            json.member("mark", node.keyValues[DrainMark.namespace, broker])
            json.member("topicCount", effect.writable.count)
            json.member("lastWritable", Array(effect.last[0].prefix(CallerReport.listLimit)))
            let others = zip(audiences, effect.last).dropFirst().filter { !$1.isEmpty }
            if !others.isEmpty {
                json.member("lastWritableIn", others) { json, entry in
                    json.object { json in
                        entry.0.encode(node.responder, to: &json)
                        json.member("topics", Array(entry.1.prefix(CallerReport.listLimit)))
                    }
                }
            }
            json.member("ordered", Array(effect.ordered.prefix(CallerReport.listLimit)))
            json.member("staticTopics", Array(effect.mapped.prefix(CallerReport.listLimit)))
            json.member("fifo", Array(effect.fifo.prefix(CallerReport.listLimit)))
            guard let uptime = header.integer("sinceUptime") else { return }
            StaleRoutes(of: effect.writable, before: uptime, now: arrival.now, node).encode(to: &json)
        }
        ResponseFrame.end(&output, mark)
    }

    private struct DrainEffect {
        /// The topics that the broker registered as writable.
        var writable: Set<String> = []
        /// For each audience, those that no other broker takes sends for.
        var last: [[String]]
        /// Those whose senders ignore the write bit.
        var ordered: [String] = []
        var mapped: [String] = []
        /// Those that a broker has registered as FIFO or ordered, and whose senders follow the drain.
        var fifo: [String] = []
    }

    /// - Parameter audiences: the first one is the main port without a zone.
    private static func effect(
        of marks: [String: DrainMark], on topics: ContiguousArray<ShownTopic>, at broker: String,
        for audiences: [Audience], _ node: borrowing NameServer
    ) -> DrainEffect {
        var effect = DrainEffect(last: audiences.map { _ in [] })
        for topic in topics {
            let name = node.registry.text(of: topic)
            var affected: [Audience] = []
            for (index, audience) in audiences.enumerated() where !affected.contains(where: { $0.includes(audience) }) {
                var others = node.route(of: topic, for: audience, marks: marks).shown
                guard let place = others.firstIndex(where: { $0.group.served.name == broker }) else { continue }
                let own = others.remove(at: place)
                if own.undrainedPermission & PermissionBits.write != 0 { effect.writable.insert(name) }
                guard own.restored.takesSends, !others.contains(where: { $0.takesSends && !$0.group.isMasterExcluded })
                else { continue }
                effect.last[index].append(name)
                affected.append(audience)
            }
            guard effect.writable.contains(name) else { continue }
            if node.properties.orderMessageEnable, node.keyValues[KeyValueStore.orderTopicNamespace, name] != nil {
                effect.ordered.append(name)
            } else if topic.firstHand != nil, node.registry.mayBeOrdered(topic) {
                effect.fifo.append(name)
            }
            if node.registry.shownMappings(of: topic, showsExcluded: { _ in true }) != nil {
                effect.mapped.append(name)
            }
        }
        return effect
    }
}
