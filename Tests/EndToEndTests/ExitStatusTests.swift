import TestSupport
import TestTraits
import Testing

/// The exit status of every command that asks nodes, and of the commands that reports print.
@Suite(.ownThread) struct ExitStatusTests {
    /// What is wrong with a node.
    enum Trouble: CaseIterable { case down, refusing, unverified }

    /// A command, its status if one of two nodes has trouble and if both have, and the command with a wrong name and its status.
    private static let table: [(line: String, one: Int32, both: Int32, misspelt: (line: String, status: Int32)?)] = [
        ("status", 1, 2, nil), ("diff", 1, 2, ("diff --topics X", 1)),
        ("explain broker-a", 1, 2, ("explain broker-x", 2)), ("explain --topic A", 1, 2, ("explain --topic X", 1)),
        ("events", 1, 2, ("events --broker broker-x", 2)), ("topics", 1, 2, nil), ("clients", 1, 2, nil),
        ("route A", 0, 3, ("route X", 1)), ("admin kv get N k", 1, 1, ("admin kv get N x", 1)),
        ("admin kv list N", 1, 1, ("admin kv list X", 1)),
        ("admin kv export", 1, 1, ("admin kv export --namespace X", 2)),
        ("admin config get", 1, 1, ("admin config get x", 2)),
        ("admin config set orderMessageEnable=true", 1, 1, ("admin config set x=1", 2)),
        ("admin kv put N k w", 1, 1, nil), ("admin kv delete N k", 1, 1, ("admin kv delete X k", 2)),
        ("admin perm wipe broker-a", 1, 1, ("admin perm wipe broker-x", 2)),
        ("admin perm add broker-a", 1, 1, ("admin perm add broker-x", 2)),
        ("drain broker-a", 1, 1, ("drain broker-x", 2)), ("undrain broker-a", 1, 1, ("undrain broker-x", 2)),
        ("admin topic delete B --force", 1, 1, ("admin topic delete X", 2)),
    ]
    private static let changes = ["set", "put", "delete", "wipe", "add", "drain", "undrain"]

    private let directory = TemporaryDirectory()
    private let authority = TestAuthority("ca")

    private func node(_ name: String, certifiedBy authority: TestAuthority, _ sections: String = "") throws
        -> NameServerProcess
    {
        try authority.issue(name, into: directory)
        let files = "certificate: \(directory.file("\(name).pem")), privateKey: \(directory.file("\(name).key"))"
        return try NameServerProcess(
            sections: "tls: {mode: permissive, \(files)}\nprobes: {enabled: false}\n\(sections)")
    }

    private func run(_ line: String, at ports: [UInt16]) throws -> Command {
        let list = ports.map { "127.0.0.1:\($0)" }.joined(separator: ";")
        let options = ["-n", list, "--timeout", "20s", "--tls", "--tls-authority", "ca.pem"]
        return try Command(line.split(separator: " ").map(String.init) + options, in: directory)
    }

    /// Checks the command, and for a change also its dry run.
    private func expect(_ line: String, at ports: [UInt16], _ status: Int32) throws {
        let isChange = line.split(separator: " ").contains { Self.changes.contains(String($0)) }
        for line in (isChange ? [line + " --dry-run"] : []) + [line] {
            let command = try run(line, at: ports)
            #expect(command.status == .exit(status), "\(line) at \(ports.count) nodes: \(command)")
        }
    }

    private func soundNode() throws -> (node: NameServerProcess, broker: RawConnection) {
        let node = try node("sound", certifiedBy: authority)
        let broker = try node.connect()
        try broker.register(Registration { ($0.address, $0.heartbeatTimeoutMillis) = ("127.0.0.1:10", "900000") })
            .expectOK()
        try broker.call(100, ["namespace": "N", "key": "k", "value": "v"]).expectOK()
        return (node, broker)
    }

    @Test(.slow, arguments: Trouble.allCases) func aNodeWithTrouble(_ trouble: Trouble) throws {
        let (sound, free) = (try soundNode(), try PortReservation())
        let closed = "access: {lookup: {networks: [10.9.9.9]}, administer: {networks: [10.9.9.9]}}"
        let other: NameServerProcess? =
            switch trouble {
            case .down: nil
            case .refusing: try node("other", certifiedBy: authority, closed)
            case .unverified: try node("other", certifiedBy: TestAuthority("stranger"))
            }
        let port = other?.port ?? free.port
        try expect("route A --all-nodes", at: [sound.node.port, port], 1)
        for row in Self.table {
            try expect(row.line, at: [sound.node.port, port], row.one)
            try expect(row.line, at: [port], row.both)
        }
        withExtendedLifetime((sound, other, free)) {}
    }

    @Test(.slow) func aWrongNameAndTheRightOne() throws {
        let sound = try soundNode()
        for row in Self.table {
            if let (line, status) = row.misspelt { try expect(line, at: [sound.node.port], status) }
            // A node does not know its clients during its first poll period.
            if !["topics", "clients"].contains(row.line) { try expect(row.line, at: [sound.node.port], 0) }
        }
        withExtendedLifetime(sound) {}
    }

    /// An operator has sent this request to one node of two. The report prints a command that begins with these words.
    @Test(
        .slow,
        arguments: [
            (100, ["namespace": "N", "key": "k", "value": "two words"], "admin kv put"),
            (100, ["namespace": "HEARSAY_DRAIN", "key": "broker-a", "value": "1"], "undrain"),
            (205, ["brokerName": "broker-a"], "admin perm wipe"), (205, ["brokerName": "broker-a"], "admin perm add"),
            (216, ["topic": "Old"], "admin topic delete"),
        ] as [(Int32, KeyValuePairs<String, String?>, String)])
    func aPrintedCommandEndsTheProblem(code: Int32, fields: KeyValuePairs<String, String?>, words: String) throws {
        let cluster = try NodePair()
        try cluster.configure(mode: "off", "probes: {enabled: false}")
        for node in cluster.nodes { try node.start() }
        let brokers = try cluster.nodes.map { try $0.connect() }
        for (version, topics) in [(1, [.a, .b, .init("Old")]), (2, [.a, .b]), (2, [.a, .b])]
            as [(Int64, [RegisteredTopic])]
        {
            let registration = Registration {
                ($0.address, $0.topics, $0.dataVersion) = ("127.0.0.1:10", topics, .init(version))
            }
            for broker in brokers { try broker.register(registration).expectOK() }
        }
        try brokers[0].call(code, fields).expectOK()
        let variables = ["NAMESRV_ADDR": cluster.nodes.map(\.address).joined(separator: ";")]
        let report = try Command(["diff", "--settle", "50ms"], variables: variables)
        let pattern = try Regex<Substring>("hearsay \(words) (?:'[^']*'|[^');,\\n])*")
        let printed = try #require(report.output.firstMatch(of: pattern)?.output, "\(report)")
        let shell = try NodeProcess(
            "/bin/sh",
            arguments: ["-c", "\"$0\"" + printed.dropFirst("hearsay".count), ProductsDirectory.executable("hearsay")],
            environment: variables)
        #expect(try shell.waitForExit(within: .seconds(60)) == .exit(0), "\(printed): \(shell.errorText)")
        let after = try Command(["diff", "--settle", "50ms"], variables: variables)
        #expect(after.status == .exit(0) && !after.output.contains("hearsay \(words)"), "\(after)")
    }
}
