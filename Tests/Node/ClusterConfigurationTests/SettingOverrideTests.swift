import Basics
import TestSupport
import Testing

@testable import ClusterConfiguration

@Suite struct SettingOverrideTests {
    private static let peers = ["HEARSAY_PEERS": "127.0.0.1:9876;127.0.0.2"]

    /// The first node of the list, with these variables.
    private static func read(_ variables: [String: String]) throws(ConfigurationErrors) -> NodeSettings {
        var overrides = SettingOverrides()
        try overrides.add(environment: peers.merging(variables) { $1 })
        let list = try PeerList(overrides["peers"] ?? .init(text: "", source: "none"))
        return try NodeSettings(nodes: list.nodes, source: list.source, node: list.nodes[0].name, overrides: overrides)
    }

    private static func value(_ key: String, _ settings: NodeSettings) -> String? {
        Setting.all.first { $0.key == key }?.value(settings.cluster, settings.node)
    }

    @Test(arguments: [
        ("HEARSAY_GOSSIP_CLOSE_GRACE", "2s", "gossip.closeGrace", "2s"),
        ("HEARSAY_GOSSIP_MODE", " 'observe'\r", "gossip.mode", "observe"),
        ("HEARSAY_GOSSIP_MODE", "false", "gossip.mode", "off"),
        ("HEARSAY_NODES_HTTP", "[::1]:9878", "nodes.http", "[::1]:9878"),
        ("HEARSAY_GOSSIP_KEY_FILE", "/a b/one; /two", "gossip.preSharedKeys", "[/a b/one, /two]"),
        ("HEARSAY_GOSSIP_KEY", "0123", "gossip.preSharedKeys", "[$HEARSAY_GOSSIP_KEY]"),
        (
            "HEARSAY_ACCESS_LOOKUP_NETWORKS", "[10.0.0.0/8, \"fd00::/8\"]", "access.lookup.networks",
            "[10.0.0.0/8, fd00::/8]"
        ),
        ("HEARSAY_ACCESS_LOOKUP_NETWORKS", "", "access.lookup.networks", "[]"),
        ("HEARSAY_GOSSIP_ALLOW", "[]", "gossip.allow", "nobody"),
        ("HEARSAY_NAMESERVER_ORDER_MESSAGE_ENABLE", "TRUE", "nameserver.orderMessageEnable", "true"),
    ]) func aVariableSetsItsKey(variable: String, text: String, key: String, value: String) throws {
        let settings = try Self.read([variable: text])
        #expect(Self.value(key, settings) == value)
        #expect(settings.sources[key] == variable)
    }

    @Test func noTwoSettingsShareAVariable() {
        #expect(Set(Setting.ofNode.map { SettingOverrides.variable(of: $0.key) }).count == Setting.ofNode.count)
    }

    @Test(arguments: [
        (["HEARSAY_GOSSIP_PERIOD": "soon"], "HEARSAY_GOSSIP_PERIOD: gossip.period: 'soon' is not a valid duration"),
        (["HEARSAY_TLS_MODE": ""], "HEARSAY_TLS_MODE: tls.mode: must be a single value"),
        (
            ["HEARSAY_TLS_MOD": "enforcing"],
            "HEARSAY_TLS_MOD: this is not a known setting; did you mean HEARSAY_TLS_MODE?"
        ),
        (
            ["HEARSAY_GOSSIP_KEY": "01", "HEARSAY_GOSSIP_KEY_FILE": "a"],
            "HEARSAY_GOSSIP_KEY_FILE: HEARSAY_GOSSIP_KEY is also set"
        ),
        (["HEARSAY_PEERS": "a:1;b:x"], "HEARSAY_PEERS: 'b:x' is not a valid address"),
        (["HEARSAY_PEERS": "0.0.0.0:9876"], "HEARSAY_PEERS: '0.0.0.0:9876' is a wildcard address"),
        (["HEARSAY_PEERS": ";"], "HEARSAY_PEERS: the list is empty"),
        (["HEARSAY_PEERS": "a;b"], "HEARSAY_PEERS: gossip.preSharedKeys: is required"),
        (["HEARSAY_PEERS": "127.0.0.1:9876;127.0.0.1:9877"], "HEARSAY_PEERS: nodes.gossip: address 127.0.0.1:9877"),
    ]) func aMistakeNamesItsVariable(variables: [String: String], message: String) {
        let error = #expect(throws: ConfigurationErrors.self) { try Self.read(variables) }
        #expect(error?.description.hasPrefix(message) == true, "\(String(describing: error))")
    }

