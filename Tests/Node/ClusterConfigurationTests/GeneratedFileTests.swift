import AccessControl
import Basics
import Testing

@testable import ClusterConfiguration

/// YAML as Helm, Ansible and PyYAML write it, and as templates leave it.
@Suite struct GeneratedFileTests {
    private static let node = "nodes: [{name: a, listen: '127.0.0.1:1'}]\n"

    private func parse(_ text: String) throws -> ClusterConfiguration {
        try ClusterConfiguration.parse(bytes: Array((Self.node + text).utf8), fileName: "c.yaml")
    }

    @Test(arguments: [
        ("gossip: {mode: false}", "gossip: {mode: off}"), ("gossip: {mode: No}", "gossip: {mode: off}"),
        ("limits: {topics: 1e+06}", "limits: {topics: 1000000}"),
        ("limits: {frameBytes: 32Mi}", "limits: {frameBytes: 33554432}"),
        ("timings: {expiry: 1m30s}", "timings: {expiry: 90}"), ("gossip: {period: 1.5s}", "gossip: {period: 1500ms}"),
        (
            "access: {lookup: {networks: &id001 [10.0.0.0/8]}, register: {networks: *id001}}",
            "access: {lookup: {networks: [10.0.0.0/8]}, register: {networks: [10.0.0.0/8]}}"
        ),
        (
            "access: {lookup: &a {networks: [10.0.0.0/8]}, register: {<<: *a}, administer: {networks: [], <<: *a}}",
            "access: {lookup: {networks: [10.0.0.0/8]}, register: {networks: [10.0.0.0/8]}, administer: {networks: []}}"
        ),
    ])
    func meansTheSame(generated: String, plain: String) throws { #expect(try parse(generated) == parse(plain)) }

    @Test(
        arguments: [
            (
                "a0: &a0 [x, x]\n" + (1...20).map { "a\($0): &a\($0) [*a\($0 - 1), *a\($0 - 1)]\n" }.joined(),
                "50000 values"
            ),
            ("a0: &a0 x\n" + (1...40).map { "a\($0): &a\($0) [*a\($0 - 1)]\n" }.joined(), "nested deeper"),
            ("a: &a \(String(repeating: "x", count: 900_000))\nb: [*a, *a, *a, *a]\n", "4 MiB of text"),
            ("a: &a [*a]\n", "without an anchor"),
        ].map { WrongFile($0.1, $0.0) })
    func aliasesAreBounded(_ file: WrongFile) { #expect(faults(file.text).map { $0.contains(file.why) } == [true]) }

    @Test(arguments: [
        "access: {lookup: {networks: [::1/128]}}", "access: {lookup: {networks: [fd00::]}}", "http: {hosts: [*]}",
        "http:\n  hosts:\n    - *.example.com", "access:\n  auditLog: {{ logs }}/audit.log",
        "access:\n  auditLog: %LOGS%",
        "access:\n  auditLog: a: b", "access:\n  auditLog: !audit", "access:\n  auditLog: &audit",
        "cluster:\n  name: #1",
        "cluster:\n  name: @home",
    ])
    func aValueThatNeedsQuotesIsToldSo(text: String) {
        let messages = faults(Self.node + text + "\n")
        #expect(messages.contains { $0.contains("needs quotes") }, "\(messages)")
    }

    @Test(arguments: [
        "access:\n  auditLog: ${LOGS}/audit.log", "access: {accountsFile: ~no-such-user/accounts.yaml}",
        "gossip: {preSharedKeys: ['{{ key }}']}", "tls: {certificate: <path>, privateKey: b}",
    ])
    func aPlaceholderInAPathIsReported(text: String) throws {
        #expect(try parse(text).notices.map { $0.message.hasSuffix("is used literally, without expansion") } == [true])
    }

    @Test(arguments: [RequestClass.lookup, .register, .administer]) func aListWithoutEntriesAllowsNobody(
        _ kind: RequestClass
    )
        throws
    {
        let file = try parse("access:\n  \(kind):\n    networks:\n    # - 10.0.0.0/8\n")
        #expect(file.access == (try parse("access: {\(kind): {networks: []}}")).access)
        #expect(file.access.rules[kind].networks == Networks([]))
        #expect(file.notices.contains { $0.message.contains("allows nobody") })
    }

    @Test func soDoTheListsOfGossipAndOfAccounts() throws {
        #expect(try parse("gossip:\n  allow:\n").gossip.allowsNobody)
        #expect(try !parse("gossip: {allow: []}").gossip.allowsNobody)
        let accounts = try ["networks:\n  classes:", "networks: []\n  classes: []"].map {
            try AccountsFile.parse(
                bytes: Array("accounts:\n- accessKey: a\n  secretKey: '1234567'\n  \($0)\n".utf8), fileName: "a")
        }
        #expect(accounts[0] == accounts[1])
    }
}
