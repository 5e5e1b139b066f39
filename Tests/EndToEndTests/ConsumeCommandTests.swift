import Glibc
import TestSupport
import TestTraits
import Testing

/// What `hearsay consume` commits, and its exit status.
@Suite(.ownThread) struct ConsumeCommandTests {
    /// Together they are larger than a pipe's buffer.
    private static let total = 60, size = 4_000

    private func filled(groups: [String] = ["broker-a"]) throws -> ClusterUnderTest {
        let cluster = try ClusterUnderTest.started(
            nodes: 1, groups: groups.map { GroupUnderTest(name: $0, ids: [0], topics: [("orders", 2)]) },
            rhythm: Rhythm(expiry: 120_000))
        let produce = try Command([
            "produce", "orders", "--count", "\(Self.total)", "--size", "\(Self.size)", "--timeout", "30s",
            "--attempt-timeout", "30s", "-n", cluster.nameServers,
        ])
        try #require(produce.status == .exit(0), "\(produce)")
        return cluster
    }

    private func words(_ cluster: ClusterUnderTest) -> [String] {
        ["consume", "orders", "--group", "billing", "--print", "--quiet", "-n", cluster.nameServers]
    }

    /// The numbers of the messages that were printed completely.
    private func numbers(in lines: [String]) -> [Int] {
        lines.filter { $0.utf8.count > Self.size }.compactMap { Int($0.split(separator: " ")[2]) }
    }

    /// Runs the script with the command as "$@", and checks that the group's next run gets exactly the other messages.
    @Test(
        arguments: [
            (#""$@" --count 1"#, 0), (#""$@" --count 33"#, 0), (#""$@" >/dev/full"#, 1), (#""$@" >&-"#, 0),
            (#"(ulimit -f 20; exec "$@" >out); status=$?; cat out; echo; exit $status"#, 1),
            // The reader has gone before the first message.
            (#"mkfifo pipe; exec 3<>pipe 4>pipe 3<&-; "$@" >&4"#, 0),
            // The reader takes one line, and the rest only after the command has ended.
            (
                #"""
                mkfifo pipe; "$@" >pipe & exec 3<pipe; read -r line <&3; echo "$line"
                until grep -q poll_schedule /proc/$!/wchan || [ $((tries += 1)) -gt 200 ]; do sleep 0.01; done
                kill $!; wait $!; status=$?; cat <&3; echo; exit $status
                """#, 0
            ),
        ] as [(String, Int32)])
    func theNextRunGetsWhatWasNotWritten(script: String, status: Int32) throws {
        let cluster = try filled()
        let first = try NodeProcess(
            "/bin/sh", arguments: ["-c", script, "sh", ProductsDirectory.executable("hearsay")] + words(cluster),
            directory: TemporaryDirectory())
        #expect(try first.waitForExit(within: .seconds(60)) == .exit(status), "\(first.errorText)")
        let written = numbers(in: first.outputLines)
        try #require(written.count < Self.total)
        let rest = try Command(words(cluster) + ["--count", "\(Self.total - written.count)", "--idle-exit", "20s"])
        #expect((written + numbers(in: rest.lines)).sorted() == Array(0..<Self.total), "\(rest.errors)")
    }

    @Test func withoutANameServerItFails() throws {
        let port = try PortReservation()
        let command = try Command(["consume", "orders", "--idle-exit", "300ms", "-n", port.address])
        #expect(command.status == .exit(1) && !command.output.contains("missing"), "\(command)")
    }

    @Test(.slow) func anIdleRunSucceedsOnlyIfItCanReadEveryQueue() throws {
        let cluster = try filled(groups: ["broker-a", "broker-b"])
        func run(_ topic: String) throws -> Command {
            try Command(["consume", topic, "--from", "last", "--idle-exit", "3s", "-n", cluster.nameServers])
        }
        #expect(try run("orders").status == .exit(0))
        #expect(try run("ordres").status == .exit(1))
        try cluster.broker("broker-b:0").pause()
        let part = try run("orders")
        #expect(part.status == .exit(1) && part.errors.contains("could not read broker-b:0 and broker-b:1"), "\(part)")
    }
}
