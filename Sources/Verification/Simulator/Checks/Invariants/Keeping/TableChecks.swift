import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Remoting

/// 20: a place in a broker group has one address, and no broker is both first-hand and learned.
final class OneAddress: GossipCheck, Invariant {
    let number = 20
    let name = "one address per broker id"

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard let node, watch.isFresh[node.index], let look = watch.looks[node.index],
            look.revision != watch.before[node.index]?.revision, let server = node.node
        else { return nil }
        return server.inspectTables { tables in
            var places: Set<String> = []
            for shown in tables.served {
                let place = String(decoding: shown.utf8.prefix { $0 != UInt8(ascii: " ") }, as: UTF8.self)
                if !places.insert(place).inserted { return "\(node.host.name) serves two replicas as \(place)" }
            }
            for learned in tables.learned where tables.token(of: learned.summary.identity) != nil {
                return "\(node.host.name) learned \(learned.summary.identity.label), which is first-hand"
            }
            return nil
        }
    }
}

/// 42: at the end of every turn, gossip and the tables list the same learned brokers.
final class SameLearnedBrokers: GossipCheck, Invariant {
    let number = 42
    let name = "one list of learned brokers"

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        // A node that stops has ended its gossip.
        for node in node.map({ [$0] }) ?? cluster.nodes where node.isUp && !node.isStopping {
            guard let server = node.node, let inGossip = server.inspectGossip({ $0.inspectedLearned }) else { continue }
            let inTables = server.inspectTables { $0.learnedCount == 0 ? [] : $0.learned.map(\.summary.identity) }
            let odd = Set(inTables).symmetricDifference(inGossip.map(\.identity))
            guard let broker = odd.min(by: { $0.label < $1.label }) else { continue }
            return
                "\(node.host.name) lists the learned \(broker.label) only in \(inTables.contains(broker) ? "its tables" : "gossip")"
        }
        return nil
    }
}

/// 20, of late entries: a later, different registration at the witnesses replaces one within 10 s. After its warm-up, mode protect
/// learns another broker only if half of the nodes have it. Invariant 32 checks that no fresh entry is replaced.
///
/// Limits: it requires a replacement only after the cluster has been stable for 20 s, and only under the same id and
/// address. It does not forbid a replacement by an equal registration.
final class LateEntriesAreReplaced: GossipCheck, Invariant {
    let number = 20
    let name = "late entries are replaced"
    private var outdated = Lasting()
    /// The pairs of node and broker that had no entry at the last look.
    private var absent: Set<Int> = []

