import TestSupport
import TestTraits
import Testing

/// Which TLS servers the commands trust, and which get a signature.
@Suite(.ownThread, .needs(.python)) struct ServerVerificationTests {
    /// The most that a server has received.
    enum Received { case nothing, unsigned, signed }

    private static let account = " --access-key ops --secret-key-file secret"
    private static let pinned = "certificate: node.pem, privateKey: node.key"
    private static let withAuthority = pinned + ", clientCertificates: optional, authority: ca.pem"
    private static let chain = "certificate: chain.pem, privateKey: node.key"
    private static let missing = "certificate: missing.pem, privateKey: node.key"
    private let directory = TemporaryDirectory()

    /// `node` and `laptop` lack the address 127.0.0.1, and only `stranger` is from another CA.
    init() throws {
        let authority = TestAuthority("ca")
        try authority.issue("node", names: "DNS:node.example", into: directory)
        try authority.issue("laptop", names: "DNS:laptop.example", into: directory)
        try authority.issue("named", names: "DNS:localhost", into: directory)
        try authority.issue("peer", into: directory)
        try authority.issue("expired", days: -1, into: directory)
        try TestAuthority("other").issue("stranger", into: directory)
        let chain = ["node.pem", "ca.pem"].compactMap { text(of: directory.file($0)) }
        try directory.write(chain.joined(), to: "chain.pem")
        try directory.write("a-long-secret\n", to: "secret")
    }

    private func hearsay(_ line: String) throws -> Command {
        try Command(line.split(separator: " ").map(String.init), in: directory)
    }

    private func server(_ name: String, _ more: String...) throws -> (process: NodeProcess, port: Int) {
        let files = [directory.file("\(name).pem"), directory.file("\(name).key")]
        let process = try NodeProcess(
            OptionalTool.python.path(), arguments: [Repository.path("Tests/EndToEndTests/tls_server.py")] + files + more
        )
        return (process, try process.line(within: .seconds(60)) { Int($0) })
    }

    /// Ends the server, so that its output is complete.
    private func received(by server: NodeProcess) throws -> Received {
        _ = try server.terminate()
        return server.outputLines.contains("signed")
            ? .signed : server.outputLines.contains("unsigned") ? .unsigned : .nothing
    }

    private func writeFile(port: some BinaryInteger, _ tls: String) throws {
        try directory.write(
            "nodes: [{name: a, listen: '127.0.0.1:\(port)', dataDirectory: a}]\ntls: {mode: enforcing, \(tls)}\n",
            to: "c.yaml")
    }

    @Test(
        .slow,
        arguments: [
            (pinned, "node", account, .signed), (pinned, "stranger", account, .nothing),
            (pinned, "stranger", "", .nothing), (pinned, "peer", account, .nothing),
            (pinned, "peer", account + " --tls-authority ca.pem", .signed),
            (pinned, "stranger", account + " --tls-insecure", .signed),
            ("certificate: expired.pem, privateKey: expired.key", "expired", account, .signed),
            (withAuthority, "peer", account, .signed), (withAuthority, "laptop", account, .nothing),
            (withAuthority, "expired", account, .nothing),
            (chain, "peer", account, .signed), (chain, "laptop", account, .nothing),
            (missing, "node", "", .unsigned), (missing, "node", account, .nothing),
            ("testMode: true", "stranger", "", .unsigned), ("testMode: true", "stranger", account, .nothing),
        ] as [(String, String, String, Received)])
    func aClusterFileVerifiesItsNodes(tls: String, certificate: String, options: String, expected: Received) throws {
        let (server, port) = try server(certificate)
        try writeFile(port: port, tls)
        let command = try hearsay("admin kv put N k v --timeout 50s --config c.yaml" + options)
        #expect(try received(by: server) == expected, "\(command)")
        #expect((command.status == .exit(0)) == (expected != .nothing), "\(command)")
        #expect(command.errors.contains("--tls-insecure") == (expected == .nothing), "\(command)")
        #expect(command.errors.contains("missing.pem") == (tls == Self.missing), "\(command)")
    }

    @Test(
        .slow,
        arguments: [
            ("127.0.0.1", "peer", "--tls-authority ca.pem", .signed),
            ("localhost", "named", "--tls-authority ca.pem", .signed),
            ("localhost", "peer", "--tls-authority ca.pem", .nothing),
            ("127.0.0.1", "laptop", "--tls-authority ca.pem", .nothing),
            ("127.0.0.1", "stranger", "--tls-authority ca.pem --tls-insecure", .nothing),
            ("127.0.0.1", "peer", "", .nothing), ("127.0.0.1", "stranger", "--tls-insecure", .signed),
        ] as [(String, String, String, Received)])
    func anAuthorityNeedsTheHostName(host: String, certificate: String, options: String, expected: Received) throws {
        let (server, port) = try server(certificate)
        let command = try hearsay("admin kv put N k v --timeout 50s -n \(host):\(port) --tls \(options)" + Self.account)
        #expect(try received(by: server) == expected, "\(command)")
        #expect((command.status == .exit(0)) == (expected != .nothing), "\(command)")
    }

    @Test(
        .slow,
        arguments: [
            "status --config c.yaml", "drain b --config c.yaml", "doctor --config c.yaml",
            "admin topic create t --config c.yaml", "produce orders --count 1 --config c.yaml",
            "shadow --reference 127.0.0.1:PORT --candidate localhost:PORT --tls --tls-authority ca.pem",
        ])
    func noCommandAsksAnImpostor(line: String) throws {
        let (server, port) = try server("stranger")
        try writeFile(port: port, Self.pinned)
        let command = try hearsay(line.replacing("PORT", with: "\(port)") + Self.account)
        let words = command.description.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        #expect(try received(by: server) == .nothing, "\(command)")
        #expect(command.status != .exit(0) && words.contains("certificate cannot be verified"), "\(command)")
        #expect(!command.output.contains("all sends fail"), "\(command)")
    }

    @Test(.slow, arguments: [("node", true), ("stranger", false)])
    func aReportedNodeIsVerifiedToo(certificate: String, isUsed: Bool) throws {
        let ports = try (0..<2).map { _ in try PortReservation() }
        let list = zip(["a", "b"], ports).map { "{name: \($0), listen: '\($1.address)', dataDirectory: \($0)}" }
        let nodes = try [("a", "node", ports[0]), ("b", certificate, ports[1])].map { name, certificate, port in
            let tls = "tls: {mode: enforcing, certificate: \(certificate).pem, privateKey: \(certificate).key}"
            let file = try directory.write("nodes: [\(list.joined(separator: ", "))]\n\(tls)\n", to: "\(name).yaml")
            let node = ClusterMember(
                name: name, reservation: port, arguments: ["serve", "--config", file, "--node", name],
                greeting: "boot success")
            try node.start()
            return node
        }
        try writeFile(port: ports[0].port, Self.pinned)
        let command = try hearsay("admin kv put N k v --timeout 50s --all-nodes --config c.yaml")
        #expect(command.lines.contains("b: done") == isUsed && (command.status == .exit(0)) == isUsed, "\(command)")
        #expect(command.errors.contains("cannot be verified") == !isUsed, "\(command)")
        for node in nodes { try node.terminate() }
    }

    @Test(arguments: [
        "status -n", "doctor -n", "produce orders -n", "consume orders -n", "broker --name b --listen 127.0.0.1:0 -n",
        "replay recording --to", "shadow --reference localhost:PORT --candidate",
    ])
    func anAccountNeedsAWayToVerify(line: String) throws {
        let port = try PortReservation()
        let command = try hearsay(
            "\(line.replacing("PORT", with: "\(port.port)")) \(port.address) --tls" + Self.account)
        #expect(command.status == .exit(2) && command.errors.contains("--tls-insecure"), "\(command)")
    }

    @Test(
        .slow,
        arguments: [
            ("doctor orders --send --timeout 50s", "stranger", "--tls-authority ca.pem", .unsigned),
            ("doctor orders --timeout 50s", "peer", "", .unsigned),
            ("doctor orders --timeout 50s", "peer", "--tls-authority ca.pem", .signed),
            ("doctor orders --timeout 50s", "stranger", "--tls-insecure", .signed),
            ("admin topic create t --timeout 50s", "peer", "", .unsigned),
            ("produce orders --count 1", "peer", "", .unsigned),
            ("produce orders --count 1", "peer", "--tls-authority ca.pem", .signed),
        ] as [(String, String, String, Received)])
    func anUnverifiedBrokerGetsUnsignedRequests(line: String, certificate: String, options: String, expected: Received)
        throws
    {
        let port = try PortReservation()
        // The broker's certificate is the one of the file, which is trusted only for nodes.
        try writeFile(port: port.port, "certificate: peer.pem, privateKey: peer.key")
        let node = ClusterMember(
            name: "a", reservation: port,
            arguments: ["serve", "--config", directory.file("c.yaml"), "--node", "a", "--no-probes"],
            greeting: "boot success")
        try node.start()
        let broker = try server(certificate, "\(port.port)").process
        let command = try hearsay("\(line) --config c.yaml \(options)" + Self.account)
        #expect(try received(by: broker) == expected, "\(command)")
        #expect(command.description.contains("cannot be verified") == (expected == .unsigned), "\(command)")
        if line.hasPrefix("doctor") {
            #expect(!command.output.contains("FAILED") && command.output.contains("not checked"), "\(command)")
        }
        try node.terminate()
    }
}
