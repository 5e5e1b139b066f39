import Basics
import NameServerCore
import NameServerNode

/// 5: without probes, a node in mode off or observe answers and serves exactly what its stock shadow does.
///
/// Registration images, which only gossip keeps, have a say in whether a large registration is read as a difference, at once, or
/// decoded on another thread, while other requests overtake it. Where one of the two took that way more often they saw requests in
/// different orders, both right, and the node's present life is left to the oracle.
final class SameAsStock: Invariant {
    let number = 5
    let name = "same as stock"
    private var difference: String?
    /// The tables' ticks when last compared, by node: what has not changed needs no second look.
    private var compared: [[UInt64]]

    init(_ cluster: Cluster) {
        compared = Array(repeating: [], count: cluster.nodes.count)
        cluster.world.onMirrorDifference = { [weak self, nodes = cluster.nodes] host, text in
            guard let self, difference == nil else { return }
            if !nodes.contains(where: { $0.host === host && Self.haveParted($0) }) {
                difference = "\(host.name) \(text)"
            }
        }
    }

    private static func haveParted(_ node: SimulatedNode) -> Bool {
        node.node?.inspectedLargeRegistrations != node.shadow?.inspectedLargeRegistrations
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        if let difference { return difference }
        // Within an event one of the two may be ahead; a second later neither is.
        if node != nil { return nil }
        for node in cluster.nodes {
            guard let server = node.node, let shadow = node.shadow, node.host.pause == nil else { continue }
            let ticks = [
                UInt64(node.starts), server.inspectTables { $0.tableTick }, shadow.inspectTables { $0.tableTick },
            ]
            if compared[node.index] == ticks { continue }
            compared[node.index] = ticks
            let (own, stock) = (server.inspectTables { $0.served }, shadow.inspectTables { $0.served })
            if own != stock, !Self.haveParted(node) {
                return "\(node.host.name) serves \(own), stock would \(stock)"
            }
        }
        return nil
    }
}
