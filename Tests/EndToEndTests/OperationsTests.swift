// The procedures of docs/operations.md, on nodes that have only RocketMQ's properties file, while clients look up a route.
// More on key rotation is in GossipSecurityTests, and upgrades are in RollingUpgradeTests.

import TestSupport
import TestTraits
import Testing

/// Four nodes, of which a test starts some, and one broker.
private final class PeerCluster {
    let directory = TemporaryDirectory()
    let nodes: [ClusterMember]
    /// Further lines for the nodes' files.
    var settings = ""
    private let ports: [(listen: PortReservation, gossip: PortReservation, http: PortReservation)]
    private var broker: (port: PortReservation, process: NodeProcess)?

    init() throws {
        ports = try (0..<4).map { _ in
            let pair = try PortReservation.pair()
            return (pair.listen, pair.gossip, try PortReservation())
        }
        nodes = ports.enumerated().map { [directory] index, ports in
            ClusterMember(
                name: "127.0.0.1-\(ports.listen.port)", reservation: ports.listen,
                arguments: ["serve", "-c", directory.file("\(index).properties")], greeting: "boot success")
        }
        try directory.write(String(repeating: "5a", count: 32), to: "gossip.key")
    }

    func list(_ indices: [Int]) -> String { indices.map { nodes[$0].address }.joined(separator: ";") }

    /// Writes the files of some nodes.
    func configure(_ indices: [Int], peers: [Int]) throws {
        for index in indices {
            let text = """
                listenPort=\(nodes[index].port)
                bindAddress=127.0.0.1
                kvConfigPath=\(directory.file("\(index)/kvConfig.json"))
                hearsay.peers=\(list(peers))
                hearsay.gossip.keyFile=\(directory.file("gossip.key"))
                hearsay.gossip.period=100ms
                hearsay.timings.heartbeat=1s
                \(settings)
                hearsay.nodes.http=\(ports[index].http.address)
                """
            try directory.write(text, to: "\(index).properties")
        }
    }

    /// Starts these nodes as a cluster, and a broker that registers with those.
    func start(_ indices: [Int], brokerKnows known: [Int]) throws {
        try configure(indices, peers: indices)
        for index in indices { try nodes[index].start() }
        let port = try PortReservation()
        let words = [
            "--name", "broker-a", "--listen", port.address, "--topic", "orders", "--heartbeat", "1s", "--namesrv",
            list(known),
        ]
        broker = (port, try NodeProcess(ProductsDirectory.executable("hearsay"), arguments: ["broker"] + words))
        try settle(indices)
    }

    func status(_ indices: [Int]) throws -> Command { try Command(["status", "--strict", "-n", list(indices)]) }

    func get(_ path: String, at index: Int) throws -> HTTPAnswer {
        try RawConnection.get(path, port: ports[index].http.port)
    }

