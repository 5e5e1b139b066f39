import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Remoting

/// 6: gossip never refreshes a first-hand entry.
final class FirstHandUntouched: Invariant {
    let number = 6
    let name = "first-hand untouched"
    private let watch: GossipWatch

    init(_ watch: GossipWatch) { self.watch = watch }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        node.flatMap(refreshed)
    }

    private func refreshed(_ node: SimulatedNode) -> String? {
        guard watch.isFresh[node.index], let look = watch.looks[node.index], let last = watch.before[node.index],
            last.life == look.life, look.hearingsRead != last.hearingsRead
        else { return nil }
        let signs = look.tables.registrations + look.tables.lightHeartbeats
        guard signs == last.tables.registrations + last.tables.lightHeartbeats else { return nil }
        for (broker, hearing) in look.hearings.enumerated() {
            guard let hearing, let old = last.hearings[broker], hearing.lastHeard > old.lastHeard else { continue }
            return
                "\(node.host.name) dates \(watch.cluster.brokers[broker].replica.label) later without a heartbeat"
        }
        return nil
    }
}

/// 20: a place in a broker group has one address, and no broker is both first-hand and learned.
final class OneAddress: Invariant {
    let number = 20
    let name = "one address per broker id"
    private let watch: GossipWatch

    init(_ watch: GossipWatch) { self.watch = watch }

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

/// 20, of late entries: a later, different registration at the witnesses replaces one within 10 s. After its warm-up, mode protect
/// learns another broker only if half of the nodes have it. Invariant 32 checks that no fresh entry is replaced.
final class LateEntriesAreReplaced: Invariant {
    let number = 20
    let name = "late entries are replaced"
    private let watch: GossipWatch
    private var outdated = Lasting()
    /// The pairs of node and broker that had no entry at the last look.
    private var absent: Set<Int> = []

    static let limit: Int64 = 10_000_000_000
    /// A request for an image that was lost before the calm is repeated after 20 s.
    private static let retry: Int64 = 20_000_000_000

    init(_ watch: GossipWatch) { self.watch = watch }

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
        return .nanoseconds(uptime) > watch.cluster.options.heartbeat * 7 / 3 + .seconds(3)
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
        let age = min(node.host.now - own.lastHeard - .seconds(5), .nanoseconds(watch.calm.duration))
        let later = watch.cluster.nodes.filter { peer in
            guard let theirs = watch.hearing(of: broker.index, at: peer) else { return false }
            return theirs.isConnected && !theirs.isSuspect && !theirs.isLate(at: peer.host.now)
                && peer.host.now - theirs.registeredAt < age
        }.map(content)
        return later.count >= wanted && Set(later).count == 1 && later[0] != content(at: node)
    }
}

/// 24: gossip writes no key-value and no permission, unless the node starts without any or `replicate:` says so; then the latest write wins everywhere.
final class WritesUntouched: Invariant {
    let number = 24
    let name = "writes untouched"
    private let watch: GossipWatch
    /// By node: its life, its writes taken over, and the stamp of each key then.
    private var stamps: [(life: Int, operations: Int, byKey: [String: UInt64])]

