import TestSupport
import TestTraits
import Testing

/// `hearsay doctor` against real processes. DoctorTests has the ports of Apache's programs.
@Suite(.ownThread) struct DoctorCommandTests {
    enum Situation: CaseIterable {
        case healthy, misspeltTopic, readOnlyTopic, wrongAdvertisedAddress, oneOfTwoBrokersRefuses
        case brokerAsNameServer, refusingNameServer
    }

    private struct List: NameServers { var nameServers: String }

    private let ports: [PortReservation]

    init() throws { ports = try (0..<5).map { _ in try PortReservation() } }

    private func startNode(_ options: String...) throws -> ClusterMember {
        let node = ClusterMember(
            name: "ns", reservation: ports[0], arguments: ["serve", "--listen", ports[0].address] + options,
            greeting: "boot success")
        try node.start()
        return node
    }

    /// Nothing listens at the address of a broker that `isMisconfigured`.
    private func startBroker(_ number: Int, isMisconfigured: Bool = false, at node: ClusterMember) throws -> NodeProcess
    {
        let advertised = "127.0.0.\(isMisconfigured ? 2 : 1):\(ports[number].port)"
        let broker = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: [
                "broker", "--name", "b\(number)", "--listen", ports[number].address, "--advertise", advertised, "-n",
                node.address,
                "--topic", "orders", "--no-auto-create",
            ])
        try #require(try poll(within: .seconds(60)) { try node.view().brokers["b\(number):0"] != nil })
        return broker
    }

    /// Java and C++ behave alike in these situations.
    @Test(.slow, .cppClient, arguments: Situation.allCases) func apachesClientGetsWhatTheSummarySays(
        _ situation: Situation
    )
        throws
    {
        let node = try startNode()
        var brokers = [try startBroker(1, isMisconfigured: situation == .wrongAdvertisedAddress, at: node)]
        defer { withExtendedLifetime((node, brokers)) {} }
        var (list, topic) = (node.address, "orders")
        switch situation {
        case .healthy, .wrongAdvertisedAddress: break
        case .misspeltTopic: topic = "ordres"
        case .readOnlyTopic: try node.connect().call(205, ["brokerName": "b1"]).expectOK()
        case .oneOfTwoBrokersRefuses: brokers.append(try startBroker(2, isMisconfigured: true, at: node))
        case .brokerAsNameServer: list = ports[1].address
        case .refusingNameServer: list = ports[3].address
        }
        let doctor = try Command(["doctor", topic, "-n", list])
        #expect(doctor.status == .exit(situation == .healthy ? 0 : 1), "\(doctor)")
        #expect(try Command(["clients", "-n", node.address]).output.hasPrefix("no client"))

        let producer = try CppClient.producer(List(nameServers: list), topics: [topic], count: 16, pause: 0)
        try #require(
            poll(within: .seconds(90)) { producer.numbers("sent").count == 16 || producer.numbers("retry").count >= 2 })
        let seen =
            producer.numbers("retry").isEmpty
            ? (situation == .healthy ? "no fault found" : "some sends fail, unless they are retried")
            : producer.numbers("sent").isEmpty ? "all sends fail" : "some"
        #expect(doctor.output.contains("A Java producer of \(topic): \(seen)"), "\(doctor)")
    }

    @Test(.slow, .cppClient) func apachesConsumerReportsItsQueues() throws {
        let node = try startNode()
        let broker = try startBroker(1, at: node)
        let consumer = try CppClient.consumer(node, topics: ["orders"], group: "billing")
        defer { withExtendedLifetime((node, broker, consumer)) {} }
        _ = try Command(["produce", "orders", "--count", "1", "-n", node.address])
        try consumer.process.line(within: .seconds(90)) { $0.hasPrefix("received") ? () : nil }
        let doctor = try Command(["doctor", "orders", "--group", "billing", "--timeout", "50s", "-n", node.address])
        #expect(
            doctor.status == .exit(0)
                && doctor.lines.contains("Consumer group billing: no fault found in the steps that were checked"),
            "\(doctor)")
    }

    @Test(arguments: [[], ["a", "b"]]) func aGroupNeedsOneTopic(topics: [String]) throws {
        let doctor = try Command(["doctor", "--group", "billing", "-n", ports[0].address] + topics)
        #expect(doctor.status == .exit(2) && doctor.errors.contains("exactly one topic"), "\(doctor)")
    }

    @Test(arguments: [
        (["--checks", "missing"], "No such file"), (["--checks", "list", "a"], "cannot be used with"),
        (["--metrics", "."], "regular file"), (["--metrics", ""], "regular file"),
        (["--metrics", "list/x"], "Not a directory"),
    ])
    func wrongFilesAreReported(words: [String], text: String) throws {
        let directory = TemporaryDirectory()
        try directory.write("orders", to: "list")
        let doctor = try Command(["doctor", "-n", ports[0].address] + words, in: directory)
        #expect(doctor.status == .exit(2) && doctor.errors.lowercased().contains(text.lowercased()), "\(doctor)")
    }

    @Test func theMetricsOfAListCountFailuresOverRuns() throws {
        let (node, directory) = (try startNode(), TemporaryDirectory())
        let broker = try startBroker(1, at: node)
        defer { withExtendedLifetime((node, broker)) {} }
        try directory.write("ordres\norders\n", to: "list")
        for run in 1...2 {
            let words = [
                "doctor", "--checks", "list", "--metrics", "out", "--json", "--timeout", "50s", "-n", node.address,
            ]
            let doctor = try Command(words, in: directory)
            #expect(doctor.status == .exit(1) && doctor.lines.count == 2, "\(doctor)")
            let metrics = try #require(text(of: directory.file("out")))
            #expect(metrics.contains(#"failures{topic="ordres",group="",step="topic"} \#(run)"#))
            #expect(metrics.contains(#"client_failures{topic="ordres",group="",check="ordres"} \#(run)"#))
            #expect(metrics.contains(#"step{topic="orders",group="",step="topic",result="passed"} 1"#))
        }
    }

    @Test func itKnowsTheConsoleAndEnforcedTLS() throws {
        let node = try startNode("--http", ports[4].address, "--set", "tls.mode=enforcing")
        for (words, text) in [
            ([ports[4].address], "HTTP port"), ([node.address], "requires TLS"),
            ([node.address, "--tls"], "has no broker"),
            (["http://\(ports[4].address)/rocketmq/nsaddr", "--tls"], "has no broker"),
        ] {
            let doctor = try Command(["doctor", "--timeout", "50s", "-n"] + words)
            #expect(doctor.status == .exit(1) && doctor.output.contains(text), "\(doctor)")
        }
        try node.terminate()
    }

    @Test(arguments: [("127.0.0.3/32", true), ("127.0.0.2/32", false)])
    func anotherAdvertisedHostIsShownUnlessItIsIntended(networks: String, isShown: Bool) throws {
        let node = try startNode("--set", "probes.advertisedNetworks=\(networks)")
        let broker = try startBroker(1, isMisconfigured: true, at: node)
        defer { withExtendedLifetime((node, broker)) {} }
        for words in [["status", "--strict"], ["explain", "b1"]] {
            let command = try Command(words + ["-n", node.address])
            #expect(command.status == .exit(0), "\(command)")
            #expect(command.output.contains("registers from 127.0.0.1, advertises 127.0.0.2:") == isShown, "\(command)")
        }
    }
}
