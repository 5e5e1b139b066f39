import Basics
import ClusterConfiguration
import ClusterView
import Glibc
import LocalSystem
import NodeStartup
import TerminalText

/// The nodes as one source names them: a flag, a variable or a cluster.yaml.
struct NamedNodes {
    let nodes: [Membership.Node]
    /// The content of the cluster.yaml, if that is the source.
    let file: ClusterConfiguration?
    /// Whether nothing named a node, so that this is the one at the default port of this host.
    private(set) var isGuessed = false

    /// The addresses in the example cluster.yaml, which earlier packages installed.
    private static let example = Set([9876, 9886, 9896].map { Address(host: "127.0.0.1", port: $0) })

    init(list: String, source: String) throws {
        (nodes, file) = (try nameServersListed(in: list, source).map { .init(address: $0) }, nil)
        guard !nodes.isEmpty else { throw failUsage("\(source) contains no NameServer address") }
    }

    init(file path: String) throws {
        let cluster = try ClusterConfiguration.loadOrExit(path: path, isOnlyAsked: true)
        (nodes, file) = (cluster.nodes.map { .init(name: $0.name, address: $0.listen) }, cluster)
    }

    /// The first of NAMESRV_ADDR, a cluster.yaml at a usual place, and HEARSAY_PEERS. The example file comes after them,
    /// and the default port of this host last.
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
        } else if isListening(atLoopbackPort: 9876) {
            printError("hearsay: no NameServer is named, so this uses 127.0.0.1:9876")
            var local = try NamedNodes(list: "127.0.0.1:9876", source: "the default")
            local.isGuessed = true
            return local
        } else {
            throw failUsage(
                "no NameServer is named, and none listens at 127.0.0.1:9876: give --namesrv host:port, --config cluster.yaml or set NAMESRV_ADDR"
            )
        }
        let inPeers = peers.map { Set(namesListed(in: $0).compactMap { Address($0, defaultPort: 9876) }) }
        for case (let name?, let addresses?) in [(path, inFile == example ? nil : inFile), ("HEARSAY_PEERS", inPeers)]
        where name != source && addresses != Set(chosen.nodes.map(\.address)) {
            printError("hearsay: using the nodes of \(source); \(name) lists other nodes")
        }
        return chosen
    }
}

private func isListening(atLoopbackPort port: UInt16) -> Bool {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    defer { close(descriptor) }
    var timeout = timeval(tv_sec: 1, tv_usec: 0)
    setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
    var address = sockaddr_in()
    (address.sin_family, address.sin_port) = (sa_family_t(AF_INET), port.bigEndian)
    address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
    let status = withUnsafeBytes(of: address) {
        connect(descriptor, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
    }
    // A hung node with a full backlog lets the connection time out.
    return status == 0 || errno == EINPROGRESS
}