    /// Kubernetes sets such variables for Services called hearsay, hearsay-tls and hearsay-gossip.
    @Test func otherVariablesAreLeftAlone() throws {
        var overrides = SettingOverrides()
        try overrides.add(environment: [
            "HEARSAY_PORT": "tcp://10.0.0.1:9876", "HEARSAY_TLS_SERVICE_HOST": "10.0.0.1",
            "HEARSAY_TLS_PORT_443_TCP_PORT": "443",
            "HEARSAY_GOSSIP_PORT": "tcp://10.0.0.1:9877", "HEARSAY_ACCESS_KEY": "ops",
        ])
        #expect(overrides.values.isEmpty && overrides.account.warnings.isEmpty)
        try overrides.add(environment: ["HEARSAY_PEER": "a"])
        #expect(
            overrides.account.warnings == [
                "HEARSAY_PEER is not a known setting and is ignored; did you mean HEARSAY_PEERS?"
            ])
    }

    @Test func overridesReplaceTheFileForOneNode() throws {
        let directory = TemporaryDirectory()
        let file = try directory.write(
            "nodes:\n  - {name: a, listen: '127.0.0.1:1'}\n  - {name: b, listen: '127.0.0.1:3'}\nlog:\n  level: debug\n  format: json\n",
            to: "c.yaml")
        var overrides = SettingOverrides()
        try overrides.add(environment: ["HEARSAY_LOG_LEVEL": "error", "HEARSAY_NODES_HTTP": "127.0.0.1:5"])
        try overrides.add("log.level", "warning", source: "--set")
        let settings = try NodeSettings(file: file, node: "b", overrides: overrides)
        #expect(settings.cluster.nodes.map(\.http?.port) == [nil, 5] && settings.cluster.log.level == .warning)
        #expect(
            ["log.level", "log.format", "nodes.listen", "gossip.mode"].map { settings.sources[$0] }
                == ["--set", "\(file):6", "\(file):3", nil])
    }

    @Test(arguments: [
        ("Host1:9876; host2 ,host1;", ["host1", "host2"]),
        ("10.0.0.1:9886;[fd00::1]:9876;[::1]", ["10.0.0.1-9886", "fd00--1", "0--1"]),
    ]) func nodesAreNamedAfterTheirEntries(list: String, names: [String]) throws {
        #expect(try PeerList([list], source: "list").nodes.map(\.name) == names)
    }

    @Test func longHostNamesGiveDifferentValidNames() throws {
        let long = String(repeating: "namesrv-headless.", count: 5)
        let names = try PeerList([long + "a", long + "b"], source: "list").nodes.map(\.name)
        #expect(Set(names).count == 2 && names.allSatisfy(NameRule.label.allows))
    }

    @Test func aListHasAtMost64DifferentNodes() throws {
        let hosts = (1...65).map { "host\($0)" }
        #expect(try PeerList(hosts.dropLast() + ["HOST1.:9876"], source: "list").nodes.count == 64)
        let error = #expect(throws: ConfigurationErrors.self) { try PeerList(hosts, source: "list") }
        #expect(error?.description == "list: has 65 entries; at most 64 are allowed")
    }

    @Test func ofARepeatedNameTheLastEntriesAndTheAppliedOneAreReported() {
        var account = SettingAccount()
        for line in 1...1_000 {
            account.add("a", at: "f:\(line)")
            account.add("b", at: "f:\(line)", line == 2 ? .applied : .empty)
        }
        for (name, first, omitted) in [("a", [String](), 990), ("b", ["f:2"], 989)] {
            let rows = account.reported.filter { $0.entry.name == name }
            #expect(rows.map(\.entry.place) == first + (991...1_000).map { "f:\($0)" })
            #expect(rows.map(\.omitted).filter { $0 > 0 } == [omitted])
        }
        #expect(account.place(of: "a") == "f:1000" && account.place(of: "b") == "f:2" && account.warnings.count == 1)
    }
}
