import GossipCore
import Simulator
import Testing

/// Worlds that a seed draws.
@Suite struct WorldTests {
    private func world(_ seed: UInt64, _ mode: GossipMode = .off) -> ClusterOptions {
        var cluster = ClusterOptions(seed: seed)
        cluster.mode = mode
        cluster.drawWorld()
        return cluster
    }

    @Test func everyTraitIsDrawnAndLeftOut() {
        let worlds = (1...1_000).map { world($0) }
        for trait in Trait.allCases {
            #expect((50...600).contains(worlds.count { $0.traits.contains(trait) }), "\(trait)")
        }
        #expect(worlds.allSatisfy { (3...60).contains($0.brokers) } && worlds.contains { $0.brokers > 50 })
    }

    /// Seed, mode, seconds.
    @Test(arguments: [
        // A slave is left alone, and registers a change before its table.
        (160, GossipMode.replicate, 220),
        // A node that starts is handed what an operator has set.
        (22, .protect, 100),
        // A large registration is overtaken by the next one, and answered with the order of topics all the same.
        (2_514, .observe, 265),
    ])
    func allHolds(seed: UInt64, mode: GossipMode, seconds: Int) {
        var options = SimulationOptions(cluster: world(seed, mode))
        options.stopAt = .seconds(seconds)
        #expect(Simulation(options).run().violation == nil)
    }

    /// Seed, mode, the faults that matter, seconds.
    @Test(arguments: [
        // Gossip's timer shows a standstill as longer than the other timers do.
        (116, GossipMode.observe, [33, 34, 57, 62, 64], 660),
        // An answer meets a connection that is reset: what stands behind its request is read by neither node nor shadow.
        (1_599, .observe, [34, 36, 37, 38], 320),
    ])
    func allHoldsWithSomeFaults(seed: UInt64, mode: GossipMode, faults: [Int], seconds: Int) {
        var options = SimulationOptions(cluster: world(seed, mode))
        (options.only, options.stopAt) = (Set(faults), .seconds(seconds))
        #expect(Simulation(options).run().violation == nil)
    }

    @Test func aRunInWhichTimeStandsStillFails() {
        var cluster = ClusterOptions(seed: 1)
        (cluster.nodes, cluster.brokers, cluster.clients) = (1, 1, 0)
        var options = SimulationOptions(cluster: cluster)
        func again(_ simulation: Simulation) { simulation.at(5) { again(simulation) } }
        options.script = again
        #expect(Simulation(options).run().violation?.name == "time goes on")
    }
}
