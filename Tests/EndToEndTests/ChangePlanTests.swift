import Foundation
import TestSupport
import TestTraits
import Testing

/// The plans, dry runs and refusals of the commands that change something.
@Suite(.ownThread) struct ChangePlanTests {
    private struct Report: Decodable {
        struct Entry: Decodable, Equatable {
            var action: String, subject: String, servers: [String]
        }

        var plan: [Entry]
        var changed: Bool, isOK: Bool
    }

    /// A node at which broker-a has registered A and B, with the key-value N/k. Its masters register every 2 s.
    private struct Site {
        let node: NameServerProcess
        let broker: RawConnection

        init(_ sections: String = "") throws {
            node = try NameServerProcess(
                sections: "timings: {heartbeat: 2s, scan: 1s, expiry: 8s}\nprobes: {enabled: false}\n" + sections)
            broker = try node.connect()
            try register([.a, .b], version: 1)
            _ = try broker.call(100, ["namespace": "N", "key": "k", "value": "v"])
            try node.directory.write(#"{"configTable":{"N":{"k":"v","new":"w"}}}"#, to: "backup.json")
        }

        func register(
            _ topics: [RegisteredTopic], version: Int64, as name: String = "broker-a", in cluster: String = "C"
        ) throws {
            let registration = Registration {
                ($0.broker, $0.cluster, $0.address) = (name, cluster, "127.0.0.1:1\(name.count)")
                ($0.topics, $0.dataVersion, $0.heartbeatTimeoutMillis) = (topics, .init(version), "12000")
            }
            try broker.register(registration).expectOK()
        }

        func words(_ line: String) -> [String] {
            line.split(separator: " ").map(String.init) + ["-n", "127.0.0.1:\(node.port)", "--timeout", "20s"]
        }

        func run(_ line: String) throws -> Command { try Command(words(line), in: node.directory) }

        func report(_ line: String) throws -> Report {
            let command = try run(line + " --json")
            let report = try JSONDecoder().decode(Report.self, from: Data(command.output.utf8))
            #expect(report.isOK == (command.status == .exit(0)), "\(command)")
            return report
        }

        /// All that the commands can change.
        var state: [String] {
            get throws { try [broker.route("A"), broker.call(29004, [:]), broker.call(319, [:])].map(\.bodyText) }
        }
    }

    /// The command that prepares it, the change, and its action.
    static let changes: [(String?, String, String)] = [
        (nil, "drain broker-a --force", "drain"), ("drain broker-a", "undrain broker-a", "undrain"),
        (nil, "admin kv put N k other", "put"), (nil, "admin kv delete N k", "delete"),
        (nil, "admin kv import backup.json", "put"), (nil, "admin perm wipe broker-a", "wipePermission"),
        ("admin perm wipe broker-a", "admin perm add broker-a", "addPermission"),
        (nil, "admin topic delete A --force", "deleteTopic"), (nil, "admin config set orderMessageEnable=true", "set"),
    ]

