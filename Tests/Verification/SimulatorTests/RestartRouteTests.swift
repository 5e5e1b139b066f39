import Basics
import GossipCore
import Simulator
import TestTraits
import Testing

/// Invariant 43: what the peers have when node 1 restarts at 150 s. Broker 2 has a slave.
@Suite(.slow) struct RestartRouteTests {
    enum Story: CaseIterable {
        case droppedTopic, topicDroppedJustBefore, addedTopic, wipedMaster, silentMaster, killedMaster, rollingRestart

        var faults: [(Double, Fault)] {
            switch self {
            case .droppedTopic: [(50, .dropTopic(broker: 0))]
            case .topicDroppedJustBefore: [(125, .dropTopic(broker: 0))]
            case .addedTopic: [(80, .command(.registerTopic("added", broker: "broker-1", queues: 2), nodes: 7))]
            case .wipedMaster: [(80, .command(.wipeWritePermission(broker: "broker-1"), nodes: 7))]
            case .silentMaster: [(140, .powerLoss(.broker(1), restartAfter: nil))]
            case .killedMaster: [(120, .kill(.broker(1), restartAfter: nil))]
            case .rollingRestart:
                [(50, .dropTopic(broker: 1)), (170, .restart(node: 1, after: 0)), (190, .restart(node: 2, after: 0))]
            }
        }
    }

    @Test(arguments: Story.allCases, [GossipMode.protect, .replicate])
    func aRestartServesClients(story: Story, mode: GossipMode) {
        var cluster = ClusterOptions(seed: 1)
        (cluster.mode, cluster.brokers, cluster.clients) = (mode, 4, 0)
        var options = SimulationOptions(cluster: cluster)
        options.stopAt = .seconds(290)
        options.script = { run in
            for (time, fault) in story.faults + [(150, .restart(node: 0, after: 0))] { run.at(time, fault) }
        }
        #expect(Simulation(options).run().violation == nil)
    }
}
