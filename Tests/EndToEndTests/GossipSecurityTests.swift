// Who may gossip with whom, with real processes: keys, certificates, labels, and a change of keys while the cluster runs.

import Glibc
import TestSupport
import TestTraits
import Testing

@Suite(.ownThread) struct GossipSecurityTests {
    /// A secret of its own for every number.
    private static func key(_ number: Int) -> String { String(repeating: "0\(number)c4", count: 16) }

    private static let plan = GossipCluster.Plan(modes: ["replicate", "replicate", "replicate"], groups: ["broker-a"])

    private static func cluster(keys: String) throws -> GossipCluster {
        var plan = plan
        plan.gossip = ["preSharedKeys: \(keys)"]
        let cluster = try GossipCluster(plan)
        for number in 1...3 { try cluster.directory.write(key(number) + "\n", to: "\(number).key") }
        try cluster.writeFiles()
        return cluster
    }

    /// A node that does not belong, and what both sides say about it.
    struct Stranger: Sendable, CustomTestStringConvertible {
        var testDescription: String
        /// Its section gossip.
        var gossip: [String]
        /// In the log or the status of the others.
        var toldByOthers: String
        /// In its own.
        var toldByItself: String
    }

    private static let strangers = [
        Stranger(
            testDescription: "another key", gossip: ["preSharedKeys: [2.key]"],
            toldByOthers: "put the same preSharedKeys file on both nodes",
            toldByItself: "put the same preSharedKeys file on both nodes"),
        Stranger(
            testDescription: "another label", gossip: ["label: elsewhere"],
            toldByOthers: "Give both nodes the same gossip.label", toldByItself: "Give both nodes the same gossip.label"
        ),
        Stranger(
            testDescription: "plain text", gossip: ["preSharedKeys: []"],
            toldByOthers: "configure keys or certificates",
            toldByItself: "uses TLS and this node does not: give both the same gossip.preSharedKeys"),
    ]

    @Test(.slow, arguments: strangers) func aStrangerIsRefused(_ stranger: Stranger) throws {
        let cluster = try Self.cluster(keys: "[1.key, 2.key]")
        if stranger.testDescription == "another key" {
            cluster.gossipOf = ["ns-1": ["preSharedKeys: [1.key]"], "ns-2": ["preSharedKeys: [1.key]"]]
        }
        cluster.gossipOf["ns-3"] = stranger.gossip
        try cluster.writeFiles()
        try cluster.start(cluster.nodes + cluster.brokers)
        let outsider = cluster.node("ns-3")
        let friends = [cluster.node("ns-1"), cluster.node("ns-2")]
        // Known to the outsider alone; a friend in mode replicate would take it over.
        let connection = try outsider.connect()
        try connection.register(
            Registration {
                $0.broker = "broker-x"
                $0.heartbeatTimeoutMillis = "600000"
            }
        ).expectOK()
        for node in friends {
            let other = node.name == "ns-1" ? "ns-2" : "ns-1"
            try cluster.wait("\(node.name) and \(other) agree, and refuse the outsider") {
                let view = try node.gossip()
                return view.state == "ready" && view.peers[other]?.agrees == true
                    && (view.counters["refusedLinks"] ?? 0) + (view.counters["malformedFrames"] ?? 0) > 0
                    && says(node, stranger.toldByOthers)
            }
        }
        try cluster.wait("the outsider is told why") {
            try says(outsider, stranger.toldByItself) && outsider.gossip().peers.values.allSatisfy { $0.problem != nil }
        }
        let before = try friends.map { try $0.gossip().counters["exchanges"] ?? 0 }
        for (node, before) in zip(friends, before) {
            try cluster.wait("ten more exchanges") { try (node.gossip().counters["exchanges"] ?? 0) >= before + 10 }
            let view = try node.gossip()
            let peer = try #require(view.peers["ns-3"])
            #expect(!peer.isConnected && peer.agrees == nil && peer.problem != nil, "\(peer)")
            #expect(view.brokers.isEmpty)
            #expect(Set(try node.view().brokers.keys) == ["broker-a:0"])
        }
        let view = try outsider.gossip()
        #expect(view.peers.values.allSatisfy { !$0.isConnected && $0.problem != nil }, "\(view)")
        #expect(view.counters["exchanges"] == 0)
        #expect(Set(try outsider.view().brokers.keys) == ["broker-a:0", "broker-x:0"])
    }

