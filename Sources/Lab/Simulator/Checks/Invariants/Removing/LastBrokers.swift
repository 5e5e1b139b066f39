import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Serving

/// 41: brokers that fell silent together leave together, and a node whose last brokers have timed out refuses lookups.
/// Invariant 3 checks that no other broker stays longer, and invariant 32 that a node with brokers does not refuse.
final class LastBrokers: Invariant {
    let number = 41
    let name = "the last brokers leave together"
    /// By node: the brokers that had surely fallen silent together at the last look.
    private var together: [Int: [SimulatedBroker]] = [:]

    /// The longest time between the answers of a healthy broker.
    private static let probing: Int64 = 2_500_000_000

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard node == nil else { return nil }
        for node in cluster.nodes {
            cluster.truth.silences.update(node)
            if let text = checkDeparture(at: node, cluster) ?? checkAnswer(of: node, cluster) {
                return "\(node.host.name) \(text)"
            }
        }
        return nil
    }

    private func checkDeparture(at node: SimulatedNode, _ cluster: Cluster) -> String? {
        let (before, present) = (together[node.index] ?? [], cluster.truth.silences.brokers(at: node))
        together[node.index] = nil
        guard let newest = sharedSilence(of: present + before, at: node, cluster),
            // Brokers that change their identity cannot be probed, so they are never silent.
            node.node?.inspectTables({ $0.firstHandTokens.count + $0.learnedCount }) == present.count
        else { return nil }
        let views = cluster.truth.views[node.index]
        let staying = present.filter {
            views[$0.index].token != nil
                && cluster.truth.wire[node, $0].sign + cluster.truth.silences.suspect >= newest + Self.probing
        }
        together[node.index] = staying
        guard let other = staying.first, let timeout = (present + before).map(\.timeout).max() else { return nil }
        if cluster.world.time - newest > timeout.wholeNanoseconds + Self.probing {
            return "keeps \(other.replica.label), although the timeouts of all brokers have passed"
        }
        for broker in before where views[broker.index].token == nil {
            guard removals(at: node).last(where: { $0.broker?.address == broker.replica.address })?.kind == .expired
            else { continue }
            return "has removed \(broker.replica.label) before \(other.replica.label), which fell silent with it"
        }
        return nil
    }

    /// The newest sign of these brokers, if the node must take all of them for silent: each answered its probes until the end,
    /// and no peer can have reported a later sign.
    private func sharedSilence(of brokers: [SimulatedBroker], at node: SimulatedNode, _ cluster: Cluster) -> Int64? {
        let (truth, world) = (cluster.truth!, cluster.world)
        let signs = brokers.map { truth.wire[node, $0].sign }
        guard cluster.options.mode >= .protect, node.runs, !node.isStopping, let newest = signs.max(),
            let oldest = signs.min(), world.time - newest > truth.silences.suspect + Self.probing,
            cluster.nodes.allSatisfy({ truth.resumedAt[$0.host.index] < oldest - Self.probing })
        else { return nil }
        let reportedUntil = cluster.peers[node.index].map { peer in
            let link = world.link(from: cluster.nodes[peer].host, to: node.host)
            return link.cuts > 0 ? link.disturbedAt : world.time
        }
        let areSilent = brokers.allSatisfy { broker in
            let contact = truth.wire[node, broker]
            let known = max(contact.sign, min(truth.wire.lastSigns[broker.index], reportedUntil.max() ?? 0))
            return contact.answeredAt.map { known <= $0 + Self.probing } == true
        }
        return areSilent ? newest : nil
    }

    private func checkAnswer(of node: SimulatedNode, _ cluster: Cluster) -> String? {
        guard node.runs, let server = node.node, let options = node.startedWith,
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