    /// Waits until these nodes are ready, have just each other as peers, and `status --strict` finds nothing.
    func settle(_ indices: [Int]) throws {
        let isSettled = try poll(within: .seconds(60), every: .milliseconds(100)) {
            try indices.allSatisfy { index in
                let peers = try nodes[index].gossip().peers
                return try peers.count == indices.count - 1
                    && peers.values.allSatisfy { $0.agrees == true && $0.brokers == 1 }
                    && get("/readyz", at: index).status == 200
            } && status(indices).status == .exit(0)
        }
        if !isSettled { throw TestSupportError("not settled: \(try status(indices))") }
        for index in indices { #expect(try get("/rocketmq/nsaddr", at: index).text == list(indices)) }
    }

    func watch(_ indices: [Int]) -> [RouteWatch] {
        let watches = indices.map { RouteWatch(nodes[$0], "orders") }
        #expect(poll { watches.allSatisfy { !$0.answers.isEmpty } })
        return watches
    }
}

@Suite(.ownThread) struct OperationsTests {
    private func expectNoFailedLookup(_ watches: [RouteWatch]) {
        for watch in watches { #expect(watch.answers == [.brokers(["broker-a"])], "\(watch.node)") }
    }

    @Test func theRecipeRotatesKeysWithoutFinalNewlines() throws {
        let cluster = try PeerCluster()
        try cluster.start([0, 1], brokerKnows: [0, 1])
        let (old, new) = (String(repeating: "5a", count: 32), String(repeating: "6b", count: 32))
        try cluster.directory.write(new, to: "new.key")
        let manual = try #require(text(of: Repository.path("docs/operations.md"))).split(separator: "\n")
        let steps = manual.drop { !$0.hasPrefix("cp gossip.key") }.prefix { $0 != "```" }
        #expect(steps.count == 4)
        for (step, keys) in zip(steps, [[old], [old, new], [new, old], [new]]) {
            _ = try NodeProcess("/bin/sh", arguments: ["-c", String(step)], directory: cluster.directory).waitForExit()
            #expect(text(of: cluster.directory.file("gossip.key"))?.split(separator: "\n").map(String.init) == keys)
            for node in cluster.nodes[...1] { try node.reload() }
            try cluster.settle([0, 1])
        }
    }

    /// Adding one and removing another is also how a node is moved.
    @Test(.slow) func nodesAreAddedAndRemovedByReload() throws {
        let cluster = try PeerCluster()
        try cluster.start([0, 1, 2], brokerKnows: [0, 1, 2, 3])
        #expect(try cluster.nodes[0].gossip().mode == "protect")
        var watches = cluster.watch([0, 1])

        try cluster.configure([0, 1, 2, 3], peers: [0, 1, 2, 3])
        for index in [0, 1] { #expect(try cluster.nodes[index].reload().contains("restart=0")) }
        try cluster.nodes[3].start()
        let early = try cluster.status([0, 1, 2, 3])
        #expect(early.status == .exit(1))
        #expect(
            early.lines.filter { $0.hasPrefix("  the node list of") }
                == ["  the node list of \(cluster.nodes[2].name) lacks \(cluster.nodes[3].address)"], "\(early)")
        try cluster.nodes[2].reload()
        try cluster.settle([0, 1, 2, 3])
        watches += cluster.watch([3])

        try cluster.configure([0, 1, 3], peers: [0, 1, 3])
        try cluster.nodes[0].reload()
        #expect(
            try cluster.status([0, 1, 3]).lines.count { $0.hasSuffix("still has \(cluster.nodes[2].address)") } == 2)
        for index in [1, 3] { try cluster.nodes[index].reload() }
        // The removed node still runs and dials, and is not let in again.
        #expect(poll(within: .seconds(30)) { cluster.nodes[0].logCount("refused", cluster.nodes[2].name) > 0 })
        try cluster.settle([0, 1, 3])

        try cluster.configure([0, 1, 2, 3], peers: [0, 1, 2, 3])
        for node in cluster.nodes { try node.reload() }
        try cluster.settle([0, 1, 2, 3])
        expectNoFailedLookup(watches)
    }

    /// With a cluster.yaml. The moved node cannot dial the other one, so that one must have taken over the new address.
    @Test func aNodeMovesAndKeepsItsName() throws {
        let cluster = try GossipCluster.started(
            GossipCluster.Plan(modes: ["protect", "protect"], groups: ["broker-a"]))
        let (staying, moving) = (cluster.nodes[0], cluster.nodes[1])
        let (newPlace, nowhere) = (try PortReservation(), try PortReservation())
        let watch = RouteWatch(staying, "orders")
        let file = try #require(text(of: cluster.file))
        let addresses = file.split(separator: "\n").filter { $0.hasPrefix("    gossip: ") }.map { $0 + "\n" }
        let moved = file.replacing(addresses[1], with: "    gossip: \(newPlace.address)\n")
        try moving.terminate()
        try cluster.directory.write(moved, to: "ns-1.yaml")
        try cluster.directory.write(
            moved.replacing(addresses[0], with: "    gossip: \(nowhere.address)\n"), to: "ns-2.yaml")
        #expect(try staying.reload().contains("restart=0"))
        try moving.start()
        try cluster.settle()
        expectNoFailedLookup([watch])
    }

