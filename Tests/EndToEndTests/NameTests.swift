// Names and lists of them, as people type and paste them into commands.

import TestSupport
import TestTraits
import Testing

@Suite(.ownThread) struct NameTests {
    private let nodes: [NameServerProcess]
    private let brokers: [RawConnection]

    /// `broker-a` with the topics A and B, of which the second node has lost B.
    init() throws {
        nodes = [try NameServerProcess(), try NameServerProcess()]
        brokers = try nodes.map { try $0.connect() }
        for broker in brokers { try broker.register().expectOK() }
        try brokers[1].call(216, ["topic": "B"]).expectOK()
    }

    private var addresses: [String] { nodes.map { "127.0.0.1:\($0.port)" } }

    private func run(_ words: [String]) throws -> (status: NodeProcess.Ending, output: String, errors: String) {
        let process = try NodeProcess(ProductsDirectory.executable("hearsay"), arguments: words)
        return (try process.waitForExit(), process.outputLines.joined(separator: "\n"), process.errorText)
    }

    @Test(
        .slow,
        arguments: [
            ("A,B", nil), ("A, B", nil), ("A; B", nil), (" B\tA ", nil), ("B,Aa", "Aa"), ("b", "b"), ("All", "All"),
        ])
    func everyNameOfAListCounts(topics: String, unknown: String?) throws {
        let diff = try run(
            ["diff", "--topics", topics, "--settle", "10ms", "--namesrv", addresses.joined(separator: " ")])
        let shadow = try run(
            [
                "shadow", "--topics", topics, "--settle", "10ms", "--reference", addresses[0], "--candidate",
                addresses[1],
            ])
        for outcome in [diff, shadow] {
            #expect(outcome.status == .exit(1), "\(outcome)")
            let isNamed = outcome.output.contains("no node knows the topic")
            #expect(isNamed == (unknown != nil), "\(outcome)")
            if let unknown { #expect(outcome.output.contains("the topic '\(unknown)'"), "\(outcome)") }
        }
        #expect(diff.output.contains("B on broker-a") == topics.contains("B"), "\(diff)")
    }

    @Test func whatAgreesAgreesHoweverItIsListed() throws {
        let diff = try run([
            "diff", "--topics", " A ", "--settle", "10ms", "--namesrv", addresses.joined(separator: "; "),
        ])
        #expect(diff.status == .exit(0) && diff.output == "2 nodes agree: 1 broker, 1 topic", "\(diff)")
    }

    @Test(arguments: [" ", ",", ";", " ;\n"])
    func everyNodeOfAListIsTold(separator: String) throws {
        let list = addresses.joined(separator: separator)
        #expect(try run(["admin", "kv", "put", "N", "k", "v", "--namesrv", list]).status == .exit(0))
        for broker in brokers { #expect(try broker.call(101, ["namespace": "N", "key": "k"]).code == 0) }
    }

    /// NameServers say yes to any name.
    @Test(arguments: [
        (["perm", "wipe", "broker-a:0"], "no node knows a broker 'broker-a:0'; did you mean 'broker-a'?"),
        (["perm", "add", "broker-b"], "no node knows a broker 'broker-b'; did you mean 'broker-a'?"),
        (
            ["config", "set", "orderMesageEnable=true"],
            "no node knows a setting 'orderMesageEnable'; did you mean 'orderMessageEnable'?"
        ),
        (["config", "set", "waitSecondsForService=1", "foo=1"], "no node knows a setting 'foo'"),
        (["config", "get", "listenPrt"], "no node knows a setting 'listenPrt'; did you mean 'listenPort'?"),
    ])
    func anUnknownNameIsRefused(words: [String], message: String) throws {
        let outcome = try run(["admin"] + words + ["--namesrv", addresses[0]])
        #expect(outcome.status == .exit(2))
        #expect(outcome.errors.hasPrefix("hearsay: \(message)"), "\(outcome)")
        #expect(try brokers[0].call(319).bodyText.contains("waitSecondsForService=45\n"))
    }

    /// What is set is what is asked for, whatever letters it has.
    @Test func settingsKeepTheirLetters() throws {
        let place = ["--namesrv", addresses[0]]
        #expect(try run(["admin", "config", "set", "productEnvName=集é"] + place).status == .exit(0))
        #expect(
            try run(["admin", "config", "get", "productEnvName"] + place).output == "\(addresses[0]): productEnvName=集é"
        )
        // A path is known, set or not, and still refused.
        let path = try run(["admin", "config", "set", "kvConfigPath=/x"] + place)
        #expect(path.status == .exit(1) && path.errors.contains("black list"), "\(path)")
    }

    @Test func deletingAnUnknownTopicIsAWrongName() throws {
        let outcome = try run(["admin", "topic", "delete", "AB", "--namesrv", addresses[0]])
        #expect(outcome.status == .exit(2) && outcome.output.isEmpty)
        #expect(outcome.errors.contains("no node knows a topic 'AB'"), "\(outcome)")
    }
}
