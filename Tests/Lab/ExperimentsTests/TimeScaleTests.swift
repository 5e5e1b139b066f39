import Basics
import ClusterConfiguration
import GossipCore
import Platform
import Remoting
import TestSupport
import Testing

@testable import BrokerAgent
@testable import Experiments
@testable import FailureDetector
@testable import NameServerNode
@testable import Simulator

/// A run at a higher speed has the same timeouts in scenario time.
@Suite struct TimeScaleTests {
    /// The timeouts of a node that reads the file of a live run, in scenario time.
    private func detectorTimeouts(_ settings: String, _ arm: Arm, timeScale: Int) throws -> [Duration?] {
        let scenario = try ScenarioText.read(ScenarioText.minimal + "\n\(settings)\ntimeScale: \(timeScale)")
        func places(_ first: UInt16) -> [Address] { (0..<9).map { Address(host: "127.0.0.1", port: first + 10 * $0) } }
        let cluster = LiveCluster(
            scenario: scenario, arm: arm, directory: "/x",
            places: LivePlaces(nodes: places(1_000), gossip: places(2_000), brokers: places(3_000)),
            advertised: places(3_000), seed: 1)
        let text = cluster.text(for: nil) { places(2_000)[$1] }
        let file = try ClusterConfiguration.parse(bytes: Array(text.utf8), fileName: "cluster.yaml")
        var setup = NodeSetup(name: "ns-1")
        (setup.timings, setup.gossip, setup.probes) = (file.timings, file.gossip, file.probes)
        var options = setup.options(listen: cluster.nodes[0], kvConfigPath: "/x", properties: PropertiesText())
        if arm.gossips {
            options.gossip = setup.gossipOptions(
                listen: places(2_000)[0], peers: [], keys: [.init(hash: SimulatedNode.hash, salt: 1)], seed: 1)
        }
        options.probes.timeScale = timeScale
        let real = FailureDetector(options).timeouts
        let all: [Duration?] = [
            real.unreachable, real.closeGrace, real.drain, real.probeInterval, real.suspect, real.dial, real.doubt,
            real.resumeGrace, real.backlog,
        ]
        return all.map { $0.map { $0 * timeScale } }
    }

    @Test(
        arguments: [
            "", "gossip: {unreachableAfter: 12s, closeGrace: 3s}", "gossip: {closeGrace: 0s}",
            "probes: {drainAfter: 8s}",
            "timings: {heartbeat: 60s, expiry: 4m}", "timings: {heartbeat: 3s}",
        ], [Arm.off, .observe, .protect])
    func theDetectorIsTheSame(settings: String, arm: Arm) throws {
        #expect(try detectorTimeouts(settings, arm, timeScale: 10) == detectorTimeouts(settings, arm, timeScale: 1))
    }

    @Test(arguments: [30, 60]) func brokersAreTheSame(heartbeat: Int) {
        let real = RegistrationTimings(period: .seconds(heartbeat))
        var fast = RegistrationTimings(period: .seconds(heartbeat) / 10)
        fast.speedUp(by: 10)
        for time in [\RegistrationTimings.answerTimeout, \.unregisterTimeout, \.questionTimeout, \.firstPeriod] {
            #expect(abs(fast[keyPath: time].inSeconds * 10 - real[keyPath: time].inSeconds) < 1e-6)
        }
    }

    @Test func aJavaProducerTimesOutInScenarioTime() throws {
        var scenario = Scenario.sample
        scenario.clients[0].isJava = true
        let testbed = try SimulatedTestbed(scenario, arm: .off, seed: 1) { _ in }
        defer { testbed.tearDown() }
        testbed.nodes[0].start()
        testbed.nodes[0].pause()
        var events: [HistoryEvent] = []
        let client = ClientMachine(on: testbed.host(.client(0)), seed: 1) { platform, seed in
            ClientRun(
                platform: platform, scenario: scenario, client: 0, nameServers: [testbed.nodes[0].address],
                timeScale: 10, seed: seed, time: { testbed.time }, onEvent: { events.append($0) })
        }
        client.start()
        testbed.world.run(for: .milliseconds(400))
        let first = try #require(events.first)
        #expect(first.kind == .route(client: 0, .unanswered) && abs(first.time - 0.3) < 0.002)
        #expect(events.count == 1 + 15, "five sends a second have waited for that lookup")
    }

    @Test(arguments: [(true, 10, false), (false, 10, true), (true, 20, true)])
    func distortedFiguresAreNamed(isJava: Bool, timeScale: Int, namesSends: Bool) throws {
        var scenario = Scenario.sample
        (scenario.clients[0].isJava, scenario.timeScale) = (isJava, timeScale)
        let driver = LiveDriver(executable: "", workDirectory: "", seed: 1, apacheCommand: nil, usesNamespaces: true)
        let note = try #require(driver.shortcomings(of: scenario).last)
        #expect(note.contains("timeToConverge") && note.contains("sendsFailed") == namesSends)
    }
}