    @Test(.slow) func aNodeThatTheBrokersDoNotKnowIsNotReady() throws {
        let cluster = try PeerCluster()
        // In mode protect it would serve the broker that its peers hand over, and be ready.
        cluster.settings = "hearsay.gossip.mode=observe\nhearsay.timings.expiry=12s"
        try cluster.start([0, 1], brokerKnows: [0, 1])
        try cluster.configure([0, 1, 2], peers: [0, 1, 2])
        for index in [0, 1] { try cluster.nodes[index].reload() }
        try cluster.nodes[2].start()
        #expect(
            try poll(within: .seconds(60)) {
                try cluster.get("/readyz", at: 2).text.contains("missing from their namesrvAddr")
            })
        #expect(try cluster.get("/readyz", at: 2).status == 503)
        let status = try cluster.status([0, 1, 2])
        #expect(status.output.contains("namesrvAddr lists \(cluster.nodes[2].address)"), "\(status)")
        let broker = try cluster.nodes[2].connect()
        try broker.register().expectOK()
        #expect(try poll { try cluster.get("/readyz", at: 2).status == 200 })
    }

    @Test(.slow) func keyValuesAreExportedAndImported() throws {
        let cluster = try PeerCluster()
        try cluster.start([0, 1], brokerKnows: [0, 1])
        let watches = cluster.watch([0, 1])
        func run(_ words: String..., at indices: [Int] = [0, 1]) throws -> Command {
            try Command(
                ["admin", "kv"] + words, variables: ["NAMESRV_ADDR": cluster.list(indices)], in: cluster.directory)
        }
        // Gossip does not copy the last one, so the nodes differ.
        let values = [
            ("ORDER_TOPIC_CONFIG", "orders", "broker-a:8"), ("其他", "a \"b\"", "c\n\u{1B}[0m\\"), ("other", "", ""),
            ("other", "long", String(repeating: "x", count: 32_769)),
        ]
        for (namespace, key, value) in values {
            try cluster.nodes[0].connect().call(100, ["namespace": namespace, "key": key, "value": value]).expectOK()
        }
        let differing = try run("export")
        #expect(
            differing.status == .exit(1) && differing.errors.contains("\(cluster.nodes[1].address) is missing"),
            "\(differing)")
        let backup = try run("export", at: [0])
        #expect(backup.status == .exit(0) && backup.output == differing.output && !backup.output.contains("\u{1B}"))

        try cluster.directory.write("\u{FEFF}" + backup.output + "\r\n", to: "backup.json")
        let restored = try run("import", "backup.json")
        #expect(
            restored.status == .exit(0) && restored.lines.count { $0.hasSuffix("done; 4 of 4 keys") } == 2,
            "\(restored)")
        let again = try run("export")
        #expect(again.status == .exit(0) && again.output == backup.output, "\(again)")
        #expect(
            try run("export", "--namespace", "ORDER_TOPIC_CONFIG").output
                == #"{"configTable":{"ORDER_TOPIC_CONFIG":{"orders":"broker-a:8"}}}"#)

        try cluster.directory.write(String(backup.output.dropLast(9)), to: "cut.json")
        #expect(try run("import", "cut.json").status == .exit(2))
        #expect(try run("import", "backup.json", at: [0, 2]).status == .exit(1))
        expectNoFailedLookup(watches)
    }

    /// `updateNamesrvConfig` writes the operator's file again.
    @Test func aChangeOfSettingsKeepsTheReloadedList() throws {
        let cluster = try PeerCluster()
        try cluster.start([0, 1], brokerKnows: [0, 1])
        try cluster.configure([0], peers: [0, 1, 2])
        try cluster.nodes[0].reload()
        try cluster.nodes[0].connect().call(318, body: "orderMessageEnable=true").expectOK()
        let checked = try Command(["check", cluster.directory.file("0.properties")])
        #expect(checked.setting("nameserver.orderMessageEnable")?.last == "true", "\(checked)")
        #expect(checked.setting("peers")?.last?.contains(cluster.nodes[2].address) == true, "\(checked)")
    }
}
