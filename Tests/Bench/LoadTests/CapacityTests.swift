import Basics
import Glibc
import TestSupport
import Testing

@testable import Load

@Suite("The number of brokers that a server carries", .serialized)
struct CapacityTests {
    // MARK: The search

    /// The estimate, the most brokers that pass, and the numbers that are tried. The minimum is 1,000.
    @Test(arguments: [
        (100_000.0, 110_000, [100_000, 125_000, 111_000, 105_000]),
        (100_000, 90_000, [100_000, 80_000, 89_400, 94_500]),
        (100_000, 200_000, [100_000, 125_000, 187_000, 280_000, 228_000, 206_000, 196_000]),
        (10_000, 999, [10_000, 8_000, 5_120, 2_090, 1_000]),
        (0, 1_000, [1_000, 1_250, 1_110, 1_050]),
    ])
    func search(estimate: Double, limit: Int, expected: [Int]) {
        var search = BrokerSearch(estimate: estimate, minimum: 1_000)
        var tried: [Int] = []
        while let brokers = search.next {
            tried.append(brokers)
            search.record(hasPassed: brokers <= limit)
        }
        #expect(tried == expected)
        #expect(search.passed == tried.filter { $0 <= limit }.max() ?? 0)
    }

    @Test(arguments: [0, 3, 5_000, 1e7], [1, 2, 17, 999, 1_234, 54_321, 3_000_000])
    func searchEndsJustBelowTheLimit(estimate: Double, limit: Int) {
        var search = BrokerSearch(estimate: estimate, minimum: 1)
        for _ in 0..<60 { search.record(hasPassed: (search.next ?? 0) <= limit) }
        #expect(search.next == nil)
        #expect(search.passed <= limit && Double(search.passed) * 1.07 >= Double(limit))
    }

    @Test(arguments: [
        ([9.0, 9, 9, 9, 9, 9, 9, 9, 9], false),
        ([9, 9, 9, 9, 9, 9, 9, 9, 9, 9], true),
        ([1, 2, 4, 6, 8, 9, 9, 9, 9, 9], false),
        ([1, 2, 4, 6, 8, 9, 9, 9, 9, 9, 9, 9, 9], true),
        ([9, 2, 9, 9, 9, 9, 20, 9, 9, 9], true),
    ])
    func warmUp(rates: [Double], isSteady: Bool) { #expect(WarmUp(rates: rates).isSteady == isSteady) }

    // MARK: One trial

    /// A trial of one second with 1,000 heartbeats. Times are in milliseconds.
    struct Trial: Sendable {
        var answered = 1_000
        var wrong = 0
        var unanswered = 0
        var latency: Int64 = 1
        var delay: Int64 = 0
        var generatorTime: Int64 = 400
        var generatorWait: Int64 = 0

        var verdict: CapacityTrial {
            var (heartbeats, lookups) = (Interval(), Interval())
            (heartbeats.due, heartbeats.answered) = (1_000, answered)
            (lookups.wrong, lookups.unanswered) = (wrong, unanswered)
            lookups.latencies.record(latency * 1_000_000)
            lookups.sendDelays.record(delay * 1_000_000)
            var outcome = RunOutcome(
                intervals: [[heartbeats], [lookups]], lengths: [1_000_000_000], usages: [nil, nil])
            outcome.generatorTimes = [generatorTime * 1_000_000]
            outcome.generatorWait = generatorWait * 1_000_000
            outcome.complaints = [LoadError(.wrongAnswer, "code 2 instead of code 0")]
            return CapacityTrial(outcome, bound: .milliseconds(10), generators: 1)
        }
    }

    private static let verdicts: [(Trial, String?, Bool)] = [
        (Trial(), nil, false),
        (Trial(answered: 980, latency: 9, delay: 8, generatorTime: 1_000), nil, false),
        (Trial(answered: 979), "only 979 of 1,000 heartbeats were answered in time", false),
        (Trial(answered: 500, generatorTime: 950), "only 500 of 1,000 heartbeats were answered in time", true),
        (Trial(answered: 500, generatorWait: 550), "only 500 of 1,000 heartbeats were answered in time", true),
        (Trial(latency: 11, delay: 4), "lookup p99 was 11.0 ms", false),
        (Trial(latency: 11, delay: 6), "lookup p99 was 11.0 ms", true),
        (Trial(wrong: 3, delay: 6), "3 responses were wrong: code 2 instead of code 0", false),
        (Trial(unanswered: 2), "2 requests received no response", false),
    ]

    @Test(arguments: verdicts)
    func verdict(trial: Trial, failure: String?, isGeneratorLimited: Bool) {
        #expect(trial.verdict.failure == failure)
        #expect(trial.verdict.isGeneratorLimited == isGeneratorLimited)
    }

    // MARK: The answer

    private func result(_ brokers: [Int], failed: Trial = Trial(latency: 12)) -> CapacityResult {
        CapacityResult(
            server: "ns", fleet: Capacity.fleet(topics: 1_000), bound: .milliseconds(10),
            runs: brokers.map { .init(brokers: $0, failed: failed.verdict) })
    }

    @Test func sentenceAndExtrapolation() {
        let found = result([60_000, 54_000, 66_000, 57_000, 63_000])
        #expect(
            found.sentence == "ns carries 60,000 brokers of 1,000 topics at a 30 s heartbeat, "
                + "with lookup p99 under 10 ms (54,000 to 66,000 in 5 runs).")
        #expect(found.notes.count == 2 && found.notes[1] == "With more brokers, lookup p99 was 12.0 ms.")
        #expect(found.notes[0].contains("2,000 heartbeats per second: 1,000 registered brokers sent them 60.0 times"))
        #expect(!result([1_000]).notes.contains { $0.hasPrefix("Extrapolated") })
    }

