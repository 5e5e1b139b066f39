import Basics
import GossipCore

/// Which brokers may stay beyond their timeouts, because all brokers of a node fell silent together. It goes by `Wire`.
final class Silences {
    private unowned let cluster: Cluster
    /// By node and broker: the true time of the last look at which the broker could stay.
    private var allowedAt: [[Int]: Int64] = [:]

    /// The time between two looks, and a little for drift.
    private static let look: Int64 = 1_200_000_000

    init(_ cluster: Cluster) { self.cluster = cluster }

    /// The silence after which a broker is suspect, in nanoseconds.
    var suspect: Int64 {
        min(.seconds(10), cluster.options.heartbeat * 17 / 30, cluster.options.drainAfter ?? .seconds(10))
            .wholeNanoseconds
    }

    func mayKeep(_ broker: SimulatedBroker, at node: SimulatedNode) -> Bool {
        allowedAt[[node.index, broker.index]].map { cluster.world.time - $0 <= Self.look } == true
    }

    /// The brokers that the node has.
    func brokers(at node: SimulatedNode) -> [SimulatedBroker] {
        zip(cluster.allBrokers, cluster.truth.views[node.index]).filter { $1.token != nil || $1.isServed }.map(\.0)
    }

    /// Call it once a second.
    func update(_ node: SimulatedNode) {
        let (truth, now, brokers) = (cluster.truth!, cluster.world.time, brokers(at: node))
        guard cluster.options.mode >= .protect, let newest = brokers.map({ truth.wire[node, $0].sign }).max(),
            now - newest >= suspect - Self.look
        else { return }
        func latestCompanion(of broker: SimulatedBroker) -> Int64 {
            let sign = truth.wire.lastSigns[broker.index]
            return sign + suspect + truth.pausedTime(of: node.host, since: sign)
        }
        let together = cluster.allBrokers.filter { latestCompanion(of: $0) + Self.look >= newest }
        for broker in together {
            let isWaiting = together.contains { other in
                let heartbeat = min(truth.lastHeard[other.index] ?? 0, latestCompanion(of: broker))
                return now <= heartbeat + other.timeout.wholeNanoseconds
                    + truth.pausedTime(of: node.host, since: heartbeat)
            }
            if isWaiting { allowedAt[[node.index, broker.index]] = now }
        }
    }
}
