import Basics
import GossipCore
import NameServerNode
import Simulator

/// Runs that somebody wrote down, under all checks: situations that drawn faults never make, or all too seldom.
enum WrittenRuns {
    private static let second: Int64 = 1_000_000_000

    /// Broker 1 dies just as node 2's machine stands still, clock and all: to node 2 the last heartbeat is fresh for
    /// much too long, and nothing but the comparison of clocks can tell. Node 2 dials nobody: who comes back to it
    /// asks first, and so is told before node 2 itself can find out.
    static func peerStandsStill(_ run: Simulation) {
        run.cluster.nodes[1].adjust = { options in
            options.gossip?.settings.peers = []
            options.gossip?.settings.acceptsUnlistedPeers = true
            options.gossip?.peers = []
        }
        run.when(node: 1, hears: 0, after: 70) { heard in
            run.at(heard + 5, .powerLoss(.broker(0), restartAfter: nil))
            run.at(
                heard + 5,
                .pause(
                    .node(1), .machine(clockRuns: false), for: 40 * second, timersFirst: false, wallCatchesUp: false))
        }
    }

    /// Node 1 keeps broker 1 on its peers' heartbeats. The broker unregisters at node 2 only.
    static func unregistrationDuringLease(_ run: Simulation) {
        run.at(70, .partition(.broker(0), .node(0), for: 300 * second))
        run.at(150, .partition(.broker(0), .node(2), for: 300 * second))
        run.at(155, .stop(broker: 0, restartAfter: nil))
    }

    /// Broker 1 is killed, and only node 1 sees its connection close.
    static func closeAtOneNode(_ run: Simulation) {
        for node in 1..<3 { run.at(104, .partition(.broker(0), .node(node), for: 300 * second)) }
        run.at(105, .kill(.broker(0), restartAfter: nil))
    }

    /// The orders of two topics are set, and a broker registers.
    static func orderChanges(_ run: Simulation) {
        run.at(20, .command(.putKeyValue("topic-0", "broker-1:4"), nodes: 7))
        run.at(21, .command(.putKeyValue("topic-1", "broker-1:8"), nodes: 7))
        run.at(30, .stop(broker: 0, restartAfter: second))
    }

    /// From the start each of two nodes lacks twelve brokers that the other hears: by their numbers the two are alike, and more differ
    /// than the first symbols of a sketch can tell.
    static func twoNodesLackOthers(_ run: Simulation) {
        for broker in 0..<24 { run.at(0, .partition(.broker(broker), .node(broker % 2), for: 60 * second)) }
    }

    /// Broker 1 says goodbye while a heartbeat of it is still on its way to node 2, which the goodbye never reaches.
    static func goodbyeOvertakesHeartbeat(_ run: Simulation) {
        run.when(node: 0, hears: 0, after: 70) { heard in
            run.at(heard + 20, .slow(.broker(0), .node(1), latency: 3 * second / 2, for: 20 * second))
            run.when(node: 0, hears: 0, after: heard + 20) { heard in
                run.at(heard + 0.2, .stop(broker: 0, restartAfter: nil))
                run.at(heard + 1.6, .partition(.broker(0), .node(1), for: 300 * second))
            }
        }
    }

    /// The heartbeats of broker 1 reach only node 3, and node 1 restarts.
    static func oneWitnessAfterRestart(_ run: Simulation) {
        for node in 0..<2 { run.at(65, .partition(.broker(0), .node(node), for: 600 * second)) }
        run.at(66, .kill(.node(0), restartAfter: second))
    }

    /// Broker 1 dies, and the nodes restart in turn, each soon after the one before it is ready and before any broker has come
    /// back to it.
    static func restartInTurn(_ run: Simulation) {
        run.at(55, .powerLoss(.broker(0), restartAfter: nil))
        for node in 0..<3 {
            let time = 60 + 4 * Double(node)
            for broker in 0..<6 { run.at(time, .partition(.broker(broker), .node(node), for: 20 * second)) }
            run.at(time, .kill(.node(node), restartAfter: second))
        }
    }

    /// Broker 1 loses power, and node 1 restarts when its peers have excluded it.
    static func restartDuringSilence(_ run: Simulation) {
        run.at(80, .powerLoss(.broker(0), restartAfter: nil))
        run.at(120, .kill(.node(0), restartAfter: second))
    }

    /// Node 1 knows broker 1 by hearsay only; then the broker dies.
    static func learnedBrokerDies(_ run: Simulation) {
        run.at(60, .partition(.broker(0), .node(0), for: 600 * second))
        run.at(61, .kill(.node(0), restartAfter: second))
        run.at(130, .powerLoss(.broker(0), restartAfter: nil))
    }

