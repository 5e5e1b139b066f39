import Basics
import Glibc
import Remoting
import Synchronization
import TestSupport
import TestTraits
import Testing

@testable import Load

@Suite("Figures and exit statuses against what a server received and sent", .serialized)
struct CountedWorkloadTests {
    private let phases = Phases(warmUp: .zero, repetitions: 1, length: .milliseconds(50))
    private let fleet = Fleet(brokers: 5, topics: 20, spread: 3)

    private func withServer(
        tamper: @escaping CountingServer.Tamper = { _, _ in }, _ body: (ServerUnderTest, CountingServer) throws -> Void
    ) throws {
        let node = try ServerUnderTest.node(Program(ProductsDirectory.executable("hearsay")))
        defer { node.stop() }
        let counter = CountingServer(before: node.address, tamper: tamper)
        defer { counter.stop() }
        try body(.running(at: "\(counter.address)", process: nil), counter)
    }

    private func topics(in request: RemotingCommand) throws -> Int {
        try request.body.withUnsafeBytes {
            try RegistrationBody.decode(
                $0, version: request.version, compressed: false, receivedAt: WallTime(milliseconds: 0)
            ).topicConfigs.count
        }
    }

    /// The last connection must unregister every broker.
    private func expectCleanup(_ counter: CountingServer) {
        let registered = counter.connections.joined().filter { $0.code == 103 }.map { $0["brokerName"] }
        let unregistered = counter.connections.suffix(1).joined().filter { $0.code == 104 }.map { $0["brokerName"] }
        #expect(!registered.isEmpty && Set(registered) == Set(unregistered))
    }