    @Test func aLimitOfTheGeneratorMakesTheResultALowerBound() {
        let found = result([5_000, 6_000, 7_000], failed: Trial(latency: 12, delay: 9))
        #expect(found.sentence.hasPrefix("ns carries at least 6,000 brokers"))
        #expect(found.notes.contains { $0.hasPrefix("The load generator was the limit in 3 of 3 runs") })
        #expect(CapacityResult.ratio(of: found, to: result([3_000])).hasSuffix("the true ratio may differ."))
    }

    @Test func ratio() {
        let (first, none) = (result([1_000, 2_000, 4_000]), result([0, 0, 3_000]))
        #expect(
            CapacityResult.ratio(of: result([5_000, 8_000, 12_000]), to: first)
                == "B carries 4.00 times as many brokers as A (3.00 to 5.00 in 3 pairs of runs).")
        #expect(none.sentence.hasPrefix("ns did not carry 1,000 brokers") && none.sentence.contains("2 of 3 runs"))
        #expect(CapacityResult.ratio(of: first, to: none).hasPrefix("There is no ratio"))
    }

    @Test func aComparisonKeepsTheNotes() {
        var report = Report(server: "ns", command: [])
        report.figures = [result([5_000], failed: Trial(latency: 12, delay: 9)).figure]
        #expect(report.compared(with: report).count { $0.contains("The load generator was the limit") } == 2)
    }

    // MARK: A real node

    private func smallCapacity() -> Capacity {
        var capacity = Capacity(WorkloadSettings(fleet: Fleet(brokers: 4, topics: 3)))
        (capacity.bound, capacity.runs, capacity.length, capacity.warmUp) = (.seconds(60), 3, .milliseconds(30), .zero)
        return capacity
    }

    /// The descriptors of this process that are connected to a port.
    private func connections(to port: UInt16) -> [Int32] {
        (0..<1_024).filter { descriptor in
            var (peer, length) = (sockaddr_in(), socklen_t(MemoryLayout<sockaddr_in>.size))
            let status = withUnsafeMutablePointer(to: &peer) {
                $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { getpeername(descriptor, $0, &length) }
            }
            return status == 0 && peer.sin_family == AF_INET && UInt16(bigEndian: peer.sin_port) == port
        }
    }

    @Test func aClosedConnectionDoesNotFailTheLaterRuns() throws {
        let server = try ServerUnderTest.node(Program(ProductsDirectory.executable("hearsay")))
        defer { server.stop() }
        let found = try smallCapacity().measure([server]) { line in
            // The lookups have the last connections.
            guard line.hasPrefix("run 1 ") else { return }
            for descriptor in connections(to: server.address.port).suffix(7) { shutdown(descriptor, Int32(SHUT_RDWR)) }
        }[0]
        #expect(found.brokers.lowest >= 4)
        #expect(found.notes.contains { $0.hasPrefix("The benchmark reconnected once") }, "\(found.notes)")
    }

    @Test(arguments: ["capacity", "run", "pair"]) func aRunningNodeReportsNoCrashAfterwards(command: String) throws {
        let hearsay = ProductsDirectory.executable("hearsay")
        let node = try ServerUnderTest.node(Program(hearsay))
        defer { node.stop() }
        let server = try ServerUnderTest.running(at: "\(node.address)", process: nil)
        var settings = WorkloadSettings(fleet: Fleet(brokers: 4, topics: 3))
        settings.bystanders = Fleet(brokers: 2, topics: 2, label: "other")
        let (plan, length) = (Workload.heartbeat.plan(settings), Duration.milliseconds(30))
        switch command {
        case "capacity": _ = try smallCapacity().measure([server]) { _ in }
        case "run":
            let phases = Phases(warmUp: .zero, repetitions: 1, length: length)
            _ = try Session(server: server, phases: phases).measure(plan, .closed(depth: 1))
        default: _ = try Alternation(rounds: 2, length: length).run([Arm("node", server, plan)])
        }
        let status = try NodeProcess(hearsay, arguments: ["status", "-n", "\(node.address)"])
        _ = try status.waitForExit()
        let text = status.outputLines.joined(separator: "\n")
        #expect(text.contains("0 brokers") && !text.contains("disappeared"), "\(text)")
    }

    // MARK: The command

    private func capacity(_ arguments: [String]) throws -> (ending: NodeProcess.Ending, lines: [String]) {
        let small = ["capacity", "--brokers", "4", "--topics", "3", "--seconds", "0.03", "--warm-up", "0.02"]
        let process = try NodeProcess(ProductsDirectory.executable("hearsay-bench"), arguments: small + arguments)
        return (try process.waitForExit(within: .seconds(600)), process.outputLines)
    }

    /// With a bound of a minute, even the slowest host carries four brokers.
    @Test func twoRealNodes() throws {
        let hearsay = ProductsDirectory.executable("hearsay")
        let running = try ServerUnderTest.node(Program(hearsay))
        defer { running.stop() }
        let directory = TemporaryDirectory()
        let files = ["a", "b"].map { "\(directory.path)/\($0).json" }
        let run = try capacity(
            ["--server", "\(running.address)", "--server", hearsay, "--runs", "3", "--bound", "60000", "--json"] + files
        )
        #expect(run.ending == .exit(0))
        #expect(run.lines.allSatisfy { $0.count <= 100 })
        let text = run.lines.flatMap { $0.split(separator: " ") }.joined(separator: " ")
        let found = try files.map { try #require(try Report.read($0).figures.first).value }
        for brokers in found {
            #expect(brokers.values.count == 3 && brokers.lowest >= 4)
            let numbers = [brokers.median, brokers.lowest, brokers.highest].map { Int($0).grouped }
            #expect(
                text.contains(
                    " \(numbers[0]) brokers of 3 topics at a 30 s heartbeat, with lookup p99 under 60,000 ms "
                        + "(\(numbers[1]) to \(numbers[2]) in 3 runs)."))
            let extrapolation = "Extrapolated from \((brokers.median / 30).short) heartbeats per second: 4 registered"
            #expect(text.contains(extrapolation) == (brokers.median > 4))
        }
        #expect(text.contains("limits.brokers") == (found[1].median > 10_000))
        #expect(text.contains("A: \(running.address) carries ") && text.contains("B: hearsay carries "))
        #expect(text.contains("B carries \((found[1].median / found[0].median).short) times as many brokers as A"))
    }

    @Test func aServerWithWrongRoutesCarriesNothing() throws {
        let server = try ServerUnderTest.limit(
            Program(ProductsDirectory.executable("limit-server")), canned: Array("no".utf8))
        defer { server.stop() }
        let run = try capacity(["--server", "\(server.address)", "--runs", "1"])
        let text = run.lines.flatMap { $0.split(separator: " ") }.joined(separator: " ")
        #expect(run.ending == .exit(1))
        #expect(text.contains("did not carry 4 brokers") && text.contains("a body of 2 bytes that is not a route"))
    }

    @Test(arguments: [
        ["--runs", "0"], ["--bound", "nan"], ["--seconds", "6"], ["--topics", "0"], ["--changed", "1"],
        ["--bystanders", "1"], ["--json", "a", "b"], ["--server", "nonsense"],
        ["--server", "a", "--server", "b", "--server", "c"],
    ])
    func invalidOptionsAreRefused(arguments: [String]) throws {
        let run = try capacity(arguments)
        #expect(run.ending == .exit(2) && run.lines.isEmpty)
    }
}
