import TestSupport
import TestTraits
import Testing

/// Replaces nodes of the previous release while a master is paused, as docs/operations.md describes it.
///
/// broker-a stays healthy, and broker-b falls silent. Both have `orders`, and only broker-b has `payments`.
@Suite(.slow, .ownThread, .needsReleases) struct SilentRollingUpgradeTests {
    private typealias Answer = RouteWatch.Answer
    private typealias Routes = [String: Answer]

    private static let healthy: Routes = [
        "orders": .brokers(["broker-a", "broker-b"]), "payments": .brokers(["broker-b"]),
    ]
    /// broker-b is excluded, and stays as the last writable broker of its own topic.
    private static let excluded: Routes = ["orders": .brokers(["broker-a"]), "payments": .brokers(["broker-b"])]

    private let built = ProductsDirectory.executable("hearsay")
    private let released: String
    private let cluster: GossipCluster

    init() throws {
        released = try Release.previous().executable()
        // No silence here lasts until the timeout. So whatever a node lacks, it has lost by its restart.
        cluster = try GossipCluster(
            GossipCluster.Plan(
                modes: ["protect", "protect", "protect"], ownTopics: ["broker-b": "payments"],
                rhythm: Rhythm(heartbeat: 2_000, scan: 200, expiry: 120_000, routePoll: 300),
                gossip: ["unreachableAfter: 5s"], answersHTTP: true))
        for node in cluster.nodes { node.program = released }
        try cluster.start(cluster.nodes + cluster.brokers)
        try cluster.settle()
    }

    @Test func allNodesAreUpgradedAndThenRestarted() throws {
        try silenceMaster()
        try restartInTurn()
        try wakeMaster()

        try silenceMaster()
        try restartInTurn()
        try wakeMaster()
    }

    /// One node restarts three times, each time in a new silence: with the release, upgraded, and rolled back.
    @Test func oneNodeIsUpgradedAndRolledBack() throws {
        let restarted = try ownTopicAfterRestart(with: released)
        let upgraded = try ownTopicAfterRestart(with: built)
        for node in cluster.nodes.dropFirst() {
            try restart(node, with: built)
            try cluster.settle()
        }
        let rolledBack = try ownTopicAfterRestart(with: released)

        #expect(upgraded == Self.excluded["payments"])
        #expect(try worth(rolledBack) >= worth(restarted), "\(rolledBack) instead of \(restarted)")
    }

    /// Restarts all nodes with this build. Each must give `excluded` from when it is ready, and keep its routes while the others
    /// restart.
    private func restartInTurn() throws {
        var watches = try cluster.nodes.map(watch)
        for (index, node) in cluster.nodes.enumerated() {
            expect(Self.excluded, of: watches[index], at: node)
            try restart(node, with: built)
            let starting = try watch(node)
            #expect(try isReadyAtOnce(node))
            watches[index] = try watch(node)
            expect(Self.excluded, of: starting, at: node, mayRefuse: true)
            // The next node follows when this one no longer depends on its handover for the healthy master.
            try cluster.wait("broker-a registers at \(node.name)") { try node.view().brokers["broker-a:0"] != nil }
            let diff = try cluster.command("diff", "--settle", "10ms", "--all").text
            let rows = diff.split(separator: "\n").map { $0.split(separator: " ") }
            #expect(!rows.contains { $0.starts(with: ["missing", "broker-b:0"]) }, "\(diff)")
        }
        let status = try cluster.command("status").text
        #expect(status.contains("1 topic cannot be written (payments)"), "\(status)")
        for (node, watch) in zip(cluster.nodes, watches) { expect(Self.excluded, of: watch, at: node) }
    }

    /// Waits for a node that has just started. Returns false if it waits only for the silent master.
    private func isReadyAtOnce(_ node: ClusterMember) throws -> Bool {
        var isReady = false
        try cluster.wait("\(node.name) is ready, or waits only for the silent master") {
            let answer = try readiness(of: node)
            isReady = answer.status == 200
            return isReady || answer.text.contains("broker-b") && !answer.text.contains("broker-a")
        }
        return isReady
    }

    /// Restarts ns-1 beside the silent master, returns its answer for `payments`, and wakes the master.
    private func ownTopicAfterRestart(with program: String) throws -> Answer {
        try silenceMaster()
        let node = cluster.nodes[0]
        let peers = try cluster.nodes.dropFirst().map { (node: $0, watches: try watch($0)) }
        try restart(node, with: program)
        #expect(try isReadyAtOnce(node) || program == released)
        let answers = try routes(at: node)
        #expect(answers["orders"] == Self.excluded["orders"])
        for peer in peers { expect(Self.excluded, of: peer.watches, at: peer.node) }
        try wakeMaster()
        return try #require(answers["payments"])
    }

    /// Orders the answers for a topic that exists. Clients keep their route after a refusal, but a proxy drops it after a denial.
    private func worth(_ answer: Answer) throws -> Int {
        switch answer {
        case .brokers(["broker-b"]): 2
        case _ where answer.isNotReady: 1
        case .unknownTopic: 0
        default: throw TestSupportError("unexpected answer for payments: \(answer)")
        }
    }

    private func silenceMaster() throws {
        try cluster.broker("broker-b:0").pause()
        try waitUntilAllNodesGive(Self.excluded)
    }

    private func wakeMaster() throws {
        try cluster.broker("broker-b:0").resume()
        try waitUntilAllNodesGive(Self.healthy)
        try cluster.settle()
    }

    private func waitUntilAllNodesGive(_ expected: Routes) throws {
        try cluster.wait("all nodes are ready and give \(expected)") {
            try cluster.nodes.allSatisfy { try routes(at: $0) == expected && readiness(of: $0).status == 200 }
        }
    }

    private func restart(_ node: ClusterMember, with program: String) throws {
        try node.terminate()
        node.program = program
        try node.start()
    }

    private func readiness(of node: ClusterMember) throws -> HTTPAnswer {
        let port = try #require(cluster.http(node).split(separator: ":").last.flatMap { UInt16($0) })
        return try RawConnection.get("/readyz", port: port)
    }

    private func routes(at node: ClusterMember) throws -> Routes {
        let connection = try node.connect()
        return try Dictionary(
            uniqueKeysWithValues: Self.healthy.keys.map { ($0, try RouteWatch.answer(connection.route($0))) })
    }

    /// Looks both topics up again and again. Returns when each has an answer.
    private func watch(_ node: ClusterMember) throws -> [String: RouteWatch] {
        let watches = Dictionary(uniqueKeysWithValues: Self.healthy.keys.map { ($0, RouteWatch(node, $0)) })
        try cluster.wait("\(node.name) answers") { watches.values.allSatisfy { !$0.answers.isEmpty } }
        return watches
    }

    /// Ends the watches, and checks that they got no other answer.
    private func expect(
        _ routes: Routes, of watches: [String: RouteWatch], at node: ClusterMember, mayRefuse: Bool = false,
        sourceLocation: SourceLocation = #_sourceLocation
    ) {
        for (topic, watch) in watches.sorted(by: { $0.key < $1.key }) {
            watch.stop()
            let others = watch.answers.filter { $0 != routes[topic] && !(mayRefuse && $0.isNotReady) }
            #expect(
                others == [], "\(topic) at \(node.name):\n\(node.log.joined(separator: "\n"))",
                sourceLocation: sourceLocation)
        }
    }
}

extension RouteWatch.Answer {
    fileprivate var isNotReady: Bool {
        if case .refused(let header) = self { header.contains("name server not ready") } else { false }
    }
}
