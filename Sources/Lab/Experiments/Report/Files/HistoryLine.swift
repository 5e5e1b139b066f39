import Basics
import Remoting

/// One event as one line of JSON: `{"time": 61.25, "event": "sight", "node": "ns-2", "broker": "broker-a:0", "sight": "absent"}`.
///
/// Of a member with two question marks nil within stands as `null`, and nil is left out.
struct HistoryLine: Codable {
    var time: Double
    var event = ""
    var fault: String?
    var party: String?
    var state: String?
    var node: String?
    var client: String?
    var broker: String??
    var sight: String?
    var answer: String?
    var brokers: [String]?
    var attempts: Int?
    var latencyMillis: Double?
    var failure: String??
    var item: String?
    var value: String??
    var kind: String?
    var text: String?
    var count: Int?
    var total: Int?
    var producer: String?
    var message: Int?
    var queue: HistoryEvent.Queue?
    var queues: [HistoryEvent.Queue]?

    init(_ event: HistoryEvent, _ names: PartyNames) {
        time = event.time
        switch event.kind {
        case .faultBegan(let fault): (self.event, self.fault) = ("faultBegan", names.faultNames[fault])
        case .faultEnded(let fault): (self.event, self.fault) = ("faultEnded", names.faultNames[fault])
        case .ended: self.event = "ended"
        case .process(let party, let state):
            (self.event, self.party, self.state) = ("process", names.name(party), state.rawValue)
        case .sight(let node, let broker, let sight):
            (self.event, self.node) = ("sight", names.node(node))
            (self.broker, self.sight) = (names.broker(broker), sight.rawValue)
        case .topics(let node, let count): (self.event, self.node, self.count) = ("topics", names.node(node), count)
        case .holds(let node, let item, let value):
            (self.event, self.node, self.item, self.value) = ("holds", names.node(node), item, .some(value))
        case .divergences(let node, let count):
            (self.event, self.node, self.count) = ("divergences", names.node(node), count)
        case .divergence(let node, let kind, let text):
            (self.event, self.node, self.kind, self.text) = ("divergence", names.node(node), kind, text)
        case .alarm(let node, let text): (self.event, self.node, self.text) = ("alarm", names.node(node), text)
        case .gossipBytes(let node, let total):
            (self.event, self.node, self.total) = ("gossipBytes", names.node(node), total)
        case .route(let client, let outcome):
            (self.event, self.client) = ("route", names.client(client))
            switch outcome {
            case .brokers(let brokers): (answer, self.brokers) = ("route", brokers.map(names.broker))
            case .noRoute: answer = "noRoute"
            case .notReady: answer = "notReady"
            case .unanswered: answer = "unanswered"
            }
        case .asks(let client, let node):
            (self.event, self.client, self.node) = ("asks", names.client(client), names.node(node))
        case .send(let client, let outcome):
            (self.event, self.client) = ("send", names.client(client))
            (broker, failure) = (.some(outcome.broker.map(names.broker)), .some(outcome.failure))
            (attempts, latencyMillis) = (outcome.attempts, outcome.latencyMillis)
            (message, queue) = (outcome.message, outcome.queue)
        case .owns(let client, let queues):
            (self.event, self.client, self.queues) = ("owns", names.client(client), queues)
        case .consumed(let client, let producer, let message):
            (self.event, self.client) = ("consumed", names.client(client))
            (self.producer, self.message) = (names.client(producer), message)
        case .received(let client, let total):
            (self.event, self.client, self.total) = ("received", names.client(client), total)
        case .note(let text): (self.event, self.text) = ("note", text)
        }
    }

    /// Appends the line, without its end.
    func append(to output: inout ByteWriter) {
        output.appendJSON(.legacy, isSpaced: true) { $0.add(encoding: self) }
    }

    /// The event that the line tells. A fault has no place: it is in this line.
    func told(_ names: PartyNames) throws(ExperimentError) -> HistoryEvent {
        HistoryEvent(time: time, try content(names))
    }

    private func content(_ names: PartyNames) throws(ExperimentError) -> HistoryEvent.Kind {
        func text(_ member: String?, _ name: String) throws(ExperimentError) -> String { try required(member, name) }
        func number(_ member: Int?, _ name: String) throws(ExperimentError) -> Int {
            let number = try required(member, name)
            guard number >= 0 else { throw ExperimentError("expected an integer from 0 to \(Int.max)") }
            return number
        }
        switch event {
        case "faultBegan": return .faultBegan(try names.fault(text(fault, "fault")))
        case "faultEnded": return .faultEnded(try names.fault(text(fault, "fault")))
        case "ended": return .ended
        case "process":
            return .process(
                try names.party(text(party, "party")), try text(state, "state").word("process state"))
        case "sight":
            return .sight(
                node: try names.node(text(node, "node")),
                broker: try names.broker(text(broker.flatMap { $0 }, "broker")),
                try text(sight, "sight").word("broker state"))
        case "topics": return .topics(node: try names.node(text(node, "node")), count: try number(count, "count"))
        case "holds":
            return .holds(
                node: try names.node(text(node, "node")), item: try text(item, "item"),
                value: value.flatMap { $0 })
        case "divergences":
            return .divergences(node: try names.node(text(node, "node")), count: try number(count, "count"))
        case "divergence":
            return .divergence(
                node: try names.node(text(node, "node")), kind: try text(kind, "kind"),
                text: try text(self.text, "text"))
        case "alarm": return .alarm(node: try names.node(text(node, "node")), text: try text(self.text, "text"))
        case "gossipBytes":
            return .gossipBytes(node: try names.node(text(node, "node")), total: try number(total, "total"))
        case "route":
            let outcome: HistoryEvent.RouteOutcome
            switch try text(answer, "answer") {
            case "route":
                let brokers = try required(brokers, "brokers")
                outcome = .brokers(
                    try brokers.converted { (name: String) throws(ExperimentError) in try names.broker(name) })
            case "noRoute": outcome = .noRoute
            case "notReady": outcome = .notReady
            case "unanswered": outcome = .unanswered
            case let other: throw ExperimentError("\"\(other)\" is not a valid route answer")
            }
            return .route(client: try names.client(text(client, "client")), outcome)
        case "asks":
            return .asks(client: try names.client(text(client, "client")), node: try names.node(text(node, "node")))
        case "send":
            let taker: Int? = if let name = broker.flatMap({ $0 }) { try names.broker(name) } else { nil }
            var outcome = HistoryEvent.SendOutcome(
                broker: taker, attempts: try number(attempts, "attempts"),
                latencyMillis: try required(latencyMillis, "latencyMillis"), failure: failure.flatMap { $0 })
            (outcome.message, outcome.queue) = (message, queue)
            return .send(client: try names.client(text(client, "client")), outcome)
        case "owns": return .owns(client: try names.client(text(client, "client")), try required(queues, "queues"))
        case "consumed":
            return .consumed(
                client: try names.client(text(client, "client")),
                producer: try names.client(text(producer, "producer")), message: try number(message, "message"))
        case "received":
            return .received(client: try names.client(text(client, "client")), total: try number(total, "total"))
        case "note": return .note(try text(self.text, "text"))
        default: throw ExperimentError("unknown event \"\(event)\"")
        }
    }
}
