import TestSupport
import TestTraits
import Testing

@Suite(.slow, .ownThread) struct ViewTests {
    @Test(.slow) func aTopicWithoutAWritableQueueInAViewRaisesTheAlert() throws {
        let (main, outer, http) = (try PortReservation(), try PortReservation(), try PortReservation())
        let files = TemporaryDirectory()
        try files.write(
            """
            nodes: [{name: ns-1, listen: '\(main.address)', http: '\(http.address)'}]
            views: [{name: outside, port: \(outer.port), addresses: {'other:0': 'x:1'}}]
            """, to: "cluster.yaml")
        let node = ClusterMember(
            name: "ns-1", reservation: main,
            arguments: ["serve", "--config", files.file("cluster.yaml"), "--node", "ns-1"], greeting: "boot success")
        try node.start()
        let broker = try node.connect()
        try broker.register().expectOK()
        func metrics() throws -> String { try RawConnection.get("/metrics", port: http.port).text }
        #expect(try metrics().contains("hearsay_unwritable_topics 0"))
        _ = try RawConnection(port: outer.port).route("A")
        #expect(try poll { try metrics().contains("hearsay_unwritable_topics 1") })
        #expect(try metrics().contains(#"hearsay_critical_problems{problem="topicOutage"} 1"#))
        broker.close()
        try node.terminate()
    }

    @Test func aViewOnlyReadsAndItsRulesChangeByReload() throws {
        let directory = TemporaryDirectory()
        let (ports, outer) = (try (0..<2).map { _ in try PortReservation() }, try PortReservation())
        func configure(_ views: String, of index: Int) throws {
            let node = "{name: ns-\(index), listen: '\(ports[index].address)'}"
            try directory.write("nodes: [\(node)]\nviews: [\(views)]", to: "\(index).yaml")
        }
        let nodes = try ports.enumerated().map { index, port in
            try configure("", of: index)
            let node = ClusterMember(
                name: "ns-\(index)", reservation: port,
                arguments: ["serve", "--config", directory.file("\(index).yaml"), "--node", "ns-\(index)"],
                greeting: "boot success")
            try node.start()
            return node
        }
        let brokers = try nodes.map { try $0.connect() }
        for broker in brokers { _ = try broker.register() }
        func run(_ words: String...) throws -> Command {
            try Command(words + ["-n", ports.map(\.address).joined(separator: ";"), "--timeout", "20s"])
        }

        try configure("{name: outside, port: \(outer.port), default: '{name}.example.com:{port}'}", of: 0)
        try nodes[0].reload()
        let client = try RawConnection(port: outer.port)
        #expect(try client.clusterInfo().contains(#"{0:"broker-a.example.com:10911"}"#))
        #expect(try brokers[0].clusterInfo().contains(#"{0:"10.0.0.1:10911"}"#))
        #expect(try client.register().code == 16)
        #expect(try client.call(216, ["topic": "A"]).code == 16)
        #expect(try run("route", "A", "--view", "outside").output.contains("broker-a.example.com:10911"))
        #expect(try run("route", "A", "--view", "other").status == .exit(2))
        let diff = try run("diff")
        #expect(diff.status == .exit(1) && diff.output.contains("ns-1: no such view"), "\(diff)")

        try configure("{name: outside, port: \(outer.port), addresses: {'b:0': 'x:1'}, allow: [administer]}", of: 0)
        try nodes[0].reload()
        #expect(try client.route("A").code == 0)
        #expect(try client.queues("A") == [:])
        #expect(try run("status").output.contains("no outer address for broker-a:0"))
        #expect(try client.register().code == 16)
        #expect(try client.call(216, ["topic": "A"]).code == 0)

        try configure("{name: outside, port: \(outer.port), default: 'x:{port}', clientsOnly: true}", of: 0)
        try nodes[0].reload()
        let status = try Command(["status", "-n", outer.address, "--timeout", "20s"])
        #expect(status.status != .exit(0) && "\(status)".contains("clientsOnly"), "\(status)")

        try configure("", of: 0)
        try nodes[0].reload()
        try client.expectClose()
    }

    private static let script = Repository.path("Tests/EndToEndTests/behind_nat.sh")
    private static let unshare = "PATH=$PATH:/usr/sbin exec unshare -rnpf --kill-child --mount-proc"

    private static func canTranslateAddresses() -> Bool {
        let process = try? NodeProcess("/bin/sh", arguments: ["-c", "\(unshare) sh \"$0\" probe", script])
        return (try? process?.waitForExit()) == .exit(0)
    }

    @Test(.cppClient, .enabled("no namespaces with NAT here", Self.canTranslateAddresses))
    func theCppClientWorksInsideAndBehindAGatewayAtOnce() throws {
        let process = try NodeProcess(
            "/bin/sh",
            arguments: [
                "-c", "\(Self.unshare) sh \"$0\" \"$@\"", Self.script, ProductsDirectory.executable("hearsay"),
                Repository.path(".build-python/bin/python3"), Repository.path("Tests/EndToEndTests/cpp_client.py"),
            ])
        #expect(try process.waitForExit(within: .seconds(180)) == .exit(0), "\(process.errorText)")
        #expect(
            process.outputLines == [
                "inside: sent 100, retried 0, received 200", "outside: sent 100, retried 0, received 200",
            ], "\(process.errorText)")
    }
}
