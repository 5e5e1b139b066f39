// What people type because other programs have it so.

import TestSupport
import Testing

@Suite(.ownThread) struct HabitTests {
    /// - Parameter cluster: the cluster.yaml of the folder.
    private func run(
        _ words: [String], _ environment: [String: String] = [:], cluster: String? = nil
    ) throws -> (NodeProcess.Ending, String) {
        let directory = TemporaryDirectory()
        if let cluster { try directory.write(cluster, to: "cluster.yaml") }
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: words,
            environment: ["NAMESRV_ADDR": ""].merging(environment) { $1 }, directory: directory)
        return (try process.waitForExit(), process.outputLines.joined(separator: "\n") + process.errorText)
    }

    @Test func version() throws {
        #expect(try run(["version"]) == run(["--version"]))
        #expect(try run(["version"]).1.hasPrefix("hearsay "))
    }

    /// Every command finds its nodes in the cluster.yaml of the folder, unless somebody names others.
    @Test func theClusterOfThisFolder() throws {
        let file = "nodes: [{name: ns-1, listen: '127.0.0.1:1'}]\n"
        for words in [
            ["status"], ["diff"], ["explain", "b"], ["admin", "kv", "list", "N"], ["route", "T"],
            ["produce", "T", "--count", "1", "--timeout", "100ms"],
        ] {
            let (_, text) = try run(words, cluster: file)
            #expect(text.contains("127.0.0.1:1"), "\(words): \(text)")
            let (_, other) = try run(words, ["NAMESRV_ADDR": "127.0.0.1:2"], cluster: file)
            #expect(other.contains("127.0.0.1:2") && !other.contains("127.0.0.1:1:"), "\(words): \(other)")
        }
        let serving = try run(["serve", "--node", "ns-2", "-p"], cluster: file)
        #expect(serving.1.contains("cluster.yaml has no node 'ns-2'; it has ns-1"), "\(serving)")
        let broker = try run(["broker", "--group", "b"], cluster: file)
        #expect(broker.1.contains("cluster.yaml has no brokers: add a brokers section"), "\(broker)")
    }

    @Test func aTopicIsAWordOrAnOption() throws {
        let place = ["-n", "127.0.0.1:1"]
        for command in ["produce", "consume"] {
            #expect(try run([command] + place).1.contains("Missing expected argument '<topic>'"))
            let twice = try run([command, "A", "--topic", "B"] + place)
            #expect(twice.0 == .exit(2) && twice.1.contains("Two topics are given, 'A' and --topic 'B'"))
        }
        for words in [["A"], ["--topic", "A"]] {
            let (status, text) = try run(["produce", "--count", "1", "--timeout", "100ms", "--quiet"] + words + place)
            #expect(status == .exit(1) && text.contains("messages to A "), "\(text)")
        }
    }

    /// Whatever takes an address, a time or a number says what one looks like.
    @Test(arguments: [
        (
            ["status", "-n", "http://127.0.0.1:9876"],
            "--namesrv 'http://127.0.0.1:9876' is not a valid host:port; example:"
        ),
        (["status", "-n", "\"127.0.0.1\""], "is not a valid host:port; example: 127.0.0.1:9876"),
        (["updateKvConfig", "-s", "N"], "Unexpected argument 'updateKvConfig'. Did you mean 'admin kv put'?"),
        (["survey", "-n", "127.0.0.1"], "Did you mean 'experiment survey'?"),
        (["topic", "create", "Orders"], "Did you mean 'admin topic create'?"),
        (["topic", "list"], "Did you mean 'topics'?"), (["kv", "get", "N", "K"], "Did you mean 'admin kv get'?"),
        (["serve", "--listen", "9876"], "--listen '9876' is not a valid host:port; example:"),
        (["status", "--timeout", "3min"], "write a number and ms, s, m, h or d, as in 500ms or 2m"),
        (["produce", "T", "--count", "1k"], "'--count <count>'; write a whole number"),
        (["produce", "T", "--rate", "fast"], "'--rate <rate>'; write a number, as in 0.5"),
    ])
    func isExplained(words: [String], message: String) throws {
        let (status, text) = try run(words)
        #expect(status == .exit(2))
        #expect(text.contains(message), "\(text)")
    }
}
