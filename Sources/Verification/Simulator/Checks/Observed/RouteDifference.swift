import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Remoting
import Serving

/// What a client does with a queue.
enum QueueUse: String, CaseIterable {
    case send, read
}

/// One broker in one route, of which a node and its shadow offer different numbers of queues.
struct RouteDifference {
    var topic: String
    var place: ClientPlace
    var broker: SimulatedBroker
    var use: QueueUse
    /// The queues that the node's client uses, and those that Apache's does.
    var own: Int32, apache: Int32
    /// Whether the node answered "name server not ready".
    var isRefused: Bool
    /// The groups that the node's route lets a producer send to.
    var writable: [String]
    /// Whether it is a running client's difference, because the route of another topic has overwritten the group's addresses.
    var isOverwritten = false

    var isWritable: Bool { !writable.isEmpty }

    /// Whether the node's client lacks working queues that Apache's has, or uses failing ones that Apache's does not.
    func harms(working: Int32) -> Bool { own < min(apache, working) || own > max(apache, working) }

    /// The same with the two clients exchanged.
    func helps(working: Int32) -> Bool { apache < min(own, working) || apache > max(own, working) }

    /// For a violation.
    func text(at node: SimulatedNode, working: Int32) -> String {
        "\(node.host.name)'s route of \(topic) \(place) has \(own) \(use == .send ? "writable" : "readable") queues of "
            + "\(broker.replica.name) on \(broker.host.name), Apache's rule has \(apache), and \(working) really work"
            + (isOverwritten ? ", after another route has overwritten a running client's addresses" : "")
    }
}

/// Finds all differences between the clients of one life of a node and those of its shadow.
///
/// Each place has two clients. A starting one has only the present answer for one topic. A running one polls all topics.
final class RouteComparison {
    /// The running clients, which outlive a restart of the node.
    private var clients: [ClientPlace: (own: PollingClient, apache: PollingClient)]
    private let own: RouteReader, apache: RouteReader
    private unowned let cluster: Cluster
    private let brokers: [String: SimulatedBroker]
    private var found: [RouteDifference] = []
    /// All that answers depend on, when `found` was made.
    private var inputs: [UInt64] = []

    init(
        _ server: NameServerNode, _ shadow: NameServerNode, on host: Host, _ cluster: Cluster,
        after former: RouteComparison?
    ) {
        (self.cluster, clients) = (cluster, former?.clients ?? [:])
        own = RouteReader(server, on: host, cluster.options, number: 1)
        apache = RouteReader(shadow, on: host, cluster.options, number: 1)
        brokers = Dictionary(uniqueKeysWithValues: cluster.allBrokers.map { ($0.replica.address, $0) })
    }

    /// The differences at this instant, for every client and every topic of `BrokerHistory`.
    func differences(at node: SimulatedNode, topics: [String]) -> [RouteDifference] {
        var current = [UInt64(node.reloads), own.server.inspectGossip { $0.state == .ready } == true ? 1 : 0]
        for server in [own.server, apache.server] {
            current += server.inspectTables { tables in
                let serving = tables.serving
                let gates = [
                    serving.phase == .copying, serving.isGated, tables.waitForService(now: node.host.now) != nil,
                ]
                return [tables.revision, UInt64(serving.missingGroups.count)] + gates.map { $0 ? 1 : 0 }
            }
        }
        guard current != inputs else { return found }
        inputs = current
        found = ClientPlace.all(cluster.options.traits).flatMap { compare(topics, from: $0) }
        return found
    }

    /// What the node and the shadow answer now to the lookup that has shown a difference.
    func answers(for difference: RouteDifference) -> [RouteAnswer] {
        [own, apache].map { $0.lookUp(difference.topic, from: difference.place) }
    }

