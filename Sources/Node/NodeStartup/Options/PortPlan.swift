import AccessControl
import Basics
import ClusterConfiguration

/// Chooses the ports for gossip and HTTP, each at the same distance from every node's own port.
package struct PortPlan {
    private let nodes: [Address]
    private var taken: Set<UInt16>
    /// The distance of the old settings' HTTP port; nil if they have none.
    package private(set) var oldHTTPOffset: Int?

    package init(_ peers: PeerList, controller: Set<UInt16>) {
        self.init(peers.nodes.map(\.address), avoiding: controller)
    }

    init(_ nodes: [Address], avoiding ports: Set<UInt16>) {
        (self.nodes, taken) = (nodes, ports.union(nodes.map(\.port)))
    }

    /// Avoids the ports that the old settings give to HTTP and to views.
    package mutating func reserve(_ old: NodeSettings) {
        oldHTTPOffset = old.node.http.map { Int($0.port) - Int(old.node.listen.port) }
        if let oldHTTPOffset { taken.formUnion(ports(at: oldHTTPOffset)) }
        for address in nodes {
            var node = old.node
            node.listen = address
            taken.formUnion(old.cluster.views.map { $0.view(at: node).port })
        }
    }

    /// Takes the given distance, or else the usual one, or else the first free one from 10 on.
    package mutating func takeOffset(_ given: Int?, usual: Int) -> Int {
        let candidates = [usual] + stride(from: 9 + usual, through: 30_000, by: 10)
        let offset = given ?? candidates.first { taken.isDisjoint(with: ports(at: $0)) } ?? usual
        taken.formUnion(ports(at: offset))
        return offset
    }

    private func ports(at offset: Int) -> [UInt16] {
        nodes.map { NodeConfiguration.defaultGossip(besides: $0, offset: offset).port }
    }
}
