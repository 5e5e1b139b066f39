import Glibc
import TestSupport
import TestTraits
import Testing

@testable import Load

@Suite("Files and pictures")
struct ReportTests {
    private func measurement(_ name: String, rates: [Double], cpu: Double?) -> Measurement {
        var measurement = Measurement(name: name, loop: "open", pace: 100, connections: 2, bodyBytes: 0)
        measurement.repetitions = rates.map {
            Measurement.Repetition(
                seconds: 2, due: 200, answered: Int($0 * 2), wrong: 0, unanswered: 0, cpuMicroseconds: cpu,
                residentBytes: 1 << 20, lateness: 1, latencies: [10, 20, 30, 40, 50])
        }
        measurement.distribution = [
            .init(percentile: 0, value: 8), .init(percentile: 50, value: 10), .init(percentile: 99, value: 30),
            .init(percentile: 100, value: 50),
        ]
        return measurement
    }

    private func report(_ measurements: [Measurement]) -> Report {
        var report = Report(server: "hearsay, 3 nodes, gossip protect", command: ["hearsay-bench"])
        report.measurements = measurements
        return report
    }

    @Test("a file says the same when it is read again")
    func roundTrip() throws {
        var before = report([measurement("a", rates: [10, 20, 30], cpu: nil)])
        before.figures = [LimitFigure("f", Spread([1, .nan, .infinity]), "ms", detail: "d").atMost(2)]
        let path = "/tmp/hearsay-load-test-\(monotonicTime()).json"
        try before.write(path)
        defer { remove(path) }
        let after = try Report.read(path)
        #expect(after.measurements[0].perSecond.values == [10, 20, 30])
        #expect(after.measurements[0].cpuMicroseconds.values.isEmpty)
        #expect(after.machine == before.machine)
        #expect(after.figures[0].value.values[1].isNaN)
        #expect(after.figures[0].goal == before.figures[0].goal)
    }

    @Test("no number in a file crashes a comparison or a plot", .slow, arguments: ["", "inf", "nan"])
    func extremeNumbers(word: String) throws {
        var intact = report([measurement("a", rates: [10, 20, 30], cpu: 2), measurement("b", rates: [5], cpu: 1)])
        intact.measurements[1].loop = "closed"
        intact.figures = [LimitFigure("f", Spread([1, 2]), "ms", detail: "d").atMost(2)]
        let (directory, json) = (TemporaryDirectory(), try intact.json())
        var readable = 0
        for seed in 1...100 as ClosedRange<UInt64> {
            var numbers = ExtremeNumbers(seed: seed, oneIn: 15)
            var text = numbers.applied(to: json)
            if !word.isEmpty { text = text.replacing("3000000000", with: "\"\(word)\"") }
            guard let read = try? Report.read(directory.write(text, to: "a.json")) else { continue }
            readable += 1
            _ = read.compared(with: intact) + intact.compared(with: read)
            _ = Plot.pictures([read, intact], names: ["one", "two"])
        }
        #expect((10..<100).contains(readable))
    }

    @Test("what is no report is named", arguments: ["/dev/null", "/no/such/file", "/proc/version"])
    func noReport(path: String) {
        #expect(throws: LoadError.self) { try Report.read(path) }
    }

    @Test("a comparison says by how much, and whether the spreads overlap")
    func comparison() {
        let left = report([measurement("a", rates: [10, 20, 30], cpu: 2), measurement("b", rates: [1], cpu: nil)])
        let right = report([measurement("a", rates: [20, 40, 60], cpu: 1), measurement("c", rates: [1], cpu: nil)])
        let lines = left.compared(with: right)
        #expect(lines[1] == "  capacity, answers/s: A 20.0, B 40.0, B/A 2.00 (0.67 to 6.00), spreads overlap")
        #expect(lines[2] == "  server CPU µs: A 2.00, B 1.00, B/A 0.50 (0.50 to 0.50)")
        #expect(lines.suffix(2) == ["b: only in A", "c: only in B"])
    }

