import Basics
import GossipCore
import NameServerNode
import Remoting
import Simulator
import TestTraits
import Testing

/// Nodes are restarted, each when the one before it says that it is ready, as an upgrade does: no ready node may lack a living
/// broker, nor deny one of its topics.
@Suite(.slow) struct RollingRestartTests {
    /// Brokers come back at once, as ours do; or when they needed a second attempt, as 4.9 does.
    private static let absences = [0.0, 45]
    /// What a simulated broker has room for beside RocketMQ's own topics.
    private static let largeTable = 9_980
    private static let modes = [GossipMode.observe, .protect, .replicate]
    private static let cases = modes.flatMap { mode in [10, 3_000, largeTable].map { (mode, $0) } }

    @Test(arguments: cases) func inTurn(mode: GossipMode, topics: Int) {
        // A large registration takes the simulator long: one absence is enough there.
        for absence in topics > 10 ? [45] : Self.absences {
            let run = RestartRun(mode, topics: topics, absence: absence)
            for node in 0..<3 { run.restart([node]) }
            run.finish()
        }
    }

    @Test(arguments: cases) func twoTogether(mode: GossipMode, topics: Int) {
        let run = RestartRun(mode, topics: topics, absence: 45)
        // The one that fills the others was filled itself.
        run.restart([0])
        run.restart([1, 2])
        run.finish()
    }
}

/// One cluster whose nodes restart, watched ten times a second.
private final class RestartRun {
    private let scenario: ScriptedCluster
    private let topics: Int
    private let absence: Double
    private var probes = 0
    /// What ready nodes lacked, in words.
    private var lacking: [String] = []

    init(_ mode: GossipMode, topics: Int, absence: Double) {
        var options = ClusterOptions(seed: UInt64(topics))
        (options.mode, options.brokers, options.clients, options.topicsPerBroker) = (mode, 3, 0, topics)
        options.hasShadows = false
        (self.topics, self.absence) = (topics, absence)
        scenario = ScriptedCluster(options)
        watch(until: 100)
    }

    /// Ends these nodes together, starts them a second later, and waits until all of them are ready.
    func restart(_ nodes: [Int]) {
        let start = scenario.time
        for node in nodes {
            for broker in 0..<3 where absence > 0 {
                scenario.at(start, .partition(.broker(broker), .node(node), for: Int64(absence * 1e9)))
            }
            scenario.at(start, .kill(.node(node), restartAfter: 1_000_000_000))
        }
        watch(until: start + 1.1)
        while !nodes.allSatisfy(isReady), scenario.time < start + 80 { watch(until: scenario.time + 0.1) }
        let areReady = nodes.allSatisfy(isReady)
        #expect(areReady, "nodes \(nodes) are not ready")
    }

    func finish() {
        watch(until: scenario.time + 130)
        #expect(lacking.isEmpty, "\(lacking.count) times, at first \(lacking.prefix(3))")
    }

    private func isReady(_ node: Int) -> Bool {
        scenario.cluster.nodes[node].node?.inspectGossip { $0.state } == .ready
    }

    private func watch(until end: Double) {
        // True time is whole nanoseconds: it may stay just below.
        while end - scenario.time > 0.001 {
            scenario.run(until: min(end, scenario.time + 0.1))
            for node in 0..<3 where isReady(node) { look(at: node) }
        }
    }

    private func look(at node: Int) {
        for broker in 0..<3 where !scenario.cluster.truth.views[node][broker].isServed {
            lacking.append("node \(node + 1) lacks broker \(broker + 1) at \(scenario.time) s")
        }
        probes += 1
        let topic = "topic-\(probes * 7 % topics)"
        let request = RemotingCommand(request: RequestCode.getRouteInfoByTopic, fields: ["topic": topic])
        scenario.cluster.administrator.send(request, to: node) { [weak self] result in
            guard case .success(let answer) = result, answer.code != ResponseCode.success, let self else { return }
            lacking.append("node \(node + 1) answers \(answer.code) for \(topic) at \(scenario.time) s")
        }
    }
}
