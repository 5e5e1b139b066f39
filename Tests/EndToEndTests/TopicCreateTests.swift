import TestSupport
import TestTraits
import Testing

/// `hearsay admin topic create` with real processes. TopicCreationTests has its rules.
@Suite(.ownThread) struct TopicCreateTests: NameServers {
    private let ports: [PortReservation]

    var nameServers: String { "\(ports[0].address);\(ports[1].address)" }

    init() throws { ports = try (0..<4).map { _ in try PortReservation() } }

    private func launch(_ words: [String]) throws -> NodeProcess {
        try NodeProcess(ProductsDirectory.executable("hearsay"), arguments: words)
    }

    private func startNode(_ index: Int, _ options: String...) throws -> NodeProcess {
        let node = try launch(["serve", "--listen", ports[index].address] + options)
        try node.line { $0.contains("boot success") ? () : nil }
        return node
    }

    private func launchBroker(_ name: String, _ options: String...) throws -> NodeProcess {
        try launch(
            ["broker", "--name", name, "--listen", "127.0.0.1:0", "-n", nameServers, "--no-auto-create"] + options)
    }

    private func creation(_ options: String...) -> [String] {
        ["admin", "topic", "create", "-n", nameServers, "--wait", "50s", "--masters", "2"] + options
    }

    @Test(.slow, .cppClient) func apachesClientSendsAtItsFirstTry() throws {
        let command = try launch(creation("Orders"))
        try command.line { $0.hasPrefix("waiting:") ? () : nil }
        let cluster = try [startNode(0), startNode(1), launchBroker("a"), launchBroker("b", "--release", "4")]
        defer { withExtendedLifetime(cluster) {} }
        #expect(try command.waitForExit(within: .seconds(60)) == .exit(0), "\(command.errorText)")
        let producer = try CppClient.producer(self, topics: ["Orders"], count: 16, pause: 0)
        try producer.waitUntilDone()
        #expect(producer.numbers("sent").count == 16 && producer.numbers("retry").isEmpty)
    }

    @Test(.slow) func doctorsAdviceEndsItsRemarkOnlyWithoutTheDryRun() throws {
        let cluster = try [startNode(0), startNode(1), launchBroker("a", "--topic", "Orders"), launchBroker("b")]
        defer { withExtendedLifetime(cluster) {} }
        let created = try Command(creation("Other", "--json")).output
        #expect(created.contains(#""complete":["Other"]"#) && created.contains(#""problems":[]"#), "\(created)")
        func advice() throws -> Substring? {
            try Command(["doctor", "Orders", "-n", nameServers]).lines.first { $0.contains("only one of") }?
                .split(separator: " plan: hearsay ").last
        }
        let words = try #require(try advice())
        for line in [words, words.replacing(" --dry-run", with: "")] {
            let shell = try NodeProcess(
                "/bin/sh", arguments: ["-c", "\"$0\" \(line)", ProductsDirectory.executable("hearsay")])
            #expect(try shell.waitForExit(within: .seconds(60)) == .exit(0), "\(shell.errorText)")
            #expect(try advice() == (line == words ? words : nil))
        }
    }

    /// It waits for about two minutes, because the client's periods of 30 s cannot be changed.
    @Test(.slow, .cppClient) func apachesConsumersMissNothingThroughASpread() throws {
        let cluster = try [
            startNode(0), startNode(1), launchBroker("a", "--topic", "Orders"),
            launchBroker("b", "--listen", ports[2].address),
        ]
        defer { withExtendedLifetime(cluster) {} }
        #expect(try Command(creation("Other")).status == .exit(0))
        let consumers = try (0..<2).map { _ in try CppClient.consumer(self, topics: ["Orders"], group: "billing") }
        let producer = try CppClient.producer(self, topics: ["Orders"], count: 100_000, pause: 0.2)
        try expectReceived(by: consumers, 0..<1, within: .seconds(90))
        let command = try launch(creation("Orders", "--spread"))
        #expect(try command.waitForExit(within: .seconds(300)) == .exit(0), "\(command.errorText)")
        #expect(command.outputLines.contains("Orders: stored offset 0 for billing"))

        let connection = try RawConnection(port: ports[2].port)
        let isUsed = try poll(within: .seconds(90), every: .milliseconds(500)) {
            try connection.call(30, ["topic": "Orders", "queueId": "0"]).fields?["offset"].flatMap { Int($0) } ?? 0 > 1
        }
        #expect(isUsed)
        try expectReceived(by: consumers, 0..<producer.numbers("sent").count, within: .seconds(90))
    }

    /// Request 106 does not show that broker.
    @Test(.slow) func aBrokerOutsideTheViewIsNamed() throws {
        let view =
            "views=[{name: v, port: \(ports[2].port), clientsOnly: false, addresses: {'a:0': '\(ports[3].address)'}}]"
        let cluster = try [
            startNode(0, "--set", view), startNode(1), launchBroker("a", "--tls"), launchBroker("b", "--tls"),
        ]
        defer { withExtendedLifetime(cluster) {} }
        #expect(try Command(creation("Other", "--tls")).status == .exit(0))
        let command = try Command(["admin", "topic", "create", "Orders", "-n", ports[2].address])
        #expect(command.status == .exit(1) && command.errors.contains("Orders: b: no master is listed"), "\(command)")
    }
}