    @Test(arguments: [([8.0, 10, 12], "1.00 to 1.00"), ([10, 12, 8], "0.67 to 1.25")])
    func onlyTheRangeOfPairsDependsOnTheOrder(rates: [Double], paired: String) {
        let (first, second) = (
            measurement("a", rates: [8, 10, 12], cpu: nil), measurement("a", rates: rates, cpu: nil)
        )
        #expect(Comparison(first, second).lines[1].contains("A 10.0, B 10.0, B/A 1.00 (0.67 to 1.50)"))
        #expect(Comparison(first, second, isPaired: true).lines[1].contains("B/A 1.00 (\(paired))"))
    }

    @Test("a comparison gives the reasons for wrong responses")
    func reasons() {
        var wrong = measurement("a", rates: [10], cpu: nil)
        wrong.repetitions[0].wrong = 2
        wrong.notes = ["code 2 instead of code 0"]
        let lines = Comparison(measurement("a", rates: [10], cpu: nil), wrong).lines
        #expect(lines.suffix(2) == ["  WRONG answers: A 0, B 2", "    B: code 2 instead of code 0"])
    }

    @Test("a closed loop is never labelled open", arguments: ["open", "closed"], ["open", "closed"])
    func loopLabel(first: String, second: String) {
        let reports = [first, second].map { loop in
            var measurement = measurement("a", rates: [10], cpu: nil)
            measurement.loop = loop
            return report([measurement])
        }
        let svg = Plot.pictures(reports, names: ["one", "two"])[0].svg
        let isOpen = first == "open" && second == "open"
        #expect(svg.contains("open loop") == isOpen)
        #expect(svg.contains("closed loop") == !isOpen)
    }

    @Test("the throughput of a run at half of the capacity is the capacity, and a fixed rate has none")
    func throughput() {
        var (fixed, half) = (measurement("a", rates: [100], cpu: nil), measurement("a", rates: [100], cpu: nil))
        half.capacityPerSecond = 200
        fixed.capacityPerSecond = nil
        #expect(Plot.pictures([report([fixed])], names: ["one"]).map(\.name) == ["latency-1"])
        let svg = Plot.pictures([report([half]), report([fixed])], names: ["one", "two"])[1].svg
        #expect(svg.contains(">200/s<") && !svg.contains(">100/s<") && svg.contains("the rate was fixed"))
        #expect(Comparison(half, half).lines[1] == "  capacity, answers/s: A 200, B 200, B/A 1.00")
        #expect(Comparison(half, fixed).lines[1].hasPrefix("  answers/s at the offered rate: A 100"))
    }

