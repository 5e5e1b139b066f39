import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Serving

/// 36: two nodes that run, with a sound network between them, compare. Else there would be no calm, and nothing of what is owed then.
final class NodesMeet: Invariant {
    let number = 36
    let name = "nodes meet"
    private let watch: GossipWatch
    private var unlinked = Lasting()
    private var silent = Lasting()

    /// Three attempts to dial, each after the longest wait (gossip.md 2.6).
    static let dialling: Int64 = 21_000_000_000
    /// A link that is dead, and says nothing, is given up after three exchanges of 18 s at the worst.
    static let givingUp: Int64 = 54_000_000_000

    init(_ watch: GossipWatch) { self.watch = watch }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard cluster.options.degree == nil, watch.sharedNames.isEmpty else { return nil }
        for node in cluster.nodes {
            for other in cluster.nodes[..<node.index] {
                let pair = node.index * cluster.nodes.count + other.index
                let may =
                    watch.calm.duration == 0 && node.runs && other.runs && cluster.world.isSound(node.host, other.host)
                    && node.mayMeet(other)
                let peers =
                    may
                    ? [
                        watch.peer(other.host.name, of: node.index)?.now,
                        watch.peer(node.host.name, of: other.index)?.now,
                    ] : []
                let isUnlinked = may && peers.allSatisfy { $0?.isLinked != true }
                let isSilent = may && peers[0]?.lastExchange.map { node.host.now - $0 > .seconds(3) } ?? true
                let (apart, mute) = (
                    unlinked.note(pair, isUnlinked, at: watch.time), silent.note(pair, isSilent, at: watch.time)
                )
                guard apart > Self.dialling || mute > Self.givingUp + Self.dialling else { continue }
                return "\(node.host.name) and \(other.host.name) have not compared for \(seconds(mute))"
            }
        }
        return nil
    }
}

/// 11, of what must be done: a node is ready soon after a ready peer could have filled it, and after 65 s in any case; it is isolated when
/// it hears nobody, and no longer than that.
final class StatesInTime: Invariant {
    let number = 11
    let name = "readiness"
    private let watch: GossipWatch
    private var overdue = Lasting()
    private var fillable = Lasting()
    private var wrong = Lasting()

    /// Nodes look at their state once a second.
    private static let noticing: Int64 = 3_000_000_000
    /// A handover takes a second; one that lost a frame begins anew after five.
    private static let filling: Int64 = 15_000_000_000

    init(_ watch: GossipWatch) { self.watch = watch }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        for node in cluster.nodes {
            let state = node.runs ? watch.looks[node.index]?.state : nil
            let isOverdue =
                state == .warming
                && node.host.now - node.startedByItsClock
                    > max(cluster.options.warmUp, cluster.options.timeout * 13 / 24)
            if overdue.note(node.index, isOverdue, at: watch.time) > Self.noticing
                || fillable.note(node.index, state == .warming && canBeFilled(node), at: watch.time) > Self.filling
            {
                return "\(node.host.name) is still warming up \(seconds(watch.time - node.startedAt)) after its start"
            }
            let isLinked = watch.peers[node.index].contains(where: \.isLinked)
            let isWrong =
                isLinked ? state == .isolated : state == .ready && cluster.nodes.count > 1 && hearsNobody(node)
            if wrong.note(node.index, isWrong, at: watch.time) > Self.noticing {
                return
                    "\(node.host.name) is \(isLinked ? "isolated, with a peer" : "not isolated, and receives no heartbeats")"
            }
        }
        return nil
    }

    private func canBeFilled(_ node: SimulatedNode) -> Bool {
        let (cluster, peers) = (watch.cluster, watch.peers[node.index].filter(\.isLinked))
        if node.phase == .awaiting, wasHandedNothing(node) { return false }
        return cluster.options.mode >= .protect && watch.time - node.startedAt > 2_000_000_000
            && peers.contains(where: \.isWitness) && cluster.options.olderNode?.version != 1
            && peers.allSatisfy { peer in
                guard let other = watch.index(of: peer.name), let last = peer.lastExchange else { return false }
                return node.host.now - last < .seconds(3) && cluster.world.isSound(node.host, cluster.nodes[other].host)
            }
    }

    /// Peers hand over no broker that they cannot reach, and a pause of the node's clock can age all others beyond their timeout.
    /// The node then awaits the groups that the listed nodes name (readiness.md).
    private func wasHandedNothing(_ node: SimulatedNode) -> Bool {
        node.node?.inspectGossip { $0.progress(now: node.host.now).handover } == .complete
            && !watch.cluster.truth.views[node.index].contains(where: \.isServed)
    }

    private func hearsNobody(_ node: SimulatedNode) -> Bool {
        node.node?.inspectTables { tables in
            let hearings = tables.tokensWithID.compactMap { tables.hearing(of: $0) }
            // An answer to a probe counts as a heartbeat does.
            let isLearnedAlive = tables.learned.map(\.summary).contains { summary in
                tables.hearing(ofLearned: summary.identity).map {
                    $0.lastSign + .milliseconds(summary.timeoutMillis / 4) > node.host.now
                } == true
            }
            return !hearings.isEmpty && !isLearnedAlive
                && hearings.allSatisfy { $0.isLate(at: node.host.now + min(.zero, $0.lastHeard - $0.lastSign)) }
        } == true
    }
}
