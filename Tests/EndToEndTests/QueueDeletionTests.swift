import TestSupport
import TestTraits
import Testing

/// `hearsay admin topic delete A --broker broker-a` changes all nodes or none.
@Suite(.ownThread) struct QueueDeletionTests {
    /// A node at which broker-a and broker-b have registered A.
    private struct Site {
        let process: NodeProcess
        let address: String
        let brokers: [RawConnection]

        init(program: String = ProductsDirectory.executable("hearsay"), dropsTopic: Bool = true) throws {
            process = try NodeProcess(program, arguments: ["serve", "--listen", "127.0.0.1:0"])
            let port = try process.line { $0.firstMatch(of: /boot success.*:(\d+)/).flatMap { UInt16($0.1) } }
            address = "127.0.0.1:\(port)"
            brokers = try (0..<2).map { _ in try RawConnection(port: port) }
            for (broker, (name, place)) in zip(brokers, [("broker-a", "127.0.0.1:10"), ("broker-b", "127.0.0.1:20")]) {
                try broker.register(Registration { ($0.broker, $0.address) = (name, place) }).expectOK()
            }
            let without = Registration {
                ($0.address, $0.topics, $0.dataVersion) = ("127.0.0.1:10", [.b, .init("C")], .init(2))
            }
            for _ in 0..<(dropsTopic ? 2 : 0) { try brokers[0].register(without).expectOK() }
        }

        var groups: [String] {
            get throws { try ["broker-a", "broker-b"].filter(brokers[0].route("A").bodyText.contains) }
        }
    }

    private func delete(_ words: [String] = ["--broker", "broker-a"], at addresses: [String]) throws -> Command {
        try Command(
            ["admin", "topic", "delete", "A", "-n", addresses.joined(separator: ";"), "--timeout", "20s"] + words)
    }

    @Test func allNodesLoseTheQueuesAndARepetitionSucceeds() throws {
        let sites = [try Site(), try Site()]
        for asked in [[sites[0]], sites, sites] {
            let command = try delete(at: asked.map(\.address))
            #expect(command.status == .exit(0) && command.lines.count == asked.count, "\(command)")
            for site in asked { #expect(try site.groups == ["broker-b"]) }
        }
    }

    @Test(
        arguments: [
            (["--broker", "broker-b"], 1, "registers the topic"),
            (["--broker", "broker-b", "--force"], 1, "registers the topic"),
            (["--broker", "broker-x"], 2, "no node knows a broker 'broker-x'"), (["--broker", ""], 2, "is empty"),
            (["--broker", "broker-a", "--cluster", "D"], 2, "no node knows a cluster 'D'"),
        ] as [([String], Int32, String)])
    func wrongNamesChangeNothing(words: [String], status: Int32, text: String) throws {
        let site = try Site()
        let command = try delete(words, at: [site.address])
        #expect(command.status == .exit(status) && command.errors.contains(text), "\(command)")
        #expect(try site.groups.count == 2)
    }

    @Test func aNodeThatStillGetsTheTopicStopsAll() throws {
        try expectNoChange(beside: Site(dropsTopic: false), "registers the topic")
    }

    @Test(.needsReleases, arguments: Release.all) func aNodeOfAnEarlierReleaseGetsNoDeletion(_ release: Release) throws
    {
        guard try release.version().lexicographicallyPrecedes([0, 10, 1]) else { return }
        let old = try Site(program: release.executable())
        try expectNoChange(beside: old, "cannot delete one broker's queues")
        // It would not misread the request either.
        _ = try old.brokers[0].call(216, ["hearsayTopic": "A", "brokerName": "broker-a"])
        #expect(try old.groups.count == 2)
    }

    @Test func aNodeThatDeniesAdministrationStopsAll() throws {
        let (site, closed) = (
            try Site(), try NameServerProcess(sections: "access: {administer: {networks: [10.9.9.9]}}")
        )
        let command = try delete(at: [site.address, "127.0.0.1:\(closed.port)"])
        #expect(command.status == .exit(1) && command.errors.contains("(code 16)"), "\(command)")
        #expect(try site.groups.count == 2)
    }

    @Test func aNodeThatIsLeftOutStopsAll() throws {
        let cluster = try GossipCluster.started(GossipCluster.Plan(modes: ["off", "off"]))
        let command = try delete(at: [cluster.nodes[0].address])
        #expect(command.status == .exit(1) && command.errors.contains("nothing was deleted"), "\(command)")
    }

    private func expectNoChange(beside other: Site, _ text: String) throws {
        let site = try Site()
        let command = try delete(at: [site.address, other.address])
        #expect(command.status == .exit(1) && command.errors.contains(text), "\(command)")
        #expect(try (site.groups + other.groups).count == 4)
    }
}
