// What running nodes report of their configuration: a failed reload, and the settings in force.

import Glibc
import Remoting
import TestSupport
import TestTraits
import Testing

/// A node that is alone in its cluster.yaml or has a properties file, with its own name, ports and directory.
private final class LoneNode {
    let directory = TemporaryDirectory()
    let ports: (listen: PortReservation, gossip: PortReservation)
    let http: PortReservation
    private(set) var process: NodeProcess?
    private let isYAML: Bool

    var file: String { isYAML ? "cluster.yaml" : "namesrv.properties" }

    init(
        yaml: String? = nil, properties: String = "", flags: [String] = [], variables: [String: String] = [:],
        files: [String: String] = [:]
    ) throws {
        (ports, http, isYAML) = (try PortReservation.pair(), try PortReservation(), yaml != nil)
        for (name, text) in files { try directory.write(text, to: name) }
        try write(yaml ?? properties)
        let source = isYAML ? ["--config", file, "--node", "n\(http.port)"] : ["-c", file]
        process = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: ["serve"] + source + flags, environment: variables,
            directory: directory)
        _ = try process?.line { $0.contains("boot success") ? true : nil }
    }

    func write(_ settings: String) throws {
        let own =
            isYAML
            ? "nodes: [{name: n\(http.port), listen: '\(ports.listen.address)', http: '\(http.address)'}]"
            : "bindAddress=127.0.0.1\nlistenPort=\(ports.listen.port)\nkvConfigPath=\(directory.file("kv.json"))\n"
                + "hearsay.nodes.http=\(http.address)"
        try directory.write("\(own)\n\(settings)\n", to: file)
    }

    /// Sends SIGHUP, and waits for the outcome.
    func reload(_ settings: String? = nil) throws {
        if let settings { try write(settings) }
        let process = try #require(process)
        let before = process.errorText.count
        process.signal(SIGHUP)
        try #require(
            poll { ["configuration reloaded", "nothing has changed"].contains(where: log(from: before).contains) })
    }

    private func log(from start: Int) -> String { String(process?.errorText.dropFirst(start) ?? "") }

    /// - Parameter client: the address that a PROXY header gives.
    func status(for client: String? = nil) throws -> RawFrame {
        let connection = try RawConnection(port: ports.listen.port)
        if let client { try connection.send("PROXY TCP4 \(client) 127.0.0.1 1 2\r\n") }
        return try connection.call(RequestCode.getNodeStatus)
    }

    /// One member of each setting, by key.
    func settings(_ member: String = "value", for client: String? = nil) throws -> [String: JSONMeaning] {
        let settings = try #require(try status(for: client).json()["settings"]).elements
        return settings.reduce(into: [:]) { $0[$1["key"]?.text ?? ""] = $1[member] }
    }

    func differences(from other: LoneNode) throws -> [String] {
        let theirs = try other.settings()
        return try settings().filter { theirs[$0.key] ?? $0.value != $0.value }.keys.sorted()
    }

    func run(_ words: String...) throws -> Command { try Command(words + ["-n", ports.listen.address]) }

    /// Waits until the gauge has this value, and expects `status` to agree.
    func expectReload(isSuccessful: Bool, sourceLocation: SourceLocation = #_sourceLocation) throws {
        let line = "\nhearsay_config_last_reload_successful \(isSuccessful ? 1 : 0)\n"
        let isShown = try poll { try RawConnection.get("/metrics", port: http.port).text.contains(line) }
        let status = try run("status", "--strict")
        #expect(isShown && status.status == .exit(isSuccessful ? 0 : 1), "\(status)", sourceLocation: sourceLocation)
        #expect(status.output.contains("the last reload") != isSuccessful, sourceLocation: sourceLocation)
    }
}

@Suite(.ownThread) struct ConfigurationFeedbackTests {
    private static let (oldKey, newKey) = (String(repeating: "5a", count: 32), String(repeating: "6b", count: 32))
    private static let ops = "{accessKey: ops, secretKey: hunter2-ops, admin: true}"
    private static let shop = "{accessKey: shop, secretKey: hunter2-shop, networks: [10.1.0.0/16, 10.2.0.0/16]}"

