import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Simulator
import TestTraits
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
    @Test(
        .slow,
        arguments: [
            // A slave is left alone, and registers a change before its table.
            (160, GossipMode.replicate, 220),
            // A node that starts is handed what an operator has set.
            (22, .protect, 100),
            // A large registration is overtaken by the next one, and answered with the order of topics all the same.
            (2_514, .observe, 265),
            // A link is refused before its first frame, and the next frame is a peer's.
            (9_810, .observe, 890),
            // The answers to a crowd pile up, and the shadow puts off reading as long as the node does.
            (8_101, .observe, 970),
        ])
    func allHolds(seed: UInt64, mode: GossipMode, seconds: Int) {
        var options = SimulationOptions(cluster: world(seed, mode))
        options.stopAt = .seconds(seconds)
        #expect(Simulation(options).run().violation == nil)
    }

    /// Seed, mode, the faults that matter, seconds.
    @Test(
        .slow,
        arguments: [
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

    /// One of the same name as a peer is no fault of that peer's.
    @Test(.slow, arguments: Visit.allCases)
    func aStrangerLeavesNoTrace(_ visit: Visit) {
        var cluster = ClusterOptions(seed: 1)
        (cluster.mode, cluster.brokers, cluster.clients, cluster.traits) = (.observe, 1, 0, [.strangers])
        var options = SimulationOptions(cluster: cluster)
        (options.script, options.stopAt) = ({ $0.at(5, .oddity(.visit(visit), node: 0)) }, .seconds(90))
        var warnings = 0
        let simulation = Simulation(options)
        simulation.cluster.world.onLog = { if $0.isWarning { warnings += 1 } }
        #expect(simulation.run().violation == nil)
        #expect(warnings > 0 || visit == .silence)
    }

    /// Sketches need several rungs then.
    @Test(.slow) func aCrowdIsComparedAndHandedOver() {
        var cluster = world(1, .replicate)
        cluster.traits = []
        var options = SimulationOptions(cluster: cluster)
        options.script = { run in
            for case .nomad(0, .become(let guise)) in FaultSchedule.drawn(cluster, duration: .seconds(20)).map(\.fault)
            {
                run.at(1, .nomad(0, .become(guise)))
            }
            run.at(34, .nomad(0, .bring(crowd: 150, apart: 45)))
            run.at(72, .restart(node: 1, after: 1_000_000_000))
            run.at(91) {
                #expect(run.cluster.nodes.allSatisfy { $0.node?.inspectTables { $0.served.count } ?? 0 >= 135 })
            }
        }
        options.stopAt = .seconds(92)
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
