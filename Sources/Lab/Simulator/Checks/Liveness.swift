import Basics
import BrokerAgent
import NameServerCore
import NameServerNode
import Remoting
import RouteClient

/// 18, the stock part: when all is well again for long enough, every node serves exactly the brokers that are up, and
/// every client has routes of the topics that a master still has.
final class Liveness: Invariant {
    let number = 18
    let name = "liveness"

    func checkAfterHealing(_ cluster: Cluster) -> String? {
        for node in cluster.nodes {
            guard let server = node.node else { return "\(node.host.name) is down" }
            let served = server.inspectTables { $0.served }.sorted()
            let expected = cluster.brokers.filter { $0.isUp && $0.registers(at: node) }.map(\.replica.label).sorted()
            if served != expected { return "\(node.host.name) serves \(served), up are \(expected)" }
        }
        // Where brokers register at a few nodes only, whom a client asks decides what it is told.
        guard cluster.options.nameServersPerBroker == nil else { return nil }
        for client in cluster.clients {
            for topic in client.topics where client.client?.book.route(of: topic)?.brokerDatas.isEmpty != false {
                guard cluster.brokers.contains(where: { $0.replica.id == 0 && $0.topics[topic] != nil }) else {
                    continue
                }
                return "\(client.host.name) has no route of \(topic)"
            }
        }
        return nil
    }
}

/// 23, of the tables: when all is well again for long enough, nothing is kept of brokers that are gone.
final class NothingLeft: Invariant {
    let number = 23
    let name = "bounds"

    func checkAfterHealing(_ cluster: Cluster) -> String? {
        for node in cluster.nodes {
            guard
                let (names, figures) = node.node?.inspectTables({ ($0.inspectedNames, $0.figures(now: node.host.now)) })
            else { continue }
            let up = cluster.brokers.filter { $0.isUp && $0.registers(at: node) }.map(\.replica)
            let crowded = node.node?.inspectTables { tables in
                Nomad.crowdTopics.count { tables.inspectIsNamed(topic: $0) }
            }
            let counts = [
                ("topics of a crowd", crowded ?? 0, 0),
                ("live entries", figures.brokers, up.count), ("addresses", names.addresses, up.count),
                ("names of groups", names.groups, Set(up.map(\.name)).count),
                ("clusters", names.clusters, Set(up.map(\.cluster)).count),
                ("closed connections", figures.closing, 0), ("excluded brokers", figures.aside, 0),
                ("contested places", figures.contested, 0),
                ("bytes of routes", figures.routeCacheBytes, figures.routeCacheLimit),
            ]
            if let (what, kept, most) = counts.first(where: { $0.1 > $0.2 }) {
                return "\(node.host.name) keeps \(kept) \(what), not \(most)"
            }
        }
        return nil
    }
}
