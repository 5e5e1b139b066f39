import Basics
import Foundation
import TestSupport
import TestTraits
import Testing

/// `hearsay reload`, and that it agrees with a start and with `check`.
@Suite(.ownThread) struct ReloadTests {
    private let directory = TemporaryDirectory()
    private let port: PortReservation
    /// Unique on this host, where other tests run nodes.
    private let name: String

    init() throws {
        port = try PortReservation()
        name = "n\(port.port)"
    }

    @discardableResult private func configure(_ more: String) throws -> String {
        try directory.write("nodes:\n  - {name: \(name), listen: '\(port.address)'}\n\(more)\n", to: "c.yaml")
    }

    private func start(_ more: String = "") throws -> ClusterMember {
        let node = ClusterMember(
            name: name, reservation: port, arguments: ["serve", "--config", try configure(more), "--node", name],
            greeting: "boot success")
        try node.start()
        return node
    }

    private func reload(_ more: String) throws -> Command {
        try configure(more)
        return try Command(["reload", "--node", name])
    }

    @Test func itPrintsWhatWasAppliedAndWhatWaits() throws {
        let node = try start()
        func run(_ words: String...) throws -> Command {
            try Command(words + ["-n", node.address, "--timeout", "20s"])
        }
        let first = try reload("log: {level: debug}\nprobes: {drainAfter: 5s}")
        #expect(first.status == .exit(0) && first.output.contains("applied: log.level: info -> debug"), "\(first)")
        #expect(first.output.contains("needs a restart: probes.drainAfter"), "\(first)")
        let strict = try run("status", "--strict")
        #expect(strict.status == .exit(1) && strict.output.contains("probes.drainAfter"), "\(strict)")
        #expect(try run("diff").status == .exit(0))

        let refused = try reload("acess: {}")
        #expect(refused.status == .exit(1) && refused.errors.contains("c.yaml:3"), "\(refused)")
        #expect(try reload("").status == .exit(0))
        #expect(try !run("status").output.contains("drainAfter"))
    }

    @Test func itSignalsOnlyANodeThatItWasToldToChoose() throws {
        let (node, other) = (try start(), try NameServerProcess())
        let bystander = try NodeProcess("/bin/sleep", arguments: ["600"])
        #expect(try Command(["reload"]).status == .exit(2))
        #expect(try Command(["reload", "--pid", "\(bystander.pid)"]).status == .exit(1))
        #expect(try Command(["reload", "--pid", "\(other.process.pid)"]).status == .exit(0))
        #expect(try !node.running().errorText.contains("reloaded"))
        #expect(try bystander.terminate() == .signal(SIGTERM))
    }

    @Test func aReloadUndoesARequestOnlyForAKeyThatTheFileHasChanged() throws {
        let node = try start()
        func settings() throws -> String { try Command(["admin", "config", "get", "-n", node.address]).output }
        try node.connect().call(318, body: "orderMessageEnable=true\nwaitSecondsForService=44\n").expectOK()
        #expect(try reload("nameserver: {waitSecondsForService: 43}").status == .exit(0))
        #expect(try settings().contains("orderMessageEnable=true") && settings().contains("waitSecondsForService=43"))
    }

    /// Lines of a valid file, and what an edit may put in their place.
    private static let edits = [
        [
            "  - {name: other, listen: '127.0.0.1:2', dataDirectory: data/other}",
            "  - {name: other, listen: '127.0.0.1:2'}",
            "  - {name: other, listen: '127.0.0.1:2', dataDirectory: data/NAME}",
            "  - {name: NAME, listen: '127.0.0.1:2'}",
        ],
        [
            "access: {accountsFile: accounts.yaml}", "access: {accountsFile: missing}",
            "access: {accountsFile: node.pem}",
            "access: {lookup: {accounts: true}}", "access: {register: {networks: [10.0.0.0/88]}}", "",
        ],
        [
            "tls: {certificate: node.pem, privateKey: node.key}",
            "tls: {certificate: node.pem, privateKey: second.key}",
            "tls: {certificate: ca.pem}", "tls: {clientCertificates: optional, authority: node.key}",
            "tls: {ciphers: [none]}", "",
        ],
        [
            "gossip: {mode: 'off'}", "gossip: {mode: protect, preSharedKeys: [missing]}",
            "gossip: {mode: protect, preSharedKeys: [node.pem]}",
        ],
        [
            "limits: {topics: 1000}", "limits: {topics: -1}", "limit: {}", "nameserver: {orderMessageEnable: perhaps}",
            "",
        ],
    ]

    @Test(.slow, arguments: [1, 2, 3] as [UInt64]) func aStartAReloadAndCheckGiveTheSameVerdict(seed: UInt64) throws {
        for name in ["node", "second"] { try TestAuthority("ca").issue(name, into: directory) }
        try directory.write("accounts: [{accessKey: ops, secretKey: a-long-secret}]", to: "accounts.yaml")
        var (random, verdicts) = (SeededGenerator(seed: seed), Set<Bool>())
        for _ in 0..<12 {
            var lines = Self.edits.map { $0[0] }
            let node = try start(lines.joined(separator: "\n"))
            for _ in 0...random.next() % 2 {
                let place = Int.random(in: lines.indices, using: &random)
                lines[place] = try #require(Self.edits[place].randomElement(using: &random)).replacing(
                    "NAME", with: name)
            }
            let text = lines.joined(separator: "\n")
            let isReloaded = try reload(text).status == .exit(0)
            try node.terminate()
            let isValid = try Command(["check", directory.file("c.yaml"), "--node", name]).status == .exit(0)
            try node.launch()
            let isStarted = (try? node.waitUntilServing()) != nil
            if isStarted { try node.terminate() }
            #expect(isReloaded == isValid && isStarted == isValid, "\(isReloaded) \(isValid) \(isStarted): \(text)")
            verdicts.insert(isValid)
        }
        #expect(verdicts == [true, false])
    }
}
