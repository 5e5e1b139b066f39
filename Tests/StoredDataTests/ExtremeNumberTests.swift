import Basics
import Foundation
import Migration
import TestSupport
import TestTraits
import Testing

/// No number in a file crashes a command. It works with the number, or refuses the file.
@Suite struct ExtremeNumberTests {
    private let directory = TemporaryDirectory()

    private func copy(_ fixture: String, to name: String) throws {
        let path = Repository.path("Tests/StoredDataTests/Fixtures/" + fixture)
        try FileManager.default.copyItem(atPath: path, toPath: directory.file(name))
    }

    private func run(_ command: String) throws -> (ending: NodeProcess.Ending, errors: String) {
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: command.components(separatedBy: " "),
            directory: directory)
        return (try process.waitForExit(within: .seconds(600)), process.errorText)
    }

    /// Runs the command with other numbers in the files for each seed.
    private func check(_ command: String, reading names: [String], seeds: ClosedRange<UInt64>, oneIn: Int) throws {
        let originals = try names.map { try #require(text(of: directory.file($0))) }
        try #require(try [.exit(0), .exit(1)].contains(run(command).ending), "the intact files are accepted")
        var endings: [NodeProcess.Ending] = []
        for seed in seeds {
            var numbers = ExtremeNumbers(seed: seed, oneIn: oneIn)
            for (name, text) in zip(names, originals) { try directory.write(numbers.applied(to: text), to: name) }
            let (ending, errors) = try run(command)
            #expect([.exit(0), .exit(1), .exit(2)].contains(ending), "seed \(seed), \(numbers.changed): \(errors)")
            endings.append(ending)
        }
        #expect(endings.contains(.exit(2)), "the command reads the numbers")
    }

    @Test func aRefusalNamesTheFileAndTheKey() throws {
        try copy("542e848/results", to: "a")
        let result = try #require(text(of: directory.file("a/results.json")))
        try directory.write(result.replacing(/"check" ?: ?1/, with: #""check": \#(Int.min)"#), to: "a/results.json")
        let (ending, errors) = try run("experiment compare a")
        #expect(ending == .exit(2) && errors.contains("a/results.json: check: the number is out of range"), "\(errors)")
    }

    @Test(.slow, arguments: ["9f20255", "542e848"]) func results(of commit: String) throws {
        for name in ["a", "b"] { try copy(commit + "/results", to: name) }
        let names = ["a/results.json", "a/history-protect.jsonl"]
        try check("experiment compare a b --output page.html", reading: names, seeds: 1...60, oneIn: 30)
    }

    @Test(.slow) func configuration() throws {
        let text = """
            nodes: [{name: ns-1, listen: "127.0.0.1:9876"}, {name: ns-2, listen: "127.0.0.1:9886"}]
            timings: {heartbeat: 30s, scan: 10s, expiry: 2m}
            limits: {connections: 2000, idleConnection: 2m, frameBytes: 16MiB, topics: 1000, brokers: 100}
            gossip: {portOffset: 1, period: 1s, witnesses: 1, closeGrace: 1s, unreachableAfter: 34s, outageShare: 50}
            probes: {drainAfter: 8s}
            http: {connections: 256, eventStreams: 64, requestsPerSecond: 50}
            nameserver: {waitSecondsForService: 45, shutdownWaitTimeSeconds: 30}

            """
        try directory.write(text, to: "cluster.yaml")
        try check("check cluster.yaml", reading: ["cluster.yaml"], seeds: 1...60, oneIn: 20)
    }

    @Test(arguments: [Int64.min, -1, .max]) func recording(number: Int64) throws {
        var rest = contents(of: Repository.path("Tests/StoredDataTests/Fixtures/e762a6d/traffic.recording"))
        var reader = try RecordingReader { rest.take() }
        var output = ByteWriter()
        RecordingFormat.begin(&output)
        RecordingFormat.append(.init(microseconds: 0, kind: .skipped(UInt64(bitPattern: number))), to: &output)
        while var event = try reader.next() {
            event.microseconds = UInt64(bitPattern: number)
            if case .began(_, let server) = event.kind {
                event.kind = .began(WallTime(milliseconds: number), server: server)
            }
            RecordingFormat.append(event, to: &output)
        }
        try Data(output.array()).write(to: URL(filePath: directory.file("a.recording")))
        let node = try NameServerProcess()
        let (ending, errors) = try run("replay a.recording --to 127.0.0.1:\(node.port) --speed max --force")
        withExtendedLifetime(node) { #expect([.exit(0), .exit(1)].contains(ending), "\(errors)") }
    }

    private static let scenario = """
        name: small
        title: A master is killed
        duration: 20s
        arms: [stock, protect]
        brokers: [{group: a, replicas: 1}]
        topics: [{name: Orders, queues: 2}]
        clients: {producers: {count: 1, rate: 1}}
        faults: [{at: 5s, for: 5s, kill: a}]
        checks: [{zombies: 0}]

        """

    @Test(.slow) func scenarios() throws {
        try directory.write(Self.scenario, to: "small.yaml")
        try check("experiment run small.yaml --quiet", reading: ["small.yaml"], seeds: 1...40, oneIn: 8)
    }

    @Test func anInfiniteShareIsRefused() throws {
        let check = "sendsFailed: at most 1e999% of stock, in: [protect]"
        try directory.write(Self.scenario.replacing("zombies: 0", with: check), to: "small.yaml")
        #expect(try run("experiment run small.yaml --quiet").ending == .exit(2))
    }

    /// A sweep that is run again draws its charts from the saved runs.
    @Test(.slow) func savedRuns() throws {
        try directory.write(Self.scenario, to: "small.yaml")
        let command = "experiment sweep small.yaml --vary nodes=1,2 --runs 1 --output out --quiet"
        _ = try run(command)
        try check(command, reading: ["out/small-sweep/sweep.jsonl"], seeds: 1...40, oneIn: 15)
    }
}
