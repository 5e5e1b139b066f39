import Basics

// What each figure is called, in which unit it is, and how it is defined, for people: the command line, the report and
// docs/lab/experiments.md all say it with these words.

extension Figure {
    /// What a value counts.
    package enum Unit: String, Sendable {
        /// Seconds of scenario time.
        case seconds
        /// Brokers (as seen by one node) times seconds of scenario time.
        case brokerSeconds
        /// Differences times seconds of scenario time.
        case differenceSeconds
        /// Queues times seconds of scenario time.
        case queueSeconds
        /// Milliseconds on the producer's clock.
        case milliseconds
        /// A number of things.
        case count
        /// Hundredths.
        case percent
        /// Bytes.
        case bytes

        /// Behind a number: `s`, ` broker·s`; empty for a number of things.
        package var suffix: String {
            switch self {
            case .seconds: " s"
            case .brokerSeconds: " broker·s"
            case .differenceSeconds: " difference·s"
            case .queueSeconds: " queue·s"
            case .milliseconds: " ms"
            case .count: ""
            case .percent: " %"
            case .bytes: " B"
            }
        }
    }

    /// In a few words.
    package var title: String { meaning.title }
    /// What a value counts.
    package var unit: Unit { meaning.unit }
    /// How it is measured, in a sentence or two.
    package var definition: String { meaning.definition }
    /// The subject of a sentence that gives its values: `The number of failed sends`.
    var subject: String { meaning.subject }
    /// Whether reports show it even without a value. Otherwise a missing value means that the figure does not apply.
    var awaitsEvent: Bool { self == .timeToNotice || self == .timeToConverge }

    /// Whether only nodes that gossip have it: others report no differences because they do not look for any.
    package var needsGossip: Bool { self == .divergence || self == .alarms }

    /// A value as people read it: `12.5 s`, `3`, `1.2 MB`; without one `never`, `unknown` or `–`.
    package func text(_ value: Double?) -> String {
        guard let value else { return self == .timeToNotice ? "never" : awaitsEvent ? "unknown" : "–" }
        switch unit {
        case .count: return Figure.decimal(value, places: value == value.rounded() ? 0 : 1)
        case .bytes:
            let steps: [(size: Double, suffix: String)] = [(1e9, " GB"), (1e6, " MB"), (1e3, " kB")]
            guard let step = steps.first(where: { value >= $0.size }) else { return "\(Int(value)) B" }
            return Figure.decimal(value / step.size, places: 1) + step.suffix
        case .percent: return Figure.decimal(value, places: value == 0 ? 0 : 2) + unit.suffix
        case .seconds, .brokerSeconds, .differenceSeconds, .queueSeconds, .milliseconds:
            // Reports compare these texts, so 0 and 0.001 must not become "0 s" and "0.0 s".
            let tenths = (value * 10).rounded() / 10
            return Figure.decimal(value, places: tenths == tenths.rounded() ? 0 : 1) + unit.suffix
        }
    }

    /// Removes the unit from a text with values, for a table whose `heading` has it. Bytes keep theirs, which varies.
    func withoutUnit(_ text: String) -> String {
        unit == .count || unit == .bytes ? text : text.split(separator: unit.suffix).joined()
    }

    /// `False evictions, broker·s`.
    package var heading: String { unit == .count ? title : "\(title),\(unit.suffix)" }

    /// `12.5`; at most two places.
    private static func decimal(_ value: Double, places: Int) -> String {
        guard value.isFinite, abs(value) < 1e15 else { return "\(value)" }
        let scale = [1.0, 10, 100][places]
        let scaled = Int64((abs(value) * scale).rounded())
        let sign = value < 0 && scaled > 0 ? "-" : ""
        guard places > 0 else { return "\(sign)\(scaled)" }
        let fraction = String(scaled % Int64(scale))
        let zeros = String(repeating: "0", count: places - fraction.count)
        return "\(sign)\(scaled / Int64(scale)).\(zeros)\(fraction)"
    }

    private struct Meaning: Sendable {
        var title: String
        var unit: Unit
        var subject: String
        var definition: String

        init(_ title: String, _ unit: Unit, _ subject: String, _ definition: String) {
            (self.title, self.unit, self.subject, self.definition) = (title, unit, subject, definition)
        }
    }

