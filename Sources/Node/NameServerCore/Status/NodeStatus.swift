import Basics
import FailureDetector
import Remoting

// GET_NODE_STATUS (29001), a request of ours: one node's account of itself as JSON. Apache's NameServer answers code 3 to
// it, which tells the two apart. Ext field `sinceEvent`: only events with a larger number are wanted.

extension NameServer {
    mutating func nodeStatus(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter) {
        let since = UInt64(max(header.integer("sinceEvent") ?? 0, 0))
        // `totals.topics` counts first-hand topics only.
        let servedTopics = registry.servedTopicCount()
        let mark = output.beginAnswer(arrival)
        output.appendObject { json in
            encodeSummary(now: arrival.now, wallTime: arrival.wallTime, to: &json)
            json.member("servedTopics", servedTopics)
            encodeBrokers(now: arrival.now, to: &json)
            encodeTroubles(at: arrival.wallTime, to: &json)
            encodeDrains(at: arrival.wallTime, to: &json)
            encodeViews(to: &json)
            encodeBrokenOrders(to: &json)
            encodeMissingTopics(now: arrival.now, to: &json)
            encodeEvents(since: since, to: &json)
        }
        ResponseFrame.end(&output, mark)
    }

    /// Adds one event as an object.
    public func encodeEvent(_ event: TableEvent, to json: inout JSONWriter) {
        json.object { json in
            json.member("sequence", event.sequence)
            json.member("wallMillis", event.wallTime.milliseconds)
            json.member("kind", event.kind.rawValue)
            if let broker = event.broker {
                json.member("broker", broker.name)
                json.member("id", broker.id)
                json.member("cluster", broker.cluster)
                json.member("address", broker.address)
            }
            json.member("text", event.text)
        }
    }
}
