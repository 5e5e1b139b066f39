// Every setting that the operator wrote is in force, or is named.

import Basics
import TestSupport
import TestTraits
import Testing

@Suite(.ownThread) struct SettingAccountTests {
    private let directory = TemporaryDirectory()
    private static let secret = String(repeating: "5a", count: 32)

    /// Every row of the table is given by a random choice of sources, among empty values, unknown names and secrets.
    @Test(.slow, arguments: UInt64(0)..<12) func everyEntryIsAccountedFor(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        var sources = Sources(isYAML: seed % 2 == 0)
        var given: [String: [[String]]] = [:]
        var expected: [[String]: String] = [:]
        for (key, variable, value) in try table(isYAML: sources.isYAML, gossips: seed % 4 < 2) {
            let chosen = Int.random(in: 1..<8, using: &random)
            if !sources.isYAML, key.hasPrefix("nameserver."), Bool.random(using: &random) {
                given[key] = [sources.addProperty(String(key.dropFirst("nameserver.".count)), value)]
            }
            if chosen & 1 != 0 || key == "nodes.listen" {
                given[key, default: []].append(sources.addToFile(key, value))
            }
            if chosen & 2 != 0 {
                given[key, default: []].append(sources.addVariable(variable, value))
            } else if value.hasSuffix(".file") || value.hasPrefix("[TLS")
                || !["tls.", "access.", "gossip.allow"].contains(where: key.hasPrefix)
            {
                expected[sources.addVariable(variable, "")] = "without effect"
            }
            if chosen & 4 != 0 { given[key, default: []].append(sources.addFlag(key, value)) }
        }
        for index in 0..<20 {
            expected[sources.addVariable("HEARSAY_STRAY_\(index)", Self.secret)] = "unknown"
            sources.variables["JAVA_OPT", default: ""] += " -Dstray.\(index)=\(Self.secret)"
            expected[["JAVA_OPT", "stray.\(index)"]] = "without effect"
            if !sources.isYAML { expected[sources.addProperty("secret\(index)", Self.secret)] = "unknown" }
        }
        try directory.write(sources.lines.joined(separator: "\n"), to: sources.file)
        let flags = sources.flags + (sources.isYAML ? ["--node", "a"] : [])
        let checked = try Command(["check", sources.file] + flags, variables: sources.variables, in: directory)
        let served = try Command(
            ["serve", "-p", sources.isYAML ? "--config" : "-c", sources.file] + flags, variables: sources.variables,
            in: directory)
        try #require(checked.status == .exit(0) && served.status == .exit(0), "\(checked)\n\(served)")

        let rows = checked.account.filter { $0[1] != "nodes" }
        let statuses = Dictionary(rows.map { (Array($0[..<2]), $0[2]) }) { _, _ in "twice" }
        #expect(Set(statuses.keys) == Set(expected.keys).union(given.values.joined()))
        for (entry, status) in expected { #expect(statuses[entry] == status, "\(entry)") }
        for (key, entries) in given {
            // The node's own mode overrides that of the cluster.
            let strongest = try #require(given[key == "gossip.mode" ? "nodes.gossipMode" : key]?.last)
            #expect(checked.setting(key)?.first == strongest[strongest[0] == "environment" ? 1 : 0], "\(key)")
            for entry in entries {
                #expect(statuses[entry]?.hasPrefix("overridden") == (entry != strongest), "\(entry)")
            }
        }
        let logged = Set(served.errors.split { $0 == "," || $0.isWhitespace }.map(String.init))
        for row in rows where ["unknown", "without effect"].contains(row[2]) {
            #expect(logged.contains(row[1]), "\(row)")
        }
        #expect(!"\(checked)\(served)".contains("5a5a"))
    }

    /// A valid value for every setting that has a variable, except for those that exclude the others.
    private func table(isYAML: Bool, gossips: Bool) throws -> [(key: String, variable: String, value: String)] {
        try directory.write(Self.secret, to: "secret.file")
        try directory.write("accounts: [{accessKey: client, secretKey: \(Self.secret)}]", to: "accounts.file")
        let mode = gossips ? "protect" : "off"
        let certificates = ["gossip.certificate", "gossip.privateKey", "gossip.authority"]
        var values = [
            "peers": "127.0.0.1:9876", "nodes.listen": "127.0.0.1:9876", "nodes.bind": "127.0.0.1",
            "nodes.dataDirectory": "data",
            "nodes.gossip": "127.0.0.1:9877", "nodes.http": "127.0.0.1:9878", "nodes.gossipMode": mode,
            "gossip.mode": mode,
            "gossip.label": "label", "gossip.preSharedKeys": "[secret.file]", "gossip.gateUnknownTopics": "true",
            "probes.drainAfter": "8s", "tls.mode": "disabled", "tls.clientCertificates": "optional",
            "tls.protocols": "[TLSv1.3]", "tls.ciphers": "[TLS_AES_256_GCM_SHA384]",
            "access.accountsFile": "accounts.file", "access.auditLog": "audit.file",
            "access.register.clusters": "[Shop]",
        ]
        for key in certificates + ["tls.certificate", "tls.privateKey", "tls.passwordFile", "tls.authority"] {
            values[key] = "secret.file"
        }
        let omitted = ["nodes.name"] + (isYAML ? ["peers"] : []) + (gossips ? certificates : ["gossip.preSharedKeys"])
        return try Command(["check", "--dump-settings"]).lines.compactMap { line in
            let cells = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
            guard !cells[4].isEmpty, !omitted.contains(cells[0]) else { return nil }
            let usual = cells[0].hasSuffix(".networks") ? "[10.0.0.0/8]" : cells[1].filter { $0 != "`" }
            return (cells[0], cells[4], values[cells[0]] ?? usual)
        }
    }

    @Test(arguments: [
        ("serverWorkerThreads=32", "", "n.properties:1 serverWorkerThreads without effect"),
        ("# a\r\n\r\nlisten\\\r\n  Port=x", "", "n.properties:3 listenPort without effect"),
        ("scanNotActiveBrokerInterval=60000", "", "n.properties:1 scanNotActiveBrokerInterval without effect"),
        ("waitSecondsForService=5", "", "n.properties:1 waitSecondsForService without effect"),
        ("waitSecondsForService=5\nneedWaitForService=true", "", "n.properties:1 waitSecondsForService applied"),
        ("enableControllerInNamesrv=true", "", "n.properties:1 enableControllerInNamesrv applied"),
        (
            "controllerDLegerPeers=n0-a:9878\nenableControllerInNamesrv=true", "",
            "n.properties:1 controllerDLegerPeers applied"
        ),
        ("controllerStorePath=/data\nenableControllerInNamesrv=true", "", "n.properties:1 controllerStorePath applied"),
        ("controllerDLegerPeers=n0-a:9878", "", "n.properties:1 controllerDLegerPeers unknown"),
        (
            "jRaftServerId=a:9880\ncontrollerType=jRaft\nenableControllerInNamesrv=true", "",
            "n.properties:1 jRaftServerId applied"
        ),
        ("hearsay.gossip.period=2s", "", "n.properties:1 hearsay.gossip.period without effect"),
        ("hearsay.http.hosts=a", "", "n.properties:1 hearsay.http.hosts without effect"),
        (
            "bindAddress=127.0.0.2\nhearsay.nodes.listen=127.0.0.1:9876", "",
            "n.properties:1 bindAddress overridden by n.properties:2"
        ),
        (
            "tls.server.trustCertPath=a\ntls.server.need.client.auth=require", "",
            "n.properties:1 tls.server.trustCertPath without effect"
        ),
        ("tls.config.file=t.properties", "", "t.properties:1 server.mode unknown"),
        ("", "-Dtls.config.file=t.properties", "t.properties:2 listenPort unknown"),
        (
            "tls.server.mode=enforcing", "-Dtls.server.mode=disabled",
            "JAVA_OPT tls.server.mode overridden by n.properties:1"
        ),
        ("rocketmqHome=D:\\\nbindAddress=127.0.0.1", "", "n.properties:2 bindAddress without effect"),
        ("enableAllTopicList=true # on", "", "n.properties:1 enableAllTopicList applied"),
        // An empty value leaves a guard in force.
        (
            "tls.server.need.client.auth=require", "-Dtls.server.need.client.auth=",
            "n.properties:1 tls.server.need.client.auth applied"
        ),
        ("tls.protocols=TLSv1.3", "-Dtls.protocols=", "n.properties:1 tls.protocols applied"),
        ("tls.protocols=TLSv1.3\ntls.protocols=", "", "n.properties:1 tls.protocols applied"),
        ("configBlackList=listenPort\nconfigBlackList=", "", "n.properties:1 configBlackList applied"),
    ]) func anEntryHasItsStatus(properties: String, java: String, row: String) throws {
        try directory.write("server.mode=enforcing\nlistenPort=1\n", to: "t.properties")
        let checked = try check(properties, ["JAVA_OPT": java])
        #expect(checked.account.contains { $0.joined(separator: " ") == row }, "\(checked)")
    }

    @Test(arguments: [
        ("optional", "HEARSAY_TLS_AUTHORITY: "),
        ("require", "n.properties:1: tls.clientCertificates: require also needs tls.authority"),
    ]) func anEmptyAuthorityDoesNotAcceptEveryCertificate(demand: String, error: String) throws {
        let checked = try check("hearsay.tls.clientCertificates=\(demand)", ["HEARSAY_TLS_AUTHORITY": ""])
        #expect(checked.status == .exit(2) && checked.errors.hasPrefix(error), "\(checked)")
    }

    @Test(arguments: [
        "hearsay.gossip.keyFile=", "hearsay.gossip.key：", "tls.server.keyPassword＝", "tls.server.keyPassword=\nx",
        "password：", "tls.server.keyPassword", "hearsay.gossip.mode=", "",
    ]) func aMisplacedSecretIsNotPrinted(start: String) throws {
        #expect(!"\(try check(start + Self.secret))".contains("5a5a"))
    }

    @Test(arguments: [
        "hearsay.peers=127.0.0.1:9876；127.0.0.2:9876", "hearsay.access.lookup.networks=10.0.0.0/8，127.0.0.1",
        "listenPort：9877",
        "bindAddress：127.0.0.1", "configBlackList=listenPort；bindAddress", "hearsay.nodes.listen=127.0.0.1：9876",
        "tls.protocols=TLSv1.2，TLSv1.3", "hearsay.peers=\(String(repeating: "headless.", count: 9))local:9876；b:9876",
    ]) func fullWidthPunctuationIsNamed(line: String) throws {
        let checked = try check(line)
        #expect("\(checked)".contains("is a full-width character"), "\(checked)")
    }

    @Test(arguments: ["listenPort=9876", "hearsay.log.level=info", "tls.server.mode=disabled", "unknown=1"])
    func aRepeatedKeyDoesNotLengthenTheOutput(line: String) throws {
        let (few, many) = (
            try check(String(repeating: line + "\n", count: 20)), try check(String(repeating: line + "\n", count: 400))
        )
        #expect(many.status == .exit(0) && many.lines.count == few.lines.count, "\(many)")
        #expect(many.account.first?.first == "390 earlier lines" && many.account.last?.first == "n.properties:400")
    }

    private static let openToAll = "hearsay.access.register.networks=0.0.0.0/0,::/0\n"

    @Test(arguments: [
        ("", false), (openToAll, true), ("hearsay.access.register.networks=0.0.0.0/0", true),
        (openToAll + "bindAddress=127.0.0.1", false),
        ("hearsay.access.register.networks=10.0.0.0/8", false),
        (openToAll + "bindAddress=127.0.0.1\nhearsay.nodes.bind=0.0.0.0", true),
    ]) func checkReportsWhatIsOpen(properties: String, isOpen: Bool) throws {
        #expect(try check(properties).output.contains("access.register is open to everybody") == isOpen)
    }

    private func check(_ properties: String, _ variables: [String: String] = [:]) throws -> Command {
        try directory.write(properties, to: "n.properties")
        return try Command(["check", "n.properties"], variables: variables, in: directory)
    }
}

/// A file, variables and flags. Each method returns the place and the name that the account must show.
private struct Sources {
    let isYAML: Bool
    var lines: [String] = []
    var variables: [String: String] = [:]
    var flags: [String] = []
    var sections: Set<[Substring]> = []

    var file: String { isYAML ? "c.yaml" : "n.properties" }

    /// The keys of one section must follow each other.
    mutating func addToFile(_ key: String, _ value: String) -> [String] {
        guard isYAML else { return addProperty("hearsay.\(key)", value) }
        let path = key.split(separator: ".")
        for depth in path.indices where sections.insert(Array(path[...depth])).inserted {
            lines.append(
                String(repeating: "  ", count: depth) + "\(path[depth]): \(depth == path.count - 1 ? value : "")")
            if path[depth] == "nodes" { lines.append("- name: a") }
        }
        return ["\(file):\(lines.count)", key]
    }

    mutating func addProperty(_ name: String, _ value: String) -> [String] {
        lines.append("\(name)=\(value)")
        return ["\(file):\(lines.count)", name]
    }

    mutating func addVariable(_ name: String, _ value: String) -> [String] {
        variables[name] = value
        return ["environment", name]
    }

    mutating func addFlag(_ key: String, _ value: String) -> [String] {
        flags += ["--set", "\(key)=\(value)"]
        return ["--set", key]
    }
}
