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
}
