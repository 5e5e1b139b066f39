import Basics
import FailureDetector
import Remoting

// GET_NODE_STATUS (29001) is Hearsay's own request for a node's status as JSON. Apache's NameServer answers it with code 3, which
// identifies it. The ext field `sinceEvent` selects the events with a larger number.

/// The answer to GET_NODE_STATUS.
enum StatusReport {
    static func answer(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ node: inout NameServer, _ output: inout ByteWriter
    ) {
        let since = UInt64(max(header.integer("sinceEvent") ?? 0, 0))
        // `totals.topics` counts first-hand topics only.
        let servedTopics = node.registry.servedTopicCount()
        let mark = output.beginAnswer(arrival)
        output.appendObject { json in
            node.encodeSummary(now: arrival.now, wallTime: arrival.wallTime, to: &json)
            json.member("servedTopics", servedTopics)
            node.encodeBrokers(now: arrival.now, to: &json)
            encodeTroubles(at: arrival.wallTime, node, to: &json)
            encodeDrains(at: arrival.wallTime, node, to: &json)
            encodeViews(node, to: &json)
            encodeBrokenOrders(node, to: &json)
            CallerReport.encodeMissingTopics(now: arrival.now, node, to: &json)
            node.encodeEvents(since: since, to: &json)
        }
        ResponseFrame.end(&output, mark)
    }

    /// Adds the members `masterless`, `lost` and `warnings`, each if there is any.
    private static func encodeTroubles(at wallTime: WallTime, _ node: borrowing NameServer, to json: inout JSONWriter) {
        if !node.warnings.isEmpty {
            json.member("warnings", node.warnings) { json, warning in
                json.object { json in
                    json.member("reason", warning.reason)
                    json.member("text", warning.text)
                    warning.statement?.encode(to: &json)
                }
            }
        }
        let groups = node.registry.masterless()
        if !groups.isEmpty {
            json.member("masterless", groups) { json, entry in
                json.object { json in
                    json.member("cluster", entry.group.cluster)
                    json.member("name", entry.group.name)
                    json.member("why", entry.why.rawValue)
                }
            }
        }
        let lost = node.registry.events.lost.missed(at: wallTime)
        if lost.isEmpty { return }
        json.member("lost", lost) { json, entry in
            json.object { json in
                json.member("cluster", entry.replica.cluster)
                json.member("name", entry.replica.name)
                json.member("id", entry.replica.id)
                json.member("address", entry.replica.address)
                json.member("sinceMillis", max(0, wallTime.milliseconds - entry.at.milliseconds))
                if entry.isReplaced { json.member("isReplaced", true) }
                json.member("silenceMillis", node.registry.finalSilences[entry.replica]?.wholeMilliseconds)
            }
        }
    }

    /// Adds the members `drained`, `autoDrained` and `wiped`, each if there is any.
    private static func encodeDrains(at wallTime: WallTime, _ node: borrowing NameServer, to json: inout JSONWriter) {
        if !node.keyValues.drains.isEmpty {
            json.member("drained", node.keyValues.drains.sorted { $0.key < $1.key }.prefix(node.limits.brokers)) {
                json, drain in
                json.object { json in
                    json.member("name", drain.key)
                    json.member("isForced", drain.value.isForced)
                    let since = drain.value.since.milliseconds
                    if since > 0 { json.member("sinceMillis", max(0, wallTime.milliseconds - since)) }
                }
            }
        }
        let (silent, wiped) = (node.autoDrainedBrokers, node.wipedBrokers)
        if !silent.isEmpty { json.member("autoDrained", silent) }
        if !wiped.isEmpty { json.member("wiped", wiped) }
    }

    /// Adds the member `views`, if there are any.
    private static func encodeViews(_ node: borrowing NameServer, to json: inout JSONWriter) {
        if node.views.isEmpty { return }
        let changed = node.viewsWithChangedIDs
        json.member("views", node.viewFaults) { json, faults in
            json.object { json in
                json.member("name", faults.view.name)
                json.member("port", faults.view.port)
                json.member("rules", faults.view.rules)
                json.member("unmapped", faults.unmapped)
                json.member("clashes", faults.clashes)
                if let entry = changed.first(where: { $0.view == faults.view.name }) {
                    json.member("changedIDs", entry.groups)
                }
            }
        }
    }

    /// Adds the member `brokenOrders`, if there are any.
    private static func encodeBrokenOrders(_ node: borrowing NameServer, to json: inout JSONWriter) {
        let broken = node.brokenOrders
        if broken.isEmpty { return }
        json.member("brokenOrders", broken) { json, order in
            json.object { json in
                json.member("topic", order.topic)
                json.member("missing", order.missing)
            }
        }
    }
}
