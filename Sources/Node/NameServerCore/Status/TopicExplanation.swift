// EXPLAIN_TOPIC (29008), a request of ours: why a topic has no route or no writable queue, as JSON. Ext field `topic`.

import Basics
import Remoting

/// The answer to EXPLAIN_TOPIC.
enum TopicExplanation {
    static func answer(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ node: borrowing NameServer, _ output: inout ByteWriter
    ) throws(RequestError) {
        guard let name = header.field("topic") else { throw RequestError("topic is missing") }
        let mark = output.beginAnswer(arrival)
        output.appendObject { json in
            json.member("uptimeMillis", arrival.now.milliseconds(since: node.startedAt))
            if let topic = node.registry.routedTopic(named: name) { return encodeObstacles(of: topic, node, to: &json) }
            guard let removal = node.registry.removals[String(decoding: name, as: UTF8.self)] else {
                let isNotReady = node.readiness.isFilling || node.refusesUnknownTopics
                return json.member(
                    "state",
                    isNotReady ? "notReady" : node.registry.removals.isIncomplete ? "unknown" : "neverRegistered")
            }
            json.member("state", removal.cause.rawValue)
            json.member("broker", removal.broker)
            json.member("wallMillis", removal.at?.milliseconds)
        }
        ResponseFrame.end(&output, mark)
    }

    private static func encodeObstacles(of topic: ShownTopic, _ node: borrowing NameServer, to json: inout JSONWriter) {
        let queues = node.responder.route(of: topic, for: Audience(), node.registry, node.keyValues).shown
        let wiped = node.wipedBrokers
        let obstacles = queues.compactMap { queue -> String? in
            let name = queue.group.served.name
            if !queue.hasMaster { return "\(name) has no master" }
            if queue.takesSends { return queue.queues.writeQueues > 0 ? nil : "\(name) has 0 write queues" }
            if wiped.contains(name) { return "the write permission of \(name) is wiped" }
            return node.keyValues.drains[name] != nil ? "\(name) is drained" : "\(name) registered it as read-only"
        }
        json.member("state", obstacles.count < queues.count ? "writable" : "notWritable")
        json.member("obstacles", obstacles)
    }
}
