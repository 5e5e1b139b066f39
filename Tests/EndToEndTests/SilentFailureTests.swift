// Nothing fails without a word: exit status 0 means that all was done, and every refusal is logged.

import Glibc
import TestSupport
import TestTraits
import Testing

@Suite(.ownThread) struct SilentFailureTests {
    private typealias Outcome = (status: NodeProcess.Ending, text: String)
    private let hearsay = ProductsDirectory.executable("hearsay")
    private let directory = TemporaryDirectory()

    private func run(_ words: String..., environment: [String: String] = [:]) throws -> Outcome {
        try outcome(try NodeProcess(hearsay, arguments: words, environment: environment, directory: directory))
    }

    private func outcome(_ process: NodeProcess) throws -> Outcome {
        (try process.waitForExit(), (process.outputLines + [process.errorText]).joined(separator: "\n"))
    }

    private func address(_ node: NameServerProcess) -> String { "127.0.0.1:\(node.port)" }

    // MARK: Commands

    @Test(arguments: [["enableAllTopicList", "false"], ["needWaitForService", "true"]])
    func whatCouldNotBeComparedIsNotEqual(setting: [String]) throws {
        let nodes = try (0..<2).map { _ in try NameServerProcess([setting[0]: setting[1]]) }
        let brokers = try nodes.map { try $0.connect() }
        for broker in brokers { try broker.register().expectOK() }
        let (first, second) = (address(nodes[0]), address(nodes[1]))
        for result in [
            try run("diff", "-n", first, "-n", second, "--settle", "10ms"),
            try run("shadow", "--reference", first, "--candidate", second, "--settle", "10ms"),
        ] {
            #expect(result.status == .exit(1) && result.text.contains("not everything could be compared"), "\(result)")
        }
        withExtendedLifetime(brokers) {}
    }

    @Test func ordersNameTheirBrokersAndAcceptOneThatHasLeft() throws {
        let node = try NameServerProcess()
        let (broker, place) = (try node.connect(), address(node))
        try broker.register(.replica(0, "127.0.0.1:10")).expectOK()
        let deletion = try run("admin", "topic", "delete", "A", "--force", "-n", place)
        #expect(deletion.status == .exit(0) && deletion.text.contains("last registered by broker-a"), "\(deletion)")
        try broker.call(
            104, ["clusterName": "C", "brokerName": "broker-a", "brokerId": "0", "brokerAddr": "127.0.0.1:10"]
        ).expectOK()
        for (name, status) in [("broker-a", 0), ("broker-x", 2)] as [(String, Int32)] {
            #expect(try run("admin", "perm", "add", name, "-n", place).status == .exit(status))
            #expect(try run("drain", name, "--force", "-n", place).status == .exit(status))
        }
    }