    // MARK: Reloads

    @Test(arguments: [
        nil, "probes: {drainAftr: 5s}", "probes: [hunter2", "access: {accountsFile: junk}",
        "tls: {certificate: junk, privateKey: junk}",
        "tls: {certificate: junk, privateKey: junk, passwordFile: hunter2}",
        "gossip: {mode: protect, preSharedKeys: [junk]}", "views: [{name: v, port: BUSY, default: 'h:{port}'}]",
    ])
    func aFailedReloadIsReportedUntilOneSucceeds(mistake: String?) throws {
        let node = try LoneNode(yaml: "", files: ["junk": "hunter2"])
        try node.expectReload(isSuccessful: true)
        let other = mistake?.contains("BUSY") == true ? try LoneNode(yaml: "") : nil
        if mistake == nil { unlink(node.directory.file(node.file)) }
        try node.reload(mistake?.replacing("BUSY", with: "\(other?.http.port ?? 0)"))
        try node.expectReload(isSuccessful: false)
        #expect(try !node.status().bodyText.contains("hunter2"))
        #expect(try node.run("status").status == .exit(0) && node.run("diff").status == .exit(0))
        try node.reload("")
        try node.expectReload(isSuccessful: true)
        withExtendedLifetime(other) {}
    }

    @Test func aPropertiesFileIsReportedToo() throws {
        let node = try LoneNode()
        try node.reload("waitSecondsForService=soon")
        try node.expectReload(isSuccessful: false)
        try node.reload("")
        try node.expectReload(isSuccessful: true)
    }

    @Test(arguments: [["accounts.yml"], ["node.pem", "node.key"]])
    func aFailedAutomaticReloadIsReportedUntilTheFilesAreBack(names: [String]) throws {
        let node = try LoneNode(yaml: "", files: ["accounts.yml": "accounts: [\(Self.ops)]"])
        try TestAuthority("ca").issue("node", into: node.directory)
        try node.reload("access: {accountsFile: accounts.yml}\ntls: {certificate: node.pem, privateKey: node.key}")
        let good = try names.map { try #require(text(of: node.directory.file($0))) }
        for name in names { try node.directory.write("junk", to: name) }
        try node.expectReload(isSuccessful: false)
        for (name, text) in zip(names, good) { try node.directory.write(text, to: name) }
        try node.expectReload(isSuccessful: true)
    }

    // MARK: Settings

    @Test func sourceSpellingOrderAndOwnSettingsMakeNoDifference() throws {
        let first = try LoneNode(
            yaml: """
                timings: {expiry: 3m}
                limits: {frameBytes: 1MiB, connections: 500}
                probes: {enabled: false}
                nameserver: {orderMessageEnable: true, enableTopicList: true}
                access: {register: {networks: [10.0.0.5, 'fd00::/8']}, auditLog: audit.log, accountsFile: a.yml}
                tls: {protocols: [TLSv1.3, TLSv1.2]}
                http: {hosts: [first.example.com]}
                log: {level: debug}
                """, files: ["a.yml": "accounts: [\(Self.ops), \(Self.shop)]"])
        let second = try LoneNode(
            properties: "orderMessageEnable=TRUE\nhearsay.timings.expiry=180\nhearsay.access.accountsFile=b.yml",
            flags: [
                "--no-probes", "--connections", "500", "--log-level", "debug", "--set", "limits.frameBytes=1024Ki",
            ],
            variables: ["HEARSAY_ACCESS_REGISTER_NETWORKS": "FD00:0::/8;10.0.0.5/32"],
            files: ["b.yml": "# Another order.\naccounts:\n  - \(Self.shop)\n  - \(Self.ops)"])
        #expect(try first.settings() == second.settings())
    }

    @Test func everySourceCounts() throws {
        let other = try LoneNode(
            properties: "supportActingMaster=true\nconfigBlackList=listenPort\ntls.server.mode=disabled",
            flags: ["--no-probes", "--allow-admin", "10.0.0.0/8", "--log-format", "json"],
            variables: ["HEARSAY_LIMITS_TOPICS": "5"])
        let request = "orderMessageEnable=true\nserverChannelMaxIdleTimeSeconds=300\nscanNotActiveBrokerInterval=1000"
        try RawConnection(port: other.ports.listen.port).call(RequestCode.updateNameServerConfig, body: request)
            .expectOK()
        #expect(
            try other.differences(from: LoneNode()) == [
                "access.administer.networks", "configBlackList", "limits.idleConnection", "limits.topics", "log.format",
                "nameserver.orderMessageEnable", "nameserver.supportActingMaster", "probes.enabled", "tls.mode",
            ])
    }

