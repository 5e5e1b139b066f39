import Foundation
import TestSupport
import TestTraits
import Testing

/// The rule `access.register.clusters`, at real nodes. Broker `a` is of the RocketMQ cluster Shop, and `x` of Staging.
@Suite(.ownThread) final class StrayBrokerTests {
    private static let rule = "access.register.clusters: [Shop]"

    private let directory = TemporaryDirectory()
    private let ports: [(listen: PortReservation, http: PortReservation, gossip: PortReservation)]
    private let nodes: [ClusterMember]
    private let brokerPorts: [PortReservation]
    private var links: [String: RawConnection] = [:]

    init() throws {
        ports = try (0..<2).map { _ in (try PortReservation(), try PortReservation(), try PortReservation()) }
        brokerPorts = [try PortReservation(), try PortReservation()]
        nodes = ports.enumerated().map { [directory] index, ports in
            ClusterMember(
                name: "ns-\(index)", reservation: ports.listen,
                arguments: ["serve", "--config", directory.file("\(index).yaml"), "--node", "ns-\(index)"],
                greeting: "boot success")
        }
    }

    private var own: Registration {
        Registration {
            ($0.cluster, $0.broker, $0.address) = ("Shop", "a", brokerPorts[0].address)
            $0.topics = [.init("Orders"), .init("of-a")]
        }
    }

    private var stray: Registration {
        Registration {
            ($0.cluster, $0.broker, $0.address) = ("Staging", "x", brokerPorts[1].address)
            $0.topics = [.init("Orders"), .init("of-x")]
        }
    }

    /// With the default timings, a node that waits for a broker does so for 65 s.
    private func configure(_ index: Int, mode: String = "off", _ more: String = "") throws {
        let entries = ports.enumerated().map { index, ports in
            "  - {name: ns-\(index), listen: '\(ports.listen.address)', http: '\(ports.http.address)', "
                + "gossip: '\(ports.gossip.address)'}\n"
        }
        try directory.write(
            "nodes:\n\(entries.joined())gossip: {mode: '\(mode)', period: 100ms}\n\(more)\n", to: "\(index).yaml")
    }

    private func get(_ path: String) throws -> HTTPAnswer { try RawConnection.get(path, port: ports[0].http.port) }

    /// The status of the first node, without the line breaks.
    private func status() throws -> String {
        try Command(["status", "-n", nodes[0].address]).output.split(whereSeparator: \.isWhitespace).joined(
            separator: " ")
    }

    private func groups(at index: Int = 0) throws -> [String] {
        try nodes[index].connect().queues("Orders")?.keys.sorted() ?? []
    }

    /// Lets the brokers register with both nodes until the condition holds.
    private func wait(_ what: String, registering brokers: [Registration], until isMet: () throws -> Bool) throws {
        let hasCome = try poll(within: .seconds(30), every: .milliseconds(100)) {
            for node in nodes {
                for broker in brokers {
                    let key = "\(broker.broker ?? "") \(try node.running().pid)"
                    // A node closes the connection of a broker that has expired.
                    links[key] = try links[key] ?? node.connect()
                    if (try? links[key]?.register(broker)) == nil { links[key] = nil }
                }
            }
            return try isMet()
        }
        let readiness = try get("/readyz").text
        try #require(hasCome, "\(what): \(readiness)")
    }

