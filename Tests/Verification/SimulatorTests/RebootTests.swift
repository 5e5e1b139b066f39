import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Simulator
import TestTraits
import Testing

/// What the first node answers after a restart at 100 s, under all invariants.
@Suite(.slow) struct RebootTests {
    private static let second: Int64 = 1_000_000_000

    private func options(_ mode: GossipMode, nodes: Int, until end: Int) -> SimulationOptions {
        var cluster = ClusterOptions(seed: 1)
        (cluster.mode, cluster.nodes, cluster.brokers, cluster.clients) = (mode, nodes, 3, 1)
        cluster.traits = [.drains]
        var options = SimulationOptions(cluster: cluster)
        options.stopAt = .seconds(end)
        return options
    }

    private static func lookUp(_ topic: String, _ simulation: Simulation) -> NameServer.RouteView? {
        let node = simulation.cluster.nodes[0]
        return node.node?.inspectTables { tables in
            var route = ByteWriter(capacity: 64)
            return tables.encodeRoute(of: topic, now: node.host.now, into: &route)
        }
    }

    /// Only the drained broker-1 returns. The other group has the given mark.
    @Test(
        arguments: [(nil, true), ("9", true), ("1", false), ("9 force", false)] as [(String?, Bool)],
        [GossipMode.off, .protect])
    func aDrainedBrokerIsNotTheLastWhileAnotherIsAwaited(other: (mark: String?, isRefused: Bool), mode: GossipMode) {
        var options = options(mode, nodes: 1, until: 175)
        var refused: [[String]] = []
        options.script = { simulation in
            for case (let name, let mark?) in [("broker-1", "5"), ("broker-2", other.mark)] {
                simulation.at(80, .command(.putKeyValue("\(DrainMark.namespace)/\(name)", mark), nodes: 1))
            }
            for broker in 1...2 { simulation.at(99, .partition(.broker(broker), .node(0), for: 100 * Self.second)) }
            simulation.at(100, .kill(.node(0), restartAfter: Self.second))
            for time in [160.0, 170] {
                simulation.at(time) { [unowned simulation] in
                    refused.append(["topic-0", "only-broker-1"].filter { Self.lookUp($0, simulation) == .notReady })
                }
            }
        }
        #expect(Simulation(options).run().violation == nil)
        #expect(refused == [other.isRefused ? ["topic-0"] : [], []])
    }

    enum Circumstance: CaseIterable {
        case usual
        /// The node has neither files nor a list of nodes, as a new one with discovery.
        case knowsNoGroup
        /// Both peers have restarted since the master's last registration, so they have only learned it.
        case peersAreNew
    }

    /// The master of broker-1 pauses from 92 s to 108 s, between two registrations.
    @Test(arguments: Circumstance.allCases, [GossipMode.protect, .replicate])
    func aPausedMasterIsNotDenied(circumstance: Circumstance, mode: GossipMode) {
        var options = options(mode, nodes: 3, until: 140)
        if circumstance == .knowsNoGroup {
            options.cluster.adjustNode = { options, _ in (options.remembersBrokers, options.otherNodes) = (false, []) }
        }
        var answers: [Int: NameServer.RouteView] = [:]
        options.script = { simulation in
            simulation.at(
                92, .pause(.broker(0), .process, for: 16 * Self.second, timersFirst: false, wallCatchesUp: true))
            if circumstance == .peersAreNew {
                simulation.at(92, .kill(.node(1), restartAfter: Self.second / 10))
                simulation.at(94, .kill(.node(2), restartAfter: Self.second / 10))
            }
            simulation.at(105.5, .kill(.node(0), restartAfter: Self.second / 10))
            for time in 107..<140 {
                simulation.at(Double(time)) { [unowned simulation] in
                    answers[time] = Self.lookUp("only-broker-1", simulation)
                }
            }
        }
        #expect(Simulation(options).run().violation == nil)
        #expect(answers.count == 33 && answers.values.allSatisfy { $0 == .route })
    }

    /// The node reaches its peer after the delay, and the brokers 20 s later.
    @Test(
        arguments: [(.off, 75), (.observe, 75), (.protect, 55), (.protect, 150), (.replicate, 75)]
            as [(GossipMode, Int)])
    func aLateNetworkDeniesNoTopic(mode: GossipMode, delay: Int) {
        var options = options(mode, nodes: 2, until: 190 + delay)
        var answers: [NameServer.RouteView?] = []
        options.script = { simulation in
            simulation.at(100, .kill(.node(0), restartAfter: Self.second))
            simulation.at(100.5, .partition(.node(0), .node(1), for: Int64(delay) * Self.second))
            for broker in 0..<3 {
                simulation.at(100.5, .partition(.broker(broker), .node(0), for: Int64(delay + 20) * Self.second))
            }
            for time in 102..<189 + delay {
                simulation.at(Double(time)) { [unowned simulation] in answers.append(Self.lookUp("topic-0", simulation))
                }
            }
        }
        #expect(Simulation(options).run().violation == nil)
        #expect(answers.first == .notReady && !answers.contains(.missing))
        #expect(!answers.dropFirst(delay + (mode >= .protect ? 10 : 80)).contains(.notReady))
    }
}
