import Basics
import TestSupport
import TestTraits
import Testing

@testable import Experiments

/// Machines, sites, kinds of clients, registration periods, and figures for one site.
@Suite struct DeploymentTests {
    private static let yaml = """
        name: sites
        title: Two sites
        duration: 40s
        nodes: 2
        arms: [off]
        timings: {heartbeat: 3s, scan: 1s, expiry: 12s, routePoll: 3s}
        brokers: [{group: a}, {group: b, heartbeat: 6s}]
        topics: [{name: Orders}]
        clients:
          producers: [{client: hearsay, rate: 1, asks: ns-1}, {count: 2, rate: 2, asks: [ns-2]}]
        machines: {m2: [ns-2, b, producer-3]}
        sites: {east: [ns-1, a, producer-1], west: [m2, producer-2]}

        """

    private func read(_ more: String = "") throws -> Scenario { try ScenarioText.read(Self.yaml + more) }

    @Test func aFaultHitsEverythingInItsLocation() throws {
        let faults = try read("faults: [{at: 1s, powerLoss: m2}, {at: 2s, diskFull: west}]").faults.map(\.fault)
        #expect(faults == [.powerLoss([.node(1), .broker(1), .client(2)]), .diskFull([1])])
    }

    @Test func aPartitionSeparatesTheSites() throws {
        let written = "[[ns-1, a, producer-1], [ns-2, b, producer-3, producer-2]]"
        let faults = try read("faults: [{at: 1s, partition: sites}, {at: 1s, partition: \(written)}]").faults
        #expect(faults[0].fault == faults[1].fault && faults[0].text == "partition east | west")
    }

    private func expectEachClientAsksItsNode(_ history: [HistoryEvent]) {
        let asked = history.compactMap {
            if case .asks(let client, let node) = $0.kind { [client, node] } else { nil }
        }
        #expect(Set(asked) == [[0, 0], [1, 1], [2, 1]])
    }

    @Test func simulatedClientsAskOnlyTheirNodes() throws {
        let run = try Simulated(try read("faults: [{at: 5s, for: 10s, kill: ns-1}]"))
        expectEachClientAsksItsNode(run.history)
        #expect(run.history.contains { $0.kind == .route(client: 0, .unanswered) })
    }