    /// Broker 1 drops a topic; long after, node 1 restarts and is filled by its peers.
    static func droppedTopic(_ run: Simulation) {
        run.at(61, .dropTopic(broker: 0))
        run.at(260, .kill(.node(0), restartAfter: second))
    }

    /// Node 1 has only learned broker 1, which drops a topic.
    static func learnedBrokerDropsTopic(_ run: Simulation) {
        run.at(0, .partition(.broker(0), .node(0), for: 600 * second))
        run.at(91, .dropTopic(broker: 0))
    }

    /// Broker 1 is killed after node 1 has learned it in a handover, and before it has registered there.
    static func learnedBrokerIsKilled(_ run: Simulation) {
        run.when(node: 0, hears: 0, after: 70) { heard in
            run.at(heard + 1, .restart(node: 0, after: second))
            run.at(heard + 15, .kill(.broker(0), restartAfter: nil))
        }
    }

    /// Broker 1 drops a topic, and later all nodes restart, one after the other.
    static func restartsAfterDrop(_ run: Simulation) {
        run.at(50, .dropTopic(broker: 0))
        for node in 0..<3 { run.at(150 + 20 * Double(node), .restart(node: node, after: 0)) }
    }

    /// Node 1 loses power and is back at once, again and again, while frames of its former life are on their way.
    static func twoLives(_ run: Simulation) {
        run.at(60, .frames(from: 0, to: 1, drop: 0, double: 1_000, delay: 0, for: 400 * second))
        for time in stride(from: 70.0, to: 170, by: 20) {
            run.at(time, .powerLoss(.node(0), restartAfter: second / 10))
        }
    }

    /// An operator takes the write permission of broker 1, which then drops a topic, so that its next table brings all permissions back.
    static func permissionWiped(_ run: Simulation) {
        run.at(60, .command(.wipeWritePermission(broker: "broker-1"), nodes: 7))
        run.at(125, .dropTopic(broker: 0))
    }

    /// Node 1 knows all brokers by hearsay only; one of them changes a topic.
    static func nodeHearsNobody(_ run: Simulation) {
        for broker in 0..<6 { run.at(0, .partition(.broker(broker), .node(0), for: 600 * second)) }
        run.at(70, .topics(broker: 0, creates: false))
    }

    /// Node 1 knows broker 1 by hearsay only, and one of its two peers misses a change.
    static func peersDiffer(_ run: Simulation) {
        run.at(0, .partition(.broker(0), .node(0), for: 600 * second))
        // The peers differ until the broker is late at node 2.
        run.when(node: 1, hears: 0, after: 100) {
            run.at($0 + 0.1, .partition(.broker(0), .node(1), for: 600 * second))
            run.at($0 + 0.2, .topics(broker: 0, creates: true))
        }
    }

    /// Node 1 misses a change of broker 1.
    static func changeIsMissed(_ run: Simulation) {
        run.at(20, .partition(.broker(0), .node(0), for: 60 * second))
        run.at(21, .topics(broker: 0, creates: true))
    }

    /// An operator reaches node 1 only.
    static func writesAtOneNode(_ run: Simulation) {
        run.at(40, .command(.putKeyValue("key", "value"), nodes: 1))
        run.at(60, .command(.deleteKeyValue("key"), nodes: 1))
        run.at(70, .command(.wipeWritePermission(broker: "broker-1"), nodes: 1))
    }

    /// Each side of a partition has the later write of one key.
    static func writesOnBothSides(_ run: Simulation) {
        for node in 1...2 { run.at(70, .partition(.node(0), .node(node), for: 20_000_000_000)) }
        run.at(72, .command(.putKeyValue("topic-0", "broker-1:4"), nodes: 1))
        run.at(72, .command(.putKeyValue("topic-1", "broker-1:4"), nodes: 2))
        run.at(87, .command(.putKeyValue("topic-0", "broker-1:8"), nodes: 2))
        run.at(87, .command(.putKeyValue("topic-1", "broker-1:8"), nodes: 1))
    }

    /// After a long calm, the connection of broker 1 to node 1 is reset just after a heartbeat.
    static func troubleAfterCalm(_ run: Simulation) {
        run.when(node: 0, hears: 0, after: 200) { run.at($0 + 1, .reset(.broker(0), .node(0))) }
    }

    /// A firewall rejects all packets between the nodes and the brokers for three seconds.
    static func rejectsBriefly(_ run: Simulation) {
        run.at(80, .reject(node: nil, broker: nil, isMutual: true, for: 3 * second))
    }

    /// Node 3 is cut from broker 1 while the other nodes lose their connections to it and are rejected.
    static func rejectsAfterClose(_ run: Simulation) {
        run.at(80, .partition(.broker(0), .node(2), for: 5 * second))
        for node in 0..<2 {
            run.at(80, .reject(node: node, broker: 0, isMutual: true, for: 5 * second))
            run.at(81, .reset(.broker(0), .node(node)))
        }
    }

