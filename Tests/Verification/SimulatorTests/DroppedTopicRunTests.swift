import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Remoting
import Simulator
import TestTraits
import Testing

/// Invariants 32 and 44: broker 1 drops topic-0 at 100 s, and nobody sends request 216.
@Suite(.slow) struct DroppedTopicRunTests {
    enum Story: CaseIterable {
        case allNodesReceiveIt, masterIsOnlyLearned, connectionIsReset, allMastersDropIt

        var faults: [(Double, Fault)] {
            switch self {
            case .allNodesReceiveIt: []
            case .masterIsOnlyLearned: [(0, .partition(.broker(0), .node(0), for: 300_000_000_000))]
            case .connectionIsReset: [(115, .reset(.broker(0), .node(0)))]
            case .allMastersDropIt: [(100, .dropTopic(broker: 1))]
            }
        }
    }

    @Test(arguments: Story.allCases, [GossipMode.protect, .replicate])
    func droppedQueuesClose(story: Story, mode: GossipMode) {
        var cluster = ClusterOptions(seed: 1)
        (cluster.mode, cluster.brokers, cluster.clients) = (mode, 2, 0)
        var options = SimulationOptions(cluster: cluster)
        options.stopAt = .seconds(230)
        var permissions: [Int32?] = []
        options.script = { run in
            for (time, fault) in story.faults + [(100, .dropTopic(broker: 0))] { run.at(time, fault) }
            for time in [114.0, 229] {
                run.at(time) { [unowned run] in permissions += run.cluster.nodes.map(Self.permission) }
            }
        }
        #expect(Simulation(options).run().violation == nil)
        // In protect, a master that the node cannot reach takes no sends anyway.
        let first: Int32 = story == .masterIsOnlyLearned && mode == .protect ? 4 : 6
        #expect(permissions == [first, 6, 6] + Array(repeating: story == .allMastersDropIt ? 6 : 4, count: 3))
    }

    private static func permission(at node: SimulatedNode) -> Int32? {
        var route = ByteWriter(capacity: 512)
        _ = node.node?.inspectTables { $0.encodeRoute(of: "topic-0", now: node.host.now, into: &route) }
        return (try? TopicRouteData.decode(route.array()))?.queueDatas.first { $0.brokerName == "broker-1" }?.perm
    }
}
