import ClusterConfiguration
import Foundation
import TestSupport
import TestTraits
import Testing

@testable import Experiments

/// A scenario of some seconds with one fault.
func shortScenario(_ name: String, _ fault: String) -> String {
    """
    name: \(name)
    title: Short
    duration: 40s
    nodes: 2
    arms: [off]
    timings: {heartbeat: 3s, scan: 1s, expiry: 12s, routePoll: 3s}
    brokers: [{group: broker-a}, {group: broker-b}]
    topics: [{name: Orders}]
    faults:
      - {at: 4s, for: 25s, \(fault)}

    """
}

func experiment(_ arguments: [String]) throws -> (ending: NodeProcess.Ending, process: NodeProcess) {
    let process = try NodeProcess(ProductsDirectory.executable("hearsay"), arguments: ["experiment"] + arguments)
    return (try process.waitForExit(within: .seconds(300)), process)
}

@Suite struct SweepTests {
    private let yaml = shortScenario("short", "powerLoss: broker-a")

    private func changed(_ changes: String...) throws -> Scenario {
        try Scenario.parse(bytes: Array(yaml.utf8), fileName: "f", with: changes.compactMap { Scenario.Setting($0) })
    }

    @Test func placesAreChangedOrAdded() throws {
        let scenario = try changed("timings.expiry = 20s", "faults.1.for=5s", "clients.producers.count=2")
        #expect(
            scenario.timings.expiry == .seconds(20) && scenario.faults[0].end == .seconds(9)
                && scenario.clients.count == 2)
    }

    @Test(arguments: [
        ("timings.expirey=1s", "expiry"), ("faults.0.for=1s", "use 1 to 1"), ("name.first=x", "has no 'first'"),
        ("nodes=many", "with nodes=many"),
    ])
    func wrongPlacesAreNamed(change: String, words: String) {
        let error = #expect(throws: ConfigurationErrors.self) { try changed(change) }
        #expect(error.map { "\($0)" }?.contains(words) == true)
    }

    @Test(arguments: [
        "", "a", "a=", "=1", "a=,", "a={name: x, value: 1},{name: x, value: 2}",
        "a={name: x, value: 1},{name: y, value: 1}",
        "a={name: '', value: 1}", "a=1,{name: 1, value: 2}",
    ])
    func noAxis(text: String) { #expect(Variation(text) == nil) }

    @Test func levelsHaveNamesThatSurviveTheCommandLine() throws {
        let long = "[[ns-1, broker-a], [ns-2, broker-b]]"
        let levels = "[{name: '北京, {b', value: {isolate: ns-1}}, {value: halves, name: even}, \(long), ring]"
        let axis = try ScenarioText.read(yaml + "vary: {faults.1.partition: \(levels)}").variations[0]
        #expect(axis.values == ["{isolate: ns-1}", "halves", long, "ring"])
        #expect(axis.labels == ["北京, {b", "even", "#3", "ring"] && Variation(axis.text) == axis)
        #expect(Variation("topics.1={name: A, queues: 1}")?.values == ["{name: A, queues: 1}"])
    }

    /// A sweep of six runs whose failed sends are the run's number times ten, plus what `more` gives for the point and the run.
    static func madeUp(_ axes: [String], arms: [Arm] = [.stock, .protect], more: (Int, Int) -> Double) throws -> Sweep {
        var sweep = try Sweep(axes.map { try #require(Variation($0)) }, arms: arms, runs: 6)
        for (index, point) in sweep.points.enumerated() {
            for run in 1...6 {
                let results = arms.map {
                    ArmResult(arm: $0, history: [], figures: [.sendsFailed: Double(10 * run) + more(index, run)])
                }
                sweep.add(Sweep.Record(study: "", point: point, run: run, arms: results))
            }
        }
        return sweep
    }

    @Test func levelsAreComparedRunByRun() throws {
        let sweep = try Self.madeUp(["sites={name: east, value: a},{name: split, value: b},c"]) { point, run in
            [100, 0, run % 2 == 0 ? 3 : -1][point]
        }
        let table = sweep.levelTables(of: .sendsFailed)[0]
        #expect(table.baseline == "sites=east")
        #expect(
            table.rows.map { $0.prefix(2).joined(separator: " ") } == [
                "split -100 (-100 to -100)", "c -99 (-101.3 to -96.7)",
            ])
        #expect(
            SweepAnswer(sweep, of: .sample).paragraphs(of: .sendsFailed) == [
                "The number of failed sends in stock and protect was lowest in a tie between sites=split and sites=c "
                    + "(medians from 35 to 36), and highest with sites=east (135)."
            ])
        #expect(sweep.csv.contains("\n\"split\",1,stock,"))
    }

    @Test func noLevelIsCalledLowestByChance() throws {
        let sweep = try Self.madeUp(["a=x,y"], arms: [.off]) { point, run in point == 1 && run == 3 ? 4 : 0 }
        let text = SweepAnswer(sweep, of: .sample).paragraphs(of: .sendsFailed).joined()
        #expect(text.hasSuffix("was a tie between all levels (medians from 35 to 37)."))
    }

    /// The level with the lowest median has an outlier, so only the other low level differs clearly from the high one.
    @Test func theSentenceAgreesWithEveryTable() throws {
        let sweep = try Self.madeUp(["a=high,noisy,low"], arms: [.off]) { point, run in
            [60, run == 6 ? 900 : -1, 0][point]
        }
        let answer = SweepAnswer(sweep, of: .sample)
        #expect(sweep.levelTables(of: .sendsFailed)[0].rows.last == ["low", "-60 (-60 to -60)"])
        #expect(
            answer.lead?.text.hasSuffix(
                "in a tie between a=noisy and a=low (medians from 34 to 35), and highest with a=high (95).") == true)
        #expect(
            answer.rankingRows(of: .sendsFailed).map(\.[3]) == [
                "tied for lowest", "tied for lowest", "+60 (+60 to +60) above a=low",
            ])
    }

    @Test func eachAxisIsComparedAtEqualLevelsOfTheOthers() throws {
        let sweep = try Self.madeUp(["a=1,2", "b=x,y"], arms: [.off]) { point, _ in [0, 1, 20, 25][point] }
        let cells = sweep.levelTables(of: .sendsFailed).map {
            $0.rows.map { "\($0[0])\($0[1]) \($0[2].prefix { $0 != " " })" }
        }
        #expect(cells == [["2x +20", "2y +24"], ["1y +1", "2y +5"]])
    }

    @Test func everyShippedSweepHasValidPoints() throws {
        for name in WorkDirectory.names(in: CommandTests.shipped) where name.hasSuffix(".yaml") {
            let path = "\(CommandTests.shipped)/\(name)"
            for point in try Sweep.points(of: Scenario.load(path: path).variations[...]) {
                _ = try Scenario.load(path: path, with: point)
            }
        }
    }

    @Test func everyFormOfPartitionCanBeVaried() throws {
        let shapes = ["halves", "{isolate: 'ns-1, broker-a'}", "[[ns-1, 'broker-a:0'], [ns-2]]"]
        let list = shapes.joined(separator: ", ")
        let file = shortScenario("short", "partition: one") + "vary: {faults.1.partition: [\(list)]}"
        let written = try shapes.map { try ScenarioText.read(shortScenario("short", "partition: \($0)")).faults }
        for axis in try [ScenarioText.read(file).variations[0], #require(Variation("faults.1.partition=\(list)"))] {
            let varied = try Sweep([axis], arms: [.off], runs: 1).points.map {
                try Scenario.parse(bytes: Array(file.utf8), fileName: "f", with: $0).faults
            }
            #expect(varied == written)
        }
        #expect(try changed("title=[draft]").title == "[draft]")
    }

    @Test(.slow) func onlyTheAnswerAndWhatClientsGotArePrinted() throws {
        let directory = TemporaryDirectory()
        let file = try directory.write(yaml + "answer: [zombies]\nclients: {producers: {asks: ns-1}}", to: "s.yaml")
        for more in [[], ["--all-figures"]] {
            let words = ["sweep", file, "--vary", "nodes=2", "--runs", "1", "--output", directory.path] + more
            let lines = Array(try experiment(words).process.outputLines.drop { !$0.hasPrefix("MEDIANS") })
            try #require(lines.count > 4)
            #expect(
                lines[1].hasPrefix("Zombies") && lines[2].hasPrefix("Sends failed") && lines[3].isEmpty == more.isEmpty)
            #expect(lines.joined().contains("Models: brokers") && lines.joined().contains("only one node"))
        }
    }

    @Test(.slow) func aSweepGoesOnAndDraws() throws {
        let directory = TemporaryDirectory()
        let (file, folder) = (directory.path + "/s.yaml", directory.path + "/short-sweep/")
        try (yaml + "vary: {timings.expiry: [9s, 18s], nodes: [1, 2]}").write(
            toFile: file, atomically: true, encoding: .utf8)
        func sweep(_ more: String...) throws -> Int? {
            #expect(try experiment(["sweep", file, "--output", directory.path] + more).ending == .exit(0))
            return text(of: folder + "sweep.jsonl")?.count { $0 == "\n" }
        }
        #expect(try sweep("--runs", "1", "--seed", "9") == 4)
        #expect(try sweep("--runs", "1") == 8, "another seed is another study")
        #expect(try sweep("--runs", "2") == 12, "the first runs are there")
        let rows = try #require(text(of: folder + "sweep.csv")).split(separator: "\n").map {
            $0.components(separatedBy: ",")
        }
        let column = try #require(rows[0].firstIndex(of: "deadServed"))
        #expect(rows.count == 9)
        for row in rows.dropFirst() {
            let expiry = row[0] == "\"9s\"" ? 9.0 : 18
            #expect(
                (expiry - 3...expiry + 1.2).contains(Double(row[column]) ?? 0), "a heartbeat less, a scan more: \(row)")
        }
        let page = try #require(text(of: folder + "sweep.html"))
        for part in [
            "id=\"deadServed\"", "class=\"heat\"", "Medians and differences",
            "sweep scenario.yaml --driver simulated --runs 2",
        ] { #expect(page.contains(part)) }
        #expect(!page.contains("id=\"trade-off\""), "no broker was evicted falsely")
        #expect(text(of: folder + "charts/deadServed-2.svg")?.contains("nodes=2") == true)
    }

    @Test func armsAtAPointArePairedByRun() throws {
        var sweep = try Sweep([#require(Variation("nodes=2"))], arms: [.stock, .off], runs: 6)
        for run in 1...6 {
            let arms = [(Arm.stock, 10 * run), (.off, 10 * run - 2)].map {
                ArmResult(arm: $0, history: [], figures: [.sendsFailed: Double($1)])
            }
            sweep.add(Sweep.Record(study: "", point: sweep.points[0], run: run, arms: arms))
        }
        #expect(sweep.header == ["nodes", "stock", "off", "off - stock"])
        #expect(sweep.rows(of: .sendsFailed) == [["2", "35", "33", "-2 (-2 to -2)"]])
        #expect(sweep.markedRows(of: .sendsFailed) == [["2", "35", "*33"]])
    }

    @Test(
        arguments: [
            ("partition: halves", nil), ("partition: bridge", nil),
            (
                "partition: [[ns-1, broker-a], [ns-2, ns-3]]",
                "nodes=5: fault 1 (partition ns-1, broker-a:0 | ns-2, ns-3) leaves out nodes"
            ),
            ("partition: ring", "fault 1 cuts other links of brokers and clients with 5 nodes than with 3"),
        ] as [(String, String?)])
    func aSweepWarnsIfMoreNodesChangeThePartition(fault: String, warning: String?) throws {
        let file = Array((shortScenario("short", fault) + "clients: {producers: {count: 3}}").utf8)
        let grid = try Sweep([#require(Variation("nodes=3,5"))], arms: [.off], runs: 1).points.map {
            (point: $0, scenario: try Scenario.parse(bytes: file, fileName: "f", with: $0))
        }
        let remarks = SweepRemarks(grid) { $0[0].text }
        #expect(remarks.warnings.map { String($0.prefix(warning?.count ?? 0)) } == (warning.map { [$0] } ?? []))
        #expect(!remarks.partitions.isEmpty)
    }

    @Test(.slow) func aBaselineWithoutLossHidesNoCaveat() throws {
        let directory = TemporaryDirectory()
        let file = try directory.write(shortScenario("short", "loss: nodes <-> brokers, percent: 0"), to: "s.yaml")
        let run = try experiment([
            "sweep", file, "--vary", "faults.1.percent=0,30", "--runs", "1", "--output", directory.path,
        ])
        let lines = Array(run.process.outputLines.drop { !$0.hasPrefix("MEDIANS") })
        try #require(run.ending == .exit(0))
        #expect(lines[1].split(separator: " ") == ["Reachable", "broker", "missing,", "broker·s", "0", "0"])
        #expect(lines.count { $0.contains("may be too low") } == 1)
        #expect(text(of: directory.path + "/short-sweep/sweep.html")?.contains("may be too low") == true)
    }

    @Test(.slow) func theCommandOfAResultRepeatsIt() throws {
        let directory = TemporaryDirectory()
        let folders = ["a", "b"].map { "\(directory.path)/\($0)" }
        try yaml.write(toFile: directory.path + "/s.yaml", atomically: true, encoding: .utf8)
        _ = try experiment([
            "run", directory.path + "/s.yaml", "--driver", "simulated", "--seed", "5", "--runs", "2", "--set",
            "nodes=1", "--output", folders[0],
        ])
        let first = try ResultFiles.read(folders[0] + "/short")
        let words = try #require(first.command).replacing("'", with: "").replacing(
            "scenario.yaml", with: folders[0] + "/short/scenario.yaml"
        ).components(separatedBy: " ")
        _ = try experiment(words.dropFirst(2) + ["--output", folders[1]])
        #expect(try ResultFiles.read(folders[1] + "/short") == first)

        let three = try experiment(
            ["compare"] + (folders + [folders[0]]).map { $0 + "/short" } + ["--output", directory.path + "/c.html"])
        #expect(three.process.outputLines.count { $0.hasSuffix("DIFFERENCE") } == 2)
        #expect(text(of: directory.path + "/c.html")?.contains("C compared with A") == true)
    }
}
