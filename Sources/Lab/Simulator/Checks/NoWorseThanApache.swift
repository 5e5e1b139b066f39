import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// 39: compares each node with its shadow, which gets the same bytes and follows Apache's rule.
///
/// A node that can reach a broker's host does not serve it for more than `closeGrace` longer after a kill, and does not lack it
/// while it answers and the shadow serves it.
final class NoWorseThanApache: Invariant {
    let number = 39
    let name = "no worse than Apache's rule"
    /// By node, then broker: whether the node last removed it because its timeout had passed. Apache's scan may come ten seconds
    /// later, and a light heartbeat in between keeps the broker there by luck.
    private var hasExpired: [[Bool]]
    private var seenChanges = 0

    /// `closeGrace`, and a round trip.
    private static let grace: Int64 = 1_010_000_000
    /// By then a probe has been answered after a fault: one on the old connection, one on a new one, and a lost SYN.
    private static let recovery: Int64 = 5_000_000_000

    init(_ cluster: Cluster) { hasExpired = cluster.nodes.map { _ in cluster.brokers.map { _ in false } } }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        let changes = cluster.truth.changes[seenChanges...]
        seenChanges = changes.endIndex
        for change in changes where !change.isServed {
            let (node, broker) = (cluster.nodes[change.node], cluster.brokers[change.broker])
            if let text = servesKilled(node, broker, cluster) { return text }
        }
        for node in node.map({ [$0] }) ?? cluster.nodes where node.runs && node.shadow != nil {
            for broker in cluster.brokers {
                let view = cluster.truth.views[node.index][broker.index]
                noteExpiry(view, node, broker, cluster)
                if let text = view.isServed ? servesKilled(node, broker, cluster) : lacks(node, broker, cluster) {
                    return text
                }
            }
        }
        return nil
    }

    private func noteExpiry(_ view: Truth.View, _ node: SimulatedNode, _ broker: SimulatedBroker, _ cluster: Cluster) {
        if view.token != nil {
            hasExpired[node.index][broker.index] = false
            return
        }
        let silence = cluster.world.time - (view.heardAt ?? 0)
        // A heartbeat that was read after a pause is as old as the pause.
        let waited = cluster.truth.pausedTime(
            of: node.host, since: (view.heardAt ?? 0) - broker.timeout.wholeNanoseconds)
        if silence + waited >= broker.timeout.wholeNanoseconds / 1_000 * 999 {
            hasExpired[node.index][broker.index] = true
        }
    }

    /// Since when the node has run, and has been able to reach the broker's host.
    private func reachesSince(_ node: SimulatedNode, _ broker: SimulatedBroker, _ cluster: Cluster) -> Int64? {
        guard node.runs, broker.host.isOn, broker.host.pause == nil,
            let sound = cluster.world.soundSince(node.host, broker.host)
        else { return nil }
        let resumedAt = cluster.truth.resumedAt
        return max(sound, resumedAt[node.host.index], resumedAt[broker.host.index], broker.host.poweredAt)
    }

    private func servesKilled(_ node: SimulatedNode, _ broker: SimulatedBroker, _ cluster: Cluster) -> String? {
        let view = cluster.truth.views[node.index][broker.index]
        guard broker.platform == nil, let killed = broker.endedAt, !view.isServedByShadow,
            let last = view.lastServedByShadow,
            let reaches = reachesSince(node, broker, cluster)
        else { return nil }
        var from = max(last, reaches)
        if last < killed || last <= node.startedAt {
            // The shadow had dropped the living broker, or lost it in a restart. The node notices the kill by a probe.
            guard broker.listens, node.startedWith?.probes.isEnabled == true, view.token != nil else { return nil }
            from = max(killed, reaches + Self.recovery)
        }
        guard cluster.world.time - from > Self.grace else { return nil }
        return
            "\(node.host.name) serves \(broker.replica.label) \(seconds(cluster.world.time - killed)) after it was killed; "
            + "Apache's rule dropped it \(seconds(cluster.world.time - last)) ago"
    }

    private func lacks(_ node: SimulatedNode, _ broker: SimulatedBroker, _ cluster: Cluster) -> String? {
        let view = cluster.truth.views[node.index][broker.index]
        guard view.isServedByShadow, broker.isUp, !hasExpired[node.index][broker.index],
            let reaches = reachesSince(node, broker, cluster), cluster.world.time - reaches > Self.recovery,
            // The shadow's entry may be that of a former process.
            view.heardAt ?? 0 > broker.startedAt,
            // A close that came with the last registration reaches the shadow one step later.
            view.heardAt != cluster.world.time, !appliedUnregistration(node, broker)
        else { return nil }
        return "\(node.host.name) lacks \(broker.replica.label), which answers; Apache's rule serves it"
    }

    private func appliedUnregistration(_ node: SimulatedNode, _ broker: SimulatedBroker) -> Bool {
        node.node?.inspectGossip {
            $0.settings.appliesUnregister && $0.inspectTombstone(of: SimulatedNode.hash.replica(broker.replica)) != nil
        } == true
    }
}
