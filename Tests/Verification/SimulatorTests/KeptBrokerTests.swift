import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Remoting
import Simulator
import TestTraits
import Testing

/// Brokers that a node serves because of gossip, in whole clusters.
@Suite struct KeptBrokerTests {
    private static let second: Int64 = 1_000_000_000

    private func cluster(_ mode: GossipMode, nodes: Int = 3, traits: Set<Simulator.Trait> = []) -> ScriptedCluster {
        var options = ClusterOptions(seed: 1)
        (options.mode, options.brokers, options.clients, options.hasShadows) = (mode, 3, 0, false)
        (options.nodes, options.traits) = (nodes, traits)
        return ScriptedCluster(options)
    }

    private func route(at node: Int, in run: ScriptedCluster) -> String? {
        run.cluster.nodes[node].node?.inspectTables { core in
            var output = ByteWriter()
            _ = core.encodeRoute(of: "topic-0", now: .zero, into: &output)
            return String(decoding: output.bytes, as: UTF8.self)
        }
    }

    /// The permission of broker-1 in the route of topic-0; nil if the route lacks it.
    private func permission(at node: Int, in run: ScriptedCluster) -> Int32? {
        let route = route(at: node, in: run).flatMap { try? TopicRouteData.decode(Array($0.utf8)) }
        return route?.queueDatas.first { $0.brokerName == "broker-1" }?.perm
    }

    @Test(.slow, arguments: [GossipMode.protect, .replicate]) func aCutOffNodeFollowsEveryChange(mode: GossipMode) {
        let run = cluster(mode)
        run.at(100, .partition(.broker(0), .node(0), for: 900 * Self.second))
        run.at(101, .readOnly(broker: 0, for: 200 * Self.second))
        run.run(until: 100)
        let before = route(at: 0, in: run)
        // The broker is late after 37.5 s, and the node then has 10 s.
        run.run(until: 147.5)
        #expect(route(at: 0, in: run) != before && route(at: 0, in: run) == route(at: 1, in: run))
        run.run(until: 345)
        // In mode protect, producers also need this node's own evidence.
        #expect(permission(at: 0, in: run) == (mode == .protect ? 4 : 6) && route(at: 1, in: run) == before)
        #expect(run.changes(node: 0, broker: 0, after: 100).isEmpty)
        run.run(until: 1_005)
        #expect(route(at: 0, in: run) == before)
    }

    /// The broker restarts while it is cut from the first nodes.
    @Test(.slow, arguments: [(3, 1, true), (3, 2, false), (2, 1, true), (4, 2, true), (5, 3, false)])
    func protectAddsABrokerThatHalfOfTheNodesHave(nodes: Int, cut: Int, isAdded: Bool) {
        let run = cluster(.protect, nodes: nodes)
        for node in 0..<cut { run.at(100, .partition(.broker(0), .node(node), for: 400 * Self.second)) }
        run.at(110, .stop(broker: 0, restartAfter: 150 * Self.second))
        run.run(until: 259)
        #expect(permission(at: 0, in: run) == nil)
        run.run(until: 300)
        #expect(permission(at: 0, in: run) == (isAdded ? 4 : nil))
        #expect(
            run.cluster.nodes[0].node?.inspectTables { $0.token(of: run.cluster.brokers[0].replica) == nil } == true)
        run.run(until: 540)
        #expect(permission(at: 0, in: run) == 6)
    }

    /// The new ids need both peers as witnesses, and one of them is down.
    @Test(.slow) func aCutOffNodeKeepsAnElectedGroupWhileAWitnessRestarts() {
        let run = cluster(.replicate, traits: [.roleSwitches, .twoWitnesses])
        for broker in 3...4 { run.at(100, .partition(.broker(broker), .node(0), for: 900 * Self.second)) }
        run.at(300, .powerLoss(.node(2), restartAfter: 20 * Self.second))
        run.at(305, .election)
        run.run(until: 400)
        for broker in 3...4 {
            #expect(run.changes(node: 0, broker: broker, after: 100).allSatisfy { $0.time > 320 })
        }
        #expect(route(at: 0, in: run) == route(at: 1, in: run))
    }

    /// The first restart comes before or after the broker is suspect.
    @Test(.slow, arguments: [1.0, 15]) func aRollingRestartKeepsNoDeadBroker(delay: Double) {
        let run = cluster(.replicate)
        run.at(100, .powerLoss(.broker(0), restartAfter: nil))
        for node in 0..<3 { run.at(100 + delay + 2.5 * Double(node), .kill(.node(node), restartAfter: 0)) }
        run.run(until: delay > 10 ? 135 : 142)
        #expect((0..<3).map { permission(at: $0, in: run) } == [nil, nil, nil])
    }

    /// The master is suspect, or excluded.
    @Test(.slow, arguments: [GossipMode.protect, .replicate], [15.0, 50])
    func aRestartedNodeServesASilentMasterAsItsPeersDo(mode: GossipMode, silence: Double) {
        let run = cluster(mode)
        for node in 0..<3 { run.at(100, .partition(.broker(1), .node(node), for: 80 * Self.second)) }
        run.at(100 + silence, .restart(node: 0, after: 0))
        run.run(until: 105 + silence)
        #expect(route(at: 0, in: run)?.contains(run.cluster.brokers[1].replica.address) == true)
        #expect(route(at: 0, in: run) == route(at: 1, in: run))
    }

    @Test(
        .slow,
        arguments: [
            (1, 0, false), (2, 0, false), (2, 1, true), (3, 1, false), (3, 2, true), (4, 2, true), (5, 2, false),
        ])
    func onlyAMajorityOmitsABroker(nodes: Int, lostPeers: Int, isListed: Bool) {
        let run = cluster(.protect, nodes: nodes)
        for peer in 0..<lostPeers { run.at(100, .partition(.node(0), .node(peer + 1), for: 60 * Self.second)) }
        run.at(100, .powerLoss(.broker(0), restartAfter: nil))
        run.run(until: 135)
        #expect(permission(at: 0, in: run) == (isListed ? 4 : nil))
        run.run(until: 175)
        #expect(permission(at: 0, in: run) == nil)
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
