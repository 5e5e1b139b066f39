import ClusterConfiguration
import Foundation
import TestSupport
import TestTraits
import Testing

@testable import Experiments

@Suite struct SurveyTests {
    private let directory = TemporaryDirectory()
    /// Its faults and checks are invalid, which a survey must not mind.
    private static let small = """
        name: small
        title: <b>Small</b>
        nodes: 1
        timings: {heartbeat: 3s, scan: 1s, expiry: 12s, routePoll: 3s}
        brokers: [{group: a}, {group: b}]
        topics: [{name: "Orders|%"}]
        clients: {producers: {client: java}, consumers: {client: java, group: g, count: 2}}
        faults: [{kill: nothing}]
        checks: [{nothing: 0}]
        """

    private func survey(_ changes: [String] = [], path: String? = nil) throws -> Survey {
        try Survey(cluster(changes, path: path), lengths: [.seconds(300)])
    }

    private func cluster(_ changes: [String] = [], path: String? = nil) throws -> SurveyedCluster {
        try SurveyedCluster(path: path, changes: changes.compactMap { Scenario.Setting($0) })
    }

    /// A survey with made-up runs. `harm` gives, by scenario and run, the failed sends and duplicates of each arm.
    private func report(_ changes: [String] = [], runs: Int?, harm: (String, Int) throws -> [Int]?)
        throws
        -> SurveyReport
    {
        let survey = try survey(changes)
        var study = try SurveyStudy(
            survey, routes: RouteFindings(survey.cluster, options: [], folder: "out"), runs: runs)
        try? study.run { batch, take in
            for (one, run) in batch.runs {
                let values = try (harm(one.scenario.name, run) ?? [0, 0, 0, 0]).map { Double($0) }
                let arms = zip(one.scenario.arms, [0, 2]).map { arm, at in
                    ArmResult(
                        arm: arm, history: [], figures: [.sendsFailed: values[at], .consumedTwice: values[at + 1]])
                }
                take(Sweep.Record(study: "", point: one.point, run: run, arms: arms))
            }
        }
        return SurveyReport(study, folder: "out")
    }

    @Test func theDefaultClusterHasEveryKindOfFault() throws {
        let expected = """
            master-kill master-power-loss master-pause rolling-restart node-kill node-power-loss node-pause joint-power-loss
            master-isolated node-isolated master-node node-node site-site site-isolated site-power-loss nodes-brokers-reject
            nodes-brokers nodes-to-brokers brokers-to-nodes master-all-nodes master-nodes master-clients master-site
            node-brokers node-peers node-servers node-clients node-site node-sites all-sites
            """.split(whereSeparator: \.isWhitespace).map(String.init)
        let cases = try survey().cases
        #expect(cases.map { $0.scenario.name.replacing("-5m", with: "") } == expected)
        #expect(cases[4].fault.title == "ns-1 is killed" && cases[4].fault.also == ["ns-2", "ns-3"])
    }

    /// A change of the default cluster, a kind, and how many different faults it then has.
    @Test(arguments: [
        ("clients.producers.asks=ns-1", "master-node", 2), ("sites={}", "site-site", 0),
        ("brokers.2.heartbeat=10s", "master-kill", 2),
        ("brokers.2.heartbeat=30s", "master-kill", 1), ("brokers.1.replicas=3", "slave-kill", 1),
        ("brokers.1.replicas=3", "master-kill", 2), ("topics.1.groups=[broker-a]", "master-pause", 2),
        ("clients.consumers.asks=ns-3", "node-kill", 2), ("measure=dc2", "site-isolated", 2),
        ("machines={m: [ns-1, broker-a], n: [ns-2, broker-b], o: [ns-3, producer-3]}", "machine-power-loss", 2),
        ("sites={x: [nodes], y: [brokers, clients]}", "all-sites", 0),
    ])
    func onlyInterchangeableFaultsAreJoined(change: String, kind: String, count: Int) throws {
        #expect(try survey([change]).cases.count { $0.scenario.name.hasPrefix(kind + "-") } == count)
    }

    @Test(arguments: [(false, 1), (true, 2)]) func slavesDifferOnlyIfClientsUseThem(reads: Bool, count: Int) throws {
        let changes = ["brokers.1.replicas=2", "brokers.2.replicas=3", "clients.consumers.readFromSlaves=\(reads)"]
        #expect(try survey(changes).cases.count { $0.fault.kind == .slaveKill } == count)
    }

    @Test func theSiteOfAMastersSlaveDiffersFromTheThirdSite() throws {
        let names = try survey(path: "\(CommandTests.shipped)/remote-slaves.yaml").cases.map(\.scenario.name)
        let counts = ["master-kill-", "master-site-", "site-site-"].map { kind in names.count { $0.hasPrefix(kind) } }
        #expect(counts == [1, 2, 1])
    }

    @Test(arguments: ["", "null", "a: b, [c] # \"d\" \\", "línea\n\u{1B}😀", "-"])
    func textSurvivesInAGeneratedFile(text: String) throws {
        let yaml = "[\(YAMLNode.scalar(text, isQuoted: text == "null"))]"
        #expect(try ConfigurationFile.document(in: Array(yaml.utf8), name: "")?.listedNames == [text])
    }

