// If the heartbeats of a whole RocketMQ cluster stop at once, the fault is probably between the nodes and the brokers, and clients
// still reach the brokers. The last heartbeats are spread over a period, so the brokers would expire one by one, and each client
// would keep the last fragment of its routes that it saw. If they leave together, clients keep whole routes.

import Basics

/// The last heartbeats of the brokers of one RocketMQ cluster.
struct ClusterHeartbeats {
    private var newest = Instant.never
    private var allOverdueAt = Instant.never
    private var lastExpiry = Instant.never

    /// Visits all brokers, so it is only for a broker's timeout.
    init(of cluster: String, in brokers: borrowing BrokerTable) {
        for id in brokers.ids where brokers[id].cluster == cluster {
            newest = max(newest, brokers[id].observed.lastHeartbeat)
            allOverdueAt = max(allOverdueAt, brokers[id].observed.heartbeatOverdueAt)
            // It may wait for a broker that has left meanwhile.
            lastExpiry = max(lastExpiry, brokers[id].liveness.postponedExpiry(brokers[id].observed))
        }
    }

    /// Until when a broker stays whose timeout has come.
    func end(for broker: Observations, now: Instant) -> Instant {
        now >= allOverdueAt && newest <= broker.heartbeatOverdueAt ? lastExpiry : broker.expiry
    }
}
