import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Serving

/// 41: when a node loses a whole RocketMQ cluster at once, timeouts never leave its clients with a part of that cluster. And a
/// node whose last brokers have timed out refuses lookups, so that clients keep their routes.
/// Invariant 3 checks that no other broker stays longer, and invariant 32 that a node with brokers does not refuse.
///
/// Limits: it looks once a second. It checks the first rule only without pauses and learned brokers, and the second
/// only if the last broker was first-hand.
final class LastBrokers: Invariant {
    let number = 41
    let name = "the last brokers leave together"
    /// By node: its entries at the last look, if a timeout was near.
    private var entries: [Int: [Entry]] = [:]
    /// By node: a lost broker that had timed out at the last look, and those that were lost with it.
    private var leaving: [Int: (first: Entry, others: [Entry])] = [:]

    /// A first-hand entry of a node. Times are true times, in nanoseconds.
    private struct Entry {
        let broker: ReplicaIdentity
        let timeout: Int64, heardAt: Int64

        var overdue: ClosedRange<Int64> { Silences.overdue(timeout) }
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard node == nil else { return nil }
        for node in cluster.nodes {
            if let text = checkDeparture(at: node, cluster) ?? checkAnswer(of: node, cluster) {
                return "\(node.host.name) \(text)"
            }
        }
        return nil
    }

    private func checkDeparture(at node: SimulatedNode, _ cluster: Cluster) -> String? {
        let (before, left) = (entries[node.index] ?? [], leaving.removeValue(forKey: node.index))
        cluster.truth.silences.update(node)
        entries[node.index] = entriesNearTimeout(at: node, cluster)
        guard node.runs, !node.isStopping, let server = node.node else { return nil }
        func isListed(_ entry: Entry) -> Bool { server.inspectTables { $0.token(of: entry.broker) != nil } }
        if let (first, others) = left, wereLost(others, with: first, at: node, cluster),
            let other = others.first(where: isListed)
        {
            return
                "has removed \(first.broker.label) and still lists \(other.broker.label), which it lost at the same time"
        }
        // An entry also disappears when its broker changes its id.
        for entry in before where cluster.world.time >= entry.heardAt + entry.timeout && !isListed(entry) {
            let others = before.filter { $0.broker.cluster == entry.broker.cluster }
            // A broker that has joined the cluster since the last look was not lost with the others.
            let listed = server.inspectTables { tables in tables.firstHandTokens.compactMap { tables.summary(of: $0) } }
            let joined = Set(listed.map(\.identity)).subtracting(before.map(\.broker))
            if joined.contains(where: { $0.cluster == entry.broker.cluster }) { continue }
            guard wereLost(others, with: entry, at: node, cluster),
                removals(at: node).last(where: { $0.broker == entry.broker })?.kind == .expired,
                // A learned broker shows that the peers still have a part of the cluster.
                !server.inspectTables({ $0.learned.contains { $0.summary.identity.cluster == entry.broker.cluster } })
            else { continue }
            leaving[node.index] = (entry, others)
        }
        return nil
    }

    private func entriesNearTimeout(at node: SimulatedNode, _ cluster: Cluster) -> [Entry] {
        guard cluster.options.mode >= .protect, node.runs, let server = node.node else { return [] }
        let (now, clock) = (cluster.world.time, node.host.now)
        return server.inspectTables { tables in
            let times = tables.firstHandTokens.compactMap { token in
                tables.hearing(of: token).map {
                    (token, now - (clock - $0.lastHeard).wholeNanoseconds, $0.timeout.wholeNanoseconds)
                }
            }
            guard times.contains(where: { now + Silences.look >= $1 + $2 }) else { return [] }
            return times.compactMap { token, heardAt, timeout in
                tables.summary(of: token).map { Entry(broker: $0.identity, timeout: timeout, heardAt: heardAt) }
            }
        }
    }

    /// Whether no heartbeat of these brokers can have reached the node, also through a peer, since the first missed one.
    private func wereLost(
        _ brokers: [Entry], with first: Entry, at node: SimulatedNode, _ cluster: Cluster
    ) -> Bool {
        let (truth, world) = (cluster.truth!, cluster.world)
        guard cluster.nodes.allSatisfy({ truth.resumedAt[$0.host.index] <= max(0, first.heardAt - first.timeout) })
        else { return false }
        let senders =
            cluster.peers[node.index].map { cluster.nodes[$0].host } + cluster.allBrokers.map(\.host)
            + cluster.nomads.map(\.host)
        let isolatedAt =
            senders.map { world.link(from: $0, to: node.host) }.map { $0.cuts > 0 ? $0.disturbedAt : world.time }.max()
            ?? 0
        return brokers.allSatisfy {
            let last = min(truth.wire.heartbeats[Wire.sender($0.broker.name, $0.broker.address)] ?? 0, isolatedAt)
            return last < first.heardAt + first.overdue.lowerBound
                && first.heardAt + first.timeout > last + $0.overdue.upperBound
        }
    }

    private func checkAnswer(of node: SimulatedNode, _ cluster: Cluster) -> String? {
        guard node.runs, !node.isRefusedCopy, let server = node.node, let options = node.startedWith,
            server.inspectTables({ $0.content == .empty && $0.waitForService(now: node.host.now) == nil }),
            let last = removals(at: node).last, last.kind != .learnedDropped
        else { return nil }
        let mustRefuse = last.kind == .expired && cluster.options.mode >= .protect && options.gatesAfterRestart
        let refuses = server.inspectTables { tables in
            var route = ByteWriter(capacity: 64)
            return tables.encodeRoute(of: "topic-0", now: node.host.now, into: &route) == .notReady
        }
        if mustRefuse, !refuses { return "answers \"no such topic\", although its last brokers have timed out" }
        return refuses && !mustRefuse && node.phase == .serving ? "refuses lookups after this event: \(last.text)" : nil
    }

    private func removals(at node: SimulatedNode) -> [TableEvent] {
        let kinds: [TableEvent.Kind] = [.expired, .connectionClosed, .unregistered, .learnedDropped]
        return node.node?.inspectTables { $0.events(since: 0) }.filter { kinds.contains($0.kind) } ?? []
    }
}