    private func compare(_ topics: [String], from place: ClientPlace) -> [RouteDifference] {
        let drained = Set(apache.server.drainMarks.keys)
        let answers = topics.map { topic in
            let answer = own.lookUp(topic, from: place)
            return (topic: topic, own: answer, apache: apache.lookUp(topic, from: place, likely: answer))
        }
        let before = clients[place] ?? (PollingClient(), PollingClient())
        var client = before
        for answer in answers {
            client.own.take(answer.own, for: answer.topic)
            client.apache.take(answer.apache, for: answer.topic)
        }
        clients[place] = client
        return answers.flatMap { topic, answer, reference in
            func differences(_ route: TopicRouteData, _ expected: TopicRouteData) -> [RouteDifference] {
                compare(route, undrained(expected, topic, drained), topic, place, code: answer.code)
            }
            let isSame = answer.body.isSame(as: reference.body) && drained.isEmpty
            let starting = isSame ? [] : differences(answer.route, reference.route)
            let overwritten = client.own.overwrittenGroups(of: topic)
            if overwritten.isEmpty || answer.code == ResponseCode.topicNotExist { return starting }

            let route = client.own.route(of: topic)
            var running =
                reference.code == ResponseCode.success ? differences(route, client.apache.route(of: topic)) : []
            // The shadow starts at once and Apache's NameServer does not, so its clients keep what they have during such a wait.
            if answer.code == ResponseCode.systemError {
                let awaited = own.server.inspectTables { $0.serving.missingGroups }
                running = compare(route, before.own.route(of: topic), topic, place, code: answer.code).filter {
                    $0.own < $0.apache && awaited.contains($0.broker.replica.name)
                }
            }
            // The starting client has shown the differences that are in the topic's own route.
            running.removeAll { difference in
                !overwritten.contains(difference.broker.replica.name)
                    || !difference.isRefused
                        && queues(in: answer.route, place, difference.use)[difference.broker.index] == difference.own
            }
            for index in running.indices { running[index].isOverwritten = true }
            return starting + running
        }
    }

    private func compare(
        _ route: TopicRouteData, _ reference: TopicRouteData, _ topic: String, _ place: ClientPlace, code: Int32
    ) -> [RouteDifference] {
        QueueUse.allCases.flatMap { use in
            let (offered, expected) = (queues(in: route, place, use), queues(in: reference, place, use))
            return offered.indices.filter { offered[$0] != expected[$0] }.map {
                RouteDifference(
                    topic: topic, place: place, broker: cluster.allBrokers[$0], use: use, own: offered[$0],
                    apache: expected[$0], isRefused: code == ResponseCode.systemError, writable: route.writableGroups)
            }
        }
    }

    /// Apache's NameServer stores a drain mark as any key-value, whereas the shadow obeys it.
    private func undrained(_ route: TopicRouteData, _ topic: String, _ drained: Set<String>) -> TopicRouteData {
        var route = route
        for (index, queues) in route.queueDatas.enumerated() where drained.contains(queues.brokerName) {
            let registered = apache.server.inspectTables { $0.inspectPermission(topic, at: queues.brokerName) }
            route.queueDatas[index].perm = registered ?? queues.perm
        }
        return route
    }

    /// How many queues a route offers, by the broker's number. Producers use the address with id 0, and consumers any.
    private func queues(in route: TopicRouteData, _ place: ClientPlace, _ use: QueueUse) -> [Int32] {
        var counts = [Int32](repeating: 0, count: cluster.allBrokers.count)
        let permission = use == .send ? PermissionBits.write : PermissionBits.read
        for queues in route.queueDatas where queues.perm & permission != 0 {
            let group = route.brokerDatas.last { $0.brokerName == queues.brokerName }
            for (id, address) in group?.brokerAddrs ?? [:] where id == 0 || use == .read {
                guard let broker = (place == .outside ? Gateway.inner(address) : address).flatMap({ brokers[$0] })
                else { continue }
                counts[broker.index] = use == .send ? queues.writeQueueNums : queues.readQueueNums
            }
        }
        return counts
    }
}
