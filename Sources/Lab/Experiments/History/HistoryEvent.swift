/// Something that was seen or done during one arm. The history of an arm is the list of these in the order of time, and
/// everything in the report is made from it.
package struct HistoryEvent: Hashable, Sendable {
    /// Seconds of scenario time since everybody was up and agreed; what happened before is negative.
    package var time: Double
    /// What.
    package var kind: Kind

    /// At some time.
    package init(time: Double, _ kind: Kind) { (self.time, self.kind) = (time, kind) }

    /// What happened.
    package enum Kind: Hashable, Sendable {
        /// A fault began (or happened, when it is one that happens once): an index into `Scenario.faults`.
        case faultBegan(Int)
        /// A fault ended.
        case faultEnded(Int)
        /// The run's end.
        case ended

        /// A party's process changed.
        case process(Party, ProcessState)
        /// A node's entry of a broker changed; nodes that do not answer keep their last.
        case sight(node: Int, broker: Int, Sight)
        /// How many topics a node has routes for.
        case topics(node: Int, count: Int)
        /// What a node answers for a `TableItem`, by its name; nil if the node does not have it.
        case holds(node: Int, item: String, value: String?)
        /// How many differences a node reports, of all kinds.
        case divergences(node: Int, count: Int)
        /// A node's first report of a difference: the kind (`lateHere`, …) and its text.
        case divergence(node: Int, kind: String, text: String)
        /// A node logged a warning of a difference.
        case alarm(node: Int, text: String)
        /// Gossip bytes that a node has sent since the beginning.
        case gossipBytes(node: Int, total: Int)

        /// A client's route request was answered, or not.
        case route(client: Int, RouteOutcome)
        /// A client has its routes from this node, from now on.
        case asks(client: Int, node: Int)
        /// A client's message.
        case send(client: Int, SendOutcome)
        /// How many messages a consumer has read since the beginning, duplicates not counted.
        case received(client: Int, total: Int)
        /// The queues that a member of a consumer group reads from now on, or among which a keyed producer chooses.
        case owns(client: Int, [Queue])
        /// A member has consumed the message with this number of a producer.
        case consumed(client: Int, producer: Int, message: Int)

        /// Something worth a line: an operator's command was refused, a driver could not do a thing.
        case note(String)
    }

    /// A queue of a client's topic.
    package struct Queue: Hashable, Sendable, Codable {
        /// The broker group.
        package var group: String
        package var id: Int
    }

    /// What a process is doing.
    package enum ProcessState: String, Hashable, Sendable, Codable {
        /// It runs.
        case up
        /// It does not.
        case down
        /// It is stopped, and would go on.
        case paused
    }

    /// How a node sees a broker.
    package enum Sight: String, Hashable, Sendable, Codable {
        /// Not at all.
        case absent
        /// It heard the broker itself.
        case registered
        /// It would have dropped it, but a peer heard it.
        case protected
        /// It knows it from a peer only.
        case learned
        /// It has excluded this broker, but routes list it read-only: its slave cannot replace it, or the node has no majority.
        case excluded

        /// Whether the node counts the broker as alive.
        var isServed: Bool { self != .absent && self != .excluded }
    }

    /// What came of asking for a route.
    package enum RouteOutcome: Hashable, Sendable {
        /// A route with these brokers, indices of `Scenario.replicas`, sorted.
        case brokers([Int])
        /// TOPIC_NOT_EXIST.
        case noRoute
        /// "name server not ready".
        case notReady
        /// Nobody answered in time.
        case unanswered
    }

    /// What came of one message.
    package struct SendOutcome: Hashable, Sendable {
        /// The replica that took it; nil = given up.
        package var broker: Int?
        /// Tries, from 1; 0 when none was possible.
        package var attempts: Int
        /// From its intended time to its end, in real milliseconds.
        package var latencyMillis: Double
        /// Why it was given up; nil when it was not.
        package var failure: String?
        /// Its number at its producer, and the queue that took it; only if the scenario has consumer groups or keys.
        var message: Int?
        var queue: Queue?

        /// One message.
        package init(broker: Int?, attempts: Int, latencyMillis: Double, failure: String? = nil) {
            (self.broker, self.attempts, self.latencyMillis, self.failure) = (broker, attempts, latencyMillis, failure)
        }
    }
}
