import Basics
import TestSupport
import TestTraits
import Testing

@testable import Load

@Suite("Capacity, saturation, curves and workloads of one's own", .serialized)
struct CurveTests {
    private let short = ["--seconds", "0.03", "--warm-up", "0", "--repetitions", "2", "--no-ceiling"]

    private func bench(_ arguments: [String]) throws -> (ending: NodeProcess.Ending, lines: [String]) {
        let process = try NodeProcess(ProductsDirectory.executable("hearsay-bench"), arguments: arguments + short)
        return (try process.waitForExit(within: .seconds(120)), process.outputLines)
    }

    /// Rates at depth 1, 4, 16 and on; bytes of a request; the capacity; tries.
    @Test(arguments: [
        // It grows to the end.
        ([1.0, 2, 3, 4, 5, 6], 100, 6.0, 6),
        // One try was disturbed.
        ([10, 9, 30, 30, 29, 99], 100, 30, 5),
        // No more than four of these fit.
        ([1, 2, 3], 8 << 20, 2, 2),
    ])
    func capacity(rates: [Double], bytes: Int, found: Double, tries: Int) {
        var search = CapacitySearch(connections: 8, requestBytes: bytes)
        var count = 0
        while let depth = search.next {
            #expect(depth == 1 << (2 * count))
            search.tried(rate: rates[count])
            count += 1
        }
        #expect(search.best == found && count == tries)
    }

    /// Answers to 1,000 requests, by repetition.
    @Test(arguments: [([1_000, 990, 1_004], false), ([500, 1_000, 1_000], false), ([900, 970, 1_000], true)])
    func saturatedPointsHaveNoLatency(answered: [Int], isSaturated: Bool) {
        var found = Measurement(name: "", loop: "open", pace: 1_000, connections: 8, bodyBytes: 0)
        found.repetitions = answered.map {
            .init(
                seconds: 1, due: 1_000, answered: $0, wrong: 0, unanswered: 0, lateness: 0,
                latencies: [77, 78, 79, 80, 81])
        }
        var curve = Curve("a <b>", over: .rate)
        curve.points = [(1_000, found)]
        #expect(found.isSaturated == isSaturated)
        #expect(curve.csv.contains("77.00") != isSaturated)
        #expect(curve.svg.contains("saturated") == isSaturated && curve.svg.contains("a &lt;b&gt;"))
    }

    @Test("generators share the rate, and a repetition has no answers of the one before")
    func crew() throws {
        let server = try ServerUnderTest.node(Program(ProductsDirectory.executable("hearsay")))
        defer { server.stop() }
        let crew = try Crew(
            Workload.hit.plan(WorkloadSettings(fleet: Fleet(brokers: 2, topics: 2))), to: server, size: 3, pinning: nil)
        _ = try crew.run(.closed(depth: 100), warmUp: .zero, length: .milliseconds(1))
        let next = try crew.run(.open(perSecond: 800), warmUp: .zero, length: .milliseconds(100)).intervals[0][0]
        #expect((80...83).contains(next.due) && next.answered <= next.due && next.wrong == 0)
    }

    @Test(.slow, arguments: Curve.Axis.allCases)
    func sweepMakesItsFolder(axis: Curve.Axis) throws {
        let directory = TemporaryDirectory()
        let stem = "\(directory.path)/not/there/hit-\(axis)"
        let pace = axis == .rate ? [] : ["--rate", "100"]
        #expect(
            try bench(
                ["sweep", "hit", "--over", "\(axis)", "--values", "40, 20", "-o", "\(directory.path)/not/there"] + pace
            ).ending == .exit(0))
        #expect(
            TextFile.read(stem + ".csv").split(separator: "\n").dropFirst().map { $0.prefix(4) } == [
                "20,1", "20,2", "40,1", "40,2",
            ])
        #expect(
            try Report.read(stem + ".json").measurements.count == 2 && TextFile.read(stem + ".svg").hasPrefix("<svg"))
        #expect(TextFile.read(stem + ".svg").contains(">hearsay</text>"))
    }

    @Test(.slow) func aSweepMovesTheEarlierCurveAside() throws {
        let directory = TemporaryDirectory()
        try directory.write("earlier", to: "hit-rate.json")
        #expect(try bench(["sweep", "hit", "--values", "20,40", "-o", directory.path]).ending == .exit(0))
        #expect(TextFile.read(directory.file("earlier/1/hit-rate.json")) == "earlier")
        #expect(TextFile.names(in: directory.file("earlier")) == ["1"])
    }

    @Test func nothingIsMeasuredThatCannotBeKept() throws {
        let run = try bench(["run", "hit", "--json", "/dev/null/results.json"])
        #expect(run.ending == .exit(2) && run.lines.isEmpty)
    }

    @Test func theShippedWorkloadRunsInSmall() throws {
        let run = try bench([
            "run", "visible", "--file", Repository.path("bench/workloads/busy-day.yaml"), "--brokers", "3", "--topics",
            "9", "--rate", "100",
        ])
        #expect(run.ending == .exit(0))
        #expect(run.lines.allSatisfy { $0.count <= 100 })
        #expect(run.lines.contains { $0.contains("3 × 9 topics + 2.00 heartbeat/s + 10.0 changed/s") })
        #expect(run.lines.count { $0.contains("until a client sees 1 of 9 topics changed") } == 2)
    }

    /// The value, and the changed topics when `--topics 200` replaces the file's 10.
    @Test(arguments: [("all", 200), ("1.5%", 3), ("0", 0), ("150", 150)])
    func aFileTakesTheValuesOfTheOptions(changed: String, count: Int) throws {
        let directory = TemporaryDirectory()
        let text = "send: changed\ntopics: 10\nchanged: \(changed)\nbystanders: 2\nbeside: [{send: miss, rate: 0.13}]"
        try TextFile.write(directory.file("w"), text)
        let run = try bench([
            "run", "--file", directory.file("w"), "--topics", "200", "--brokers", "1", "--rate", "1e-300",
        ])
        #expect(run.ending == .exit(0))
        #expect(run.lines.contains("registration, \(count) changed, 1 × 200 topics, beside 2 × 10 + 0.130 miss/s"))
    }

    @Test(arguments: [
        ("brokers: 3", "send"), ("send: hit\ntopcs: 3", "topics"), ("send: hit\nbeside: [{send: miss}]", "rate"),
        ("send: hit\nbeside: [{send: miss, rate: nan}]", "above 0"), ("send: hit\nchanged: 101", "up to 100,"),
        ("send: hit\ntopics:\u{A0}3", "2: this line contains a no-break space"), ("send：hit", "full-width"),
        ("send: hit\nnewTopics: 1", "needs send: fleet"), ("send: fleet\nnewTopics: nan", "from 0.1 to 10,000"),
    ])
    func faultsOfAFileAreNamed(text: String, word: String) throws {
        let directory = TemporaryDirectory()
        try TextFile.write(directory.path + "/w.yaml", text)
        let error = #expect(throws: LoadError.self) { try WorkloadFile.read(directory.path + "/w.yaml") }
        #expect(error?.description.contains(word) == true)
    }
}