    @Test(arguments: [
        (
            5,
            "is better than Apache's rule in 1, worse in 1, mixed in 1 and about equal in 1, with too few runs to tell in 1."
        ),
        (4, "there are too few runs to tell gossip (protect) from Apache's rule."),
    ])
    func theAnswerCountsEachFaultOnce(runs: Int, end: String) throws {
        let names = ["master-kill-5m", "node-kill-5m", "master-pause-5m", "node-pause-5m", "site-site-5m"]
        let report = try report(runs: runs) { name, run in
            let harms: [[Int]] = [
                [9, 0, 2, 0], [0, 1, 0, 30], [10, 10, 5, 15], [run, 0, 6 - run, 0], [run == 2 ? 60 : 0, 0, 0, 0],
            ]
            return names.firstIndex(of: name).map { harms[$0] }
        }
        #expect(
            report.answer.hasPrefix("Of 30 faults, 25 harmed no simulated client; ") && report.answer.hasSuffix(end))
        #expect(report.harmful.map(\.name) == [1, 2, 4, 0, 3].map { names[$0] })
        #expect(report.lines.contains { $0.contains(/gossip +0 +30 worse/) } == (runs == 5))
    }

    /// The duplicates of five runs under Apache's rule and with gossip, the cell, and the verdict that programs read.
    @Test(
        arguments: [
            ([1316], 1282, "1282", "better"), ([238], 4, "4 better", "better"), ([4], 238, "238 worse", "worse"),
            ([0], 1, "1", "worse"), ([595, 4], 4, "4 better?", "unknown"), ([90, 10], 30, "30", "unknown"),
        ] as [([Int], Int, String, String)])
    func onlyALargeDifferenceIsMarked(apache: [Int], gossip: Int, cell: String, verdict: String) throws {
        let report = try report(runs: 5) { name, run in
            name == "node-kill-5m" ? [0, apache[run % apache.count], 0, gossip] : nil
        }
        #expect(report.faults[0].text(of: .consumedTwice, in: "protect") == cell)
        #expect(report.faults[0].verdicts["protect"]?.rawValue == verdict)
        #expect(report.advice.map(\.kind) == (cell.hasSuffix("better") ? [.gossip] : []))
        #expect(report.adviceNotes.joined().contains("Gossip is not advised") == cell.hasSuffix("worse"))
    }

    @Test func everyFaultRunsOnceBeforeTheHarmfulOnesAreRepeated() throws {
        var order: [String] = []
        let report = try report(runs: nil) { name, run in
            order.append(name)
            return name == "site-site-5m" || (name == "node-kill-5m" && run == 3) ? [1, 0, 1, 0] : nil
        }
        #expect(Set(order[..<30]).count == 30 && Set(order[30..<34]) == ["site-site-5m"])
        #expect(report.faults.map(\.runs) == [10, 10] + Array(repeating: 3, count: 28))
    }

    @Test func aMachineThatNoMasterSurvivesComesFirst() throws {
        let machine = ["machines={box: [broker-a, broker-b, broker-c]}", "sites={}"]
        let headline = try report(machine, runs: 1) { _, _ in nil }.headline(\.title)
        #expect(headline == "What hurts most: the death of machine box, which no master survives.")
    }

    @Test func aFaultThatHasNotRunIsNotCalledHarmless() throws {
        let report = try report(runs: nil) { name, _ in
            if name == "master-pause-5m" { throw CancellationError() }
            return nil
        }
        #expect(report.answer == "Interrupted, with 28 faults not run. Of 2 faults, 2 harmed no simulated client.")
    }

    /// Changes of the cluster; of 30 failed sends, how many remain with gossip and with fast failover; the steps.
    @Test(
        .slow,
        arguments: [
            (["topics.1.groups=[broker-a]"], 15, 3, "spread gossip fastFailover"), ([], 30, 30, ""),
            ([], 40, 3, "fastFailover"), (["arms=[protect, replicate]"], 15, 3, "fastFailover"),
            (["probes.drainAfter=5s", "timings.routePoll=3s"], 15, 3, "gossip"),
            (["sites={}", "nodes=1", "brokers=[{group: a}]"], 15, 3, ""),
        ] as [([String], Int, Int, String)])
    func aStepIsOfferedOnlyIfItHelps(changes: [String], gossip: Int, failover: Int, steps: String) throws {
        let report = try report(changes, runs: 5) { name, _ in
            name.hasPrefix("after-") ? [failover, 0] : [30, 0, gossip, 0]
        }
        #expect(report.advice.map(\.kind.rawValue).joined(separator: " ") == steps)
        #expect(report.advice.allSatisfy { $0.effect.contains($0.kind == .gossip ? "30 → 15" : "instead of 30") })
    }

    /// The loss of master b fails more sends, but its topic has another master already.
    @Test(.slow, arguments: [3, 40]) func aSpreadShowsOnlyTheFaultThatItCures(remaining: Int) throws {
        let changes = [
            "topics=[{name: Own, groups: [broker-a]}, {name: Wide, groups: [broker-b, broker-c]}]", "sites={}",
            "brokers=[{group: broker-a}, {group: broker-b}, {group: broker-c}]",
            "clients={producers: [{topic: Own}, {topic: Wide}], consumers: [{topic: Own}]}",
        ]
        let report = try report(changes, runs: 5) { name, _ in
            name.hasPrefix("after-")
                ? [remaining, 0] : name.hasPrefix("master-power-loss-2") ? [90, 0, 90, 0] : [30, 0, 30, 0]
        }
        let effect = try #require(report.advice.first { $0.kind == .spread }).effect
        #expect(
            effect.contains(/When master broker-a loses power, 3 sends .* instead of 30/) == (remaining == 3),
            "\(effect)")
        #expect(effect.contains("instead of") == (remaining == 3), "\(effect)")
    }

    @Test(arguments: [
        ("topics=[{name: A}, {name: Idle}]", "simulation: Idle."),
        ("sites.dc3=[ns-3, broker-c]", "producer-3 and consumer-3"),
        ("brokers.1.replicas=2", "asynchronous"),
    ])
    func whatIsNotMeasuredIsNamed(change: String, words: String) throws {
        #expect(try cluster([change]).assumptions.joined().contains(words) && cluster().assumptions.count == 1)
    }

    @Test func aFileMayHaveMoreTopicsThanARun() throws {
        let topics = (1...300).map { "{name: T\($0), groups: [\($0 == 300 ? "broker-b" : "")]}" }.joined(
            separator: ", ")
        let survey = try survey(["topics=[\(topics)]"])
        #expect(survey.cases[0].scenario.topics.map(\.name) == ["T1"])
        #expect(survey.cluster.placement.singlePoints.map(\.topics) == [["T300"], ["T300"]])
    }

    @Test func aStrayCharacterIsNamed() throws {
        let path = try directory.write(Self.small.replacing("nodes: ", with: "nodes:\u{A0}"), to: "stray.yaml")
        let error = #expect(throws: ConfigurationErrors.self) { try cluster(path: path) }
        #expect(error?.errors.first?.line == 3)
    }

    @Test func theMembersOfAGroupBeginAtDifferentNodes() throws {
        var scenario = try survey().cases[0].scenario
        let draws = (UInt64(1)...20).map { seed in
            scenario.seed = seed
            return (3..<6).map(scenario.firstNode)
        }
        #expect(draws.allSatisfy { Set($0).count == 3 } && Set(draws.map { $0[0] }).count == 3)
    }

    @Test(.slow) func aSurveyResumesAndItsFilesRepeatIt() throws {
        let (file, folder) = (try directory.write(Self.small, to: "s.yaml"), directory.file("small-survey"))
        let shared = ["--runs", "1", "--output", directory.path]
        let words = ["survey", file, "--for", "15s", "--seed", "7", "--set", "clients.producers.rate=2"] + shared
        let first = try experiment(words)
        try #require(first.ending == .exit(0), "\(first.process.errorText)")
        #expect(first.process.errorText.contains(" left\n"))
        let again = try experiment(words + ["--json"]).process
        #expect(
            again.errorText == "the earlier result is now in \(directory.path)/small-survey/earlier/1\n",
            "nothing is left to run")
        #expect(again.outputLines.count == 1 && again.outputLines[0].contains(first.process.outputLines[0]))

        let name = "master-pause-15s"
        _ = try experiment(["run", "\(folder)/faults/\(name).yaml", "--driver", "simulated"] + shared)
        let (csv, page) = try (#require(text(of: folder + "/survey.csv")), #require(text(of: folder + "/survey.html")))
        let result = try ResultFiles.read(directory.file(name))
        #expect(result.seed == 7 && result.arms.map(\.arm) == [.stock, .protect])
        for arm in result.arms {
            let values = Figure.ofClients.map { arm.figures[$0]?.description ?? "" }.joined(separator: ",")
            #expect(arm.figures[.sendsFailed] != 0 && csv.contains("\"\(name)\",1,\(arm.arm.rawValue),\(values)\n"))
        }
        #expect(page.contains("href=\"faults/\(name).yaml\"") && !page.contains("<b>Small"))
    }

    @Test(arguments: [
        ("--for long", "not a duration"), ("--for 1d", "1s to 12h"), ("--for ,", "empty"),
        ("--arms apache", "simulated"), ("--site a=127.0.0.1", "need -n"), ("s.yaml -n 127.0.0.1:1", "not both"),
        ("--set faults.1.for=1s", "--for sets"), ("--set clients.producers.count=0 --set sites={}", "needs producers"),
    ])
    func wrongInputIsRefused(options: String, reason: String) throws {
        let (ending, process) = try experiment(["survey"] + options.components(separatedBy: " "))
        #expect(ending == .exit(2) && process.errorText.contains(reason), "\(process.errorText)")
    }
}
