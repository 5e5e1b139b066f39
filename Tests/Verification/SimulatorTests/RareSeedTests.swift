import Basics
import Simulator
import TestTraits
import Testing

/// Runs of `hearsay simulate --seed N --mode MODE` that show a situation which few seeds draw.
struct RareSeedTests {
    /// The seed, the mode, and when the run stops, in seconds.
    static let runs: [(UInt64, GossipMode, Int?)] = [
        // A handed-over broker returns a moment before its timeout.
        (65_000_079, .protect, nil),
        // A wiped master is learned, reboots and registers.
        (67_000_149, .protect, 1_060),
        // A peer reports a kill while the node is paused.
        (68_000_141, .replicate, 990),
        // An old registration reaches a peer after a newer one has reached this node.
        (69_000_065, .protect, 560),
        // A broker with ACL loses power before a restarted node has measured its period.
        (69_000_228, .protect, 990), (74_000_061, .replicate, 840),
        // A slave registers at a restarted node before its master, which has just dropped a topic.
        (69_000_232, .protect, 680),
        // A slave is handed over with the permissions of a former master.
        (70_000_079, .replicate, 1_070),
        // A handed-over mapping outlasts the deletion of its topic.
        (71_000_088, .protect, 970),
        // A slave acts for a killed master that was handed over as silent.
        (71_000_189, .protect, 340),
        // A firewall rejects the probes of a handed-over master.
        (71_000_213, .protect, 120),
        // A master is killed just after a change of its permission, and its slave is only learned.
        (73_000_094, .protect, 920),
        // A learned broker registers, and loses power before it has answered the next probe.
        (74_000_176, .replicate, 1_120),
        // A master and its slave start together, and the nodes receive their registrations in different orders.
        (73_000_261, .protect, nil),
        // A node is asked for a dead broker that only a former peer has probed.
        (92_000_027, .replicate, nil),
        // A broker is killed while all nodes have only a copy of it.
        (61, .protect, 400), (1_078, .replicate, 590),
        // A peer restarts, and then a broker that it had is killed.
        (21, .replicate, 270),
        // A node loses its peers, and then a broker is killed that it has only a copy of.
        (171_000_215, .replicate, 180),
        // A node gets a wipe from one peer, a moment before it learns that the other one is ready too.
        (170_000_159, .protect, 80),
        // A peer's probe connection to a hung copy is reset.
        (170_000_258, .protect, 1_200),
        // Two brokers share a name and an address, and the one with the older connection is ignored.
        (170_000_399, .protect, 1_020),
        // One peer reports a kill to a starting node, just before another hands it the broker.
        (176_000_078, .replicate, nil),
        // A node's clock pauses while a master's former connection is open.
        (178_000_028, .replicate, 560),
        // A master's older connection is still ignored after a copy has replaced its entry.
        (178_000_216, .replicate, 340),
        // A handover over a link of 300 B/s never ends.
        (178_000_221, .replicate, 400),
        // A node is handed a killed master, whose kill a peer reports under its later id.
        (179_000_049, .protect, nil),
        // A rival registers between a master's two tables, and then unregisters.
        (179_000_263, .protect, 560),
        // A node starts a second after a slave's timeout, while a firewall rejects all brokers.
        (179_000_165, .protect, nil),
        // A killed master keeps a half-open connection until the node removes it.
        (179_000_558, .protect, nil),
        // A slave leaves a group whose master is a copy without acting slaves.
        (181_000_318, .protect, 280),
        // A master's copy removes the topics that its slave had brought, and a wipe counts the others.
        (181_000_384, .protect, 1_140),
        // A peer that has missed that a master became read-only lifts the wipe that another peer has handed over.
        (183_000_355, .protect, nil),
        // Request 217 changes a copy, whose master later hangs, so that its slave acts.
        (183_000_591, .protect, nil),
        // A starting node connects to a peer between that peer's refused probe and its removal of the broker.
        (184_000_076, .protect, nil),
        // A master of an older term takes the id of a dead copy.
        (184_000_190, .protect, 620),
        // The network holds back the last heartbeat of a hung slave, which then loses power.
        (185_000_409, .protect, nil),
        // A master that is wiped at one node hangs after it has registered a single topic.
        (186_000_569, .protect, nil),
        // A node's clock pauses just after a peer's start.
        (187_000_252, .replicate, nil),
        // A slave is killed, and a peer still has it as the master.
        (187_000_233, .replicate, nil),
        // A permission that request 217 has set at the source of a handover outlasts an increment of another topic.
        (188_000_352, .replicate, 640),
        // The only peer that has a killed master keeps a half-open connection to it, and reports the kill when that closes.
        (188_000_505, .replicate, nil),
        // The network holds back a broker's answer until after its power loss, and its host decides whether it is an outage.
        (190_000_334, .protect, 1_000),
        // A master that was handed over as silent returns at a peer, and the node is cut off from it.
        (192_000_559, .protect, 820),
        // The only broker of a node that is refused as a copy unregisters, and another one registers.
        (193_000_224, .protect, 300),
        // A node's pause keeps a broker for longer than the last heartbeat at a peer does.
        (195_000_016, .protect, 430),
        // Request 217 or a wipe changes a copy, whose master then returns from a power loss with the same DataVersion.
        (197_000_307, .replicate, nil), (197_000_401, .replicate, nil),
        // A copy is killed during a mass outage, before the node has noticed that it is cut from its peers.
        (198_000_107, .replicate, nil),
        // Request 217 arrives between the two registrations that would prove that a master has dropped a topic.
        (200_000_559, .protect, nil),
        // A starting node loses a master, and is then handed a slave that does not register the master's newest topic.
        (201_000_523, .protect, nil),
        // The deletion of a topic on a copy ends while a peer's close has excluded that copy.
        (202_000_089, .protect, nil),
        // A grant reaches stale queues from a handover, and the master then registers that topic under a known DataVersion.
        (204_000_083, .protect, nil),
        // A node's clock pauses after a copy's light heartbeat, and a peer that has restarted reports the unregistration.
        (206_000_472, .protect, nil),
        // One registration of an unprobed broker resets its connection to a node, and reaches another node just afterwards.
        (208_000_500, .protect, nil),
        // A node ignores an overtaken registration with the id of a copy, and the copy's broker then sends an increment.
        (209_000_036, .protect, 660),
        // A copy waits for its silent cluster, and only the node's former process has read its last heartbeat.
        (209_000_256, .protect, nil),
        // A copy is killed while its source has a half-open connection, and the other peer has removed it long before.
        (210_000_270, .protect, nil),
        // A node is handed a copy of a copy, whose short timeout ends before the master notices the node's power loss.
        (210_000_431, .protect, 740),
    ]

    @Test(.slow, arguments: runs)
    func holds(seed: UInt64, mode: GossipMode, stop: Int?) {
        var cluster = ClusterOptions(seed: seed)
        cluster.mode = mode
        cluster.drawWorld()
        var options = SimulationOptions(cluster: cluster)
        options.stopAt = stop.map { .seconds($0) }
        #expect(Simulation(options).run().violation == nil)
    }
}
