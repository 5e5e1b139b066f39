import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// 3: a broker is served for at most its timeout after the last heartbeat that any node processed, plus the time for which this node
/// was paused since. What a node reads after a pause counts for itself alone, as RocketMQ's rule has it. Brokers that fell silent
/// together have the last of their timeouts.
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
    /// Whether the node has the broker only from its handover, and may still serve it: until every broker had two chances to register.
    func isProvisional(_ broker: SimulatedBroker, at node: SimulatedNode) -> Bool {
        let limit = (options.heartbeat * 7 / 3).wholeNanoseconds
        let wire = truth.wire[node, broker]
        let delay = node.timeAlone > 0 ? node.timeAlone + truth.frozenTime(of: node.host, since: node.startedAt) : 0
        return world.time - node.startedAt - delay <= limit + NoZombies.slack(limit)
            && wire.handedOverAt ?? 0 > wire.registeredAt ?? 0
    }

    /// Whether the host's last pause ended within the second in which a node judges no broker.
    func hasJustResumed(_ host: Host) -> Bool {
        truth.resumedAt[host.index] > 0 && world.time - truth.resumedAt[host.index] < 1_100_000_000
    }
}
