import Foundation
import TestSupport
import TestTraits
import Testing

/// Two nodes, ns-0 and ns-1, with reserved ports and one configuration file, c.yaml. They are not started.
struct NodePair {
    typealias Ports = (listen: PortReservation, http: PortReservation, gossip: PortReservation)

    let directory = TemporaryDirectory()
    let ports: [Ports]
    let nodes: [ClusterMember]

    init() throws {
        ports = try (0..<2).map { _ in (try PortReservation(), try PortReservation(), try PortReservation()) }
        nodes = ports.enumerated().map { [directory] index, ports in
            ClusterMember(
                name: "ns-\(index)", reservation: ports.listen,
                arguments: ["serve", "--config", directory.file("c.yaml"), "--node", "ns-\(index)"],
                greeting: "boot success")
        }
    }

    /// Writes c.yaml, with `settings` after the nodes and the gossip mode.
    func configure(mode: String, _ settings: String) throws {
        let entries = ports.enumerated().map { index, ports in
            "  - {name: ns-\(index), listen: '\(ports.listen.address)', http: '\(ports.http.address)', "
                + "gossip: '\(ports.gossip.address)'}\n"
        }
        try directory.write(
            "nodes:\n\(entries.joined())gossip: {mode: '\(mode)', period: 100ms}\n\(settings)\n", to: "c.yaml")
    }
}
