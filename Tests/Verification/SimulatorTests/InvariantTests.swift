import Basics
import BrokerAgent
import GossipCore
import NameServerCore
import NameServerNode
import Remoting
import Simulator
import TestTraits
import Testing

/// A bounded sweep: whole clusters in every mode under drawn faults, all invariants of simulator.md checked after
/// every step. `hearsay simulate --seeds 1000 --mode replicate` goes on from here.
struct InvariantTests {
    private static func options(_ mode: GossipMode, seed: UInt64) -> SimulationOptions {
        var cluster = ClusterOptions(seed: seed)
        (cluster.mode, cluster.clients) = (mode, 1)
        var options = SimulationOptions(cluster: cluster)
        options.duration = .seconds(180)
        return options
    }

    @Test(.slow, arguments: [GossipMode.off, .observe, .protect, .replicate], 101...108 as ClosedRange<UInt64>)
    func holds(mode: GossipMode, seed: UInt64) {
        let result = Simulation(Self.options(mode, seed: seed)).run()
        #expect(
            result.violation == nil,
            "hearsay simulate --seed \(seed) --mode \(mode.name) --clients 1 --duration 180s: \(result.violation!)")
        #expect(result.additions >= 18)
    }

    /// Operators' writes reach all nodes, and the latest wins. (Seeds with many commands.)
    @Test(.slow, arguments: [3, 26, 111] as [UInt64])
    func replicatesWrites(seed: UInt64) {
        var options = Self.options(.replicate, seed: seed)
        options.duration = .seconds(300)
        let result = Simulation(options).run()
        #expect(result.violation == nil, "seed \(seed): \(result.violation!)")
    }

    /// 26: one seed is one run, with gossip, too.
    @Test(.slow, arguments: [GossipMode.observe, .replicate])
    func oneSeedIsOneRun(mode: GossipMode) {
        let first = Simulation(Self.options(mode, seed: 103)).run()
        let second = Simulation(Self.options(mode, seed: 103)).run()
        #expect(first.traceHash == second.traceHash && first.events == second.events)
    }

    /// A sweep is ten thousand runs in one process.
    @Test(arguments: GossipMode.allCases) func aRunLeavesNothingBehind(mode: GossipMode) {
        var options = Self.options(mode, seed: 1)
        options.stopAt = .seconds(10)
        weak var world: World?
        do {
            let simulation = Simulation(options)
            world = simulation.cluster.world
            _ = simulation.run()
        }
        #expect(world == nil)
    }

    /// A node gives a connection up as idle on which a broker was silent for longer than its timeout. Peers hear the
    /// broker: it stays, for as long as the link is cut and after. (Found by invariant 19, seed 26.)
    @Test(.slow, arguments: [GossipMode.protect, .replicate])
    func idleConnectionEndsNoHold(mode: GossipMode) {
        var options = ClusterOptions(seed: 26)
        options.mode = mode
        let scenario = ScriptedCluster(options)
        scenario.at(113, .partition(.node(0), .broker(0), for: 300_000_000_000))
        scenario.run(until: 600)
        #expect(scenario.changes(node: 0, broker: 0, after: 60).isEmpty)
    }

    /// Many fall silent together. While node 3 stands still they come back, and one of them dies alone.
    @Test(.slow) func whoWasBackUnseenIsSparedNoLonger() {
        var options = ClusterOptions(seed: 1)
        options.mode = .protect
        let scenario = ScriptedCluster(options)
        let second: Int64 = 1_000_000_000
        for broker in 0..<5 { scenario.at(70, .powerLoss(.broker(broker), restartAfter: 60 * second)) }
        scenario.at(
            120, .pause(.node(2), .machine(clockRuns: true), for: 60 * second, timersFirst: true, wallCatchesUp: true))
        scenario.at(168, .powerLoss(.broker(0), restartAfter: nil))
        scenario.run(until: 225)
        #expect(scenario.cluster.truth.views.map { $0[0].isServed } == [false, false, false])
    }

    /// One node with an even clock, and nobody else.
    private func loneNode(_ mode: GossipMode) -> ScriptedCluster {
        var options = ClusterOptions(seed: 1)
        (options.mode, options.nodes, options.brokers, options.clients, options.hasUnevenClocks) = (
            mode, 1, 0, 0, false
        )
        return ScriptedCluster(options)
    }

    private func register(_ name: String, topics: Int, timeout: Int, in scenario: ScriptedCluster) {
        let body = RegistrationBody.encode(
            topics: (0..<topics).map { TopicConfig(topicName: "t\($0)", readQueueNums: 4, writeQueueNums: 4) },
            dataVersion: DataVersion(counter: Int64(topics), timestamp: 1), filterServers: [], compressed: false,
            version: 479)
        let fields: KeyValuePairs = [
            "clusterName": "C", "brokerName": name, "brokerId": "0", "brokerAddr": "\(name):1",
            "heartbeatTimeoutMillis": "\(timeout)",
        ]
        scenario.cluster.administrator.send(
            RemotingCommand(request: RequestCode.registerBroker, fields: fields, body: body), to: 0)
    }

    /// The timeout ends before any timer is missed, so the lost time does not cover it; the heartbeat waits in the socket.
    @Test(arguments: [GossipMode.off, .observe]) func everyMissedTimerLetsTheSocketsComeFirst(mode: GossipMode) {
        let scenario = loneNode(mode)
        register("a", topics: 2, timeout: 65_000, in: scenario)
        scenario.at(64.9, .pause(.node(0), .process, for: 20_000_000_000, timersFirst: true, wallCatchesUp: true))
        scenario.run(until: 64.95)
        register("a", topics: 2, timeout: 65_000, in: scenario)
        scenario.run(until: 86)
        let counts = scenario.cluster.nodes[0].node?.inspectTables { $0.eventCounts }
        #expect(counts?.filter { $0.kind == .registered || $0.kind == .expired }.map(\.count) == [1, 0])
    }

    /// A topic leaves a registration image, which only a node that gossips keeps, 20 ms before another broker's timeout is over.
    @Test(arguments: [GossipMode.off, .observe]) func imagesPutNoRemovalOff(mode: GossipMode) {
        let scenario = loneNode(mode)
        register("a", topics: 3, timeout: 120_000, in: scenario)
        register("a", topics: 2, timeout: 120_000, in: scenario)
        register("b", topics: 2, timeout: 65_020, in: scenario)
        let served = [65.01, 65.03].map { time in
            scenario.run(until: time)
            return scenario.cluster.nodes[0].node?.inspectTables { $0.served.count }
        }
        #expect(served == [2, 1])
    }

    /// Broker 1 drops a topic. While node 1 keeps it on the word of its peers, that topic leaves the registration image.
    @Test func aChangedImageEndsNoHold() {
        var options = ClusterOptions(seed: 1)
        options.mode = .protect
        let scenario = ScriptedCluster(options)
        scenario.at(70, .dropTopic(broker: 0))
        scenario.at(101, .reset(.broker(0), .node(0)))
        scenario.at(101, .partition(.broker(0), .node(0), for: 100_000_000_000))
        scenario.run(until: 150)
        #expect(scenario.changes(node: 0, broker: 0, after: 60).isEmpty)
    }

    /// Node 1 does not hear broker 1, and is filled by peers at which a topic was put on that broker by request.
    @Test func whatWasHandedOverBeyondTheRegistrationGoes() {
        var options = ClusterOptions(seed: 1)
        options.mode = .replicate
        let scenario = ScriptedCluster(options)
        scenario.at(0, .partition(.broker(0), .node(0), for: 600_000_000_000))
        scenario.at(70, .command(.registerTopic("single", broker: "broker-1", queues: 4), nodes: 6))
        scenario.at(75, .kill(.node(0), restartAfter: 1_000_000_000))
        scenario.run(until: 125)
        let permissions = ["topic-0", "single"].map { topic in
            scenario.cluster.nodes.map { $0.node?.inspectTables { $0.inspectPermission(topic, at: "broker-1") } }
        }
        #expect(permissions == [[6, 6, 6], [nil, 6, 6]])
    }

    /// Broker 1 is wiped at node 1, changes a topic, and is not heard there until the others have left its image.
    @Test func aPermissionOutlastsAShrunkenImage() {
        var options = ClusterOptions(seed: 1)
        options.mode = .observe
        let scenario = ScriptedCluster(options)
        scenario.at(20, .command(.wipeWritePermission(broker: "broker-1"), nodes: 1))
        scenario.at(50, .topics(broker: 0, creates: true))
        scenario.at(51, .partition(.broker(0), .node(0), for: 65_000_000_000))
        scenario.run(until: 200)
        let node = scenario.cluster.nodes[0].node
        #expect(node?.inspectTables { $0.inspectIsWritable("topic-0", at: "broker-1") } == false)
        #expect(node?.inspectGossip { $0.inspectedDigest.administrationDigest != 0 } == true)
    }

    @Test func aSingleNodeMayGossip() {
        var options = Self.options(.replicate, seed: 1)
        options.cluster.nodes = 1
        #expect(Simulation(options).run().violation == nil)
    }
}
