// EXPLAIN_TOPIC (29008), a request of ours: why a topic has no route or no writable queue, as JSON. Ext fields: `topic`, and
// optionally the `view` and the `zone` of the clients. With the field `kinds`, the obstacles are also listed for programs.

import Basics
import NodeReport
import Remoting

/// The answer to EXPLAIN_TOPIC.
enum TopicExplanation {
    /// Zones that one answer checks. Real clusters have a few, and each costs one route for each view.
    private static let zoneLimit = 64

    static func answer(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ node: borrowing NameServer, _ output: inout ByteWriter
    ) throws(RequestError) {
        guard let name = header.field("topic") else { throw RequestError("topic is missing") }
        var audience = Audience(zone: header.string("zone"))
        if let view = header.string("view") { audience.view = try node.responder.view(named: view) }
        var report = TopicState(uptimeMillis: arrival.now.milliseconds(since: node.startedAt))
        (report.view, report.zone) = (node.responder.name(of: audience.view), audience.zone)
        if node.refusesLookup(of: name, for: audience, now: arrival.now) {
            report.state = .notReady
        } else if let topic = node.registry.routedTopic(named: name) {
            let entries = node.route(of: topic, for: audience).entries
            let found = obstacles(in: entries, for: audience, node)
            (report.state, report.obstacles) = (
                found.count < entries.count ? .writable : .notWritable, found.map(\.text)
            )
            if header.field("kinds") != nil { report.obstacleKinds = found.map(\.kind) }
            if report.state == .writable, audience == Audience() {
                report.notWritableIn = blocked(topic, entries, node)
            }
        } else if let removal = node.registry.removals[String(decoding: name, as: UTF8.self)] {
            report.state = TopicCondition(rawValue: removal.cause.rawValue)
            (report.broker, report.wallMillis) = (removal.broker, removal.at?.milliseconds)
        } else if !node.registry.removals.isIncomplete {
            report.state = .neverRegistered
        }
        let mark = output.beginAnswer(arrival)
        output.append(JSONWriter.text { $0.add(encoding: report) })
        ResponseFrame.end(&output, mark)
    }

    /// The views, and the zones of these entries, in which the topic has no writable queue; nil for none.
    private static func blocked(_ topic: ShownTopic, _ entries: [RouteEntry], _ node: borrowing NameServer)
        -> [TopicState.Scope]?
    {
        let zones = Set(entries.compactMap(\.group.served.zone)).sorted().prefix(zoneLimit)
        var (audiences, scopes): ([Audience], [TopicState.Scope]) = ([], [])
        for other in node.responder.audiences(zones: Array(zones))
        where !audiences.contains(where: { $0.includes(other) }) {
            let entries = node.route(of: topic, for: other).entries
            if entries.contains(where: \.reachesMaster) { continue }
            audiences.append(other)
            let texts = obstacles(in: entries, for: other, node).map(\.text)
            scopes.append(.init(view: node.responder.name(of: other.view), zone: other.zone, obstacles: texts))
        }
        return scopes.isEmpty ? nil : scopes
    }

    /// One sentence for each group that takes no sends. Groups of other zones come last.
    private static func obstacles(in entries: [RouteEntry], for audience: Audience, _ node: borrowing NameServer)
        -> [(kind: GroupObstacle, text: String)]
    {
        let (wiped, view) = (node.wipedBrokers, node.responder.name(of: audience.view))
        let sorted = entries.filter { !$0.isInOtherZone } + entries.filter(\.isInOtherZone)
        return sorted.compactMap { entry in
            let name = entry.group.served.name
            return RouteResponder.obstacle(to: entry, wiped: wiped, node.registry).map {
                (GroupObstacle(name, $0), $0.sentence(about: name, view: view, zone: audience.zone))
            }
        }
    }
}
