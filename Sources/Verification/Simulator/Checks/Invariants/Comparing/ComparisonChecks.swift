import Basics
import BrokerAgent
import GossipCore
import NameServerCore
import NameServerNode
import Remoting
import RouteClient

/// 16: what two nodes take for the difference of their sets is the difference, as far as they name it.
final class TrueDifference: GossipCheck, Invariant {
    let number = 16
    let name = "true difference"

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard let node, watch.isFresh[node.index] else { return nil }
        for (place, old) in watch.changes[node.index] {
            let peer = watch.peers[node.index][place]
            guard let own = peer.comparedOwn, let theirs = peer.comparedPeer,
                let other = watch.number(ofPeer: place, of: node.index)
            else { continue }
            if old?.comparedOwn == own, old?.comparedPeer == theirs { continue }
            guard let here = watch.sets[node.index][own], let there = watch.sets[other][theirs] else { continue }
            let (mine, its) = (Set(here), Set(there))
            func isNamed(_ items: [UInt64], of real: Set<UInt64>) -> Bool {
                real.intersection(items).count == items.count
                    && items.count == min(real.count, GossipLimits.namedDifferences)
            }
            let isTrue =
                isNamed(peer.onlyHere, of: mine.subtracting(its)) && isNamed(peer.onlyThere, of: its.subtracting(mine))
            if isTrue { continue }
            return
                "\(node.host.name) and \(peer.name): \(peer.onlyHere.count) and \(peer.onlyThere.count) items, really "
                + "\(mine.subtracting(its).count) and \(its.subtracting(mine).count)"
        }
        return nil
    }
}

/// 18, the gossip part: when all is well again for long enough, nothing is learned, held or reported.
final class GossipLiveness: GossipCheck, Invariant {
    let number = 18
    let name = "liveness"
    private static let kinds: Set<DivergenceKind> = [
        .lateHere, .lateThere, .content, .duplicateID, .configuration,
    ]
    /// Where brokers register at some nodes only, these stay, and modes that learn go on learning.
    private static let kindsOfPlace: Set<DivergenceKind> = [.missingHere, .missingThere]

    func checkAfterHealing(_ cluster: Cluster) -> String? {
        let isEverywhere = cluster.options.nameServersPerBroker == nil
        let kinds = isEverywhere ? Self.kinds.union(Self.kindsOfPlace) : Self.kinds
        for node in cluster.nodes {
            guard let server = node.node, let look = watch.looks[node.index] else { continue }
            if look.state != .ready { return "\(node.host.name) is \(look.state.name)" }
            let expected = cluster.brokers.count { $0.isUp && $0.registers(at: node) }
            let (heard, learned) = server.inspectTables { ($0.firstHandTokens.count, $0.learnedCount) }
            if heard != expected || (learned > 0 && isEverywhere) {
                return
                    "\(node.host.name) receives heartbeats from \(heard) of \(expected) brokers and has learned \(learned)"
            }
            if let peer = watch.peers[node.index].first(where: { !$0.isLinked }) {
                return "\(node.host.name) has lost \(peer.name)"
            }
            if let found = node.reportedDivergences.first(where: { kinds.contains($0.kind) }) {
                return "\(node.host.name) still reports: \(found.text)"
            }
        }
        return nil
    }
}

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
