import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// For how long nothing has kept the nodes from comparing. What gossip must not do holds always; what it must do is owed only then.
struct Calm {
    /// Nanoseconds for which all nodes have been ready and have exchanged over sound links, with no clock jumping.
    private(set) var duration: Int64 = 0
    /// Those of them in which nothing that nodes compare has changed at any.
    private(set) var steadiness: Int64 = 0

    private var lasting = Lasting()
    /// What all clocks seem to have lost.
    private var stalled = Duration.zero
    private var links = 0
    private var changes = 0
    /// By node: of all that nodes compare. The watch does not look anew for every change of those.
    private var digests: [UInt64?] = []

    /// Once a second.
    mutating func look(at watch: GossipWatch) {
        let cluster = watch.cluster
        let before = (stalled: stalled, links: links, changes: changes, digests: digests)
        stalled = watch.looks.reduce(.zero) { $0 + ($1?.stall ?? .zero) }
        links = watch.linkChanges
        // A write and its deletion may both come between two looks.
        changes = watch.setChanges + cluster.administrator.deeds.count
        digests = cluster.nodes.map { node in
            guard let server = node.node, let digest = server.inspectGossip({ $0.inspectedDigest }) else { return nil }
            return digest.root.sum ^ digest.versionXor ^ digest.administrationDigest
                ^ server.inspectTables { $0.keyValueDigest(hash: SimulatedNode.hash) }
        }
        let isCalm =
            stalled == before.stalled && links == before.links && cluster.nodes.allSatisfy { Self.compares($0, watch) }
        duration = lasting.note(0, isCalm, at: watch.time)
        steadiness = lasting.note(1, isCalm && changes == before.changes && digests == before.digests, at: watch.time)
    }

    private static func compares(_ node: SimulatedNode, _ watch: GossipWatch) -> Bool {
        let (cluster, now) = (watch.cluster, node.host.now)
        guard node.isUp, node.host.pause == nil, watch.looks[node.index]?.state == .ready,
            watch.peers[node.index].count == cluster.nodes.count - 1, watch.sharedNames.isEmpty
        else { return false }
        return watch.peers[node.index].indices.allSatisfy { place in
            watch.peers[node.index][place].isWitness
                && watch.peers[node.index][place].lastExchange.map { now - $0 < .seconds(3) } == true
        } && cluster.nodes.allSatisfy { $0.index <= node.index || cluster.world.isSound(node.host, $0.host) }
    }
}
