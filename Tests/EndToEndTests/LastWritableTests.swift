import TestSupport
import Testing

/// One node with topic A on broker-a in zone beijing and on broker-b in zone shanghai. The view `outside` has only broker-a.
private final class Stage {
    let node: ClusterMember
    let viewPort: PortReservation
    private let directory = TemporaryDirectory()
    private var brokers: [(port: PortReservation, connection: RawConnection)] = []

    init(topicsOfB: [RegisteredTopic] = [.a, .b]) throws {
        let port = try PortReservation()
        viewPort = try PortReservation()
        let view = "{name: outside, port: \(viewPort.port), addresses: {'broker-a:0': 'a.example.com:30911'}}"
        try directory.write("nodes: [{name: ns-1, listen: '\(port.address)'}]\nviews: [\(view)]", to: "c.yaml")
        node = ClusterMember(
            name: "ns-1", reservation: port,
            arguments: ["serve", "--config", directory.file("c.yaml"), "--node", "ns-1"], greeting: "boot success")
        try node.start()
        // A first registration with only one topic is refused.
        try register("broker-a", zone: "beijing", [.a, RegisteredTopic("broker-a")])
        try register("broker-b", zone: "shanghai", topicsOfB)
    }

    private func register(_ name: String, zone: String, _ topics: [RegisteredTopic]) throws {
        let (port, connection) = (try PortReservation(), try node.connect())
        let registration = Registration {
            ($0.broker, $0.address, $0.zone, $0.topics) = (name, port.address, zone, topics)
        }
        try connection.register(registration).expectOK()
        brokers.append((port, connection))
    }

    /// Runs a command that must succeed.
    func run(_ words: String...) throws -> Command {
        let command = try Command(words + ["-n", node.address, "--timeout", "20s"])
        #expect(command.status == .exit(0), "\(command)")
        return command
    }
}

/// `drain`, `route` and `explain` report what the clients of each view and zone are served.
@Suite(.ownThread) struct LastWritableTests {
    @Test func aDrainNamesTheViewAndTheZoneThatStayWritable() throws {
        let stage = try Stage()
        let dry = try stage.run("drain", "broker-a", "--dry-run", "--json")
        let scopes = try JSONMeaning(dry.output)["effect"]?["lastWritableIn"]?.elements ?? []
        let zone = try #require(scopes.first { $0["zone"]?.text == "beijing" }, "\(dry)")
        #expect(zone["topics"]?.elements.map(\.text) == ["A"])
        let drain = try stage.run("drain", "broker-a", "--wait", "--poll-period", "1ms")
        for words in ["For clients in zone beijing,", "For clients of view outside,", "still send to broker-a"] {
            #expect(drain.output.contains(words), "\(drain)")
        }
        #expect(try stage.node.connect().queues("A")?["broker-a"]?.perm == 4)
        #expect(try RawConnection(port: stage.viewPort.port).queues("A")?["broker-a"]?.perm == 6)

        #expect(try stage.run("drain", "broker-a", "--force").output.contains("will fail"))
        let explained = try stage.run("explain", "--topic", "A")
        #expect(explained.output.contains("clients in zone beijing have none"), "\(explained)")
    }

    @Test func aBrokerWithoutWriteQueuesDoesNotReplaceADrainedOne() throws {
        let stage = try Stage(topicsOfB: [RegisteredTopic("A", read: 4, write: 0), .b])
        let drain = try stage.run("drain", "broker-a")
        #expect(drain.output.contains("It is the last writable broker") && drain.lines.contains("  A"), "\(drain)")
        #expect(try stage.node.connect().queues("A")?["broker-a"]?.perm == 6)
    }

    @Test func anEmptyRouteInAViewNamesTheBrokerWithoutAnOuterAddress() throws {
        let stage = try Stage()
        let cause = "broker-b has no outer address in view outside"
        let route = try stage.run("route", "B", "--view", "outside")
        #expect(route.output.contains("no writable queue in view outside: \(cause)"), "\(route)")
        let explained = try stage.run("explain", "--topic", "B")
        #expect(explained.output.contains("clients of view outside have none: \(cause)"), "\(explained)")
    }
}