    @Test(arguments: changes) func aDryRunHasThePlanOfTheRunAndARepetitionHasNone(
        preparation: String?, change: String, action: String
    ) throws {
        let site = try Site()
        if let preparation { #expect(try site.report(preparation).changed) }
        let before = try site.state
        let dry = try site.report(change + " --dry-run")
        #expect(dry.isOK && !dry.changed && dry.plan.map(\.action) == [action])
        #expect(try site.state == before)
        let real = try site.report(change)
        #expect(real.isOK && real.changed && real.plan == dry.plan)
        #expect(try site.state != before)
        let again = try site.report(change)
        #expect(again.isOK && !again.changed && again.plan.isEmpty)
    }

    /// Without the right, the node never gets a key to delete.
    @Test(arguments: changes.map(\.1).filter { !$0.contains("kv delete") })
    func aDryRunFailsWithoutTheRight(change: String) throws {
        let site = try Site("access: {administer: {networks: [10.9.9.9]}}")
        for line in [change + " --dry-run", change] {
            let command = try site.run(line)
            #expect(command.status == .exit(1) && command.errors.contains("(code 16)"), "\(command)")
        }
    }

    @Test(arguments: [
        ("admin config set serverWorkerThreads=x", "nothing changed"), ("admin config set listenPort=2", "restart"),
    ])
    func aDryRunFailsWhereTheNodeRefuses(change: String, reason: String) throws {
        let site = try Site()
        for line in [change + " --dry-run", change] {
            let command = try site.run(line)
            #expect(command.status == .exit(1) && command.errors.contains(reason), "\(command)")
        }
    }

    @Test(.needsReleases, arguments: Release.all.suffix(1)) func aDryRunChangesNothingAtTheLastRelease(
        _ release: Release
    ) throws {
        let process = try NodeProcess(release.executable(), arguments: ["serve", "--listen", "127.0.0.1:0"])
        let port = try process.line { $0.firstMatch(of: /boot success.*:(\d+)/).flatMap { UInt16($0.1) } }
        let broker = try RawConnection(port: port)
        try broker.register(Registration { $0.address = "127.0.0.1:10" }).expectOK()
        try broker.call(100, ["namespace": "N", "key": "k", "value": "v"]).expectOK()
        func state() throws -> [String] {
            try [broker.route("A"), broker.call(29004, [:]), broker.call(319, [:])].map(\.bodyText)
        }
        let before = try state()
        for change in Self.changes.map(\.1) where !change.contains("import") {
            let command = try Command(
                change.split(separator: " ").map(String.init) + ["--dry-run", "-n", "127.0.0.1:\(port)"])
            #expect(command.status == .exit(0), "\(change): \(command)")
        }
        #expect(try state() == before)
    }

    @Test(arguments: [true, false]) func theNextTableDecidesADeletion(stillHasIt: Bool) throws {
        let site = try Site()
        let deletion = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: site.words("admin topic delete A"))
        #expect(poll { deletion.errorText.contains("next registration of broker-a") })
        try site.register(stillHasIt ? [.a, .b] : [.b, .init("D")], version: 2)
        #expect(try deletion.waitForExit(within: .seconds(60)) == .exit(stillHasIt ? 1 : 0), "\(deletion.errorText)")
        #expect(
            deletion.errorText.contains("mqadmin deleteTopic -n 127.0.0.1:\(site.node.port) -c C -t A") == stillHasIt)
        #expect(try site.broker.route("A").code == (stillHasIt ? 0 : 17))
    }

    @Test func aTopicIsAWrongNameInAClusterThatNeverHadIt() throws {
        let site = try Site()
        try site.register([.a, .init("D")], version: 1, as: "other", in: "E")
        for (line, status) in [
            ("X", 2), ("X --force", 2), ("X --broker broker-a", 2), ("B --cluster E", 2), ("A --cluster E --force", 0),
            ("A --cluster E", 0),
        ] as [(String, Int32)] {
            let command = try site.run("admin topic delete " + line)
            #expect(command.status == .exit(status), "\(line): \(command)")
        }
        #expect(try site.broker.route("A").bodyText.contains("broker-a"))
    }

    @Test(arguments: [
        ("a:4;b:0;", true), ("a=4", false), ("a:4,b:4", false), ("a:4;;b:4", false), (":4", false), ("a:", false),
        ("a:4；b:4", false), ("a:99999999999", false),
    ])
    func anOrderMustBeReadable(order: String, isReadable: Bool) throws {
        let site = try Site()
        try site.node.directory.write(#"{"configTable":{"ORDER_TOPIC_CONFIG":{"A":"\#(order)"}}}"#, to: "order.json")
        for line in ["admin kv import order.json --dry-run", "admin kv put ORDER_TOPIC_CONFIG A \(order)"] {
            let report = try site.report(line)
            #expect(report.isOK == isReadable && report.plan.isEmpty != isReadable)
        }
        #expect(try site.report("admin kv put ORDER_TOPIC_CONFIG A \(order) --force").changed != isReadable)
    }
}
