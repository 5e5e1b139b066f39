import Basics
import FailureDetector
import Remoting

// GET_NODE_STATUS (29001), a request of ours: one node's account of itself as JSON. Apache's NameServer answers code 3 to
// it, which tells the two apart. Ext field `sinceEvent`: only events with a larger number are wanted.

extension NameServer {
    /// First-hand and learned topics together. An open console asks every second, so above 20,000 learned topics it is a lower bound.
    private mutating func servedTopicCount() -> Int {
        guard hearsay.topicCount <= 20_000 else { return max(tables.topicCount, hearsay.topicCount) }
        var count = tables.topicCount
        for id in hearsay.sortedTopics() {
            let topic = shownTopic(id)
            if topic.firstHand.map({ tables.isTopic($0) }) != true, isShown(topic) { count += 1 }
        }
        return count
    }

    mutating func nodeStatus(_ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter) {
        let since = UInt64(max(header.integer("sinceEvent") ?? 0, 0))
        // `totals.topics` counts first-hand topics only.
        let servedTopics: Int? = hearsay.isEmpty ? nil : servedTopicCount()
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

    func encodeStatus(of index: Int, now: Instant, to json: inout JSONWriter) {
        let entry = tables.live[index]
        let broker = tables.identity(of: LiveID(number: UInt32(index)))
        json.object { json in
            json.member("cluster", broker.cluster)
            json.member("name", broker.name)
            json.member("id", broker.id)
            json.member("address", broker.address)
            json.member("haAddress", entry.haAddress)
            json.member("ageMillis", now.milliseconds(since: entry.lastHeard))
            json.member("registrationAgeMillis", now.milliseconds(since: entry.registeredAt))
            json.member("timeoutMillis", planted(.usualTimeoutShown) ? 120_000 : entry.timeout / 1_000_000)
            json.member("topics", entry.topics.count)
            json.name("dataVersion")
            entry.dataVersion.write(to: &json)
            json.member("connected", entry.connection != 0)
            guard let report = detector.report(.firstHand(LiveID(number: UInt32(index)))) else { return }
            if report.excludedAt != nil { json.member("aside", report.silence.map { "\($0)" }) }
            if report.state == .inDoubt { json.member("closing", true) }
            if report.leasedSince != nil { json.member("held", max(0, report.expiry.milliseconds(since: now))) }
            guard detector.policy.isWatching else { return }
            json.member("state", report.state.rawValue)
            json.member("probe", report.probe.rawValue)
        }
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
