import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// Which brokers may stay beyond their timeouts, because the heartbeats of their whole cluster stopped together.
final class Silences {
    private unowned let cluster: Cluster
    /// By node, then by `Wire.sender`: from its last heartbeat until it must leave, without the node's pauses.
    private var allowed: [Int: [String: ClosedRange<Int64>]] = [:]

    /// The time between two looks, and a little for drift.
    static let look: Int64 = 1_200_000_000

    init(_ cluster: Cluster) { self.cluster = cluster }

    /// A heartbeat is overdue after a quarter of the timeout at the earliest, and after five eighths at the latest.
    static func overdue(_ timeout: Int64) -> ClosedRange<Int64> { timeout / 4...timeout / 8 * 5 }

    func mayKeep(_ broker: SimulatedBroker, at node: SimulatedNode) -> Bool {
        mayKeep(broker.replica.name, broker.replica.address, at: node)
    }

    func mayKeep(_ name: String, _ address: String, at node: SimulatedNode) -> Bool {
        guard let span = allowed[node.index]?[Wire.sender(name, address)] else { return false }
        let pauses = cluster.truth.pausedTime(of: node.host, since: span.lowerBound)
        return cluster.world.time <= span.upperBound + pauses + Self.look
    }

    /// Call it once a second. Only a broker that is certainly listed shows that its cluster lives, and any may be waited for.
    func update(_ node: SimulatedNode) {
        guard cluster.options.mode >= .protect, node.runs else { return }
        let (now, truth) = (cluster.world.time, cluster.truth!)
        let learned = (node.node?.inspectTables { $0.learnedCount == 0 ? [] : $0.learned } ?? []).map {
            Heartbeats.Entry(
                learned: $0.summary.identity, timeout: $0.summary.timeoutMillis * 1_000_000,
                wire: truth.wire)
        }
        let all = truth.wire.received[node.index].entries.values.joined() + learned
        func heardAnywhereAt(_ entry: Heartbeats.Entry) -> Int64 { truth.wire.heartbeats[entry.sender] ?? 0 }
        // The node may have turned down a registration because a learned broker has its id.
        lazy var listed = all.filter { entry in
            entry.isListed(at: now)
                && !learned.contains {
                    ($0.broker.name, $0.broker.id) == (entry.broker.name, entry.broker.id) && $0.sender != entry.sender
                }
        }
        for entry in all where entry.timeout > 0 && now + Self.look >= entry.heardAt + entry.timeout {
            let latest = heardAnywhereAt(entry)
            // A pause delays the timeout, and makes the heartbeats that have waited look older to the peers.
            let slack = Self.look + truth.pausedTime(of: node.host, since: entry.heardAt - entry.timeout)
            // A node that starts just after the timeout is handed the broker by a peer that waits for the cluster too.
            let decidedAt = max(latest + entry.timeout, min(node.startedAt, latest + entry.timeout / 16 * 21))
            guard now <= decidedAt + slack + truth.hiddenPause(at: node, since: latest) else { continue }
            let limit = latest + Self.overdue(entry.timeout).upperBound
            let lives = listed.contains {
                $0.broker.cluster == entry.broker.cluster
                    && $0.heardAt - slack > min(limit, now - Self.overdue($0.timeout).lowerBound)
            }
            if lives { continue }
            let known = allowed[node.index]?[entry.sender]?.upperBound ?? 0
            let end = all.reduce(max(latest, known)) {
                $1.broker.cluster == entry.broker.cluster ? max($0, min(heardAnywhereAt($1), limit) + $1.timeout) : $0
            }
            allowed[node.index, default: [:]][entry.sender] = entry.heardAt...end
        }
    }
}
