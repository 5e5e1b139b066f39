import TestSupport
import TestTraits
import Testing

/// What operators see of refused brokers. A PROXY header or a loopback source stands for another host.
@Suite(.ownThread) struct RefusedBrokerTests {
    private let pair: NodePair
    private var directory: TemporaryDirectory { pair.directory }
    private var ports: [NodePair.Ports] { pair.ports }
    private var nodes: [ClusterMember] { pair.nodes }

    init() throws { pair = try NodePair() }

    private func configure(mode: String = "off", _ more: String = "") throws {
        try pair.configure(mode: mode, "timings: {heartbeat: 2s}\n\(more)")
    }

    /// Its port is a reserved one on loopback, so that no probe leaves the host.
    private func broker(_ name: String) throws -> Registration {
        let address = try PortReservation().address
        return Registration {
            ($0.broker, $0.address, $0.topics) = (name, address, [.init(name), .init("of-\(name)")])
        }
    }

    private func connection(to node: ClusterMember, from host: String) throws -> RawConnection {
        if host.hasPrefix("127.") { return try RawConnection(port: node.port, from: host) }
        let connection = try node.connect()
        try connection.send("PROXY TCP4 \(host) 127.0.0.1 4000 9876\r\n")
        return connection
    }

    private func get(_ path: String, at index: Int = 0) throws -> HTTPAnswer {
        try RawConnection.get(path, port: ports[index].http.port)
    }

    private func run(_ command: String) throws -> String { try Command([command, "-n", nodes[0].address]).output }

    /// The status, without the line breaks.
    private func status(_ options: String...) throws -> String {
        try Command(["status", "-n", nodes[0].address] + options).output.split(whereSeparator: \.isWhitespace)
            .joined(separator: " ")
    }

