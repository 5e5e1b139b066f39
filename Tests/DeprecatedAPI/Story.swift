import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Simulator

/// Faults in a simulated cluster, as the deprecated members of its first node report them. The steps build on each other.
@available(*, deprecated)
struct Story {
    private let second: Int64 = 1_000_000_000
    private let run: ScriptedCluster

    init() {
        var options = ClusterOptions(seed: 1)
        (options.mode, options.nodes, options.brokers, options.clients, options.hasShadows) = (.protect, 2, 3, 0, false)
        run = ScriptedCluster(options)
        pass(70)
    }

    private var node: NameServerNode { run.cluster.nodes[0].node! }
    private var now: Instant { run.cluster.nodes[0].host.now }
    private var counters: GossipCounters { node.inspectGossip { $0.counters }! }
    private var figures: GossipFigures { node.inspectGossip { $0.figures(now: now) }! }
    /// The first broker's.
    private var hash: UInt64 { node.inspectGossip { $0.settings.hash.replica(run.cluster.brokers[0].replica) }! }
    private var sparedSince: Instant? { node.inspectGossip { $0.inspectSparedSince(hash) }! }
    private var absences: [GossipStatus.Absence] {
        node.inspectTables { tables in node.inspectGossip { $0.status(tables: tables, now: now) }! }
            .replicas.compactMap(\.absence)
    }

    private func pass(_ seconds: Double, after faults: [Fault] = []) {
        for fault in faults { run.at(run.time + 0.001, fault) }
        run.run(until: run.time + seconds)
    }

    private func quiet(in tables: borrowing some FirstHandTables & ~Copyable) -> Int { tables.quietReplicas.count }

    func oneHostIsSilent() {
        precondition(counters.putAside == 0 && absences.isEmpty && node.inspectTables { quiet(in: $0) } == 0)
        pass(40, after: [.isolate(.broker(0), for: 41 * second)])
        precondition(counters.putAside == 1 && counters.broughtBack == 0 && sparedSince == nil)
        precondition(
            figures.aside == 1 && figures.removalDelays.count == 1 && node.inspectTables { quiet(in: $0) } == 1)
        let absence = absences[0]
        precondition(absence.reason == .machineSilent && absence.since! < .seconds(10) && !absence.isSpared)
        precondition(
            absence.account.hasPrefix("no node has had an answer") && Set(absence.nodes.map(\.node)).count == 2)
        let own: GossipStatus.Signs = absence.nodes[0]
        precondition(own.saysGone && own.machineAge! > .seconds(39) && own.processAge == own.machineAge)
        pass(40)
        precondition(counters.broughtBack == 1 && figures.aside == 0)
        precondition(counters.falseRemovals == node.inspectTables { $0.detector.counters.returnsWithoutHeartbeat })
    }

    func allHostsAreSilent() {
        let start = now
        pass(15, after: (0..<3).map { .isolate(.broker($0), for: 16 * second) })
        precondition(figures.spared == 3 && (start...now).contains(sparedSince!))
        pass(40)
        precondition(figures.spared == 0 && sparedSince == nil)
    }

    func aNodePauses() {
        let (truth, host) = (run.cluster.truth!, run.cluster.nodes[1].host.index)
        for (kind, seconds, counts) in [
            (HostPause.process, 1, false), (.process, 3, true), (.machine(clockRuns: false), 3, false),
        ] {
            pass(
                5, after: [.pause(.node(1), kind, for: Int64(seconds) * second, timersFirst: true, wallCatchesUp: true)]
            )
            precondition((truth.listensSince[host] == truth.resumedAt[host]) == counts)
        }
    }

    func aBrokerIsCutOff() {
        pass(125, after: [.partition(.node(0), .broker(1), for: 200 * second)])
        precondition(figures.protected == 1)
    }

    func aBrokerIsKilled() {
        let start = now
        precondition(node.inspectGossip { $0.inspectIsClosing(hash) } == false)
        run.cluster.brokers[0].kill()
        // The doubt lasts only until both nodes have found the port closed.
        let end = run.cluster.world.time + second
        while node.inspectGossip({ $0.inspectIsClosing(hash) }) == false, run.cluster.world.step(until: end) {}
        let closing = node.inspectGossip { $0.inspectClosing(of: hash)! }!
        precondition((start...now).contains(closing.at) && !closing.endsSilence)
    }
}
