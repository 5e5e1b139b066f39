// EXPLAIN_TOPIC (29008), a request of ours: why a topic has no route or no writable queue, as JSON. Ext field `topic`.

import Basics
import Remoting

extension NameServer {
    mutating func explainTopic(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter) {
        guard let name = header.field("topic") else { return fail("topic is missing", arrival, &output) }
        let mark = output.beginAnswer(arrival)
        output.appendObject { json in
            json.member("uptimeMillis", arrival.now.milliseconds(since: startedAt))
            if let topic = registry.routedTopic(named: name) { return encodeObstacles(of: topic, to: &json) }
            guard let removal = registry.removals[String(decoding: name, as: UTF8.self)] else {
                let isNotReady = readiness.isFilling || refusesUnknownTopics
                return json.member(
                    "state", isNotReady ? "notReady" : registry.removals.isIncomplete ? "unknown" : "neverRegistered")
            }
            json.member("state", removal.cause.rawValue)
            json.member("broker", removal.broker)
            json.member("wallMillis", removal.at?.milliseconds)
        }
        ResponseFrame.end(&output, mark)
    }

    private func encodeObstacles(of topic: ShownTopic, to json: inout JSONWriter) {
        let queues = responder.route(of: topic, for: Audience(), registry, keyValues).shown
        let wiped = wipedBrokers
        let obstacles = queues.compactMap { queue -> String? in
            let name = queue.group.served.name
            if !queue.hasMaster { return "\(name) has no master" }
            if queue.takesSends { return queue.queues.writeQueues > 0 ? nil : "\(name) has 0 write queues" }
            if wiped.contains(name) { return "the write permission of \(name) is wiped" }
            return keyValues.drains[name] != nil ? "\(name) is drained" : "\(name) registered it as read-only"
        }
        json.member("state", obstacles.count < queues.count ? "writable" : "notWritable")
        json.member("obstacles", obstacles)
    }
}
