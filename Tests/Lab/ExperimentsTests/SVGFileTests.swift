import TestSupport
import TestTraits
import Testing

@testable import Experiments

/// The charts of a sweep and the timelines, as files of their own.
@Suite struct SVGFileTests {
    /// Three runs at each point. Sends fail only in `stock`, no node has a zombie, and `stock` does not converge.
    private func sweep(_ axes: String...) throws -> (sweep: Sweep, files: [String: String], page: String) {
        var scenario = Scenario.sample
        scenario.answer = [.timeToConverge, .zombies]
        var sweep = try Sweep(axes.map { try #require(Variation($0)) }, arms: [.stock, .protect], runs: 3)
        for point in sweep.points {
            for run in 1...3 {
                var stock = ArmResult(arm: .stock, history: [], figures: [.sendsFailed: Double(run), .zombies: 0])
                stock.lowerBounds = [.timeToConverge: 10]
                let protect = ArmResult(
                    arm: .protect, history: [], figures: [.sendsFailed: 0, .zombies: 0, .timeToConverge: 2])
                var record = Sweep.Record(study: "", point: point, run: run, arms: [stock, protect])
                (record.seed, record.duration) = (77, 612.5)
                sweep.add(record)
            }
        }
        let files = SweepCharts(sweep, of: scenario).files(facts: "a <&> b\u{1}")
        let page = SweepPage.text(sweep, of: scenario, driver: .simulated, facts: [], command: "")
        return (sweep, Dictionary(uniqueKeysWithValues: files.map { ($0.name, $0.text) }), page)
    }

    @Test func eachChartIsAFileUnlessItIsAllZero() throws {
        let (_, files, page) = try sweep("nodes=3,5", "seed=1,2")
        let names = ["sendsFailed", "timeToConverge"].flatMap { figure in
            ["1", "2", "protect", "stock"].map { "\(figure)-\($0).svg" }
        }
        #expect(files.keys.sorted() == names)
        // The page begins with a copy of one chart.
        #expect(page.ranges(of: "role=\"img\"").count + page.ranges(of: "class=\"heat\"").count == files.count + 1)
        #expect(files["timeToConverge-stock.svg"]?.contains(">over 10 s<") == true)
    }

    @Test(arguments: [("nodes=3,5", true), ("faults.1.partition=ring,bridge", false)])
    func linesJoinOnlyNumbers(axis: String, isJoined: Bool) throws {
        let (_, files, page) = try sweep(axis)
        #expect(page.contains("<polyline") == isJoined && files["sendsFailed.svg"]?.contains("<polyline") == isJoined)
    }

    @Test func falseEvictionsAreDrawnAgainstDetectionTime() throws {
        var sweep = try Sweep([#require(Variation("timings.expiry=60s"))], arms: [.off], runs: 1)
        let arm = ArmResult(arm: .off, history: [], figures: [.deadServed: 60, .falseEvictions: 5])
        sweep.add(Sweep.Record(study: "", point: sweep.points[0], run: 1, arms: [arm]))
        #expect(SweepCharts(sweep, of: .sample).files(facts: "").map(\.name) == ["trade-off.svg", "deadServed.svg"])
        #expect(
            SweepPage.text(sweep, of: .sample, driver: .simulated, facts: [], command: "").contains("id=\"trade-off\""))
    }

    @Test func aLowerBoundIsInTheChartAndInTheData() throws {
        let (sweep, files, _) = try sweep("nodes=3")
        #expect(files["timeToConverge.svg"]?.contains("<title>stock, 3: over 10 s</title>") == true)
        #expect(files["timeToConverge.svg"]?.contains("the run ended first") == true)
        #expect(sweep.markedRows(of: .timeToConverge) == [["3", "over 10", "2"]])
        let rows = sweep.csv.split(separator: "\n").map { $0.split(separator: ",", omittingEmptySubsequences: false) }
        let stock = Dictionary(uniqueKeysWithValues: zip(rows[0], rows[1]))
        #expect(
            ["timeToConverge", "lowerBounds", "seed", "duration"].map { stock[$0] } == [
                "10.0", "timeToConverge", "77", "612.5",
            ])
    }

    @Test(.slow, .needs(.python)) func theFilesAreXMLThatNeedsNothingElse() throws {
        let directory = TemporaryDirectory()
        try ResultFiles.write(ReportSample.standard, into: directory.path)
        for (name, text) in try sweep("nodes=3,5", "seed=1,2").files { try directory.write(text, to: name) }
        let paths = WorkDirectory.names(in: directory.path).filter { $0.hasSuffix(".svg") }.map(directory.file)
        #expect(paths.count == 8 + 1 + ReportSample.standard.arms.count)
        for path in paths {
            let svg = try #require(text(of: path))
            #expect(
                !svg.contains("var(") && !svg.contains("<script") && svg.contains(".grid { stroke: #d9dde1"), "\(path)")
            for reference in svg.matches(of: /href="#([\w-]+)"/) {
                #expect(svg.contains("id=\"\(reference.1)\""), "\(path)")
            }
        }
        let script =
            "import sys, xml.etree.ElementTree as x\nfor p in sys.argv[1:]: assert x.parse(p).getroot().tag.endswith('}svg')"
        let python = try NodeProcess(OptionalTool.python.path(), arguments: ["-c", script] + paths)
        #expect(try python.waitForExit(within: .seconds(120)) == .exit(0), "\(python.errorText)")
    }
}