    @Test func onlyWhatIsInForceCountsAndOnlyAChangeRestartsItsTime() throws {
        let (node, other) = (try LoneNode(yaml: ""), try LoneNode(yaml: ""))
        try node.reload("limits: {topics: 5, connections: 5}")
        #expect(try node.differences(from: other) == ["limits.topics"])
        let ages = try node.settings("sinceMillis").compactMapValues(\.integer)
        #expect(try #require(ages["limits.topics"]) < #require(ages["limits.brokers"]))
        try node.reload("limits: {topics: many}")
        #expect(try node.differences(from: other) == ["limits.topics"])
        try node.reload("")
        #expect(try node.differences(from: other) == [])
    }

    @Test func secretsCountByTheirContent() throws {
        let yaml = "gossip: {mode: protect, preSharedKeys: [key]}\naccess: {accountsFile: accounts.yml}"
        let files = ["key": Self.oldKey, "accounts.yml": "accounts: [\(Self.ops)]"]
        let (node, other) = (try LoneNode(yaml: yaml, files: files), try LoneNode(yaml: yaml, files: files))
        #expect(try node.settings() == other.settings())
        try node.directory.write("accounts: [\(Self.ops.replacing("-ops", with: "-new"))]", to: "accounts.yml")
        #expect(try poll { try node.differences(from: other) == ["access.accountsFile"] })
        try node.directory.write("\(Self.oldKey)\n\(Self.newKey)", to: "key")
        try node.reload()
        #expect(try node.differences(from: other) == ["access.accountsFile", "gossip.preSharedKeys"])
        let status = try node.status().bodyText
        #expect(!["hunter2", "5a5a5a5a", "6b6b6b6b"].contains(where: status.contains))

        // The digest depends on the gossip key. Without one, other hosts do not get it.
        let (keyless, name) = (
            try LoneNode(yaml: "access: {accountsFile: accounts.yml}", files: files), "access.accountsFile"
        )
        #expect(try keyless.differences(from: other) == [name, "gossip.mode"])
        #expect(try keyless.settings(for: "10.9.0.2")[name] == nil && other.settings(for: "10.9.0.2")[name] != nil)
    }

    @Test(.slow) func statusNamesADifferenceAfterAMinute() throws {
        let nodes = try (0..<2).map {
            try LoneNode(
                yaml: "access: {accountsFile: a.yml}", files: ["a.yml": "accounts: [\([Self.ops, Self.shop][$0])]"])
        }
        func run(_ words: String...) throws -> Command {
            try Command(words + ["-n", nodes.map(\.ports.listen.address).joined(separator: ";")])
        }
        let start = ContinuousClock.now
        try nodes[1].reload("access: {accountsFile: a.yml}\nnameserver: {orderMessageEnable: true}")
        let line = "in the setting nameserver.orderMessageEnable"
        try #require(try poll(within: .seconds(120), every: .seconds(2)) { try run("status").output.contains(line) })
        #expect(ContinuousClock.now - start > .seconds(60))
        #expect(try run("status", "--strict").status == .exit(1))
        #expect(try run("status").status == .exit(0) && run("diff").status == .exit(0))
        let (json, digest) = (try run("status", "--json").output, try nodes[0].settings()["access.accountsFile"]?.text)
        #expect(try json.contains("in the setting access.accountsFile") && !json.contains(#require(digest)))

        try nodes[0].directory.write("accounts: [\(Self.shop)]", to: "a.yml")
        try nodes[0].reload("access: {accountsFile: a.yml}\nnameserver: {orderMessageEnable: true}")
        #expect(try run("status", "--strict").status == .exit(0))
    }
}
