// What the HTTP port, the metrics and the history read from a node.

import Basics
import FailureDetector
import Remoting

extension NameServer {
    /// Adds the members `brokers` and, if there are any, `learned` and `contested`, by cluster, broker name and id.
    ///
    /// - Parameter name: only replicas of this group; nil for all.
    public func encodeBrokers(named name: String? = nil, now: Instant, to json: inout JSONWriter) {
        registry.encodeBrokers(named: name, now: now, to: &json)
    }

    /// Adds the elements of `brokers` from a place in the table on.
    ///
    /// - Returns: the place to go on from; nil at the end.
    public func encodeBrokers(from place: Int, limit: Int, now: Instant, to json: inout JSONWriter) -> Int? {
        registry.encodeBrokers(from: place, limit: limit, now: now, to: &json)
    }

    /// Adds the members `learned` and `contested`, each if there is any such replica.
    public func encodeLearned(named name: String? = nil, now: Instant, to json: inout JSONWriter) {
        registry.encodeLearned(named: name, now: now, to: &json)
    }

    /// Calls `body` with the age of each first-hand replica from a place in the table on, in no particular order.
    ///
    /// - Returns: the place to go on from; nil at the end.
    public func forEachBroker(
        from place: Int, limit: Int, now: Instant, _ body: (ReplicaIdentity, Duration) -> Void
    ) -> Int? { registry.forEachBroker(from: place, limit: limit, now: now, body) }

    /// The first-hand brokers whose last heartbeat is older than 5/8 of their timeout, as `hearsay status` defines silence.
    public func silentBrokers(now: Instant) -> [(broker: ReplicaIdentity, silence: Duration)] {
        registry.silentBrokers(now: now)
    }

    /// The first-hand brokers that are excluded from routes.
    public var excludedBrokers: [ReplicaIdentity] { registry.excludedBrokers }

    /// Whether a broker with this name and id is registered first-hand.
    public func isRegistered(_ name: String, id: Int64) -> Bool { registry.isRegistered(name, id: id) }

    /// The names of all brokers that have topics here, first-hand or learned, in no particular order.
    public var brokersWithTopics: [String] { registry.brokersWithTopics }

    /// The brokers whose write permission is wiped (205): most of their topics, since later ones may be writable.
    public var wipedBrokers: [String] { registry.wipedBrokers }
}
