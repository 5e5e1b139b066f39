import TestSupport
import Testing

@Suite(.ownThread) struct DrainTests {
    private func started(_ mode: String) throws -> GossipCluster {
        try GossipCluster.started(GossipCluster.Plan(modes: [mode, mode, mode], answersHTTP: true))
    }

    private func run(_ cluster: GossipCluster, _ words: String...) throws -> Command {
        try Command(words + ["--config", cluster.file, "--timeout", "20s"])
    }

    /// The permissions of broker-a and broker-b.
    private func permissions(at node: ClusterMember) throws -> [Int64?] {
        let queues = try node.connect().queues("orders")
        return ["broker-a", "broker-b"].map { queues?[$0]?.perm }
    }

    @Test func gossipBringsTheMarkToANodeThatWasDown() throws {
        let cluster = try started("protect")
        for (verb, expected) in [("drain", [4, 6]), ("undrain", [6, 6])] as [(String, [Int64?])] {
            try cluster.nodes[2].kill()
            #expect(try run(cluster, "drain", "broker-a", "--dry-run").status == .exit(0))
            let command = try run(cluster, verb, "broker-a")
            #expect(command.status == .exit(0) && command.output.contains("ns-3: down; it will receive"), "\(command)")
            #expect(try permissions(at: cluster.nodes[0]) == expected)
            try cluster.nodes[2].start()
            try cluster.wait("\(verb) at ns-3") { (try? permissions(at: cluster.nodes[2])) == expected }
            try cluster.settle()
            for node in cluster.nodes { #expect(try permissions(at: node) == expected, "\(node.name)") }
        }
    }

    @Test func withoutGossipANodeThatIsDownFailsTheCommand() throws {
        let cluster = try started("off")
        try cluster.nodes[2].terminate()
        let drain = try run(cluster, "drain", "broker-a")
        #expect(drain.status == .exit(1) && drain.errors.contains("ns-3: not done"), "\(drain)")
        try cluster.nodes[0].kill()
        for index in [0, 2] { try cluster.nodes[index].start() }
        try cluster.wait("the brokers") {
            cluster.nodes.map { try? permissions(at: $0) } == [[4, 6], [4, 6], [6, 6]]
        }
        let status = try run(cluster, "status")
        #expect(status.status == .exit(1))
        #expect(status.output.contains("ns-1 and ns-2: drained; ns-3: not drained"), "\(status)")
    }

    @Test func aDryRunChangesNothingAndADrainIsVisible() throws {
        let cluster = try started("off")
        #expect(try run(cluster, "drain", "broker-x").status == .exit(2))
        #expect(try run(cluster, "drain", "broker-a", "--force").status == .exit(0))
        let dry = try run(cluster, "drain", "broker-b", "--dry-run")
        #expect(
            dry.status == .exit(0) && dry.output.contains("stays writable") && dry.lines.contains("  orders"), "\(dry)")
        #expect(try run(cluster, "drain", "broker-b", "--dry-run", "--force").output.contains("will fail"))
        #expect(try permissions(at: cluster.nodes[1]) == [4, 6])
        for words in [["status"], ["explain", "broker-a"], ["events", "broker-a"]] {
            let command = try Command(words + ["--config", cluster.file, "--timeout", "20s"])
            #expect(command.output.contains("drained"), "\(command)")
        }
        let port = try #require(cluster.http(cluster.nodes[0]).split(separator: ":").last.flatMap { UInt16($0) })
        #expect(try RawConnection.get("/metrics", port: port).text.contains("\nhearsay_drained_brokers 1\n"))
        #expect(try run(cluster, "drain", "broker-b", "--force").status == .exit(0))
        let route = try run(cluster, "route", "orders")
        #expect(route.output.contains("no writable queue: broker-a is drained, broker-b is drained"), "\(route)")
    }

    @Test func waitEndsWhenEveryConnectionHasAskedAgain() throws {
        let cluster = try started("off")
        let clients = try [0, 0, 1].map { try cluster.nodes[$0].connect() }
        for client in clients { _ = try client.route("orders") }
        let drain = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: [
                "drain", "broker-a", "--wait", "--poll-period", "1ms", "--config", cluster.file, "--timeout", "20s",
            ])
        for (index, client) in clients.enumerated() {
            try drain.line(within: .seconds(60)) { $0.hasPrefix("\(index) of 3 routes fetched") ? () : nil }
            #expect(drain.ending == nil)
            // A lookup in the millisecond in which the command first saw the drain still counts as old.
            try cluster.wait("the command counts the lookup") {
                _ = try client.route("orders")
                return drain.ending != nil || drain.outputLines.contains { $0.hasPrefix("\(index + 1) of 3") }
            }
        }
        #expect(try drain.waitForExit(within: .seconds(60)) == .exit(0), "\(drain.errorText)")
    }

    @Test func clientsAndMissingTopicsAreMergedOverAllNodes() throws {
        var plan = GossipCluster.Plan(modes: ["off", "off"])
        plan.topics += [("forgotten", 1)]
        let cluster = try GossipCluster.started(plan)
        let clients = try cluster.nodes.map { try $0.connect() }
        for topic in ["orders", "%RETRY%billing", "\u{1b}[2J"] { _ = try clients[0].route(topic, version: 515) }
        for _ in 0..<3 { _ = try clients[1].route("ordres", version: 515) }
        // These tools ask for topics, and are no clients.
        _ = try run(cluster, "diff")
        _ = try run(cluster, "route", "forgotten")
        _ = try Command(["shadow", "--reference", cluster.nodes[0].address, "--candidate", cluster.nodes[1].address])
        let young = try run(cluster, "clients", "--poll-period", "1h")
        #expect(
            young.status == .exit(0) && young.errors.contains("ns-1 started") && !young.output.contains("forgotten"),
            "\(young)")
        let report = try JSONMeaning(try run(cluster, "clients", "--poll-period", "1ms", "--json").output)
        let client = try #require(report["clients"]?.elements.first { $0["release"]?.text == "5.5.1" })
        #expect(client["connections"]?.integer == 2 && client["groups"]?.elements.map(\.text) == ["billing"])
        #expect(client["topics"]?.elements.map { $0["name"]?.text } == ["\u{1b}[2J", "orders", "ordres"])
        #expect(report["unasked"]?.elements.map(\.text) == ["forgotten"])
        let text = try run(cluster, "clients")
        #expect(text.status == .exit(0) && !text.output.contains("\u{1b}"), "\(text)")
        let one = try run(cluster, "clients", "--topic", "orders")
        #expect(one.output.contains("billing") && !one.output.contains("ordres"), "\(one)")
        #expect(try run(cluster, "status").output.contains("requested repeatedly by 127.0.0.1"))
        let route = try run(cluster, "route", "ordres")
        #expect(route.status == .exit(1) && route.errors.contains("did you mean 'orders'?"), "\(route)")
        _ = try clients[0].register(Registration { $0.broker = "broker-c" })
        let explained = try run(cluster, "explain", "--topic", "A")
        #expect(explained.status == .exit(1) && explained.output.contains("missing at this node only"), "\(explained)")
    }
}
