import Basics
import HTTPServer

// `/rocketmq/nsaddr`: the list of NameServers that RocketMQ's clients and brokers fetch when they are given no addresses
// (TopAddressing): every 30 s to 2 min, over a new connection, with a timeout of 3 s. They take the body of a 200 as
// `host:port;host:port`, without line ends, and keep what they have after anything else.
//
// Both send the same request. A broker must know every node, or it does not register with one that was away for a moment until
// it asks again; a client goes on by itself to the next one when a node does not answer. So the list never depends on how the
// nodes are.

extension HTTPShell {
    /// Every node that the configuration names, in its order, and then those of `gossip.discovery`.
    ///
    /// - Parameter own: where this machine was asked. Whoever reaches a node there that was told no address to be dialled at
    ///   reaches its other port there, too.
    func addressList(askedAt own: Address?) -> HTTPResponse {
        var nodes = node.withOwnPort(options.nodes).map(\.address)
        let found = node.gossip?.discovery?.nodes ?? []
        if nodes.isEmpty, let own, !found.contains(where: { $0.name == node.name }) {
            nodes = [Address(host: own.host, port: node.address.port)]
        }
        var names = Set(options.nodes.map(\.name))
        for (host, name) in found {
            // Discovered nodes share the gossip port, so they are assumed to share the port for clients too.
            let address = Address(host: host, port: node.address.port)
            // An address that has not answered may belong to a listed peer.
            let isNew = name.map { names.insert($0).inserted } ?? (options.nodes.count <= 1)
            if isNew, !nodes.contains(address) { nodes.append(address) }
        }
        // Without a line end: not every client cuts it off.
        let list = nodes.map(\.description).joined(separator: ";")
        return HTTPResponse(contentType: "text/plain; charset=utf-8", body: Array(list.utf8))
    }
}

extension NameServerNode {
    /// The nodes as configured; where the system chose this one's port, it is the chosen one.
    func withOwnPort(_ nodes: [(name: String, address: Address)]) -> [(name: String, address: Address)] {
        nodes.map { node in
            guard node.name == name, node.address.port == 0 else { return node }
            return (node.name, Address(host: node.address.host, port: address.port))
        }
    }
}
