// The manual's rolling restart goes on while the nodes differ in queues that their master no longer registers.

import Synchronization
import TestSupport
import TestTraits
import Testing

import class Foundation.Thread

@Suite(.ownThread, .slow) struct StaleQueueRestartTests {
    /// Two masters that register with all nodes in each heartbeat period, until `stop`.
    private final class Masters: Sendable {
        static let periodMillis = 500

        /// The topics of each master; nil after `stop`.
        private let tables = Mutex<[String: [String]]?>([
            "broker-a": ["SELF_TEST_TOPIC", "Orders", "Carts", "Retired"],
            "broker-b": ["SELF_TEST_TOPIC", "Orders", "Carts"],
        ])
        private let ports: [UInt16]

        init(at ports: [UInt16]) {
            self.ports = ports
            Thread.detachNewThread { self.run() }
        }

        func stop() { tables.withLock { $0 = nil } }

        func drop(_ topics: [String], at broker: String) {
            tables.withLock { $0?[broker]?.removeAll(where: topics.contains) }
        }

        private func run() {
            var connections: [String: RawConnection] = [:]
            while let tables = tables.withLock({ $0 }) {
                for (index, (name, topics)) in tables.sorted(by: { $0.key < $1.key }).enumerated() {
                    let registration = Registration {
                        ($0.broker, $0.address) = (name, "127.0.0.1:\(10 * index + 10)")
                        // The counter grows with each topic that is dropped.
                        ($0.topics, $0.dataVersion) = (topics.map { .init($0) }, .init(Int64(10 - topics.count)))
                    }
                    for port in ports {
                        let connection = try? connections["\(name) \(port)"] ?? RawConnection(port: port)
                        let answer = try? connection?.register(registration)
                        connections["\(name) \(port)"] = answer == nil ? nil : connection
                    }
                }
                Thread.sleep(forTimeInterval: Double(Self.periodMillis) / 1_000)
            }
        }
    }

    private let directory = TemporaryDirectory()
    /// For each node: its main port, its HTTP port and its gossip port.
    private let ports: [[PortReservation]]
    private let nodes: [ClusterMember]

    init() throws {
        let file = directory.file("cluster.yaml")
        ports = try (0..<3).map { _ in try (0..<3).map { _ in try PortReservation() } }
        nodes = zip(1..., ports).map { number, ports in
            ClusterMember(
                name: "ns-\(number)", reservation: ports[0],
                arguments: ["serve", "--config", file, "--node", "ns-\(number)", "--no-probes"],
                greeting: "The Name Server boot success.")
        }
    }

    @Test(arguments: ["off", "protect"]) func aRollingRestartGoesOn(mode: String) throws {
        try restartEachNode(mode: mode)
    }

    @Test(.needsReleases, arguments: Release.all, ["off", "protect"])
    func aRollingUpgradeGoesOn(release: Release, mode: String) throws {
        if try release.version().lexicographicallyPrecedes([0, 11, 0]) { return }
        for node in nodes { node.program = try release.executable() }
        try restartEachNode(mode: mode)
    }

    private func restartEachNode(mode: String) throws {
        try configure(mode: mode)
        for node in nodes { try node.start() }
        let masters = Masters(at: nodes.map(\.port))
        defer { masters.stop() }
        try wait("all nodes have both masters") { try nodes.allSatisfy { try $0.view().brokers.count == 2 } }
        masters.drop(["Carts", "Retired"], at: "broker-a")
        try wait("all nodes report the stale queues") {
            try nodes.allSatisfy { node in
                let answer = try node.connect().call(29_008, ["topic": "Carts", "kinds": "true"]).bodyText
                return answer.contains(mode == "off" ? "\"unregistered\"" : "\"closedGroups\"")
            }
        }
        for (node, ports) in zip(nodes, ports) {
            try node.terminate()
            node.program = ProductsDirectory.executable("hearsay")
            try node.start()
            try wait("\(node.name) is ready") { try RawConnection.get("/readyz", port: ports[1].port).status == 200 }
            let outputs = try [outputOfSuccess("diff"), outputOfSuccess("status", "--strict")]
            let differ = try Set(nodes.map { try $0.connect().topicList(206).contains("Retired") }).count > 1
            if mode == "off" { #expect(differ == (node !== nodes.last)) }
            for output in outputs where differ { #expect(output.contains("stale queues of broker-a"), "\(output)") }
            if mode == "off", node === nodes[0] { try expectThatAWipeStillFails(at: node) }
        }
    }

    private func expectThatAWipeStillFails(at node: ClusterMember) throws {
        try node.connect().call(205, ["brokerName": "broker-a"]).expectOK()
        #expect(try run(["diff", "--settle", "100ms"]).status == .exit(1))
        try wait("status reports the wipe") { try run(["status"]).status == .exit(1) }
        try node.connect().call(327, ["brokerName": "broker-a"]).expectOK()
    }

    private func configure(mode: String) throws {
        let lines = zip(nodes, ports).map { node, ports in
            "  - {name: \(node.name), listen: '\(node.address)', http: '\(ports[1].address)', "
                + "gossip: '\(ports[2].address)', dataDirectory: data/\(node.name)}\n"
        }
        try directory.write(
            "nodes:\n\(lines.joined())timings: {heartbeat: \(Masters.periodMillis)ms, scan: 200ms, expiry: 20s}\n"
                + "gossip: {mode: \(mode), period: 100ms}\n", to: "cluster.yaml")
    }

    private func run(_ words: [String]) throws -> Command {
        try Command(words + ["--config", directory.file("cluster.yaml")])
    }

    /// Repeats the command until it exits with 0, as the manual does.
    private func outputOfSuccess(_ words: String...) throws -> String {
        var last = try run(words)
        _ = try poll(within: .seconds(30)) {
            if last.status != .exit(0) { last = try run(words) }
            return last.status == .exit(0)
        }
        try #require(last.status == .exit(0), "\(words): \(last)")
        return last.output
    }

    private func wait(_ what: String, until condition: () throws -> Bool) throws {
        if try !poll(within: .seconds(40), every: .milliseconds(50), until: condition) {
            throw TestSupportError("not within 40 s: \(what)")
        }
    }
}
