import Basics
import TestSupport
import Testing

@testable import Load

/// Five repetitions have 1,000 requests of 100 µs each. A pause makes 100 requests of the third take 900 ms, which is 2 % of all.
@Suite("Percentiles are those of all requests")
struct OverallPercentileTests {
    private func repetitions(pause: Bool) -> [Histogram] {
        (0..<5).map { repetition in
            var latencies = Histogram()
            for request in 0..<1_000 {
                latencies.record(pause && repetition == 2 && request < 100 ? 900_000_000 : 100_000)
            }
            return latencies
        }
    }

    /// - Parameter isOld: whether it has only what earlier releases wrote.
    private func report(pause: Bool, isOld: Bool = false) -> Report {
        let plan = Workload.miss.plan(WorkloadSettings(fleet: Fleet(brokers: 1, topics: 2)))
        var measured = Measured(plan.paced(.open(perSecond: 1_000)))
        for latencies in repetitions(pause: pause) {
            var interval = Interval()
            (interval.due, interval.answered, interval.latencies) = (1_000, 1_000, latencies)
            measured.add(
                RunOutcome(intervals: [[interval]], lengths: [1_000_000_000], usages: [nil, nil], generatorTimes: [0]))
        }
        var report = Report(server: "s", command: [])
        report.measurements = [measured.measurement]
        if isOld { report.measurements[0].latencies = nil }
        return report
    }

    private func storm(pause: Bool) -> LimitFigure {
        let readings = repetitions(pause: pause).map {
            Storm.Reading(
                registeredSeconds: 1, routableSeconds: 1, bodyBytes: 1, lookups: $0, lateness: 0, wrong: 0, reasons: [])
        }
        return Storm.figures(Fleet(brokers: 1, topics: 2), readings)[1]
    }

    private func idle(pause: Bool) -> LimitFigure {
        repetitions(pause: pause).map { IdleConnections.Reading(count: 9, lookups: $0, wrong: 0, reasons: []) }.figures[
            0]
    }

    @Test(arguments: [false, true]) func inAComparisonAndAPlot(isOld: Bool) {
        let reports = [false, true].map { report(pause: $0, isOld: isOld) }
        let lines = reports[0].compared(with: reports[1])
        #expect(lines[3].hasPrefix("  p50 µs: A 100, B 100, B/A 1.00 "))
        #expect(lines[4].hasPrefix("  p99 µs: A 100, B 900,000, B/A 9000.00 (1.00 to 9000.00)"))
        #expect(Plot.pictures(reports, names: ["a", "b"])[0].svg.contains("p99 900 ms"))
    }

    @Test func inACurve() throws {
        var curve = Curve("", over: .rate)
        curve.points = [(1_000, report(pause: true).measurements[0])]
        let rows = curve.csv.split(separator: "\n").map { $0.split(separator: ",", omittingEmptySubsequences: false) }
        let column = try #require(rows[0].firstIndex(of: "allP99"))
        #expect(rows.dropFirst().map { $0[column] } == Array(repeating: "900000.00", count: 5))
        // The axis has its 1,000,000 µs at 70, and its 100 µs at 270.
        #expect(curve.svg.matches(of: /polyline points='[0-9.]+,([0-9]+)/).map(\.1) == ["270", "72"])
    }

    @Test func inTheFiguresOfOtherWorkloads() {
        #expect(idle(pause: true).line.hasSuffix("idle connections: 900 ms (0.100 to 900)"))
        #expect(storm(pause: true).detail.hasPrefix("p99 900 ms;"))
        #expect([false, true].map { storm(pause: $0).isReached } == [true, false])
        #expect(
            Comparison.lines(idle(pause: false), idle(pause: true))[0].hasPrefix("  ms: A 0.100, B 900, B/A 9000.00"))
    }

    @Test func anOlderFigureIsOnlyARange() {
        let visible = ["median", "p99"].map {
            LimitFigure(
                "until a client sees 1 of 2 topics changed, \($0)", Percentile(99, of: repetitions(pause: true)))
        }
        for new in [idle(pause: true), storm(pause: true)] + visible {
            var old = new
            old.overall = nil
            let lines = Comparison.lines(old, new)
            #expect(lines[0] == "  ms: A 0.100 to 900, B 900" && lines[1].hasPrefix("    A: this older file"))
            #expect(!lines.contains { $0.hasPrefix("    A: p99") })
        }
    }

    /// A real run has no known pause, but its slowest request is in only one repetition.
    @Test func inTheTableAndTheFileOfARun() throws {
        let directory = TemporaryDirectory()
        let words = "run hit visible --brokers 2 --topics 2 --closed 1 --seconds 0.03 --warm-up 0 --no-ceiling --json"
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay-bench"),
            arguments: words.split(separator: " ").map(String.init) + [directory.file("run.json")])
        try #require(try process.waitForExit(within: .seconds(120)) == .exit(0), "\(process.errorText)")
        let report = try Report.read(directory.file("run.json"))
        let latencies = try #require(report.measurements[0].latencies)
        let row = try #require(process.outputLines.first { $0.hasPrefix(" median") }).split(separator: " ")
        #expect(row[4...7].map(String.init) == [0, 2, 3, 4].map { latencies[$0].short })
        #expect(latencies[4] == report.measurements[0].latency(100).repetitions.highest)
        #expect(report.figures.map { $0.overall != nil } == [true, true])
    }
}
