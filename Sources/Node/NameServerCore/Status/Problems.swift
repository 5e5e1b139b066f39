// The problems in the tables by name, for the history and the metrics. No request uses them, except GET_NODE_STATUS.

import Basics
import FailureDetector
import Remoting

extension NameServer {
    /// The broker groups that have no master, sorted.
    public var masterlessGroups: [(name: String, why: MasterAbsence)] {
        masterless().map { (name: tables.groupNames.text(of: $0.group), why: $0.why) }.sorted { $0.name < $1.name }
    }

    /// The brokers that disappeared without unregistering in the last hour, in the order in which they did.
    public func lostBrokers(at wallTime: WallTime) -> [ReplicaIdentity] {
        events.lost.missed(at: wallTime).map(\.replica)
    }

    /// The first-hand brokers whose last heartbeat is older than 5/8 of their timeout, as `hearsay status` defines silence.
    public func silentBrokers(now: Instant) -> [(broker: ReplicaIdentity, silence: Duration)] {
        var silent: [(broker: ReplicaIdentity, silence: Duration)] = []
        for index in tables.live.indices where tables.live[index].isInUse {
            let silence = now - tables.live[index].lastHeard
            guard silence.wholeNanoseconds > tables.live[index].timeout / 8 * 5 else { continue }
            // The old address of a broker that has moved is silent too, but clients are not sent there.
            let (group, address) = (tables.live[index].group, tables.live[index].address)
            guard tables.groups[group.index].slots.contains(where: { $0.address == address }) else { continue }
            silent.append((tables.identity(of: LiveID(number: UInt32(index))), silence))
        }
        return silent
    }

    /// The first-hand brokers that are excluded from routes.
    public var excludedBrokers: [ReplicaIdentity] {
        if excludesNobody { return [] }
        return tables.live.indices.filter { tables.live[$0].isInUse }.map { LiveID(number: UInt32($0)) }
            .filter { detector.isExcluded(.firstHand($0)) }.map { tables.identity(of: $0) }
    }

    /// The names and ids that several brokers use, sorted.
    public var contestedBrokers: [(name: String, id: Int64)] {
        contested.proven.map { ($0.name, $0.id) }
    }

    /// The broker groups that are marked as drained, sorted.
    public var drainedBrokers: [String] { drains.keys.sorted() }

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
            guard let topic = name.withBytes({ routedTopic(named: $0) }) else { continue }
            let routed = Set(shownQueues(of: topic, zone: nil).map { text(of: $0.group) })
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
    public func hasRoute(_ topic: String) -> Bool { topic.withBytes { routedTopic(named: $0) != nil } }

    /// Whether clients are sent to a broker with this name and id.
    public func serves(_ name: String, id: Int64) -> Bool {
        guard let group = name.withBytes({ shownGroup(named: $0) }) else { return false }
        return shownSlots(of: group).contains { $0.brokerID == id }
    }

    /// Whether a broker with this name and id is registered first-hand.
    public func isRegistered(_ name: String, id: Int64) -> Bool {
        guard let group = name.withBytes({ tables.group(named: $0) }) else { return false }
        return tables.groups[group.index].slot(id) != nil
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