    static let limit: Int64 = 10_000_000_000
    /// A request for an image that was lost before the calm is repeated after 20 s.
    private static let retry: Int64 = 20_000_000_000

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard cluster.options.mode >= .protect else { return nil }
        let isCalm = watch.calm.duration > Self.retry && watch.calm.steadiness > 0 && watch.aged.allSatisfy { $0 == 0 }
        let wasAbsent = absent
        absent = []
        for node in cluster.nodes {
            for (broker, view) in zip(cluster.brokers, cluster.truth.views[node.index]) {
                let key = node.index * cluster.brokers.count + broker.index
                if outdated.note(key, isCalm && isOutdated(broker, at: node), at: watch.time) > Self.limit {
                    return
                        "\(node.host.name) keeps a registration of \(broker.replica.label) that is older than its peers'"
                }
                guard view.token == nil, node.startedWith?.gossip?.settings.mode == .protect else { continue }
                if node.node?.inspectTables({ $0.learned(broker.replica) }) == nil {
                    absent.insert(key)
                } else if wasAbsent.contains(key), isPastWarmUp(node), !cluster.hasJustResumed(node.host),
                    !isAtHalfOfNodes(broker, for: node)
                {
                    return "\(node.host.name) adds \(broker.replica.label), which less than half of the nodes have"
                }
            }
        }
        return nil
    }

    /// A node needs some seconds to notice that a peer is gone. With discovery it counts only the peers that it has met.
    private func isAtHalfOfNodes(_ broker: SimulatedBroker, for node: SimulatedNode) -> Bool {
        let cluster = watch.cluster
        let holders = cluster.nodes.count { peer in
            let view = cluster.truth.views[peer.index][broker.index]
            return peer !== node && (view.token != nil || view.entryLostAt ?? .min >= watch.time - Self.retry)
        }
        return 2 * holders > watch.peers[node.index].count
    }

    private func isPastWarmUp(_ node: SimulatedNode) -> Bool {
        let uptime = watch.time - node.startedAt - watch.cluster.truth.pausedTime(of: node.host, since: node.startedAt)
        return .nanoseconds(uptime - node.timeAlone) > watch.cluster.options.heartbeat * 7 / 3 + .seconds(3)
    }

    private func isOutdated(_ broker: SimulatedBroker, at node: SimulatedNode) -> Bool {
        guard let own = watch.looks[node.index]?.hearings[broker.index], own.isLate(at: node.host.now),
            let wanted = node.node?.inspectGossip({ $0.settings.witnesses }),
            node.node?.inspectGossip({ $0.inspectTombstone(of: watch.hashes[broker.index]) == nil }) == true
        else { return false }
        func content(at node: SimulatedNode) -> UInt64? {
            node.node?.inspectTables { tables in
                tables.token(of: broker.replica).flatMap { tables.summary(of: $0)?.registrationHash }
            }
        }
        // Five seconds exceed the width of the age bounds. Only a registration during the calm surely counts as evidence.
        let silence: Duration = node.host.now - own.lastHeard
        let age = min(silence - .seconds(5), .nanoseconds(watch.calm.duration))
        let later = watch.cluster.nodes.filter { peer in
            guard let theirs = watch.hearing(of: broker.index, at: peer) else { return false }
            return theirs.isConnected && !theirs.isSuspect && !theirs.isLate(at: peer.host.now)
                && peer.host.now - theirs.registeredAt < age
        }.map(content)
        return later.count >= wanted && Set(later).count == 1 && later[0] != content(at: node)
    }
}

/// 25: what was learned never answers QUERY_DATA_VERSION. Asks, as a broker would, about everything learned.
final class LearnedAnswersNobody: Invariant {
    let number = 25
    let name = "learned answers no query"
    private var asked: [Set<ReplicaIdentity>]
    private var problem: String?

    init(_ cluster: Cluster) { asked = Array(repeating: [], count: cluster.nodes.count) }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        if let problem { return problem }
        for node in cluster.nodes {
            guard let server = node.node, node.host.pause == nil else { continue }
            let learned = server.inspectTables { $0.learnedCount == 0 ? [] : $0.learned }
            if learned.isEmpty { asked[node.index] = [] }
            for replica in learned where asked[node.index].insert(replica.summary.identity).inserted {
                ask(cluster, node, replica)
            }
        }
        return nil
    }

    private func ask(_ cluster: Cluster, _ node: SimulatedNode, _ replica: LearnedReplica) {
        let (identity, version) = (replica.summary.identity, replica.summary.version)
        // The request is a light heartbeat. Under the broker's name it would keep a dead broker, or register an expired one over
        // the operator's connection. So it has that name only if the broker could send it, and otherwise only the address.
        let couldSend = cluster.allBrokers.contains {
            $0.roles.contains(identity) && $0.isUp && $0.host.pause == nil && cluster.world.isSound($0.host, node.host)
                && ($0.timeout >= cluster.options.timeout || cluster.truth.views[node.index][$0.index].heardAt == nil)
        }
        var sender = identity
        if !couldSend { sender.name = identity.name.uppercased() }
        cluster.administrator.queryDataVersion(
            of: sender, counter: version.counter, timestamp: version.timestamp, stateVersion: version.stateVersion,
            to: node.index
        ) { [weak self] isUnchanged in
            // The broker may have registered meanwhile, also under another id.
            let isHeard =
                node.heardVersions.keys.contains { $0.name == identity.name && $0.address == identity.address }
                || node.node?.inspectTables { $0.token(of: identity) != nil } == true
            if isUnchanged, !isHeard {
                self?.problem = "\(node.host.name) answers \(identity.label) that it need not register"
            }
        }
    }
}