    init(_ watch: GossipWatch) {
        self.watch = watch
        stamps = watch.cluster.nodes.map { _ in (0, 0, [:]) }
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        if let node { return watch.isFresh[node.index] ? takenOver(node) : nil }
        // Node and shadow have a disk each, and a write is in force when it is there.
        if let last = cluster.administrator.deeds.last, watch.time - last.time < 100_000_000 { return nil }
        for node in cluster.nodes where node.host.pause == nil {
            guard let server = node.node, let shadow = node.shadow, !replicates(node).keyValues else { continue }
            let digests = [server, shadow].map { $0.inspectTables { $0.keyValueDigest(hash: SimulatedNode.hash) } }
            if digests[0] == digests[1] { continue }
            var (own, stock) = (node.keyValues, shadow.inspectTables { $0.keyValueTable.filter { !$0.value.isEmpty } })
            if copiesMarks { (own[DrainMark.namespace], stock[DrainMark.namespace]) = (nil, nil) }
            for (name, copied) in node.copiedKeyValues {
                let rest = own[name]?.filter { stock[name]?[$0.key] != nil || copied[$0.key] != $0.value }
                own[name] = rest?.isEmpty == true ? nil : rest
            }
            // If a connection ends before the answer, one of the two may have applied a write that the other has not read yet.
            for deed in cluster.administrator.deeds where deed.node == node.index && !deed.isAnswered {
                guard let name = deed.command.request["namespace"], let key = deed.command.request["key"] else {
                    continue
                }
                own[name]?[key] = nil
                stock[name]?[key] = nil
            }
            (own, stock) = (own.filter { !$0.value.isEmpty }, stock.filter { !$0.value.isEmpty })
            if own != stock { return "\(node.host.name)'s key-values are not those that were written" }
        }
        return nil
    }

    /// Whether nodes have drain marks to copy. They do that without being asked.
    private var copiesMarks: Bool {
        watch.cluster.options.mode >= .protect && watch.cluster.options.traits.contains(.drains)
    }

    private func replicates(_ node: SimulatedNode) -> (keyValues: Bool, permissions: Bool) {
        node.node?.inspectGossip {
            $0.settings.mode == .replicate
                ? ($0.settings.replicatesKeyValues, $0.settings.replicatesPermissions) : (false, false)
        } ?? (false, false)
    }

    /// Joining is taking the later write, whatever comes in which order: within a life a key's stamp only rises.
    private func takenOver(_ node: SimulatedNode) -> String? {
        guard let look = watch.looks[node.index] else { return nil }
        let (life, operations, byKey) = stamps[node.index]
        if life == look.life, operations == look.counters.operations { return nil }
        let flags = replicates(node)
        if !flags.keyValues, !flags.permissions, !copiesMarks, look.counters.operations > 0 {
            return "\(node.host.name) has taken over a write that it was not to"
        }
        let now = node.node?.inspectGossip { $0.inspectedStamps } ?? [:]
        stamps[node.index] = (look.life, look.counters.operations, now)
        guard life == look.life else { return nil }
        let fallen = byKey.filter { key, stamp in now[key].map { $0 < stamp } ?? false }.keys.min()
        return fallen.map { "\(node.host.name) gives up the latest write of \($0) for an earlier one" }
    }

    func checkAfterHealing(_ cluster: Cluster) -> String? {
        let all = cluster.nodes.filter { replicates($0).keyValues }.compactMap { node in
            node.node.map { (node.host.name, $0.inspectTables { $0.keyValueDigest(hash: SimulatedNode.hash) }) }
        }
        guard let first = all.first, let other = all.first(where: { $0.1 != first.1 }) else { return nil }
        // What nobody can decide is named, key by key.
        let isNamed = cluster.nodes.contains { $0.reportedDivergences.contains { $0.advice.contains("once more") } }
        if isNamed, cluster.tamperer?.lastAt != nil { return nil }
        return "\(first.0) and \(other.0) have other key-values"
    }
}

/// 25: what was learned never answers QUERY_DATA_VERSION. Asks, as a broker would, about everything learned.
final class LearnedAnswersNobody: Invariant {
    let number = 25
    let name = "learned answers no query"
    private var asked: [[ReplicaIdentity: Bool]]
    private var problem: String?

    init(_ cluster: Cluster) { asked = Array(repeating: [:], count: cluster.nodes.count) }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        if let problem { return problem }
        if node != nil { return nil }
        for node in cluster.nodes {
            guard let server = node.node, node.host.pause == nil else { continue }
            let learned = server.inspectTables { $0.learnedCount == 0 ? [] : $0.learned }
            if learned.isEmpty {
                if !asked[node.index].isEmpty { asked[node.index] = [:] }
                continue
            }
            for replica in learned where asked[node.index][replica.summary.identity] == nil {
                asked[node.index][replica.summary.identity] = true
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
