// What operators write at one node reaches the others, and stays through restarts.

import TestSupport
import Testing

@Suite(.ownThread) struct ReplicatedWriteTests {
    /// Three nodes that replicate key-values.
    private final class Cluster {
        let directory = TemporaryDirectory()
        let nodes: [ClusterMember]
        private let reservations: [PortReservation]

        init() throws {
            let file = directory.file("cluster.yaml")
            let ports = try (0..<6).map { _ in try PortReservation() }
            reservations = ports
            nodes = (1...3).map { number in
                ClusterMember(
                    name: "ns-\(number)", reservation: ports[number - 1],
                    arguments: ["serve", "--config", file, "--node", "ns-\(number)"],
                    greeting: "The Name Server boot success.")
            }
            var lines = ["nodes:"]
            for (index, node) in nodes.enumerated() {
                lines += [
                    "  - name: \(node.name)", "    listen: \(node.address)", "    gossip: \(ports[3 + index].address)",
                    "    dataDirectory: data/\(node.name)",
                ]
            }
            lines += ["gossip:", "  mode: protect", "  period: 100ms"]
            try directory.write(lines.joined(separator: "\n") + "\n", to: "cluster.yaml")
            try start()
        }

        func start() throws {
            for node in nodes { try node.launch() }
            for node in nodes { try node.waitUntilServing() }
        }

        /// Waits until a key has the value at every one of the nodes; nil: until it has none.
        func expect(_ value: String?, at key: String, on nodes: [ClusterMember]? = nil) throws {
            for node in nodes ?? self.nodes {
                var found: String?
                let isRight = try poll(within: .seconds(30)) {
                    found = try node.connect().call(101, ["namespace": "N", "key": key]).fields?["value"]
                    return found == value
                }
                #expect(isRight, "\(node.name): \(key) is \(found ?? "not there")")
            }
        }
    }

    @Test("a key put at one node is at all three, survives restarts, and stays deleted once it is deleted")
    func keyValues() throws {
        let cluster = try Cluster()
        let (first, second, third) = (cluster.nodes[0], cluster.nodes[1], cluster.nodes[2])
        func put(_ value: String, at key: String, _ node: ClusterMember) throws {
            #expect(try node.connect().call(100, ["namespace": "N", "key": key, "value": value]).code == 0)
        }
        try put("v", at: "k", second)
        try cluster.expect("v", at: "k")
        let events = try third.view().events.filter { $0.kind == "keyValueChanged" }
        #expect(events.map(\.text) == ["configuration N/k set, replicated from ns-2"])

        // A write that two of three nodes miss, since they are down; then the writer dies with the answer on its way.
        try second.kill()
        try third.kill()
        try put("w", at: "k", first)
        try put("x", at: "l", first)
        try first.kill()
        try cluster.start()
        try cluster.expect("w", at: "k")
        try cluster.expect("x", at: "l")

        // A delete that one misses.
        try third.terminate()
        #expect(try second.connect().call(102, ["namespace": "N", "key": "k"]).code == 0)
        try cluster.expect(nil, at: "k", on: [first, second])
        try second.terminate()
        try first.terminate()
        try cluster.start()
        try cluster.expect(nil, at: "k")
        try put("again", at: "k", third)
        try cluster.expect("again", at: "k")
        try cluster.expect("x", at: "l")
    }
}