    /// A node with `needWaitForService` refuses lookups, but takes deletions.
    @Test(
        arguments: [
            ("D", false, [], 2, "(C and D)"), ("D", false, ["--force"], 0, "done"),
            ("D", false, ["--cluster", "D", "--force"], 0, "done"),
            ("C", false, ["--force"], 0, "done"), ("D", true, [], 1, "cannot check"),
            ("C", true, ["--force"], 0, "done"),
        ] as [(String, Bool, [String], Int32, String)])
    func aTopicIsDeletedFromOneCluster(
        second: String, refusesLookups: Bool, words: [String], status: Int32, text: String
    ) throws {
        let node = try NameServerProcess(["needWaitForService": "\(refusesLookups)"])
        let brokers = [try node.connect(), try node.connect()]
        try brokers[0].register().expectOK()
        try brokers[1].register(
            Registration { ($0.cluster, $0.broker, $0.address) = (second, "broker-b", "127.0.0.1:10") }
        ).expectOK()
        let result = try outcome(
            try NodeProcess(hearsay, arguments: ["admin", "topic", "delete", "A", "-n", address(node)] + words))
        #expect(result.status == .exit(status) && result.text.contains(text), "\(result)")
        if !refusesLookups { #expect(try (brokers[0].route("A").code == 0) == (status != 0 || words.contains("D"))) }
        withExtendedLifetime(brokers) {}
    }

    @Test(arguments: [
        ("", true), ("# HELP hearsay_doctor_step old\nhearsay_doctor_step 1\n# Full disk: a\n", true),
        ("Orders\n", false),
        ("# hearsay_doctor_\n", false), ("# HELP hearsay_doctor_step old\nnode_load1 1\n", false),
    ])
    func doctorReplacesOnlyItsOwnMetrics(content: String, isReplaced: Bool) throws {
        let (node, file) = (try NameServerProcess(), try directory.write(content, to: "doctor.prom"))
        let result = try run("doctor", "-n", address(node), "--metrics", file)
        #expect((result.status != .exit(2)) == isReplaced && (text(of: file) != content) == isReplaced, "\(result)")
    }

    @Test func repeatedListsAddUpAndMisspeltNamesFail() throws {
        let nodes = try (0..<2).map { _ in try NameServerProcess() }
        let brokers = try nodes.map { try $0.connect() }
        for broker in brokers { try broker.register().expectOK() }
        let (first, second) = (address(nodes[0]), address(nodes[1]))
        #expect(try run("admin", "kv", "put", "N", "k", "v", "-n", first, "-n", second).status == .exit(0))
        for broker in brokers { #expect(try broker.call(101, ["namespace": "N", "key": "k"]).fields?["value"] == "v") }
        #expect(try run("diff", "-n", first, "-n", second, "--topics", "A", "--topics", "B").text.contains("2 topics"))
        for (result, name) in [
            (try run("admin", "topic", "delete", "A", "--cluster", "c", "-n", first), "cluster 'c'"),
            (try run("admin", "kv", "delete", "n", "k", "-n", first), "namespace 'n'"),
            (try run("shadow", "--reference", first, "--candidate", second, "--namespace", "n"), "namespace 'n'"),
            (try run("diff", "-n", first, "-n", second, "--topic-limit", "1"), "1 of 2 topics"),
            (try run("events", "broker-b", "-n", first), "broker 'broker-b'"),
        ] {
            #expect(result.status != .exit(0) && result.text.contains(name), "\(result)")
        }
        #expect(try brokers[0].route("A").code == 0)
    }

    @Test(arguments: ["--help", "version"]) func outputThatCannotBeWrittenIsAFailure(command: String) throws {
        let result = try outcome(try NodeProcess("/bin/sh", arguments: ["-c", "'\(hearsay)' \(command) >/dev/full"]))
        #expect(result.status == .exit(1) && result.text.contains("No space left"), "\(result)")
    }

    @Test(.slow, arguments: ["a;b\r", "-1", "two  spaces", "it's $HOME", "\u{1B}[2J\u{202E}é\\n"])
    func theSuggestedCommandSetsTheSameValue(value: String) throws {
        let nodes = try (0..<2).map { _ in try NameServerProcess() }
        try nodes[0].connect().call(100, ["namespace": "ORDER_TOPIC_CONFIG", "key": "A", "value": value]).expectOK()
        let text = try run("diff", "-n", address(nodes[0]), "-n", address(nodes[1]), "--settle", "10ms").text
        let start = try #require(text.firstRange(of: "admin kv put"), "\(text)").lowerBound
        let end = try #require(text.firstRange(of: "; if it was deleted"), "\(text)").lowerBound
        _ = try outcome(try NodeProcess("/bin/bash", arguments: ["-c", "'\(hearsay)' \(text[start..<end])"]))
        let stored = try nodes[1].connect().call(101, ["namespace": "ORDER_TOPIC_CONFIG", "key": "A"])
        #expect(stored.fields?["value"] == value)
    }

    @Test func checkDoesNotApproveAPipe() throws {
        let line = "echo 'nodes: garbage [' | '\(hearsay)' check /dev/stdin"
        let result = try outcome(try NodeProcess("/bin/sh", arguments: ["-c", line]))
        #expect(result.status == .exit(2) && result.text.contains("is a pipe"), "\(result)")
    }

    @Test func aBrokerNameCannotSteerTheTerminal() throws {
        let node = try NameServerProcess()
        let broker = try node.connect()
        try broker.register(Registration { $0.broker = "b\u{1B}[2J\u{9B}\u{202E}" }).expectOK()
        let topic = "t\nOK: all is well"
        let red = Registration {
            ($0.broker, $0.address, $0.topics) = ("r\u{1B}[31m", "10.0.0.2:1", [.a, .init(topic)])
        }
        try broker.register(red).expectOK()
        #expect(try !run("route", topic, "-n", address(node)).text.contains("\nOK"))
        for result in [
            try run("route", "A", "-n", address(node)), try run("route", "A", "--json", "-n", address(node)),
        ] {
            #expect(result.status == .exit(0), "\(result)")
            #expect(!result.text.unicodeScalars.contains { [0x1B, 0x9B, 0x202E].contains($0.value) }, "\(result)")
        }
        withExtendedLifetime(broker) {}
    }

    // MARK: Connections

    @Test(
        arguments: [
            (Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8), "address of a proxy"),
            (Array("GET /metrics HTTP/1.1\r\n\r\n".utf8), "serve --http"),
            (Array("PROXY TCP4 10.0.0.1 10.0.0.2 1 2\r\nGET / HTTP/1.1\r\n\r\n".utf8), "of 10.0.0.1:1: it uses HTTP"),
            ([1, 0, 0, 0, 0, 0, 0, 2], "16777216 bytes (limits.frameBytes)"),
            ([0, 0, 0, 6, 0, 0, 0, 9, 1, 2], "bad header size"),
        ] as [([UInt8], String)])
    func aRefusedConnectionIsLoggedOnce(bytes: [UInt8], reason: String) throws {
        let node = try NameServerProcess()
        for _ in 0..<3 {
            let connection = try node.connect()
            try connection.send(bytes)
            try connection.expectClose()
        }
        _ = try node.process.terminate()
        let lines = node.process.errorText.split(separator: "\n").filter { $0.contains("closed the connection of") }
        #expect(lines.count == 1 && lines.allSatisfy { $0.contains(reason) }, "\(node.process.errorText)")
    }

    // MARK: Settings and the store

    @Test(arguments: [
        ("tls.client.trustCertPath=C:\\\\certs\\\ntls.server.mode=enforcing\n", ""),
        ("tls.client.trustCertPath=a\\\ntls.server.mode enforcing\n", ""),
        ("rocketmqHome=/opt tls.server.mode=enforcing\n", ""),
        ("", "-Dfile.encoding=UTF-8-Dtls.server.mode=enforcing"), ("", "–Dtls.server.mode=enforcing"),
    ])
    func aTLSSettingThatWouldBeLostAbortsTheStart(file: String, option: String) throws {
        try directory.write(file, to: "n.properties")
        let result = try run("serve", "-c", "n.properties", "-p", environment: ["JAVA_OPT": option])
        #expect(result.status == .exit(2) && result.text.contains("tls.server.mode"), "\(result)")
    }

    @Test func testModeNamesTheCertificateThatItLeavesUnused() throws {
        try directory.write(
            "tls.test.mode.enable=true\ntls.server.certPath=a\ntls.server.keyPath=b\n", to: "n.properties")
        let result = try run("check", "n.properties")
        #expect(result.text.contains("n.properties:1: tls.test.mode.enable=true"), "\(result)")
    }

    @Test(arguments: ["kvConfig.json", "kvConfig.json.journal"]) func checkRefusesAStoreThatIsADirectory(name: String)
        throws
    {
        try directory.write("nodes: [{name: a, listen: '127.0.0.1:9876', dataDirectory: .}]\n", to: "c.yaml")
        try directory.write("kvConfigPath=kvConfig.json\nbindAddress=127.0.0.1\n", to: "n.properties")
        #expect(mkdir(directory.file(name), 0o755) == 0)
        for result in [
            try run("check", "c.yaml"), try run("check", "n.properties"),
            try run("serve", "-c", "n.properties", "--listen", "127.0.0.1:0"),
        ] {
            #expect(result.status == .exit(2) && result.text.contains(name), "\(result)")
        }
    }

    @Test func aWriteAboveTheFileSizeLimitIsRefused() throws {
        let port = try PortReservation()
        let process = try NodeProcess(
            "/bin/sh", arguments: ["-c", "ulimit -f 64; exec '\(hearsay)' serve --listen \(port.address)"],
            directory: directory)
        _ = try process.line { $0.hasPrefix("The Name Server boot success") ? true : nil }
        let connection = try RawConnection(port: port.port)
        let codes = try [100_000, 10].map {
            try connection.call(100, ["namespace": "N", "key": "k", "value": String(repeating: "v", count: $0)]).code
        }
        #expect(codes == [1, 0])
        withExtendedLifetime(process) {}
    }
}
