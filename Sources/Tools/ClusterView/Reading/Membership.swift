import Basics
import NodeReport
import RemotingTransport

extension Introduction {
    /// Whether it lists exactly these addresses.
    package func lists(_ addresses: [Address]) -> Bool { Set(nodeList ?? []) == Set(addresses.map(\.description)) }

    func isSame(as other: Introduction?) -> Bool { node == other?.node && incarnation == other?.incarnation }

    func peer(_ name: String) -> GossipReport.Peer? { peers?.first { $0.name == name } }

    func address(of name: String) -> String? { zip(nodeNames, nodeList ?? []).first { $0.0 == name }?.1 }
}

/// Decides which nodes a command uses, and which it leaves out, from what the nodes say about themselves. It has no IO.
package struct Membership {
    package struct Node {
        package var name: String
        package var address: Address
        /// Nil for Apache's NameServer, and for a node that has not answered.
        package var introduction: Introduction?
        /// Why it has not answered.
        package var failure: RemotingCallError?
        /// Whether the address comes from another node, and not from the user.
        package var isReported = false

        package init(name: String? = nil, address: Address) {
            (self.name, self.address) = (name ?? "\(address)", address)
        }
    }

    /// A listed node that the command does not use.
    package struct LeftOut {
        package var name: String
        /// `ns-2 (10.0.0.2:9876)`.
        package var label: String
        /// Its gossip mode, if a node that is used has a gossip connection to it.
        package var connectedMode: String?
    }

    /// The most reported addresses that are followed.
    private static let limit = 64

    package private(set) var nodes: [Node] = []

    /// - Parameter entries: each node that the user has named, with the result at each of its addresses.
    package init(_ entries: [(named: Node, found: [Node])]) {
        for node in entries.flatMap({ Self.distinct($0.found, of: $0.named) }) where !contains(node) {
            nodes.append(node)
        }
        reporters = nodes.compactMap(\.introduction)
    }

    /// What the named nodes have said. The lists of reported nodes are not followed.
    private var reporters: [Introduction] = []

    private func contains(_ node: Node) -> Bool {
        nodes.contains { $0.address == node.address || $0.introduction?.isSame(as: node.introduction) == true }
    }

    /// The nodes behind one DNS name. A node may have an address of each family, and listen on only one of them.
    private static func distinct(_ found: [Node], of named: Node) -> [Node] {
        func isIPv6(_ node: Node) -> Bool { node.address.host.contains(":") }
        let usesIPv6 = !found.contains { !isIPv6($0) && $0.failure == nil }
        let (answered, listed) = (
            found.compactMap(\.introduction?.node), found.flatMap { $0.introduction?.nodeNames ?? [] }
        )
        let hasAll = !listed.isEmpty && listed.allSatisfy(answered.contains)
        var kept: [Node] = []
        for node in found where node.introduction != nil || isIPv6(node) == usesIPv6 && !(hasAll && node.failure != nil)
        {
            if !kept.contains(where: { $0.introduction?.isSame(as: node.introduction) == true }) { kept.append(node) }
        }
        if kept.count > 1 { return kept }
        var only = kept.first ?? found.first ?? named
        (only.name, only.address) = (named.name, named.address)
        return [only]
    }

    package var leftOut: [LeftOut] {
        var covered = Set(nodes.map { $0.introduction?.node ?? $0.name })
        var result: [LeftOut] = []
        for reporter in reporters {
            // A node that lists no nodes does not know the name that others have for it.
            let unidentified = Set(
                nodes.filter { !reporter.nodeNames.contains($0.introduction?.node ?? "") }.map(\.address.description))
            for name in reporter.nodeNames where covered.insert(name).inserted {
                let address = reporter.address(of: name)
                if let address, unidentified.contains(address) { continue }
                let mode = reporters.compactMap { $0.peer(name) }.first { $0.connected == true }?.mode
                result.append(
                    LeftOut(name: name, label: name + (address.map { " (\($0))" } ?? ""), connectedMode: mode))
            }
        }
        return result
    }

    /// The reported addresses to try for `add`.
    package var candidates: [Node] {
        guard !leftOut.isEmpty else { return [] }
        var seen = Set(nodes.map(\.address))
        let addresses = reporters.flatMap { $0.nodeList ?? [] }.compactMap { Address($0) }
        return addresses.filter { seen.insert($0).inserted }.prefix(Self.limit).map {
            var node = Node(address: $0)
            node.isReported = true
            return node
        }
    }

    /// Adds those of the `candidates` that are the nodes which were reported, and those that are surely down.
    package mutating func add(_ tried: [Node]) {
        let (all, missing) = (nodes + tried, leftOut)
        // Through a tunnel, a node's list is that of another network.
        let direct = reporters.filter { reporter in
            all.contains {
                reporter.isSame(as: $0.introduction) && reporter.nodeList?.contains("\($0.address)") == true
            }
        }
        for var node in tried {
            node.name = node.introduction?.node ?? node.name
            let listed = missing.first { one in direct.contains { $0.address(of: one.name) == "\(node.address)" } }
            if let index = nodes.firstIndex(where: { $0.introduction?.isSame(as: node.introduction) == true }) {
                // The named address may be a load balancer, which leads to another node with each connection.
                nodes[index] = node
            } else if let own = node.introduction {
                let isPeer =
                    own.incarnation != nil && reporters.contains { $0.peer(own.node)?.incarnation == own.incarnation }
                let lacksGossip = own.peers == nil || direct.allSatisfy { $0.peers == nil }
                if isPeer || lacksGossip && listed?.name == own.node { nodes.append(node) }
            } else if node.failure != nil, let listed, listed.connectedMode == nil {
                node.name = listed.name
                nodes.append(node)
            }
        }
    }
}
