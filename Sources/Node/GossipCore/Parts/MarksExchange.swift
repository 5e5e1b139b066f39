// An image carries marks that are no part of its hash, such as the queues that a master has left behind (`TopicMarks`). They depend
// on what a node has seen, so they must not make registrations differ. A change of the marks therefore changes no item, and a node
// that has only learned the broker would miss it. So each node reports a digest of the marks of the registrations that its peer lacks.

import Basics

/// Sends this node's digests of marks when they change, and keeps those of the peers.
final class MarksExchange: GossipPart {
    private final class LinkState: PeerState {
        /// Both are by replica, and omit the digest 0.
        var sent: [UInt64: UInt64] = [:]
        var received: [UInt64: UInt64] = [:]
    }

    let context: GossipContext
    private let reconciler: Reconciler
    private let links = PerPeer<LinkState>()

    init(_ context: GossipContext, _ reconciler: Reconciler) { (self.context, self.reconciler) = (context, reconciler) }

    func linkClosed(_ peer: Peer) { links.reset(peer) }

    func digest(of replica: UInt64, at peer: Peer) -> UInt64 { links[peer].received[replica] ?? 0 }

    /// Call it after each exchange. It costs nothing while the peer has all registrations of this node.
    func report(to peer: Peer, _ tables: borrowing some Tables) {
        guard settings.mode >= .protect else { return }
        var digests: [UInt64: UInt64] = [:]
        for item in reconciler[peer].onlyHere where digests.count < WireLimits.asks {
            guard let entry = own.replica(item: item) else { continue }
            let digest = tables.marksDigest(of: entry.token)
            if digest != 0 { digests[entry.hash] = digest }
        }
        guard digests != links[peer].sent else { return }
        links[peer].sent = digests
        let reports = digests.sorted { $0.key < $1.key }.map { MarksReport(replica: $0.key, digest: $0.value) }
        context.send(.marks(.init(reports: reports)), to: peer)
    }

    func received(_ marks: GossipMessage.Marks, from peer: Peer) {
        links[peer].received = Dictionary(marks.reports.map { ($0.replica, $0.digest) }) { _, last in last }
    }
}