    @Test("files with one workload each are compared, and others only if they share one")
    func differentWorkloads() {
        let (a, b, c) = (
            measurement("a", rates: [1], cpu: nil), measurement("b", rates: [1], cpu: nil),
            measurement("c", rates: [1], cpu: nil)
        )
        #expect(report([a]).compared(with: report([b]))[1] == "  with a DIFFERENT workload in B: b")
        #expect(
            report([a]).hasAnythingInCommon(with: report([b])) && report([a, c]).hasAnythingInCommon(with: report([c])))
        #expect(!report([a, c]).hasAnythingInCommon(with: report([b])))
    }

    @Test("a result near the generator's own ceiling says so")
    func ceiling() {
        var measurement = measurement("a", rates: [100], cpu: nil)
        #expect(!measurement.isNearCeiling)
        measurement.ceilingPerSecond = 150
        #expect(!measurement.isNearCeiling)
        measurement.ceilingPerSecond = 140
        #expect(measurement.isNearCeiling)
    }

    @Test("pictures have every series, escape names, and close what they open")
    func pictures() {
        let reports = [
            report([measurement("a <&> b", rates: [10, 20], cpu: 2)]),
            report([measurement("a <&> b", rates: [15], cpu: 2)]),
        ]
        let pictures = Plot.pictures(reports, names: ["one", "two"])
        #expect(pictures.map(\.name) == ["latency-1", "throughput"])
        for picture in pictures {
            #expect(picture.svg.contains("a &lt;&amp;&gt; b"))
            #expect(picture.svg.contains("one") && picture.svg.contains("two"))
            #expect(picture.svg.contains("hearsay, 3 nodes, gossip protect"))
            #expect(picture.svg.hasPrefix("<svg ") && picture.svg.hasSuffix("</svg>\n"))
            #expect(!picture.svg.contains("nan") && !picture.svg.contains("inf"))
            let opened = picture.svg.split(separator: "<").filter { $0.hasPrefix("text ") }.count
            #expect(opened > 5 && picture.svg.split(separator: "<").filter { $0.hasPrefix("/text>") }.count == opened)
        }
        #expect(Plot.pictures([report([])], names: ["x"]).isEmpty)
    }

    @Test func everyRateOfASweepIsDrawn() {
        let sweep = (1...8).map { step in
            var point = measurement("a", rates: [1_000], cpu: nil)
            point.pace = Double(100 * step)
            return point
        }
        let pictures = Plot.pictures([report([sweep[0]]), report(sweep)], names: ["one", "two"])
        #expect(pictures.map(\.name) == (1...8).map { "latency-\($0)" })
        for (index, picture) in pictures.enumerated() {
            #expect(picture.svg.contains("two: \(100 * (index + 1))/s due"))
            // A file has the same colour in every chart.
            #expect(picture.svg.contains(SeriesStyle.of(0).color) == (index == 0))
        }
    }

    @Test func everyFigureIsDrawnWithTheValueThatCompareHas() throws {
        var figures = [
            LimitFigure("tail", Percentile(overall: 9, repetitions: Spread([1, 2, 12]))),
            LimitFigure("rate", Spread([5]), "/s"), LimitFigure("growth", Spread([-3]), "B"),
            LimitFigure("lost", Spread([.nan, .infinity]), "ms", detail: "2 WRONG: code 1"),
            LimitFigure("tail", Spread([0]), "ms"),
        ]
        figures[1].bounds = Bounds(low: 5, high: .infinity)
        var result = report([])
        result.figures = figures
        let pictures = Plot.pictures([result], names: ["one"])
        try #require(pictures.map(\.name) == ["figures"])
        for text in [
            "9.00 ms", "at least 5.00/s", "-3.00 B", "- ms, WRONG responses", "2 of 2: tail", "0 ms",
        ] {
            #expect(pictures[0].svg.contains(">\(text)<"), "\(text)")
        }
        #expect(!pictures[0].svg.contains("='-"))
    }

    @Test func plotLeavesNoChartOfAnEarlierResult() throws {
        let directory = TemporaryDirectory()
        var (large, small) = (report(["a", "b"].map { measurement($0, rates: [1], cpu: nil) }), report([]))
        large.measurements[0].capacityPerSecond = 2
        small.figures = [LimitFigure("f", Spread([1]), "ms")]
        try TextFile.write(directory.file("out/latency-mine.svg"), "")
        for result in [large, small] {
            try result.write(directory.file("a.json"))
            let run = try NodeProcess(
                ProductsDirectory.executable("hearsay-bench"),
                arguments: ["plot", directory.file("a.json"), "-o", directory.file("out")])
            #expect(try run.waitForExit(within: .seconds(120)) == .exit(0), "\(run.errorText)")
        }
        #expect(TextFile.names(in: directory.file("out"))?.sorted() == ["earlier", "figures.svg", "latency-mine.svg"])
        #expect(
            TextFile.names(in: directory.file("out/earlier/1"))?.sorted()
                == ["latency-1.svg", "latency-2.svg", "throughput.svg"])
    }
}
