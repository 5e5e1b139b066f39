import Basics
import ClusterConfiguration
import ClusterView

/// The nodes as one source names them: a flag, a variable or a cluster.yaml.
struct NamedNodes {
    let nodes: [Membership.Node]
    /// The content of the cluster.yaml, if that is the source.
    let file: ClusterConfiguration?

    /// The addresses in the example cluster.yaml, which packages install.
    private static let example = Set([9876, 9886, 9896].map { Address(host: "127.0.0.1", port: $0) })

    init(list: String, source: String) throws {
        (nodes, file) = (try nameServersListed(in: list, source).map { .init(address: $0) }, nil)
        guard !nodes.isEmpty else { throw failUsage("\(source) contains no NameServer address") }
    }

    init(file path: String) throws {
        let cluster = try ClusterConfiguration.loadOrExit(path: path, isOnlyAsked: true)
        (nodes, file) = (cluster.nodes.map { .init(name: $0.name, address: $0.listen) }, cluster)
    }

    /// The first of NAMESRV_ADDR, a cluster.yaml at a usual place, and HEARSAY_PEERS. The example file comes last.
    static func found() throws -> NamedNodes {
        func variable(_ name: String) -> String? { environment(name).flatMap { $0.trimmed.isEmpty ? nil : $0 } }
        let (path, peers) = (usualClusterFile(), variable("HEARSAY_PEERS").map(unquoted))
        let inFile = path.flatMap { try? ClusterConfiguration.loadForAsking(path: $0) }.map {
            Set($0.nodes.map(\.listen))
        }
        let (chosen, source): (NamedNodes, String)
        if let list = variable("NAMESRV_ADDR") {
            (chosen, source) = (try NamedNodes(list: list, source: "NAMESRV_ADDR"), "NAMESRV_ADDR")
        } else if let path, peers == nil || inFile != example {
            (chosen, source) = (try NamedNodes(file: path), path)
        } else if let peers {
            (chosen, source) = (try NamedNodes(list: peers, source: "HEARSAY_PEERS"), "HEARSAY_PEERS")
        } else {
            throw failUsage("no NameServer: give --namesrv host:port, --config cluster.yaml or set NAMESRV_ADDR")
        }
        let inPeers = peers.map { Set(namesListed(in: $0).compactMap { Address($0, defaultPort: 9876) }) }
        for case (let name?, let addresses?) in [(path, inFile == example ? nil : inFile), ("HEARSAY_PEERS", inPeers)]
        where name != source && addresses != Set(chosen.nodes.map(\.address)) {
            printError("hearsay: using the nodes of \(source); \(name) lists other nodes")
        }
        return chosen
    }
}
