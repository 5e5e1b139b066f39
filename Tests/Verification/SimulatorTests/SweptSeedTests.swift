import Basics
import GossipCore
import Simulator
import TestTraits
import Testing

/// Runs of `hearsay simulate --seed N` in which a node, or a check, was once wrong.
@Suite(.slow) struct SweptSeedTests {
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
        cluster.drawPlainWorld()
        // These runs were found without them.
        cluster.traits.subtract(Simulator.Trait.routing)
        var options = SimulationOptions(cluster: cluster)
        (options.duration, options.only) = (.seconds(1_200), faults)
        #expect(Simulation(options).run().violation == nil)
    }

    /// Each run ends shortly after the second at which a check was wrong.
    @Test(
        arguments: [
            // A broker stops while a narrow link to a node has a backlog, which lasts 12 s longer than the fault.
            (15_301_519, 840),
            // A peer that is cut from all its brokers hands over none.
            (22_000_484, 180),
            // A paused broker is cut from one node, and its new probe connection to another node is reset.
            (25_000_967, 830),
            // A peer has a broker for only a second, which is enough for another node to learn it.
            (26_000_642, 1_150),
            // The connection of a broker that is cut off closes as idle, before the broker's own long timeout.
            (71_310_261, 160),
            // Two clocks pause between two exchanges, and one of them pauses again later.
            (71_310_239, 710),
        ] as [(UInt64, Int)])
    func holdsInProtect(seed: UInt64, until end: Int) {
        var cluster = ClusterOptions(seed: seed)
        (cluster.nodes, cluster.clients, cluster.mode) = (3, 2, .protect)
        cluster.drawPlainWorld()
        var options = SimulationOptions(cluster: cluster)
        options.stopAt = .seconds(end)
        #expect(Simulation(options).run().violation == nil)
    }

    /// The runs of `hearsay simulate --seed N --mode MODE --only FAULTS`.
    @Test(
        arguments: [
            // A broker whose port had stopped answering is excluded by a peer's report, and must be probed all the same.
            (81_310_002, .protect, [149, 158, 181, 182], 1_205),
            // The node's clock pauses while a learned entry gives way.
            (81_310_006, .protect, [4, 11, 12, 20, 25, 27, 30, 33], 600),
            // A second copy of a broker that is cut off names its port for the first time.
            (81_310_037, .protect, [133, 180, 182], 930),
            // A stopped broker's port refuses long before its registration connection closes.
            (81_310_051, .observe, [4, 5, 7], 165),
            // A node with a wipe is paused while the broker restarts, and another node has missed the wipe.
            (81_310_113, .replicate, [5, 6, 8, 14], 260),
            // After a pause, a node reads a new connection's registration before the close of the old one.
            (81_310_156, .protect, [139, 156, 216], 1_205),
            // An unregistration arrives after the restarted master has registered.
            (81_310_276, .replicate, [21, 108, 109, 110, 111], 1_245),
            // A replicated wipe arrives while the node has only the slave, and ends at the peers before the master returns.
            (92_410_066, .replicate, [7, 11, 20, 25, 138], 240),
            // A broker with a handed-over wipe registers, loses its connection, and registers again.
            (92_410_256, .protect, [103, 108, 109, 112, 114], 900),
            // The connection of a broker that is cut off and has a long timeout closes as idle.
            (92_410_274, .protect, [133, 135], 710),
        ] as [(UInt64, GossipMode, Set<Int>, Int)])
    func holdsWhenShrunk(seed: UInt64, mode: GossipMode, faults: Set<Int>, until end: Int) {
        var cluster = ClusterOptions(seed: seed)
        (cluster.nodes, cluster.clients, cluster.mode) = (3, 2, mode)
        cluster.drawPlainWorld()
        var options = SimulationOptions(cluster: cluster)
        (options.only, options.stopAt) = (faults, .seconds(end))
        #expect(Simulation(options).run().violation == nil)
    }

    /// The same for runs with firewalls, ACL or a second cluster.
    @Test(
        arguments: [
            // A firewall rejects during a peer's doubt about an unprobed broker.
            (10_420_131, .protect, [91, 168], 850),
            // A cut becomes a rejection.
            (10_430_155, .protect, [76, 77, 85, 150], 860),
            // The node's clock pauses while a broker is suspect, and the broker stops meanwhile.
            (10_430_181, .protect, [29, 31, 36], 600),
            // A firewall rejects a node that has learned a hung broker, whose host accepts the other nodes' connections.
            (10_431_014, .replicate, [142, 148, 150, 186], 1_130),
            // A restarted node is handed a broker with ACL 1.0 that has lost power.
            (7_710_075, .protect, nil, 490),
            // A firewall rejects while a paused peer resumes, and no node may probe.
            (7_710_076, .protect, nil, 385),
            // A node loses its last broker while `needWaitForService` holds.
            (7_710_108, .protect, nil, 765),
            // An excluded master stops while the node's host is suspended, so the close is lost. Its slave acts for it.
            (11_311_122, .replicate, [16, 22, 178], 360),
            // A broker is killed while it waits for the others of its cluster at an isolated node, which then returns.
            (9_667_393, .protect, [119, 135], 1_215),
            // A restarted node's first request is a single topic of a broker that it lacks, which is no contact yet.
            (77_120_016, .protect, [58, 59, 60, 61, 165], 510),
            // A broker is suspect during a handover, and answers before the node is ready.
            (77_120_099, .protect, [29, 31, 96, 126, 171, 172, 187, 188, 189, 190, 201], 1_205),
            // A topic that a read-only master has dropped is handed over, and its slave still registers it.
            (12_034_598, .protect, [39, 163, 166, 167], 415),
            // A firewall rejects a slave between its handover and the end of the start.
            (12_034_599, .protect, [26, 59, 143, 165], 600),
            // A slave responds to a notification just before it loses power, and no node probes.
            (12_500_649, .protect, [165, 202, 208], 1_190),
            // The answer to a probe is held back until after the broker has begun to hang.
            (12_500_745, .protect, [124, 180, 183, 185], 1_110),
            // A broker with one topic repeats its registration while a node is paused beyond its timeout.
            (12_500_757, .protect, [1, 7, 20], 335),
            // A delayed registration has a later timestamp than the learned one, because the broker's clock was set back.
            (12_500_958, .protect, [7, 105, 107, 158, 171], 885),
            // The idle connection of a kept broker closes while its rebooted host refuses the probes.
            (5_018, .protect, [163, 164], 1_230),
            // Brokers wait for one with a long timeout, which leaves early because its connection is idle.
            (13_000_031, .protect, [141], 710),
            // A peer suspects a broker at the moment at which a node asks for its changed registration.
            (13_000_363, .protect, [45, 55, 140, 160], 480),
            // A node whose handover has ended `needWaitForService` loses its last broker before those 45 s are over.
            (14_600_099, .protect, [106, 157, 211, 212], 1_100),
            // A hung master is killed after all nodes have restarted, and its slave acts for it.
            (27_010_734, .replicate, [161, 165, 166, 167, 168], 710),
            // A replicated wipe outlasts a reboot of its broker, and a connection later closes because a node is paused.
            (51, .replicate, [70, 104, 117, 163], 1_110),
        ] as [(UInt64, GossipMode, Set<Int>?, Int)])
    func holdsInItsSurroundings(seed: UInt64, mode: GossipMode, faults: Set<Int>?, until end: Int) {
        var cluster = ClusterOptions(seed: seed)
        (cluster.nodes, cluster.clients, cluster.mode) = (3, 2, mode)
        cluster.drawWorld()
        var options = SimulationOptions(cluster: cluster)
        (options.only, options.stopAt) = (faults, .seconds(end))
        #expect(Simulation(options).run().violation == nil)
    }

    /// A node restarts while a wiped broker has no power. The broker then expires at the peers, and returns unchanged.
    @Test func aReplicatedWipeDoesNotOutliveItsBroker() {
        var cluster = ClusterOptions(seed: 71_310_058)
        (cluster.nodes, cluster.clients, cluster.mode) = (3, 2, .replicate)
        cluster.drawPlainWorld()
        var options = SimulationOptions(cluster: cluster)
        options.stopAt = .seconds(420)
        #expect(Simulation(options).run().violation == nil)
    }

    /// A client in a zone asks for a drained group of another zone that has no master.
    @Test func aZoneIsAppliedBeforeADrain() {
        var cluster = ClusterOptions(seed: 2034)
        cluster.drawPlainWorld()
        #expect(Simulation(SimulationOptions(cluster: cluster)).run().violation == nil)
    }
}

extension ClusterOptions {
    /// The seed's cluster without firewalls, ACL and a second cluster, for the runs that were found without them.
    mutating func drawPlainWorld() {
        drawWorld()
        traits.subtract(Simulator.Trait.surroundings)
    }
}