    /// An operator takes the write permission of broker 1 at node 1 alone.
    static func permissionWipedAtOneNode(_ run: Simulation) {
        run.at(20, .command(.wipeWritePermission(broker: "broker-1"), nodes: 1))
    }

    /// The master of a slave restarts.
    static func masterRestarts(_ run: Simulation) { run.at(20, .stop(broker: 1, restartAfter: 5 * second)) }

    /// Broker 1 stops, and only node 1 hears its goodbye.
    static func goodbyeToOneNode(_ run: Simulation) {
        for node in 1..<3 { run.at(100, .partition(.broker(0), .node(node), for: 60 * second)) }
        run.at(105, .stop(broker: 0, restartAfter: nil))
    }

    /// Node 1 knows broker 1 by hearsay only; then node 2 loses the broker, which is killed and comes back to node 3 alone.
    static func witnessLosesBroker(_ run: Simulation) {
        run.at(0, .partition(.broker(0), .node(0), for: 600 * second))
        run.at(70, .kill(.broker(0), restartAfter: second / 5))
        run.at(70.1, .partition(.broker(0), .node(1), for: 600 * second))
    }

    /// The connection between nodes 1 and 2 goes dead, and nobody is told.
    static func linkGoesDead(_ run: Simulation) { run.at(40, .forget(.node(0), .node(1))) }

    /// Node 1 is restarted when all brokers have long been there.
    static func nodeRestarts(_ run: Simulation) { run.at(130, .restart(node: 0, after: second)) }

    /// Node 4 calls itself ns-2, as node 2 does.
    static func twoOfOneName(_ run: Simulation) {
        run.cluster.nodes[3].adjust = { options in
            options.gossip?.settings.node = "ns-2"
            options.gossip?.settings.peers = ["ns-1", "ns-3"]
            options.gossip?.peers.remove(at: 1)
        }
    }

    /// Node 1 runs with timings of its own.
    static func otherTimings(_ run: Simulation) { run.at(5, .oddity(.mistake(.timings, for: 100 * second), node: 0)) }

    /// A key is written at node 2, and later edited in the file of node 1.
    static func writtenThenEdited(_ run: Simulation) {
        run.at(40, .command(.putKeyValue("edited/0", "value"), nodes: 2))
        run.at(60, .oddity(.tampering(.edit(key: 0)), node: 0))
    }

    /// Broker 1 dies.
    static func brokerDies(_ run: Simulation) { run.at(70, .powerLoss(.broker(0), restartAfter: nil)) }

    /// The process of broker 1 is killed.
    static func brokerIsKilled(_ run: Simulation) { run.at(80, .kill(.broker(0), restartAfter: nil)) }

    /// The same, while node 1 cannot reach its host.
    static func brokerIsKilledDuringCut(_ run: Simulation) {
        run.at(75, .partition(.broker(0), .node(0), for: 100 * second))
        brokerIsKilled(run)
    }

    /// Of three nodes two do not hear broker 1.
    static func heardByOneNode(_ run: Simulation) {
        for node in 0..<2 { run.at(70, .partition(.broker(0), .node(node), for: 60 * second)) }
    }

    /// The same, for longer than its timeout.
    static func heardByOneNodeForLong(_ run: Simulation) {
        for node in 0..<2 { run.at(70, .partition(.broker(0), .node(node), for: 300 * second)) }
    }

    /// All nodes lose broker 1; after a while only node 1 still does.
    static func heardAgainElsewhere(_ run: Simulation) {
        run.at(70, .partition(.broker(0), .node(0), for: 120 * second))
        for node in 1..<3 { run.at(70, .partition(.broker(0), .node(node), for: 45 * second)) }
    }

    /// Most brokers lose power at once.
    static func manyDieTogether(_ run: Simulation) {
        for broker in 0..<5 { run.at(70, .powerLoss(.broker(broker), restartAfter: nil)) }
    }

    /// Node 1 restarts among brokers with so many topics that a snapshot takes many frames.
    static func largeSnapshot(_ run: Simulation) { run.at(42, .kill(.node(0), restartAfter: second)) }
}

extension Simulation {
    /// Calls back when a node next hears a broker after a true time in seconds, within 10 ms, with the time.
    func when(node: Int, hears broker: Int, after seconds: Double, _ then: @escaping (Double) -> Void) {
        look(at: seconds) { [unowned self] in
            let heard = cluster.truth.views[node][broker].heardAt.map { Double($0) / 1e9 }
            return heard.map { $0 > seconds } == true ? then : nil
        }
    }

    private func look(at seconds: Double, _ isDue: @escaping () -> ((Double) -> Void)?) {
        at(seconds) { [unowned self] in
            if let then = isDue() { then(seconds) } else { look(at: seconds + 0.01, isDue) }
        }
    }
}