    @Test func everyReportHasTheLineAndTheLineWorks() throws {
        try configure("access: {auditLog: audit.log}")
        try nodes[0].start()
        let brokers = try [("a", "203.0.113.8"), ("b", "203.0.113.9")].map {
            (registration: try broker($0), connection: try connection(to: nodes[0], from: $1))
        }
        let refusals = try brokers.map { try $0.connection.register($0.registration) }
        #expect(refusals.map(\.code) == [16, 16])
        let first = try #require(refusals[0].remark?.firstMatch(of: /access\.register\.networks: \[.*\]$/)).output
        let line = first.replacing("]", with: ", 203.0.113.9/32]")
        #expect(try run("status").contains(line))
        #expect(try run("doctor").contains(line))
        let metrics = try get("/metrics").text
        #expect(
            metrics.contains(#"{broker="a:0",host="203.0.113.8",reason="address"}"#) && !metrics.contains("10.0.0.0"))

        try configure("access: {auditLog: audit.log}\n\(line)")
        try nodes[0].reload()
        #expect(try !run("status").contains("refused"))
        for broker in brokers { try broker.connection.register(broker.registration).expectOK() }
    }

    @Test(arguments: [true, false]) func theLineHasTheSyntaxOfTheNodesSettings(hasFile: Bool) throws {
        let node = try NameServerProcess(hasFile ? ["orderMessageEnable": "true"] : [:])
        let client = try node.connect()
        try client.send("PROXY TCP4 203.0.113.9 127.0.0.1 4000 9876\r\n")
        let name = hasFile ? "hearsay.access.register.networks" : "HEARSAY_ACCESS_REGISTER_NETWORKS"
        #expect(try client.register().remark?.contains(": \(name)=127.0.0.0/8,::1/128,10.0.0.0/8,") == true)
    }

    @Test func strangersRaiseNoAlarmAndHideNoBroker() throws {
        try configure()
        try nodes[0].start()
        let (own, registration) = (try nodes[0].connect(), try broker("a"))
        try own.register(registration).expectOK()
        let stranger = try connection(to: nodes[0], from: "203.0.113.9")
        let others = (0..<300).map { number in Registration { $0.broker = "x\(number)" } }
        for attempt in [registration, registration] + others { #expect(try stranger.register(attempt).code == 16) }
        #expect(try Command(["status", "--strict", "-n", nodes[0].address]).status == .exit(0))
        #expect(try status().contains("are refused") && !status().contains("access.register.networks: ["))
        let explanation = try Command(["explain", "x7", "-n", nodes[0].address]).output
        #expect(explanation.contains("the registrations of x7:0 from 203.0.113.9 are refused"), "\(explanation)")
        #expect(try !run("events").contains("refused"))
        #expect(try !get("/metrics").text.contains("hearsay_refused_broker{"))

        #expect(try stranger.register(Registration { ($0.broker, $0.id) = ("a", "1") }).code == 16)
        #expect(try status().contains("the registrations of a:1 from 203.0.113.9 are refused"))
    }

    @Test(.slow) func aRefusedBrokerIsNeverCalledSilent() throws {
        try configure()
        try nodes[0].start()
        var refused = try broker("b")
        (refused.cluster, refused.heartbeatTimeoutMillis) = ("Test", "8000")
        let (kept, links) = (try broker("a"), [try nodes[0].connect(), try nodes[0].connect()])
        try links[1].register(refused).expectOK()
        try configure("access.register.clusters: [C]")
        try nodes[0].reload()
        let hasLeft = try poll(within: .seconds(90), every: .milliseconds(200)) {
            try links[0].register(kept).expectOK()
            // The node closes the first connection when the broker's timeout ends.
            #expect(try nodes[0].connect().register(refused).code == 16)
            for text in [try status(), try Command(["explain", "b", "-n", nodes[0].address]).output] {
                #expect(text.contains("are refused") && !text.contains(/silent|no node|disappeared/), "\(text)")
            }
            return try links[0].route("of-b").code == 17
        }
        #expect(hasLeft)
        #expect(try !run("events").contains("no longer refused"))
    }

    @Test(.slow, arguments: ["off", "observe", "protect"]) func aRestartIntoARefusalIsNotReady(mode: String) throws {
        try configure(mode: mode)
        let brokers = [("127.0.1.1", try broker("a")), ("127.0.1.2", try broker("b"))]
        // A handover has the address that a broker registers from only if the broker answers probes there.
        let listen = try #require(brokers[1].1.address).replacing("127.0.0.1", with: "127.0.1.2")
        let port = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: ["broker", "--name", "port", "--listen", listen, "-n", try PortReservation().address])
        defer { withExtendedLifetime(port) {} }
        var links: [String: RawConnection] = [:]
        func heartbeats() throws {
            for node in nodes {
                for (host, registration) in brokers {
                    let key = "\(host) \(try node.running().pid)"
                    links[key] = try links[key] ?? connection(to: node, from: host)
                    _ = try links[key]?.register(registration)
                }
            }
        }
        func readiness(until isMet: (HTTPAnswer) -> Bool, at index: Int = 0) throws -> Bool {
            try poll(within: .seconds(60), every: .milliseconds(100)) {
                try heartbeats()
                return isMet(try get("/readyz", at: index))
            }
        }
        for node in nodes { try node.start() }
        for index in nodes.indices { try #require(try readiness(until: { $0.status == 200 }, at: index)) }

        if mode == "protect" {
            try #require(try readiness { _ in (try? nodes[1].view().brokers["b:0"]?.probe) == "probed" })
        }

        let rule = "access.register.networks: [127.0.1.1]"
        try configure(mode: mode, rule)
        try nodes[0].reload()
        for _ in 0..<2 { try heartbeats() }
        #expect(try get("/readyz").status == 200, "a reload leaves the node ready")
        #expect(try run("status").contains("access.register.networks: [127.0.1.1/32, 127.0.1.2/32]"))

        try nodes[0].terminate()
        try nodes[0].start()
        if mode == "protect" {
            // The handover is complete, and broker b has not tried yet.
            try #require(try poll { try nodes[0].connect().route("of-b").code == 0 })
            #expect(try get("/readyz").status == 503)
        }
        try #require(try readiness { $0.status == 503 && $0.text.contains("refusesBrokers") })
        #expect(try status().contains("it refuses the registrations of b:0, which other nodes accept"))

        try configure(mode: mode, rule.replacing("]", with: ", 127.0.1.2]"))
        try nodes[0].reload()
        #expect(try readiness { $0.status == 200 })
    }

    @Test(.slow) func aBrokerWithoutAClientCertificateIsReported() throws {
        let authority = TestAuthority("ca")
        for name in ["node", "client"] { try authority.issue(name, into: directory) }
        let tls = "tls: {certificate: node.pem, privateKey: node.key, authority: ca.pem, clientCertificates: "
        try configure(tls + "optional}")
        try nodes[0].start()
        let broker = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: ["broker", "--name", "a", "--listen", try PortReservation().address, "-n", nodes[0].address]
                + ["--topic", "A", "--tls", "--heartbeat", "500ms"])
        try #require(try poll { try nodes[0].connect().route("A").code == 0 }, "\(broker.errorText)")
        try configure(tls + "require}")
        try nodes[0].reload()
        let isReported = try poll(within: .seconds(60), every: .milliseconds(200)) {
            try status(
                "--tls", "--tls-certificate", directory.file("client.pem"), "--tls-key", directory.file("client.key")
            )
            .contains("a:0 from 127.0.0.1 are refused: it has no client certificate")
        }
        #expect(isReported, "\(broker.errorText)")
    }

    @Test func aReloadToEnforcingClosesPlainConnectionsAndReportsTheirBrokers() throws {
        try configure()
        try nodes[0].start()
        var registration = try broker("a")
        let (plain, stream) = (try nodes[0].connect(), try RawConnection(port: ports[0].http.port))
        try plain.register(registration).expectOK()
        try stream.send("GET /api/stream HTTP/1.1\r\nHost: localhost\r\n\r\n")
        _ = try stream.receive(through: "\r\n\r\n")
        try configure("tls: {mode: enforcing}")
        try nodes[0].reload()
        #expect(plain.closes(within: .seconds(30)))
        _ = try stream.receiveToEnd()

        // The node reads only the beginning of so large a request.
        registration.topics = (0..<5_000).map { RegisteredTopic("t\($0)") }
        _ = try? nodes[0].connect().register(registration)
        #expect(try status("--tls").contains("a:0 from 127.0.0.1 are refused: it does not use TLS"))
    }
}
