// Where and how a node probes, over real TCP and against another program's TLS.

import Glibc
import TestSupport
import TestTraits
import Testing

extension NodeProcess {
    /// Starts probed_broker.py, which registers at the node with this port.
    static func probedBroker(_ name: String, at port: UInt16, _ options: [String] = []) throws -> NodeProcess {
        let script = Repository.path("Tests/EndToEndTests/probed_broker.py")
        return try NodeProcess(OptionalTool.python.path(), arguments: [script, "\(port)", name] + options)
    }
}

@Suite(.ownThread, .needs(.python)) struct ProbeTests {
    private let directory = TemporaryDirectory()
    private let ports: [PortReservation]

    init() throws { ports = try (0..<3).map { _ in try PortReservation() } }

    private func node(_ settings: String = "gossip: {mode: observe}", flags: [String] = []) throws -> ClusterMember {
        let addresses = "listen: '\(ports[0].address)', http: '\(ports[1].address)', gossip: '\(ports[2].address)'"
        try directory.write("nodes: [{name: a, \(addresses), dataDirectory: data}]\n\(settings)\n", to: "c.yaml")
        let node = ClusterMember(
            name: "a", reservation: ports[0],
            arguments: ["serve", "--config", directory.file("c.yaml"), "--node", "a"] + flags,
            greeting: "The Name Server boot success.")
        try node.start()
        return node
    }

    private func broker(_ name: String = "broker-a", _ options: String...) throws -> NodeProcess {
        try NodeProcess.probedBroker(name, at: ports[0].port, options)
    }

    private func count(_ line: String, from broker: NodeProcess) -> Int { broker.outputLines.count { $0 == line } }

    /// Waits until the broker has registered for longer than two probe intervals, and returns the node's `probe` field.
    private func probeStatus(of broker: NodeProcess, at node: ClusterMember) throws -> String? {
        try #require(poll(within: .seconds(90)) { count("registered 0", from: broker) > 25 }, "\(broker.errorText)")
        return try node.view().brokers["broker-a:0"]?.probe
    }

    @Test func aBrokerThatRegistersOverTLSIsProbedOverOneTLSConnection() throws {
        try TestAuthority("authority").issue("broker", into: directory)
        let node = try node()
        let broker = try broker("broker-a", "--tls", directory.file("broker.pem"), directory.file("broker.key"))
        #expect(poll(within: .seconds(90)) { count("probe 46 {}", from: broker) >= 3 }, "\(broker.errorText)")
        #expect(try node.view().brokers["broker-a:0"]?.probe == "probed")
        #expect(count("connection", from: broker) == 1)
    }

    /// The broker's CA, whether it requires a certificate, and what comes of the node's certificate, which is of the CA `ours`.
    @Test(
        .slow,
        arguments: [
            ("other", false, "probed", 1), ("ours", false, "probed", 1), ("ours", true, "probed", 2),
            ("other", true, "rejectsCertificate", 2),
        ])
    func aNodeWithACertificateProbesWhoeverAcceptsItOrNeedsNone(
        authority: String, isRequired: Bool, status: String, handshakes: Int
    ) throws {
        try TestAuthority("ours").issue("node", into: directory)
        try TestAuthority("other").issue("broker", into: directory)
        let node = try node("gossip: {mode: observe}\ntls: {certificate: node.pem, privateKey: node.key}")
        let files = ["broker.pem", "broker.key", "\(authority).pem"].map(directory.file)
        let broker = try NodeProcess.probedBroker(
            "broker-a", at: node.port,
            ["--tls", files[0], files[1], "--trust", files[2]] + (isRequired ? ["--require"] : []))
        #expect(try probeStatus(of: broker, at: node) == status)
        #expect(count("handshake", from: broker) == handshakes)
        let report = try Command(["status", "--strict", "-n", node.address, "--timeout", "20s"])
        #expect(report.status == .exit(0) && report.output.contains("certificate") == (status != "probed"), "\(report)")
    }

    @Test func aBrokerThatLogsEveryProbeIsProbedOnce() throws {
        let node = try node()
        let broker = try broker("broker-a", "--acl")
        #expect(try probeStatus(of: broker, at: node) == "accessControl")
        #expect(count("probe 46 {}", from: broker) == 1)
    }

    @Test(.slow, arguments: [("[]", "noAnswer", 0), ("[127.0.0.2/32]", "probed", 1)])
    func anAdvertisedAddressIsDialledOnlyInTheListedNetworks(networks: String, status: String, dials: Int) throws {
        let node = try node("gossip: {mode: observe}\nprobes: {advertisedNetworks: \(networks)}")
        let broker = try broker("broker-a", "--host", "127.0.0.2")
        #expect(try probeStatus(of: broker, at: node) == status)
        #expect(count("connection", from: broker) == dials)
    }

    @Test(.slow, arguments: [("[127.0.0.3/32]", "noAnswer", 0), ("[127.0.0.1/32]", "probed", 1)])
    func anAdvertisedNameIsDialledOnlyInTheListedNetworks(networks: String, status: String, dials: Int) throws {
        let node = try node("gossip: {mode: observe}\nprobes: {advertisedNetworks: \(networks)}")
        let broker = try broker("broker-a", "--named")
        #expect(try probeStatus(of: broker, at: node) == status)
        #expect(count("connection", from: broker) == dials)
    }

    @Test func noProbesDialsNobody() throws {
        let node = try node(flags: ["--no-probes"])
        let broker = try broker()
        #expect(try probeStatus(of: broker, at: node) == "disabled")
        #expect(count("connection", from: broker) == 0)
    }

    @Test(.slow, arguments: ["off", "protect"]) func aHungBrokerIsDrainedUntilItAnswers(mode: String) throws {
        let node = try node("gossip: {mode: \(mode)}\nprobes: {drainAfter: 5s, advertisedNetworks: [127.0.0.0/8]}")
        let brokers = [try broker(), try broker("broker-b", "--host", "127.0.0.2")]
        func waitFor(_ expected: [Int64?]) throws -> Bool {
            try poll(within: .seconds(90)) {
                let answer = try node.connect().route("orders")
                let queues = answer.code == 0 ? RouteQueue.byBroker(try answer.json()) : [:]
                return ["broker-a", "broker-b"].map { queues[$0]?.perm } == expected
            }
        }
        try #require(try waitFor([6, 6]))
        try #require(try poll(within: .seconds(90)) { try node.view().brokers["broker-a:0"]?.probe == "probed" })
        brokers[0].signal(SIGSTOP)
        #expect(try waitFor([4, 6]))
        let explain = try Command(["explain", "broker-a", "-n", node.address, "--timeout", "20s"])
        #expect(explain.output.split(whereSeparator: \.isWhitespace).contains("automatically"), "\(explain)")
        brokers[0].signal(SIGCONT)
        #expect(try waitFor([6, 6]))
        let kinds = try node.view().events.filter { $0.broker == "broker-a:0" }.map(\.kind)
        #expect(kinds.prefix(3) == ["registered", "autoDrained", "autoUndrained"])
    }
}