    private var meaning: Meaning {
        switch self {
        case .timeToNotice:
            Meaning(
                "Time to notice", .seconds, "The time until a node reported a divergence",
                "Time from the first fault until a node first reports a divergence. Without gossip no node "
                    + "ever reports one.")
        case .falseEvictions:
            Meaning(
                "False evictions", .brokerSeconds,
                "The time for which nodes lacked a broker that some node could reach",
                "The part of brokerMissing during which at least one running node could receive heartbeats "
                    + "from the broker.")
        case .zombies:
            Meaning(
                "Zombies", .brokerSeconds, "The time for which nodes listed a dead broker beyond its timeout",
                "Time for which a running node listed a dead broker beyond its timeout plus 1.25 scans and "
                    + "one second, summed over nodes and brokers.")
        case .routeGap:
            Meaning(
                "Longest route gap", .seconds, "The longest time for which a node lacked a live broker",
                "The longest time for which a running node lacked a live broker that it had listed before.")
        case .wrongAnswers:
            Meaning(
                "Wrong answers", .count, "The number of wrong route answers",
                "Route answers that deny a topic or name only dead brokers, although a live broker has the "
                    + "topic.")
        case .unanswered:
            Meaning(
                "Unanswered", .count, "The number of unanswered route requests",
                "Route requests that no node answered in time.")
        case .sendsFailed:
            Meaning(
                "Sends failed", .count, "The number of failed sends",
                "Messages that failed in every attempt.")
        case .sendFailureRate:
            Meaning(
                "Failure rate", .percent, "The share of failed sends",
                "Failed sends as a share of all sends.")
        case .sendsRetried:
            Meaning(
                "Sends retried", .count, "The number of retried sends",
                "Messages that succeeded only in a second or later attempt.")
        case .sendLatencyMedian:
            Meaning(
                "Send latency, median", .milliseconds, "The median send latency",
                "Median latency of successful sends, from their scheduled time and including retries.")
        case .sendLatencyP99:
            Meaning(
                "Send latency, p99", .milliseconds, "The p99 send latency",
                "The 99th percentile of the same latency.")
        case .longestSendOutage:
            Meaning(
                "Longest send outage", .seconds, "The longest time without a successful send",
                "The longest time between two successful sends of one producer, if it is more than twice the "
                    + "producer's send interval.")
        case .unread:
            Meaning(
                "Unread", .count, "The number of unread messages",
                "Messages that brokers accepted and a consumer had not read at the end; the worst consumer "
                    + "counts.")
        case .timeToConverge:
            Meaning(
                "Time to converge", .seconds, "The time until all nodes agreed again",
                "Time from the end of the last fault (its start, if it never ends) until all running nodes "
                    + "serve every live broker that one of them reaches or serves, give the same answers for the "
                    + "topics, key-values, permissions and addresses that faults changed, and stay that way. A learned or "
                    + "protected broker counts as served.")
        case .gossipBytes:
            Meaning(
                "Gossip traffic", .bytes, "The gossip traffic",
                "Bytes that the nodes sent to each other.")
        case .divergence:
            Meaning(
                "Divergence", .differenceSeconds, "The summed duration of reported divergences",
                "Reported divergences multiplied by their duration, summed over nodes. Needs gossip.")
        case .alarms:
            Meaning(
                "Alarms", .count, "The number of divergence warnings",
                "Divergence warnings that nodes logged. Needs gossip.")
        case .deadServed:
            Meaning(
                "Dead broker served", .seconds, "The time for which nodes still offered a dead broker",
                "The longest time from the end or pause of a broker's process until every running node had removed "
                    + "or excluded it, or it ran again. Producers get no route to it from then on.")
        case .deadListed:
            Meaning(
                "Dead broker listed", .seconds, "The time for which nodes still listed a dead broker",
                "As deadServed, but until no route listed it. An excluded broker stays listed without the write "
                    + "bit if it is a master with a slave, or the node has no majority. Consumers keep trying it.")
        case .routeLacking:
            Meaning(
                "Route lacks a live broker", .seconds, "The time for which a client's route lacked a live broker",
                "Time for which a client's cached route lacked a live broker of its topic; the worst client "
                    + "counts.")
        case .routeStale:
            Meaning(
                "Route has a dead broker", .seconds, "The time for which a client's route named a dead broker",
                "Time for which a client's cached route named a broker that was not running; the worst client"
                    + " counts.")
        case .sendTimeLost:
            Meaning(
                "Time lost on sends", .seconds, "The time lost on retried and failed sends",
                "Total duration of all retried and failed sends.")
        case .queuesUnowned:
            Meaning(
                "Queues without an owner", .queueSeconds, "The time for which queues had no owner",
                "Time for which no member of a consumer group had taken a queue of a running broker group, summed over queues; the worst group counts. A member that is cut off keeps its queues."
            )
        case .queuesShared:
            Meaning(
                "Queues with two owners", .queueSeconds, "The time for which queues had two owners",
                "Time for which several members of a consumer group read the same queue, summed over queues; the worst group counts."
            )
        case .consumedTwice:
            Meaning(
                "Consumed twice", .count, "The number of messages consumed twice",
                "Messages that a consumer group consumed more than once; the worst group counts.")
        case .longestWait:
            Meaning(
                "Longest wait", .seconds, "The longest wait of a message",
                "The longest time from a successful send until a consumer group first consumed the message, or until the end if it still waits then."
            )
        case .lateMessages:
            Meaning(
                "Waited over 10 s", .count, "The number of messages that waited over 10 s",
                "Messages whose wait, as in longestWait, was over 10 s; the worst group counts.")
        case .keysMoved:
            Meaning(
                "Keys moved", .count, "The number of keys that changed their queue",
                "Of the 100 keys of keyed producers, those that their routes led to more than one queue, so that their messages may be consumed out of order."
            )
        case .brokerMissing:
            Meaning(
                "Reachable broker missing", .brokerSeconds, "The time for which nodes lacked a reachable broker",
                "Time for which a running node lacked a live broker, summed over nodes and brokers. Time in "
                    + "which the broker is cut off from all nodes and from all clients does not count. A broker is "
                    + "live from a quarter of a scan after its start.")
        }
    }
}
