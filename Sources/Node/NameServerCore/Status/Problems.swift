// The problems in the tables by name, for the history and the metrics. No request uses them, except GET_NODE_STATUS.

import Basics
import FailureDetector
import Remoting

extension NameServer {
    /// The broker groups that have no master, sorted.
    public var masterlessGroups: [(name: String, why: MasterAbsence)] {
        registry.masterless().map { (name: registry.tables.groupNames.text(of: $0.group), why: $0.why) }.sorted {
            $0.name < $1.name
        }
    }

    /// The brokers that disappeared without unregistering in the last hour, in the order in which they did.
    public func lostBrokers(at wallTime: WallTime) -> [ReplicaIdentity] {
        registry.events.lost.missed(at: wallTime).map(\.replica)
    }

    /// The names and ids that several brokers use, sorted.
    public var contestedBrokers: [(name: String, id: Int64)] {
        registry.contested.proven.map { ($0.name, $0.id) }
    }

    /// The broker groups that are marked as drained, sorted.
    public var drainedBrokers: [String] { keyValues.drains.keys.sorted() }

    /// The ordered topics whose `orderTopicConf` lists broker groups that their routes lack, sorted. RocketMQ's proxy fails for
    /// the whole topic then, and other producers fail for the queues of those groups.
    public var brokenOrders: [(topic: String, missing: [String])] {
        // After a restart the brokers register one by one.
        guard properties.orderMessageEnable, !awaitsBrokers, let orders = keyValues[KeyValueStore.orderTopicNamespace]
        else {
            return []
        }
        var broken: [(topic: String, missing: [String])] = []
        for (name, order) in orders {
            guard let topic = name.withBytes({ registry.routedTopic(named: $0) }) else { continue }
            let routed = Set(
                responder.route(of: topic, for: Audience(), registry, keyValues).shown.map(\.group.served.name))
            let listed = Set(order.split(separator: ";").map { String($0.prefix { $0 != ":" }) })
            if !listed.isSubset(of: routed) { broken.append((name, listed.subtracting(routed).sorted())) }
        }
        return broken.sorted { $0.topic < $1.topic }
    }

    /// The topics that clients keep requesting although they have no route. The oldest come first, so that the front of
    /// the list does not change with every request.
    public func missingTopicNames(now: Instant) -> [String] {
        missingTopics(now: now).sorted { ($0.misses.first, $0.name) < ($1.misses.first, $1.name) }.map(\.name)
    }

    /// Whether the topic has a route.
    public func hasRoute(_ topic: String) -> Bool { topic.withBytes { registry.routedTopic(named: $0) != nil } }

    /// Whether clients are sent to a broker with this name and id.
    public func serves(_ name: String, id: Int64) -> Bool {
        registry.includedReplicas(of: name).contains { $0.id == id }
    }

    /// Adds the member `brokenOrders`, if there are any.
    func encodeBrokenOrders(to json: inout JSONWriter) {
        let broken = brokenOrders
        if broken.isEmpty { return }
        json.member("brokenOrders", broken) { json, order in
            json.object { json in
                json.member("topic", order.topic)
                json.member("missing", order.missing)
            }
        }
    }
}
