import Basics
import GossipCore
import Simulator
import Testing

/// Runs of `hearsay simulate --seed N` in which a node, or a check, was once wrong.
struct SweptSeedTests {
    @Test(
        arguments: [
            // A permission from a 217, inherited after a restart.
            (263, .protect, [8, 9, 31, 32]),
            // A broker that is excluded just after the node's pause.
            (573, .protect, [28, 33]),
            // A static-topic mapping that only some nodes have.
            (928, .protect, [63, 65, 71]),
            // A static topic that is deleted on a learned broker.
            (721, .replicate, nil),
            // An invalid write just after a pause.
            (595, .replicate, nil),
        ] as [(UInt64, GossipMode, Set<Int>?)])
    func holds(seed: UInt64, mode: GossipMode, faults: Set<Int>?) {
        var cluster = ClusterOptions(seed: seed)
        (cluster.nodes, cluster.clients, cluster.mode) = (3, 2, mode)
        cluster.drawWorld()
        // These runs were found without them.
        cluster.traits.subtract(Simulator.Trait.routing)
        var options = SimulationOptions(cluster: cluster)
        (options.duration, options.only) = (.seconds(1_200), faults)
        #expect(Simulation(options).run().violation == nil)
    }

    /// A broker stops while a narrow link to a node has a backlog, which lasts 12 s longer than the fault.
    @Test func aBacklogDelaysTheNewsOfAStop() {
        var cluster = ClusterOptions(seed: 15_301_519)
        (cluster.nodes, cluster.clients, cluster.mode) = (3, 2, .protect)
        cluster.drawWorld()
        var options = SimulationOptions(cluster: cluster)
        options.stopAt = .seconds(840)
        #expect(Simulation(options).run().violation == nil)
    }

    /// A client in a zone asks for a drained group of another zone that has no master.
    @Test func aZoneIsAppliedBeforeADrain() {
        var cluster = ClusterOptions(seed: 2034)
        cluster.drawWorld()
        #expect(Simulation(SimulationOptions(cluster: cluster)).run().violation == nil)
    }
}