    private func topicRequest(of group: String) -> RawRequest {
        RawRequest(
            217, ["topic": "New"],
            body: #"{"queueDatas":[{"brokerName":"\#(group)","perm":6,"readQueueNums":4,"writeQueueNums":4}]}"#)
    }

    @Test func everyRequestOfAnUnlistedClusterIsRefusedAndTheLineWorks() throws {
        try configure(0)
        try nodes[0].start()
        let (listed, unlisted) = (try nodes[0].connect(), try nodes[0].connect())
        func requests(of broker: Registration) -> [RawRequest] {
            var (single, compressed) = (broker, broker)
            single.topics = [.init("Single")]
            compressed.compressed = "true"
            compressed.explicitBody = compressedRegistrationBody(topicEntries: [
                "Orders 8 8 6 SINGLE_TAG", "Z 8 8 6 SINGLE_TAG",
            ])
            let fields: KeyValuePairs = [
                "clusterName": broker.cluster, "brokerName": broker.broker, "brokerAddr": broker.address,
                "brokerId": "0",
            ]
            return [
                broker.request, RawRequest(904, fields), RawRequest(322, fields, body: broker.dataVersion.json),
                topicRequest(of: broker.broker ?? ""), single.request, compressed.request, RawRequest(104, fields),
            ]
        }
        try listed.register(own).expectOK()
        try unlisted.register(stray).expectOK()
        try configure(0, Self.rule)
        try nodes[0].reload()
        #expect(try nodes[0].connect().call(topicRequest(of: "x")).code == 16)
        for request in requests(of: stray) { #expect(try unlisted.call(request).code == 16, "\(request.code)") }
        #expect(try unlisted.route("Orders").code == 0 && unlisted.route("New").code == 17)
        for request in requests(of: own) { #expect(try listed.call(request).code == 0, "\(request.code)") }

        let line = "access.register.clusters: [Shop, Staging]"
        #expect(try unlisted.register(stray).remark?.hasSuffix(line) == true)
        let status = try status()
        #expect(
            status.contains("x:0 from 127.0.0.1 are refused: the RocketMQ cluster 'Staging' is not in"), "\(status)")
        #expect(status.contains(line) && status.contains("namesrvAddr") && !status.contains("TLS or"), "\(status)")
        #expect(try get("/metrics").text.contains(#"{broker="x:0",host="127.0.0.1",reason="cluster"}"#))
        try configure(0, line)
        try nodes[0].reload()
        #expect(try !self.status().contains("are refused"))
        try unlisted.register(stray).expectOK()
    }

    @Test func aStrayBrokerWithTheNameOfAnotherChangesNothing() throws {
        try configure(0, Self.rule)
        try nodes[0].start()
        let (listed, unlisted) = (try nodes[0].connect(), try nodes[0].connect())
        var twin = stray
        twin.broker = "a"
        try listed.register(own).expectOK()
        #expect(try unlisted.register(twin).code == 16 && unlisted.call(topicRequest(of: "a")).code == 16)
        #expect(try listed.route("New").code == 17 && listed.route("of-x").code == 17)
        #expect(try status().contains("the registrations of a:0 from 127.0.0.1 are refused"))
        #expect(try !get("/metrics").text.contains("hearsay_refused_broker{"))
    }

    @Test(.slow) func aLapsedBrokerDoesNotReturn() throws {
        try configure(0)
        try nodes[0].start()
        var broker = stray
        (broker.enableActingMaster, broker.heartbeatTimeoutMillis) = ("true", "1000")
        let first = try nodes[0].connect()
        try first.register(broker).expectOK()
        try #require(try poll { try groups() == [] })
        let beat = RawRequest(904, ["clusterName": "Staging", "brokerName": "x", "brokerAddr": broker.address])
        for (rule, code, expected) in [(Self.rule, Int64(16), [String]()), ("", 0, ["x"])] {
            try configure(0, rule)
            try nodes[0].reload()
            let connection = try nodes[0].connect()
            #expect(try connection.call(beat).code == code && groups() == expected)
            withExtendedLifetime((first, connection)) {}
        }
    }

    /// The peer goes on accepting the stray broker, which registers with both nodes, or with the peer alone.
    @Test(.slow, arguments: [("off", false), ("protect", false), ("replicate", false), ("replicate", true)])
    func aBrokerLeavesAfterAReload(mode: String, isLearned: Bool) throws {
        let timings = "timings: {heartbeat: 500ms, scan: 500ms, expiry: 3s}\nprobes: {enabled: false}\n"
        for index in nodes.indices {
            try configure(index, mode: mode, timings)
            try nodes[index].start()
        }
        let (atPeer, brokers) = (try nodes[1].connect(), isLearned ? [own] : [own, stray])
        func has(_ expected: [String]) throws -> Bool {
            if isLearned { try atPeer.register(stray).expectOK() }
            return try groups() == expected && groups(at: 1) == ["a", "x"]
        }
        try wait("both brokers", registering: brokers) { try has(["a", "x"]) }
        try configure(0, mode: mode, timings + Self.rule)
        try nodes[0].reload()
        try wait("the stray broker leaves", registering: brokers) { try has(["a"]) }
        let end = ContinuousClock.now + .seconds(4)
        try wait("it stays out", registering: brokers) {
            #expect(try groups() == ["a"])
            return try has(["a"]) && ContinuousClock.now > end
        }
        #expect(try get("/readyz").status == 200 && get("/metrics").text.contains("hearsay_lost_brokers 0"))
    }

    @Test(.slow, arguments: ["off", "observe", "protect", "replicate"])
    func aStartWaitsOnlyForListedClusters(mode: String) throws {
        for index in nodes.indices {
            try configure(index, mode: mode)
            try nodes[index].start()
        }
        // A first start takes one heartbeat period.
        try wait("both brokers", registering: [own, stray]) {
            try groups() == ["a", "x"] && groups(at: 1) == ["a", "x"]
        }
        try #require(
            try poll(within: .seconds(90)) {
                try ports.allSatisfy { try RawConnection.get("/readyz", port: $0.http.port).status == 200 }
            })
        try nodes[0].terminate()
        try configure(0, mode: mode, Self.rule)
        try nodes[0].start()
        try wait("ready", registering: [own, stray]) {
            try get("/readyz").status == 200 && status().contains("x:0 from")
        }
        #expect(try groups() == ["a"] && get("/readyz").status == 200)

        // A list that allows no broker is a mistake, at which a rolling restart must stop.
        try nodes[0].terminate()
        try configure(0, mode: mode, "access.register.clusters: [Shpo]")
        try nodes[0].start()
        try wait("not ready", registering: [own]) {
            let answer = try get("/readyz")
            #expect(answer.status == 503)
            return answer.text.contains("refusesBrokers")
        }
        #expect(try status().contains("access.register.clusters: [Shop, Shpo]"))
    }

    /// No peer runs, and the stray broker has stopped, so only the node's files show its cluster.
    @Test(.slow, arguments: ["waits", "topics"], [true, false])
    func aRememberedBrokerIsNotAwaited(file: String, isReloaded: Bool) throws {
        let store =
            "nodes: [{name: ns-0, listen: '\(ports[0].listen.address)', http: '\(ports[0].http.address)', dataDirectory: data}]\n"
        try directory.write(store, to: "0.yaml")
        try nodes[0].start()
        let connections = try [own, stray].map { broker in
            let connection = try nodes[0].connect()
            try connection.register(broker).expectOK()
            return connection
        }
        try #require(
            poll {
                (try? String(contentsOfFile: directory.file("data/kvConfig.json.waits"), encoding: .utf8))?.contains(
                    "Staging") == true
            })
        try withExtendedLifetime(connections) { try nodes[0].terminate() }
        try FileManager.default.removeItem(
            atPath: directory.file("data/kvConfig.json.\(file == "waits" ? "topics" : "waits")"))

        try directory.write(store + (isReloaded ? "" : Self.rule), to: "0.yaml")
        try nodes[0].start()
        let connection = try nodes[0].connect()
        try connection.register(own).expectOK()
        if isReloaded {
            #expect(try get("/readyz").status == 503)
            try directory.write(store + Self.rule, to: "0.yaml")
            try nodes[0].reload()
        }
        #expect(try withExtendedLifetime(connection) { try get("/readyz").status } == 200)
    }
}
