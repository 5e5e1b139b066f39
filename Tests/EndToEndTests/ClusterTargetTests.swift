import TestSupport
import TestTraits
import Testing

/// Commands get the address of one node of three.
@Suite(.ownThread) struct ClusterTargetTests {
    private func run(_ cluster: GossipCluster, _ words: String...) throws -> Command {
        try Command(words + ["-n", "localhost:\(cluster.nodes[0].port)", "--timeout", "20s"])
    }

    @Test(.slow, arguments: ["off", "protect"]) func otherNodesAreNamedOrIncluded(mode: String) throws {
        let cluster = try GossipCluster.started(GossipCluster.Plan(modes: [mode, mode, mode]))
        let client = try cluster.nodes[2].connect()
        let put = try run(cluster, "admin", "kv", "put", "space", "key", "value")
        let (status, extent, code): (Int32, String, Int64) =
            mode == "off" ? (1, ", but not sent", 22) : (0, "; gossip brings it", 0)
        #expect(put.status == .exit(status) && put.output.contains("done\(extent) to ns-2 and ns-3"), "\(put)")
        #expect(try poll { try client.call(101, ["namespace": "space", "key": "key"]).code == code })
        let all = try run(cluster, "admin", "kv", "put", "space", "key", "value", "--all-nodes")
        #expect(
            all.lines.map { $0.prefix(10) } == ["ns-1: done", "ns-2: done", "ns-3: done"] && all.errors.isEmpty,
            "\(all)")
        try client.call(101, ["namespace": "space", "key": "key"]).expectOK()
        for command in ["status", "diff", "events"] {
            #expect(try run(cluster, command).errors.contains("leaves out ns-2 (\(cluster.nodes[1].address)) and ns-3"))
        }
        _ = try client.route("%RETRY%billing")
        #expect(try run(cluster, "clients").output.contains("billing"))

        try client.register(Registration { $0.broker = "broker-c" }).expectOK()
        let route = try Command(["route", "A", "--config", cluster.file, "--timeout", "20s"])
        #expect(route.errors.contains("\(cluster.nodes[2].address) answers differently"), "\(route)")
    }

    /// The statuses are those of a drain, a key-value, a permission and the deletion of a topic.
    @Test(
        arguments: [
            (["off", "off"], [1, 1, 1, 1]), (["protect", "protect"], [0, 0, 1, 1]),
            (["protect", "observe"], [1, 1, 1, 1]), (["replicate", "protect"], [0, 0, 1, 1]),
        ] as [([String], [Int32])])
    func aChangeAtOneNodeSucceedsOnlyIfGossipCopiesIt(modes: [String], statuses: [Int32]) throws {
        let cluster = try GossipCluster.started(GossipCluster.Plan(modes: modes))
        let changes = [
            "drain broker-a", "admin kv put N k v", "admin perm wipe broker-b", "admin topic delete orders --force",
        ]
        for (change, status) in zip(changes, statuses) {
            let words = change.split(separator: " ").map(String.init)
            let command = try Command(words + ["-n", cluster.nodes[0].address, "--timeout", "20s"])
            #expect(command.status == .exit(status), "\(change): \(command)")
            #expect(command.errors.contains("does not reach ns-2") == (status == 1), "\(change): \(command)")
        }
        #expect(try run(cluster, "admin", "kv", "get", "N", "k").status == .exit(0))
    }

    @Test func aDrainAtOneNodeSucceedsWhileAnotherRestarts() throws {
        let cluster = try GossipCluster.started(GossipCluster.Plan(modes: ["protect", "protect", "protect"]))
        try cluster.nodes[2].terminate()
        let drain = try run(cluster, "drain", "broker-a")
        #expect(drain.status == .exit(0) && drain.output.contains("gossip brings it to ns-2 and ns-3"), "\(drain)")
    }

    @Test func aDrainWaitsForTheClientsOfOtherNodes() throws {
        let cluster = try GossipCluster.started(GossipCluster.Plan(modes: ["protect", "protect", "protect"]))
        let client = try cluster.nodes[2].connect()
        _ = try client.route("orders")
        let drain = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: [
                "drain", "broker-a", "--wait", "--poll-period", "1s", "-n", cluster.nodes[0].address, "--timeout",
                "20s",
            ])
        try drain.line(within: .seconds(60)) { $0.hasPrefix("0 of 1 routes fetched") ? () : nil }
        // A lookup in the millisecond in which the command first saw the drain still counts as old.
        try cluster.wait("the command counts the lookup") {
            let queues = try client.queues("orders")
            #expect(queues?["broker-a"]?.perm == 4)
            return drain.ending != nil
        }
        #expect(try drain.waitForExit(within: .seconds(60)) == .exit(0), "\(drain.errorText)")
    }

    @Test func withoutGossipADrainAtOneNodeIsNoAllClear() throws {
        let cluster = try GossipCluster.started(GossipCluster.Plan(modes: ["off", "off"]))
        let drain = try run(cluster, "drain", "broker-a", "--wait", "--poll-period", "1ms")
        #expect(drain.status == .exit(1) && drain.errors.contains("does not reach ns-2"), "\(drain)")
        #expect(
            try run(cluster, "drain", "broker-a", "--wait", "--poll-period", "1ms", "--all-nodes").status == .exit(0))
    }

    @Test func aNodeThatCannotBeIdentifiedFailsAllNodes() throws {
        let cluster = try GossipCluster.started(GossipCluster.Plan(modes: ["off", "off"]))
        try cluster.nodes[1].terminate()
        let directory = TemporaryDirectory()
        let other = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: [
                "serve", "--listen", cluster.nodes[1].address, "--set", "nodes.dataDirectory=\(directory.file("data"))",
            ])
        try other.line(within: .seconds(60)) { $0.contains("boot success") ? () : nil }
        let status = try run(cluster, "status", "--strict", "--all-nodes")
        #expect(status.status == .exit(1) && status.output.contains("the state of ns-2 is unknown"), "\(status)")
        for words in [["diff"], ["events"], ["explain", "broker-a"], ["route", "orders"], ["admin", "kv", "export"]] {
            let command = try Command(words + ["--all-nodes", "-n", cluster.nodes[0].address, "--timeout", "20s"])
            #expect(command.status == .exit(1), "\(command)")
        }
        #expect(try run(cluster, "admin", "kv", "put", "space", "key", "value", "--all-nodes").status == .exit(1))
        #expect(try cluster.nodes[1].connect().call(101, ["namespace": "space", "key": "key"]).code == 22)
        withExtendedLifetime((other, directory)) {}
    }

    @Test(arguments: [true, false]) func thePeersOutrankOnlyTheExampleFile(isExample: Bool) throws {
        let (directory, inFile, inPeers) = (TemporaryDirectory(), try PortReservation(), try PortReservation())
        let nodes = (isExample ? [9876, 9886, 9896] : [inFile.port]).map {
            "  - {name: n\($0), listen: '127.0.0.1:\($0)'}\n"
        }
        try directory.write("nodes:\n" + nodes.joined(), to: "cluster.yaml")
        let status = try Command(["status"], variables: ["HEARSAY_PEERS": inPeers.address], in: directory)
        #expect(status.output.contains(isExample ? inPeers.address : inFile.address), "\(status)")
        #expect(status.errors.contains("HEARSAY_PEERS lists other nodes") != isExample, "\(status)")
    }
}