    private func bench(_ words: String) throws -> (ending: NodeProcess.Ending, text: String) {
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay-bench"), arguments: words.split(separator: " ").map(String.init),
            directory: TemporaryDirectory())
        let ending = try process.waitForExit(within: .seconds(600))
        return (ending, process.outputLines.joined(separator: "\n") + process.errorText)
    }

    /// How many of 100 requests have each code.
    private static let codes: [Workload: [Int32: Int]] = [
        .heartbeat: [103: 100], .changed: [103: 100], .light: [904: 100], .version: [322: 100], .hit: [105: 100],
        .miss: [105: 100], .list: [206: 100], .mix: [105: 95, 103: 5], .churn: [103: 50, 104: 50], .fleet: [105: 100],
    ]

    @Test(.slow, arguments: Workload.allCases.map { ($0, 1) } + [(.changed, 0), (.changed, 10), (.changed, 20)])
    func aWorkloadSendsWhatItsTitleStates(workload: Workload, changed: Int) throws {
        var settings = WorkloadSettings(fleet: fleet)
        settings.changed = .count(changed)
        let plan = workload.plan(settings)
        try withServer { server, counter in
            let measured = try Session(server: server, phases: phases).measure(plan, .rate(2_000))
            let found = measured.measurement
            let requests = counter.connections.dropFirst(plan.preparation.count).prefix(found.connections).joined()
            #expect(Dictionary(grouping: requests, by: \.code).mapValues(\.count) == Self.codes[workload])
            #expect(found.wrong == 0 && measured.latencies.count == 100 && found.repetitions[0].answered <= 100)
            #expect(found.name.hasSuffix("5 × 20 topics"))
            #expect(try requests.filter { $0.code == 103 }.allSatisfy { try topics(in: $0) == 20 })
            // A replaced topic has a longer name.
            let sizes = requests.filter { $0.code == requests.first?.code }.map(\.body.count)
            #expect(sizes.min() == found.bodyBytes && sizes.allSatisfy { $0 <= found.bodyBytes + 8 * changed })
            // The second set has two brokers, and the title promises routes of three.
            #expect(!requests.contains { $0["topic"]?.hasPrefix("bench-\(Fleet.runName)-1-") == true })
            expectCleanup(counter)
        }
    }

    @Test func storm() throws {
        try withServer { server, counter in
            let reading = try Storm(fleet).run(server)
            let sent = counter.connections.joined().filter { $0.code == 103 && $0["clusterName"] == "bench-cluster" }
            #expect(try sent.map(topics) == [20, 20, 20, 20, 20])
            #expect(sent.reduce(0) { $0 + $1.body.count } == reading.bodyBytes)
            expectCleanup(counter)
        }
    }

    @Test func visible() throws {
        try withServer { server, counter in
            let figure = try Visibility(WorkloadSettings(fleet: fleet)).figures(server, phases)[0]
            let sent = try counter.connections[0].map(topics)
            // The first one is the warm-up.
            #expect(Set(sent) == [20] && figure.detail == "\((sent.count - 1).grouped) changes")
            expectCleanup(counter)
        }
    }

    @Test func idle() throws {
        try withServer { server, counter in
            var connections = IdleConnections(count: 7)
            connections.length = phases.length
            let reading = try connections.run(server)
            #expect(reading.count == 7 && reading.wrong == 0)
            #expect(counter.connections.count { $0.map { $0["topic"] } == ["nobody-has-this-topic"] } == 7)
            expectCleanup(counter)
        }
    }

    @Test(.slow, arguments: ["--gossip protect", "--gossip replicate --nodes 2 --tls"])
    func earlierBrokersCauseNoWrongRoutes(options: String) throws {
        let run = try bench("pair hearsay hearsay --topics 5 --rate 500 --rounds 1 --seconds 0.05 \(options)")
        #expect(run.ending == .exit(0), "\(run.text)")
    }

    /// The request that is answered with an error, and the command.
    @Test(
        .slow,
        arguments: [
            (105, "run hit --rate 200 RUN"), (103, "run hit --rate 200 RUN"), (105, "run hit --knee RUN"),
            (105, "run storm RUN"), (103, "run visible RUN"), (105, "sweep hit --values 200 RUN"),
            (105, "pair SERVER SERVER --rounds 1"), (105, "soak --server SERVER --operations 1"),
        ])
    func wrongAnswersGiveStatusOne(code: Int32, command: String) throws {
        try withServer(tamper: { if $0.code == code { $1.code = 1 } }) { server, _ in
            let words = command.replacing("RUN", with: "--server SERVER --repetitions 1 --warm-up 0 --no-ceiling")
            let run = try bench(
                words.replacing("SERVER", with: "\(server.address)") + " --brokers 2 --topics 2 --seconds 0.05")
            #expect(run.ending == .exit(1), "\(run.text)")
        }
    }

    @Test(arguments: ["compare", "plot"], [0, 1]) func soDoFilesThatRecordThem(command: String, wrong: Int32) throws {
        let directory = TemporaryDirectory()
        var report = Report(server: "s", command: [])
        report.measurements = [Measurement(name: "a", loop: "open", pace: 9, connections: 1, bodyBytes: 0)]
        report.measurements[0].repetitions = [
            .init(seconds: 1, due: 9, answered: 9, wrong: Int(wrong), unanswered: 0, lateness: 0, latencies: [])
        ]
        try report.write(directory.file("a"))
        #expect(try bench("\(command) \(directory.file("a")) \(directory.file("a"))").ending == .exit(wrong))
    }

    /// Only the first lookup fails, so the search still finds a rate.
    @Test(.slow, arguments: [(1, true), (ResponseCode.systemBusy, false)])
    func aSearchReportsErrorsButNotRefusals(code: Int32, isWrong: Bool) throws {
        let lookups = Atomic(0)
        let tamper: CountingServer.Tamper = {
            if $0.code == 105, lookups.add(1, ordering: .relaxed).newValue == 1 { $1.code = code }
        }
        try withServer(tamper: tamper) { server, _ in
            let found = try Capacity.small(runs: 1).measure([server]) { _ in }[0]
            #expect(found.figure.hasWrongAnswers == isWrong, "\(found.notes)")
            lookups.store(0, ordering: .relaxed)
            let plan = Workload.hit.plan(WorkloadSettings(fleet: fleet))
            let measured = try Session(server: server, phases: phases).measure(plan, .share(0.1))
            #expect(measured.measurement.hasWrongAnswers == isWrong)
        }
    }

    @Test func aClusterNamesItsSlowestNode() throws {
        try withServer(tamper: { _, _ in usleep(30_000) }) { slow, slowCounter in
            try withServer { fast, fastCounter in
                let cluster = try ServerUnderTest.running(at: [slow.label, fast.label], processes: [], pinning: nil)
                let found = try Capacity.small(runs: 1).measure([cluster]) { _ in }[0]
                #expect(found.sentence.hasPrefix("\(slow.label);\(fast.label), 2 nodes, gossip off "))
                #expect(found.sentence.split(separator: "the slowest node was ").last?.contains(slow.label) == true)
                let counts = [slowCounter, fastCounter].map { $0.connections.joined().count { $0.code != 105 } }
                #expect(counts[0] == counts[1])
            }
        }
    }
}
