// A restarted node waits for the brokers that it had, and does not deny their topics meanwhile.

import TestSupport
import Testing

@Suite(.ownThread) struct RestartTests {
    private let directory = TemporaryDirectory()
    private let ports: [PortReservation]
    private let node: ClusterMember
    private var list: String { directory.file("data/kvConfig.json.brokers") }

    private var waits: String { directory.file("data/kvConfig.json.waits") }

    private static let north = Registration {
        ($0.broker, $0.address, $0.topics) = ("north", "10.0.0.1:10911", [.init("orders"), .init("parcels")])
    }
    private static let south = Registration {
        ($0.broker, $0.address, $0.topics) = ("south", "10.0.0.2:10911", [.init("TBW102"), .init("invoices")])
    }

    init() throws {
        ports = try (0..<3).map { _ in try PortReservation() }
        node = ClusterMember(
            name: "a", reservation: ports[0],
            arguments: ["serve", "--config", directory.file("c.yaml"), "--node", "a", "--no-probes"],
            greeting: "The Name Server boot success.")
    }

    private func configure(_ more: String = "") throws {
        let addresses = "listen: '\(ports[0].address)', http: '\(ports[1].address)', gossip: '\(ports[2].address)'"
        try directory.write("nodes: [{name: a, \(addresses), dataDirectory: data}]\n\(more)\n", to: "c.yaml")
    }

    /// Starts the node, lets both brokers register, and kills it.
    private func liveOnce() throws {
        try node.start()
        #expect(try codes("orders") == [17], "a first start")
        #expect(try readiness().status == 200, "a first start")
        let brokers = try node.connect()
        for broker in [Self.north, Self.south] { try brokers.register(broker).expectOK() }
        #expect(poll { text(of: list) == #"{"brokers":["north","south"]}"# })
        try node.kill()
    }

    private func codes(_ topics: String...) throws -> [Int64?] { try topics.map { try node.connect().route($0).code } }

    private func readiness() throws -> HTTPAnswer { try RawConnection.get("/readyz", port: ports[1].port) }

    @Test(arguments: ["off", "observe", "protect"]) func unknownTopicsAreRefusedUntilAllBrokersAreBack(mode: String)
        throws
    {
        try configure("gossip: {mode: \(mode)}")
        try liveOnce()
        try node.start()
        let brokers = try node.connect()
        try brokers.register(Self.south).expectOK()
        #expect(try codes("orders", "TBW102", "invoices") == [1, 1, 0])
        let waiting = try readiness()
        #expect(waiting.status == 503 && waiting.text.contains("north") && !waiting.text.contains("south"))
        try brokers.register(Self.north).expectOK()
        #expect(try codes("orders", "TBW102", "other") == [0, 0, 17])
        #expect(try readiness().status == 200)
    }

    @Test func onlyANewGroupWithTopicsEndsTheWait() throws {
        try configure()
        try liveOnce()
        try node.start()
        let brokers = try node.connect()
        try brokers.register(Registration { ($0.broker, $0.address, $0.topics) = ("east", "10.0.0.3:10911", []) })
            .expectOK()
        #expect(try codes("orders") == [1])
        try brokers.register(Registration { ($0.broker, $0.address) = ("west", "10.0.0.4:10911") }).expectOK()
        #expect(try codes("orders") == [17])
    }

    @Test func aBrokerThatIsOverdueIsNotAwaitedAgain() throws {
        try configure()
        try liveOnce()
        try configure("timings: {heartbeat: 300ms, scan: 200ms, expiry: 3s}")
        try node.start()
        #expect(try poll(within: .seconds(30)) { try codes("orders") == [17] })
        #expect(poll { text(of: list) == #"{"brokers":[]}"# })
        #expect(node.logCount("north, south did not register") == 1)
    }

    @Test func theWaitGoesOnAfterAKill() throws {
        try configure()
        try liveOnce()
        try directory.write(#"{"waitedMillis":{"north":62000,"south":62000}}"#, to: "data/kvConfig.json.waits")
        // Each run is killed as soon as it has stored a time.
        let isOver = try poll(within: .seconds(120)) {
            let before = text(of: waits)
            try node.start()
            defer { try? node.kill() }
            try #require(try poll { try text(of: waits) != before || codes("orders") == [17] })
            return try codes("orders") == [17]
        }
        #expect(isOver)
    }

    @Test func anUnregistrationEndsTheWait() throws {
        try configure()
        try liveOnce()
        try node.start()
        let brokers = try node.connect()
        try brokers.register(Self.south).expectOK()
        for (id, code) in [("1", 1), ("0", 17)] as [(String, Int64)] {
            try brokers.call(
                104, ["brokerName": "north", "brokerAddr": "10.0.0.9:1", "clusterName": "C", "brokerId": id]
            ).expectOK()
            #expect(try codes("orders") == [code])
        }
    }

    @Test func aRenamedBrokerEndsTheWait() throws {
        try configure()
        try liveOnce()
        try node.start()
        var renamed = Self.south
        renamed.broker = "west"
        let brokers = try node.connect()
        try brokers.register(renamed).expectOK()
        #expect(try codes("TBW102", "orders") == [0, 17])
        #expect(poll { text(of: list) == #"{"brokers":["west"]}"# })
    }

    @Test(
        arguments: [
            ("", 1), (#"{"waitedMillis":{"nor"#, 1), (#"{"waitedMillis":{"north":-9000000000000,"south":65000}}"#, 1),
            (#"{"later":[1],"withoutMaster":["north"],"waitedMillis":{"south":9000000000000000000}}"#, 17),
        ] as [(String, Int64)])
    func theSecondFileOnlyShortensWaits(content: String, code: Int64) throws {
        try configure()
        try liveOnce()
        try directory.write(content, to: "data/kvConfig.json.waits")
        try node.start()
        #expect(try codes("orders") == [code])
    }

    @Test func anExplicitFalseNeverRefuses() throws {
        try configure("gossip: {gateUnknownTopics: false}")
        try liveOnce()
        try node.start()
        #expect(try codes("orders") == [17])
    }

    @Test(arguments: ["", "{\"brokers\":[\"nor", "[1]", "\0\0\0\0"]) func aDamagedListIsAFirstStart(content: String)
        throws
    {
        try configure()
        try liveOnce()
        try directory.write(content, to: "data/kvConfig.json.brokers")
        try liveOnce()
    }
}
