import ClusterConfiguration
import Foundation
import TestSupport
import TestTraits
import Testing

@testable import Experiments

@Suite struct BriefSurveyTests {
    private func cluster(_ changes: [String]) throws -> SurveyedCluster {
        try SurveyedCluster(path: nil, changes: changes.compactMap { Scenario.Setting($0) })
    }

    /// The output for made-up runs of 2,000 sends. `harm` gives, by scenario, every figure of each arm. Each step helps.
    static func screen(of cluster: SurveyedCluster, options: [String] = [], harm: (String) throws -> [Double]) throws
        -> [String]
    {
        let survey = try Survey(cluster, lengths: [.seconds(300)], scope: .brief)
        let routes = RouteFindings(cluster, options: options, folder: "out")
        var study = try SurveyStudy(survey, routes: routes, runs: nil)
        try? study.run { batch, take in
            for (one, run) in batch.runs {
                let values: [Double] = try one.scenario.name.hasPrefix("after-") ? [10] : harm(one.scenario.name)
                let arms = zip(one.scenario.arms, values).map { arm, value in
                    ArmResult(
                        arm: arm, history: [],
                        figures: Dictionary(uniqueKeysWithValues: Figure.ofClients.map { ($0, value) }))
                }
                var record = Sweep.Record(study: "", point: one.point, run: run, arms: arms)
                record.sends = 2_000
                take(record)
            }
        }
        let screen = SurveyScreen(routes, scope: .brief, folder: "out")
        return screen.opening + screen.closing(SurveyReport(study, folder: "out"), of: survey)
    }

    /// Changes of the default cluster, the number of faults, and some of them.
    @Test(
        arguments: [
            ([], 6, ["master broker-a is killed", "ns-1 loses power", "all nodes are cut from all brokers"]),
            (["topics.1.groups=[broker-c]"], 6, ["master broker-c loses power", "site dc3 is cut from everything"]),
            (["clients.consumers.asks=ns-2"], 6, ["ns-2 loses power", "master broker-a is cut from ns-2"]),
            (["sites={x: [nodes, broker-a], y: [broker-b, broker-c, clients]}"], 6, ["site x is cut from site y"]),
            (["sites={}", "nodes=1"], 5, ["master broker-a is cut from all nodes", "ns-1 is cut from all brokers"]),
        ] as [([String], Int, [String])])
    func faultsHitWhereTheLayoutIsMostExposed(changes: [String], count: Int, some: [String]) throws {
        let titles = try Survey(cluster(changes), lengths: [.seconds(300)], scope: .brief).cases.map(\.fault.title)
        #expect(titles.count == count && Set(titles).isSuperset(of: some), "\(titles)")
    }

    @Test func theScreenNamesTheWorstFaultAndTheFirstStep() throws {
        let text = try Self.screen(of: cluster([])) { name in
            ["master-node-5m": [500, 0], "master-kill-5m": [10, 40]][name] ?? [0, 0]
        }.joined(separator: " ").split(separator: " ").joined(separator: " ")
        for part in [
            "What hurts most: master broker-a is cut from ns-1, with 25% failed sends",
            "Apache 500 (25%) 500 500 500 s",
            "gossip 0 better", "gossip 40 (2%) worse", "Means of 5 ", "Left out: 24 more faults", "1. Turn on gossip",
            "Gossip is worse in 1 fault",
        ] {
            #expect(text.contains(part), "\(text)")
        }
    }

    @Test func theOtherArmBreaksATie() throws {
        let text = try Self.screen(of: cluster(["arms=[protect, stock]"])) { name in
            ["master-kill-5m": [5, 0], "master-node-5m": [500, 0]][name] ?? [0, 0]
        }.joined(separator: " ").split(separator: " ").joined(separator: " ")
        #expect(text.contains(/Apache 500 .*gossip 0 better.*Apache 5\b/), "\(text)")
        #expect(
            text.contains("late under gossip (protect), then under Apache's rule") && !text.contains("Turn on gossip"),
            "\(text)")
    }

    /// Gossip cures the cut, and changes nothing about the kill.
    @Test(arguments: [(100.0, false), (900, true)])
    func theScreenSaysIfNoStepHelpedWithTheWorstFault(kill: Double, isSaid: Bool) throws {
        let lines = try Self.screen(of: cluster([])) { name in
            ["master-node-5m": [500, 0], "master-kill-5m": [kill, kill]][name] ?? [0, 0]
        }
        #expect(lines.contains { $0.contains("do not show whether a step helps") } == isSaid, "\(lines)")
    }

    @Test(arguments: [("master-kill-5m", 6), ("master-node-5m", 3)])
    func anInterruptedSurveySaysWhatItLacks(at fault: String, missing: Int) throws {
        let text = try Self.screen(of: cluster([])) { name in
            if name == fault { throw CancellationError() }
            return [5, 5]
        }.joined().replacing("  ", with: " ")
        #expect(text.contains("Interrupted") && text.contains("Not run yet: \(missing) faults"), "\(text)")
    }

    @Test(arguments: [Survey.Scope.brief, .all]) func progressCoversTheLaterPhases(scope: Survey.Scope) throws {
        let survey = try Survey(cluster([]), lengths: [.seconds(300)], scope: scope)
        var study = try SurveyStudy(survey, routes: RouteFindings(survey.cluster, options: [], folder: ""), runs: nil)
        var (done, totals) = (Duration.zero, [Duration]())
        try study.run { batch, take in
            for (one, run) in batch.runs {
                done += one.scenario.duration * one.scenario.arms.count
                let arms = one.scenario.arms.map { ArmResult(arm: $0, history: [], figures: [.sendsFailed: 9]) }
                take(Sweep.Record(study: "", point: one.point, run: run, arms: arms))
            }
            totals.append(done + batch.later)
        }
        #expect(totals.count == 5 && totals.allSatisfy { abs($0 / done - 1) < 0.1 })
    }

    @Test(.slow) func aSecondSurveyKeepsTheEarlierReport() throws {
        let directory = TemporaryDirectory()
        let yaml = """
            name: tiny
            title: Tiny
            nodes: 1
            timings: {heartbeat: 1s, scan: 1s, expiry: 4s, routePoll: 1s}
            brokers: [{group: a}]
            topics: [{name: Orders}]
            clients: {producers: {client: java}}
            """
        let words = ["survey", try directory.write(yaml, to: "t.yaml"), "--for", "5s", "--output", directory.path]
        let (first, again) = try (experiment(words).process, experiment(words).process)
        #expect(first.outputLines.contains { $0.hasPrefix("What hurts most: master a ") }, "\(first.errorText)")
        #expect(first.errorText.contains("the whole survey has about"))
        #expect(again.errorText == "the earlier result is now in \(directory.path)/tiny-survey/earlier/1\n")
        #expect(again.outputLines.joined() == first.outputLines.joined())
        for name in ["survey.html", "survey.csv", "scenario.yaml"] {
            #expect(text(of: directory.file("tiny-survey/earlier/1/\(name)")) != nil)
        }
        #expect(text(of: directory.file("tiny-survey/survey.html"))?.contains("which --all tries") == true)
    }
}