    @Test(.slow) func realProcessesRunTheSameDeployment() throws {
        let directory = TemporaryDirectory()
        let file = try directory.write(Self.yaml + "timeScale: 3\nfaults: [{at: 5s, for: 5s, kill: m2}]", to: "s.yaml")
        #expect(
            try experiment(["run", file, "--driver", "live", "--set", "duration=15s", "--output", directory.path])
                .ending == .exit(0))
        let history = try ResultFiles.read(directory.file("sites")).arms[0].history
        expectEachClientAsksItsNode(history)
        for party in [Party.node(1), .broker(1), .client(2)] {
            #expect(history.contains { $0.kind == .process(party, .down) })
        }
    }

    /// A dead broker expires 12 s after its last heartbeat, so its period decides how early that can be.
    @Test(.slow, arguments: [("a", 3.0), ("b", 6.0)]) func eachGroupHasItsOwnPeriod(group: String, period: Double)
        throws
    {
        let times = try (0..<6).map { step in
            let run = try Simulated(try read("faults: [{at: \(5 + step)s, powerLoss: \(group)}]"))
            return try #require(ArmFigures.compute(run.history, of: run.scenario, arm: .off)[.deadServed])
        }
        let spread = try #require(times.max()) - #require(times.min())
        #expect(abs(spread - (period - 1)) < 0.5)
    }

    @Test func realProcessesGetScaledPeriodsAndThresholds() throws {
        let places = (0..<2).map { Address(host: "127.0.0.1", port: 1_000 + $0) }
        let cluster = LiveCluster(
            scenario: try read("gossip: {unreachableAfter: 90s}"), arm: .protect, directory: "x",
            places: LivePlaces(nodes: places, gossip: places, brokers: places), advertised: places, seed: 1)
        #expect(!cluster.brokerArguments(0, nameServers: []).contains("--heartbeat"))
        #expect(cluster.brokerArguments(1, nameServers: []).suffix(2) == ["--heartbeat", "600ms"])
        #expect(cluster.text(for: nil) { places[$1] }.contains("  unreachableAfter: 90s\n"))
        #expect(cluster.nodeArguments(0).suffix(2) == ["--time-scale", "10"])
    }

    @Test func theFiguresOfTheSitesAddUp() throws {
        let fault = "faults: [{at: 5s, for: 25s, partition: sites}]\n"
        let history = try Simulated(try read(fault)).history
        let all = try ["", "measure: east", "measure: west"].map {
            ArmFigures.compute(history, of: try read(fault + $0), arm: .off)
        }
        for figure in [Figure.brokerMissing, .sendsRetried] {
            let values = try all.map { try #require($0[figure]) }
            #expect(values[1] > 0 && values[2] > 0 && abs(values[0] - values[1] - values[2]) < 1e-6, "\(figure)")
        }
        let clients = ArmFigures.compute(history, of: try read(fault + "measure: producer-1"), arm: .off)
        #expect(clients[.brokerMissing] == nil && clients[.sendsRetried] == all[1][.sendsRetried])
    }

    private func figures(_ more: String, _ arm: Arm = .off) throws -> [Figure: Double] {
        let run = try Simulated(try read(more), arm)
        return ArmFigures.compute(run.history, of: run.scenario, arm: arm)
    }

    @Test(.slow, arguments: [true, false]) func onlyARunningClientMakesABrokerReachable(isRunning: Bool) throws {
        let cut = "{at: 5s, for: 30s, cut: a <-> nodes and producer-1 and producer-2}"
        let missing = try #require(
            try figures("faults: [\(isRunning ? "" : "{at: 1s, kill: m2}, ")\(cut)]")[.brokerMissing])
        #expect(isRunning ? missing > 20 : missing < 5)
    }

    @Test func aWipedGroupDoesNotCountAsDrained() throws {
        let wipes = "faults: [{at: 5s, wipeWritePermission: a}, {at: 5s, wipeWritePermission: b}]"
        let values = try figures("probes: {drainAfter: 8s}\n" + wipes)
        #expect(values[.wrongAnswers] == 0 && values[.routeLacking] == 0, "\(values)")
    }

    @Test(.slow) func aTimeThatWasNotMeasuredIsNotReportedAsNever() throws {
        func result(_ more: String) throws -> ExperimentResult {
            ExperimentResult(
                scenario: try read(more), driver: .simulated, seed: 1, startedAt: "", environment: [],
                arms: [ArmResult(arm: .off, history: [], figures: try figures(more))], verdicts: [])
        }
        let (whole, client) = (
            try result("answer: [timeToNotice]"), try result("answer: [timeToNotice]\nmeasure: producer-1")
        )
        #expect(ExperimentAnswer(whole).sentences[0].hasSuffix("that never happened."))
        #expect(ExperimentAnswer(client).figures == [.sendsRetried])
        #expect(!ResultComparison(whole, client).rows.contains { $0.figure == .timeToConverge })
    }

    @Test func aDeploymentReadsBackFromItsResult() throws {
        let directory = TemporaryDirectory()
        let result = ExperimentResult(
            scenario: try read("measure: west\nanswer: [zombies]"), driver: .simulated, seed: 1, startedAt: "",
            environment: [], arms: [ArmResult(arm: .off, history: [], figures: [:])], verdicts: [])
        try ResultFiles.write(result, into: directory.path)
        #expect(try ResultFiles.read(directory.path) == result)
    }

    @Test(arguments: [
        ("[m2, producer-2]", "[m2, ns-1]", "sites.west: ns-1 is already in east"),
        ("[m2, producer-2]", "[m3]", "sites.west: has the unknown name 'm3'"),
        ("[m2, producer-2]", "[]", "sites.west: must list nodes, brokers or clients"),
        ("west:", "nodes:", "sites.nodes: the name must be unused"),
        ("{m2: [ns-2, b, producer-3]}", "[ns-2]", "machines: must map up to 64 names"),
        ("client: hearsay", "client: go", "java, hearsay"),
        ("asks: ns-1", "asks: ns-3", "'ns-3' is not a node"),
        ("heartbeat: 6s", "heartbeat: 12s", "12s must be shorter than timings.expiry"),
        ("count: 2", "count: 32", "has 33 clients; the limit is 32"),
        ("nodes: 2", "nodes: 2\nmeasure: brokers", "measure: must include a node or a client"),
        ("nodes: 2", "nodes: 2\nmeasure: producer-1\nchecks: [{brokerMissing: at least 1}]", "needs a node"),
        ("nodes: 2", "nodes: 2\nmeasure: ns-1\nchecks: [{routeLacking: at least 1}]", "has no clients"),
        ("nodes: 2", "nodes: 2\nmeasure: ns-1\nchecks: [{sendTimeLost: 0}]", "has no clients.producers"),
        (", west: [m2, producer-2]}", "}\nfaults: [{at: 1s, partition: sites}]", "needs two or more sites"),
    ])
    func mistakesAreReported(old: String, new: String, message: String) {
        let faults = ScenarioText.faults(Self.yaml.replacing(old, with: new))
        #expect(faults.contains { $0.contains(message) }, "\(faults)")
    }
}
