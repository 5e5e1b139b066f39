import Basics
import Remoting
import TestSupport
import TestTraits
import Testing

@testable import Load

@Suite("The brokers of fleet and idle answer probes, and results report it", .serialized)
struct ProbeTests {
    private let settings = WorkloadSettings(fleet: Fleet(brokers: 3, topics: 2))
    private var hearsay: Program { get throws { try Program(ProductsDirectory.executable("hearsay")) } }

    /// The state of each broker's probes in the node's own status.
    private func probeStates(at node: Address) throws -> [String] {
        let request = RemotingCommand(request: RequestCode.getNodeStatus).encoded()
        let status = String(decoding: try Exchange.answer(to: request, at: Endpoint(node)), as: UTF8.self)
        return status.matches(of: /"probe":"(\w+)"/).map { String($0.1) }
    }

    @Test(.slow, arguments: [false, true]) func everyNodeProbesEveryBroker(usesTLS: Bool) throws {
        let cluster = try ServerUnderTest.cluster(hearsay, nodes: 2, gossip: "protect", pinning: nil)
        defer { cluster.stop() }
        if usesTLS { cluster.useTLS() }
        var settings = settings
        settings.setBystanders(2)
        let plan = Workload.fleet.plan(settings, for: [cluster], pinning: nil)
        let crew = try Crew(plan, to: cluster, size: 1, pinning: nil)
        defer { crew.finish() }
        let expected = Array(repeating: "probed", count: 10)
        var (measured, states) = (Measured(plan), [String]())
        for _ in 0..<300 where states != expected || measured.measurement.probes?.answers == 0 {
            states = try ([cluster.address] + cluster.others).flatMap(probeStates)
            measured.add(try crew.run(.open(perSecond: 10), warmUp: .zero, length: .milliseconds(200)))
        }
        let probes = try #require(measured.measurement.probes)
        #expect(states == expected)
        #expect(probes.text.hasPrefix("5 of 5 brokers answered probes") && probes.answers > 0)
    }

    @Test(.slow) func theBrokersOfIdleAnswer() throws {
        let server = try ServerUnderTest.node(hearsay, gossip: "observe")
        defer { server.stop() }
        #expect(try IdleConnections(count: 4).run(server).figures.map(\.probes?.answeringBrokers) == [2, 2])
    }

    /// Making a plan connects to no server.
    @Test(arguments: [
        (Workload.fleet, ["127.0.0.1:1", "127.0.0.2:1"], ": they listened, but received none"),
        (.fleet, ["127.0.0.1:1", "192.0.2.1:1"], ": a server is not on loopback"),
        (.fleet, ["[2001:db8::1]:1"], ": a server is not on loopback"),
        (.fleet, ["127.0.0.1:1", "[::1]:1"], ": the servers mix IPv4 and IPv6"), (.hit, ["127.0.0.1:1"], ""),
    ])
    func theReasonForNoAnswers(workload: Workload, nodes: [String], reason: String) throws {
        let server = try ServerUnderTest.running(at: nodes, processes: [], pinning: nil)
        let plan = workload.plan(settings, for: [server], pinning: nil)
        #expect(plan.ports.answers.text == "the brokers answered no probes" + reason)
    }

    @Test func onlyProbesSucceedAndCount() throws {
        let responder = try ProbeResponder(ports: 2, host: "127.0.0.1", core: nil)
        let port = try Endpoint(#require(Address(responder.addresses[1])))
        for (request, code) in [(46, 0), (310, 3), (46, 0)] {
            let answer = try Exchange.answer(to: RemotingCommand(request: Int32(request)).encoded(), at: port)
            #expect(String(decoding: answer, as: UTF8.self).contains("\"code\":\(code),"))
        }
        #expect(responder.answers == ProbeAnswers(listeningBrokers: 2, answeringBrokers: 1, answers: 2))
        responder.resetCounts()
        #expect(responder.answers == ProbeAnswers(listeningBrokers: 2))
    }

    @Test(.slow) func withTooFewOpenFilesTheWorkloadRunsAndReportsThat() throws {
        let directory = TemporaryDirectory()
        let file = directory.file("run.json")
        let command = """
            ulimit -n 200; exec "$0" run fleet storm --brokers 50 --topics 2 --rate 100 --seconds 0.05 --warm-up 0 \
            --repetitions 1 --no-ceiling --json "$1"
            """
        let process = try NodeProcess(
            "/bin/sh", arguments: ["-c", command, ProductsDirectory.executable("hearsay-bench"), file])
        try #require(try process.waitForExit(within: .seconds(600)) == .exit(0), "\(process.errorText)")
        let report = try Report.read(file)
        #expect(report.measurements[0].probes?.reason?.hasSuffix("ulimit -Hn is 200") == true)
        #expect(Set(report.figures.map(\.probes)) == [.notListening])
        #expect(process.outputLines.count { $0.contains("the brokers answered no probes") } == 2)
    }

    @Test func aFileWithoutTheFieldOpensAndIsCompared() throws {
        let directory = TemporaryDirectory()
        let file = directory.file("earlier.json")
        var report = Report(server: "ns", command: [])
        report.measurements = [Measurement(name: "a", loop: "open", pace: 1, connections: 1, bodyBytes: 0)]
        report.figures = [LimitFigure("b", Spread([1]), "B")]
        report.figures[0].probes = nil
        try report.write(file)
        try #require(!TextFile.read(file).contains("probes"))
        let probes = ProbeAnswers(listeningBrokers: 3, answeringBrokers: 2, answers: 9)
        (report.measurements[0].probes, report.figures[0].probes) = (probes, probes)
        let expected = [
            "  A: the brokers answered no probes",
            "  B: 2 of 3 brokers answered probes (9 probes during the measurement)",
        ]
        #expect(try Report.read(file).compared(with: report).filter { $0.contains("probes") } == expected + expected)
    }
}
