import Basics
import Glibc
import TestSupport
import TestTraits
import Testing

@testable import Load

/// The benchmark on servers that it has not started.
@Suite(.serialized) struct GuestTests {
    private func bench(_ words: String) throws -> NodeProcess {
        try NodeProcess(
            ProductsDirectory.executable("hearsay-bench"), arguments: words.split(separator: " ").map(String.init))
    }

    private func load(_ nodes: [NameServerProcess], workload: String = "hit", seconds: Double = 600) throws
        -> NodeProcess
    {
        let list = nodes.map { "127.0.0.1:\($0.port)" }.joined(separator: ";")
        return try bench(
            "run \(workload) --server \(list) --brokers 4 --topics 5 --rate 100 --no-ceiling --repetitions 1 --seconds \(seconds) --json A"
        )
    }

    private func brokers(at node: NameServerProcess) throws -> Int {
        try node.connect().clusterInfo().split(separator: "\"").count { $0 == "brokerName" }
    }

    @Test(.slow, arguments: [("hit", SIGINT), ("heartbeat", SIGTERM), ("visible", SIGHUP)])
    func aSignalLeavesNoBroker(workload: String, signal: Int32) throws {
        let node = try NameServerProcess()
        let run = try load([node], workload: workload)
        try #require(try poll(within: .seconds(120)) { try brokers(at: node) > 0 })
        // A test that runs in the background of a shell inherits an ignored SIGINT, and under nohup an ignored SIGHUP.
        let ignored = TextFile.read("/proc/\(run.pid)/status").split(separator: "\n").first { $0.hasPrefix("SigIgn") }
        let sent = (UInt64(ignored?.suffix(16) ?? "", radix: 16) ?? 0) >> UInt64(signal - 1) & 1 == 1 ? SIGTERM : signal
        run.signal(sent)
        #expect(try run.waitForExit(within: .seconds(120)) == .exit(128 + sent), "\(run.errorText)")
        #expect(try brokers(at: node) == 0)
        // Brokers whose connections had only closed would count as lost.
        #expect(try !String(decoding: node.connect().call(29001).body, as: UTF8.self).contains("\"lost\":[{"))
    }

    @Test(.slow) func aDeadNodeCountsInTheLatencyAndKeepsNoOtherFromBeingCleanedUp() throws {
        let nodes = [try NameServerProcess(), try NameServerProcess()]
        let run = try load(nodes, seconds: 8)
        try #require(poll(within: .seconds(120)) { run.errorText.contains("repetition 1 of 1") })
        nodes[0].process.signal(SIGKILL)
        #expect(try run.waitForExit(within: .seconds(120)) == .exit(1), "\(run.errorText)")
        let found = try Report.read(run.directory.file("A")).measurements[0]
        // At 50 a second, the first lost request was due this many microseconds before the end.
        #expect(found.wrong > 0 && found.latency(100).overall > Double(found.wrong - 10) * 19_000)
        #expect(run.errorText.contains("127.0.0.1:\(nodes[0].port) may keep"), "\(run.errorText)")
        #expect(try !String(decoding: nodes[1].connect().call(29001).body, as: UTF8.self).contains("\"lost\":[{"))
        #expect(try brokers(at: nodes[1]) == 0)
    }

    @Test(.slow) func twoRunsShareAServer() throws {
        let node = try NameServerProcess()
        let first = try load([node])
        try #require(try poll(within: .seconds(120)) { try brokers(at: node) == 4 })
        let second = try load([node], seconds: 0.2)
        #expect(try second.waitForExit(within: .seconds(120)) == .exit(0), "\(second.outputLines)")
        #expect(try brokers(at: node) == 4 && first.ending == nil)
    }

    @Test(.slow) func onlyThePidOfTheServerIsAcceptedWithoutAWarning() throws {
        let (node, other) = (try NameServerProcess(), try NameServerProcess())
        let idle = try NodeProcess("/bin/sleep", arguments: ["600"])
        let address = "127.0.0.1:\(node.port)"
        let right = try ServerUnderTest.running(at: address, process: node.process.pid)
        #expect(!right.isJava && right.processRemarks.isEmpty)
        let error = #expect(throws: LoadError.self) { try ServerUnderTest.running(at: address, process: idle.pid) }
        #expect(error?.description.contains("does not serve \(address)") == true)
        let run = try bench(
            "run hit --server \(address) --pid \(other.process.pid) --topics 2 --rate 50 --no-ceiling --repetitions 1 --seconds 0.1 --json A"
        )
        #expect(try run.waitForExit(within: .seconds(120)) == .exit(0), "\(run.errorText)")
        let warning = "WARNING: process \(other.process.pid) (hearsay) does not listen at \(address)"
        #expect(run.outputLines.joined(separator: " ").split(separator: " ").joined(separator: " ").contains(warning))
        #expect(try Report.read(run.directory.file("A")).summary.contains(warning))
        withExtendedLifetime((idle, other)) {}
    }

    /// The listener is the child of a shell, as Java is of `mqnamesrv`. Nothing connects to these addresses.
    @Test(arguments: [
        ("127.0.0.1", "127.0.0.1", true), ("127.0.0.2", "127.0.0.1", false), ("0.0.0.0", "127.0.0.2", true),
        ("0.0.0.0", "192.0.2.1", false),
    ])
    func theChildThatListensAtTheAddressIsMeasured(bound: String, given: String, isServer: Bool) throws {
        let program =
            "import os, socket; s = socket.create_server(('\(bound)', 0)); parent = os.getppid(); "
            + "print(os.getpid(), s.getsockname()[1], flush=True)\nwhile os.getppid() == parent: __import__('time').sleep(.1)"
        let shell = try NodeProcess("/bin/sh", arguments: ["-c", #"python3 -c "$0"; exit"#, program])
        try #require(poll(within: .seconds(120)) { !shell.outputLines.isEmpty }, "\(shell.errorText)")
        let words = shell.outputLines[0].split(separator: " ")
        let (child, address) = (try #require(pid_t(words[0])), "\(given):\(words[1])")
        let viaShell = try? ServerUnderTest.running(at: [address], processes: [shell.pid], pinning: nil)
        #expect(viaShell?.knownProcesses == (isServer ? [child] : nil))
        #expect(try ServerUnderTest.running(at: address, process: child).processRemarks.isEmpty == isServer)
    }

    @Test(arguments: [
        ([100.0, 100, 100, 200, 200], true), ([100, 100, 100, 100, 130], true), ([100, 130, 128, 131, 129], true),
        ([100, 110, 120, 130, 140], true), ([100, 104, 98, 101, 109], false), ([100, 60, 100, 140, 95], false),
        ([200, 150, 100], false), ([100, 200], false),
    ])
    func roundsThatGetFasterAreNoticed(speeds: [Double], isFaster: Bool) {
        #expect(WarmUp.getsFaster(speeds) == isFaster)
    }

    @Test(arguments: [(false, 10), (true, 120)]) func aJVMGetsAMinute(isJava: Bool, slices: Int) {
        var warmUp = WarmUp(slice: .milliseconds(500), isJava: isJava)
        while !warmUp.isOver { warmUp.rates.append(100) }
        #expect(warmUp.rates.count == slices && warmUp.isSteady)
    }
}
