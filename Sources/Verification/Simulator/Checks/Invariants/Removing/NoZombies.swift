import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// 3: a broker is served for at most its timeout after the last heartbeat that any node processed, plus the time for which this node
/// was paused since. What a node reads after a pause counts for itself alone, as RocketMQ's rule has it. Brokers that fell silent
/// together have the last of their timeouts.
///
/// Limits: it decides from the requests and responses whether brokers fell silent together. A broker whose connection
/// has closed, or whose id another has claimed, does not show that its cluster lives.
final class NoZombies: Invariant {
    let number = 3
    let name = "no zombies"

    /// A second, and what a clock 500 ppm slow measures too little of.
    static func slack(_ limit: Int64) -> Int64 { 1_000_000_000 + limit / 1_000 }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard let node else { return cluster.nodes.lazy.compactMap { self.checkOne(cluster, $0) }.first }
        return cluster.truth.refreshed.contains(node.index) ? checkOne(cluster, node) : nil
    }

    private func checkOne(_ cluster: Cluster, _ node: SimulatedNode) -> String? {
        let time = cluster.world.time
        guard node.runs, !cluster.hasJustResumed(node.host) else { return nil }
        for (index, view) in cluster.truth.views[node.index].enumerated() where view.isServed {
            let timeout = cluster.allBrokers[index].timeout
            if let heard = view.heardAt, time - heard <= timeout.wholeNanoseconds { continue }
            let limit = (node.startedWith?.removesAsStock == true ? timeout + cluster.options.scan : timeout)
                .wholeNanoseconds
            let allowed = limit + NoZombies.slack(limit)
            guard let heard = cluster.truth.lastHeard[index].map({ max($0, view.lastHeartbeat) }) else {
                return
                    "\(node.host.name) serves \(cluster.allBrokers[index].replica.label), which never sent a heartbeat"
            }
            if time - heard <= allowed || cluster.truth.silences.mayKeep(cluster.allBrokers[index], at: node) {
                continue
            }
            let age =
                time - heard - cluster.truth.pausedTime(of: node.host, since: heard)
                - cluster.truth.hiddenPause(at: node, since: heard)
            if age > allowed, !cluster.isProvisional(cluster.allBrokers[index], at: node) {
                return
                    "\(node.host.name) serves \(cluster.allBrokers[index].replica.label), whose last heartbeat at any node was "
                    + "\(seconds(time - heard)) ago"
            }
        }
        return nil
    }
}

extension Cluster {
    /// For how long after its start a node may serve a broker that it has only from its handover.
    func provisionalLimit(of timeout: Duration) -> Int64 { max(timeout, options.heartbeat * 7 / 3).wholeNanoseconds }

    /// Whether the node has the broker only from its handover, and cannot know that it must leave: a clock has paused since its
    /// last heartbeat, or no broker of its cluster has registered at the node, so that they leave together.
    func isProvisional(_ broker: SimulatedBroker, at node: SimulatedNode) -> Bool {
        let limit = provisionalLimit(of: broker.timeout)
        let wire = truth.wire[node, broker]
        let delay = node.timeAlone > 0 ? node.timeAlone + truth.frozenTime(of: node.host, since: node.startedAt) : 0
        guard world.time - node.startedAt - delay <= limit + NoZombies.slack(limit),
            wire.handedOverAt ?? 0 > wire.registeredAt ?? 0, let heard = truth.lastHeard[broker.index]
        else { return false }
        if nodes.contains(where: { truth.frozenTime(of: $0.host, since: heard) > 0 }) { return true }
        let together = (broker.timeout * 21 / 16).wholeNanoseconds
        return world.time - heard <= together + NoZombies.slack(together)
            && !brokers.contains { other in
                other.replica.cluster == broker.replica.cluster && truth.wire[node, other].handedOverAt != nil
                    && truth.views[node.index][other.index].addedByShadowAt > node.startedAt
                    && world.time - truth.views[node.index][other.index].addedByShadowAt > 2 * Silences.look
            }
    }

    /// Whether the host's last pause ended within the second in which a node judges no broker.
    func hasJustResumed(_ host: Host) -> Bool {
        truth.resumedAt[host.index] > 0 && world.time - truth.resumedAt[host.index] < 1_100_000_000
    }
}
