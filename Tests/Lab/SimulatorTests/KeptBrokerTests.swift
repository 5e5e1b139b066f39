import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Simulator
import Testing

/// Brokers that a node serves because of gossip, in whole clusters.
@Suite struct KeptBrokerTests {
    private static let second: Int64 = 1_000_000_000

    private func cluster(_ mode: GossipMode) -> ScriptedCluster {
        var options = ClusterOptions(seed: 1)
        (options.mode, options.brokers, options.clients, options.hasShadows) = (mode, 3, 0, false)
        return ScriptedCluster(options)
    }

    private func route(at node: Int, in run: ScriptedCluster) -> String? {
        run.cluster.nodes[node].node?.inspectTables { core in
            var output = ByteWriter()
            _ = core.encodeRoute(of: "topic-0", now: .zero, into: &output)
            return String(decoding: output.bytes, as: UTF8.self)
        }
    }

    @Test(arguments: [GossipMode.protect, .replicate]) func aCutOffNodeFollowsEveryChange(mode: GossipMode) {
        let run = cluster(mode)
        run.at(100, .partition(.broker(0), .node(0), for: 900 * Self.second))
        run.at(101, .readOnly(broker: 0, for: 200 * Self.second))
        run.run(until: 100)
        let before = route(at: 0, in: run)
        // The broker is late after 37.5 s, and the node then has 10 s.
        run.run(until: 147.5)
        #expect(route(at: 0, in: run) != before && route(at: 0, in: run) == route(at: 1, in: run))
        run.run(until: 345)
        #expect(route(at: 0, in: run) == before)
        #expect(run.changes(node: 0, broker: 0, after: 100).isEmpty)
    }

    @Test(arguments: [GossipMode.protect, .replicate]) func aBrokerThatAllNodesHaveLearnedIsProbed(mode: GossipMode) {
        let run = cluster(mode)
        run.run(until: 100)
        // All nodes restart between two registrations.
        let start = run.lastHeard(0) + 31
        for node in 0..<3 { run.at(start + 5 * Double(node), .kill(.node(node), restartAfter: Self.second)) }
        run.run(until: start + 18)
        for node in run.cluster.nodes {
            #expect(
                node.node?.inspectTables {
                    $0.learned.contains { $0.summary.identity == run.cluster.brokers[0].replica }
                }
                    == true)
        }
        run.at(start + 19, .kill(.broker(0), restartAfter: nil))
        run.run(until: start + 20.1)
        for node in 0..<3 { #expect(!run.cluster.truth.views[node][0].isServed) }
    }
}