    /// Whether a node's log or status says it.
    private func says(_ node: ClusterMember, _ text: String) -> Bool {
        if node.logCount(text) > 0 { return true }
        guard let view = try? node.gossip() else { return false }
        return view.peers.values.contains { $0.problem?.contains(text) == true }
            || view.divergences.contains { $0.advice.contains(text) }
    }

    /// Add, use, remove: three rolling restarts.
    @Test(.slow) func keysAreRotated() throws {
        let cluster = try Self.cluster(keys: "[1.key]")
        try cluster.start(cluster.nodes + cluster.brokers)
        try cluster.settle()
        let watches = cluster.nodes.map { RouteWatch($0, "orders") }
        for keys in ["[1.key, 2.key]", "[2.key, 1.key]", "[2.key]"] {
            for node in cluster.nodes {
                cluster.gossipOf[node.name] = ["preSharedKeys: \(keys)"]
                try cluster.writeFiles()
                try node.kill()
                try node.start()
                try cluster.settle()
            }
        }
        // The old key is worth nothing any more.
        let old = cluster.node("ns-3")
        cluster.gossipOf["ns-3"] = ["preSharedKeys: [1.key]"]
        try cluster.writeFiles()
        try old.kill()
        try old.start()
        try cluster.wait("it is refused") { says(old, "put the same preSharedKeys file on both nodes") }
        for watch in watches { #expect(watch.answers.allSatisfy { !$0.isRoute || $0.leads(to: "broker-a") }) }
    }

    @Test(.slow, arguments: ["protect", "replicate"]) func keysAreRotatedByReload(mode: String) throws {
        try rotateKeys(mode: mode, thenStarting: [ProductsDirectory.executable("hearsay")])
    }

    @Test(.slow, .needsReleases, arguments: ["protect", "replicate"])
    func thePreviousReleaseJoinsAfterAKeyRotation(mode: String) throws {
        try rotateKeys(mode: mode, thenStarting: [Release.previous().executable()])
    }

    /// The procedure of docs/operations.md. ns-3 has the broker only through its peers all the while: leased in protect, and
    /// learned in replicate. Afterwards ns-3 restarts as each of `programs`.
    private func rotateKeys(mode: String, thenStarting programs: [String]) throws {
        var plan = GossipCluster.Plan(modes: [mode, mode, mode], groups: ["broker-a"])
        plan.gossip = ["preSharedKeys: [gossip.key]"]
        // On a busy host, news of a heartbeat can take over 3 s to reach ns-3, which would end its lease without any rotation.
        plan.rhythm.expiry = 10_000
        let cluster = try GossipCluster(plan)
        try cluster.directory.write(Self.key(1) + "\n", to: "gossip.key")
        try cluster.start(cluster.nodes + cluster.brokers)
        try cluster.settle()
        let third = cluster.node("ns-3")
        cluster.link("broker-a:0", "ns-3").cut()
        if mode == "replicate" {
            try third.kill()
            try third.start()
        }
        let source = mode == "replicate" ? "learned" : "protected"
        try cluster.wait("ns-3 depends on its peers") {
            let view = try third.gossip()
            return view.state == "ready" && view.brokers["broker-a:0"]?.source == source
        }
        let watches = cluster.nodes.map { RouteWatch($0, "orders") }
        for keys in [[1, 2], [2, 1], [2]] {
            try cluster.directory.write(keys.map { Self.key($0) + "\n" }.joined(), to: "gossip.key")
            for node in cluster.nodes {
                #expect(try node.reload().contains("restart=0"))
                try waitForExchanges(cluster)
                let shown = try Command([
                    "status", "-n", cluster.nodes.map(\.address).joined(separator: ";"), "--timeout", "20s",
                ])
                #expect(
                    shown.lines.count { $0.hasPrefix("  gossip keys ") } == (node.name == "ns-3" ? 1 : 2), "\(shown)")
            }
        }
        // Whatever was known before the switch has expired by then.
        let uptime = try third.view().uptime
        try cluster.wait("a timeout passes") { try third.view().uptime > uptime + Int64(plan.rhythm.expiry) + 500 }
        for watch in watches { #expect(watch.answers == [.brokers(["broker-a"])], "\(third.log)") }
        for node in cluster.nodes { #expect(node.logCount("\(node.name) now uses ") == 1, "\(node.log)") }

        // A node that starts with the new key alone fits in.
        cluster.link("broker-a:0", "ns-3").heal()
        for program in programs {
            try third.terminate()
            third.program = program
            try third.start()
            try cluster.settle()
        }
    }

    /// Until every node is connected to all others, and has had a few more exchanges.
    private func waitForExchanges(_ cluster: GossipCluster) throws {
        for node in cluster.nodes {
            let before = try node.gossip().counters["exchanges"] ?? 0
            try cluster.wait("\(node.name) compares with both peers") {
                let view = try node.gossip()
                return view.peers.values.allSatisfy { $0.agrees != nil }
                    && view.counters["exchanges"] ?? 0 >= before + 2
            }
        }
    }

    @Test(.needs(.openssl)) func certificates() throws {
        let plan = Self.plan
        let cluster = try GossipCluster(plan)
        try Self.issue(in: cluster.directory, authority: "ours", nodes: ["ns-1", "ns-2", "ns-3"])
        try Self.issue(in: cluster.directory, authority: "theirs", nodes: ["stranger"])
        for node in cluster.nodes {
            cluster.gossipOf[node.name] = [
                "certificate: \(node.name).pem", "privateKey: \(node.name).key", "authority: ours.pem",
            ]
        }
        try cluster.writeFiles()
        try cluster.start(cluster.nodes + cluster.brokers)
        try cluster.settle()

        let stranger = cluster.node("ns-3")
        cluster.gossipOf["ns-3"] = ["certificate: stranger.pem", "privateKey: stranger.key", "authority: ours.pem"]
        try cluster.writeFiles()
        try stranger.kill()
        try stranger.start()
        let advice = "it must be issued by a CA"
        try cluster.wait("the stranger is told") { says(stranger, "does not accept this node's certificate") }
        #expect(says(stranger, advice))
        for node in cluster.nodes.prefix(2) {
            try cluster.wait("\(node.name) says so") { says(node, "the peer's certificate is not accepted") }
            #expect(says(node, advice))
            #expect(try node.gossip().peers["ns-3"]?.isConnected == false)
            try cluster.wait("\(node.name) refuses what the stranger dials") {
                try node.gossip().counters["refusedLinks"] ?? 0 > 0
            }
        }
    }

    /// Certificates are renewed in their files while the nodes run. Here one had expired by then: the node was on its own, and said so.
    @Test(.slow) func certificatesAreRenewed() throws {
        var plan = Self.plan
        plan.answersHTTP = true
        let cluster = try GossipCluster(plan)
        let authority = TestAuthority("ours")
        for node in cluster.nodes {
            try authority.issue(node.name, days: node.name == "ns-2" ? -1 : 1, into: cluster.directory)
            cluster.gossipOf[node.name] = [
                "certificate: \(node.name).pem", "privateKey: \(node.name).key", "authority: ours.pem",
            ]
        }
        try cluster.writeFiles()
        try cluster.start(cluster.nodes + cluster.brokers)
        func readiness(_ name: String) throws -> HTTPAnswer {
            let port = try #require(cluster.http(cluster.node(name)).split(separator: ":").last.flatMap { UInt16($0) })
            return try RawConnection.get("/readyz", port: port)
        }
        try cluster.wait("the node on its own warns") {
            let answer = try readiness("ns-2")
            return answer.status == 200 && answer.text.contains("shutOut")
        }
        #expect(try !readiness("ns-1").text.contains("shutOut"))
        let (status, text) = try cluster.command("diff", "--settle", "10ms")
        #expect(status == .exit(1) && text.contains("certificate has expired"), "\(text)")

        try authority.issue("ns-2", into: cluster.directory)
        try cluster.settle()
        try cluster.wait("it takes part again") { try !readiness("ns-2").text.contains("shutOut") }
    }

    /// An authority and certificates by it, as an operator makes them.
    private static func issue(in directory: TemporaryDirectory, authority: String, nodes: [String]) throws {
        func openssl(_ arguments: String) throws {
            let process = try NodeProcess(
                OptionalTool.openssl.path(), arguments: arguments.split(separator: " ").map(String.init),
                directory: directory)
            guard try process.waitForExit() == .exit(0) else { throw TestSupportError(process.errorText) }
        }
        let make = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
        try openssl("\(make) -keyout \(authority).key -out \(authority).pem -subj /CN=\(authority)")
        for node in nodes {
            try openssl(
                "\(make) -keyout \(node).key -out \(node).pem -subj /CN=\(node) -CA \(authority).pem "
                    + "-CAkey \(authority).key -addext basicConstraints=critical,CA:FALSE")
        }
    }
}
