import Glibc
import TestSupport
import TestTraits
import Testing

/// Failure detection and drains where the nodes enforce TLS with a certificate, and the brokers are in RocketMQ's test mode.
@Suite(.ownThread) struct ClosedClusterTests {
    private let directory = TemporaryDirectory()

    private func run(_ words: String...) throws -> Command {
        try Command(words + ["--config", directory.file("c.yaml"), "--timeout", "20s"])
    }

    /// Waits until `explain` ends with this status, and says this of every node.
    private func waitFor(_ broker: String, status: Int32, _ text: String) throws {
        var output = ""
        let isMet = try poll(within: .seconds(90), every: .milliseconds(300)) {
            let explain = try run("explain", broker)
            output = "\(explain)"
            let lines = explain.output.split(separator: "\n").filter { $0.hasPrefix("  ns-") }
            return explain.status == .exit(status) && lines.count { $0.contains(text) } == 3
        }
        try #require(isMet, "\(output)")
    }

    @Test(.slow) func brokersAreExcludedRemovedAndDrained() throws {
        try TestAuthority("ca").issue("node", into: directory)
        let ports = try (0..<3).map { _ in (listen: try PortReservation(), gossip: try PortReservation()) }
        let entries = ports.enumerated().map {
            "  - {name: ns-\($0), listen: '\($1.listen.address)', gossip: '\($1.gossip.address)'}\n"
        }
        try directory.write(
            """
            nodes:
            \(entries.joined())gossip: {mode: protect, period: 200ms}
            timings: {heartbeat: 6s, expiry: 600s}
            tls: {mode: enforcing, certificate: node.pem, privateKey: node.key}
            probes: {advertisedNetworks: [127.0.0.0/8]}

            """, to: "c.yaml")
        let nodes = ports.enumerated().map {
            ClusterMember(
                name: "ns-\($0)", reservation: $1.listen,
                arguments: ["serve", "--config", directory.file("c.yaml"), "--node", "ns-\($0)"],
                greeting: "boot success")
        }
        for node in nodes { try node.start() }
        let (port, list) = (try PortReservation(), nodes.map(\.address).joined(separator: ";"))
        let brokers = try (1...3).map {
            try NodeProcess(
                ProductsDirectory.executable("hearsay"),
                arguments: ["broker", "--name", "b\($0)", "--listen", "127.0.1.\($0):\(port.port)", "-n", list]
                    + ["--topic", "A", "--tls", "--heartbeat", "2s"])
        }
        for number in 1...3 { try waitFor("b\(number)", status: 0, "first-hand") }
        try #require(try poll(within: .seconds(90)) { try !run("status").output.contains("probe") })

        // The timeout is longer than the wait, so only probes can bring this about.
        brokers[0].signal(SIGSTOP)
        try waitFor("b1", status: 2, "excluded from routes")
        brokers[0].signal(SIGCONT)
        try waitFor("b1", status: 0, "first-hand")

        #expect(try run("drain", "b2").status == .exit(0))
        try waitFor("b2", status: 0, "drained")
        #expect(try run("undrain", "b2").status == .exit(0))

        brokers[2].signal(SIGKILL)
        try waitFor("b3", status: 2, "removed")
        withExtendedLifetime((ports, port)) {}
    }
}
