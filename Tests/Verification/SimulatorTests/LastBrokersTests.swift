import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Simulator
import TestTraits
import Testing

/// A node loses all its brokers at 100 s, under all invariants. Few seeds draw that.
@Suite(.slow) struct LastBrokersTests {
    enum Loss: CaseIterable {
        case cutFromAllNodes, isolatedNode, powerLoss, kill, rejected
    }

    @Test(arguments: Loss.allCases, [GossipMode.observe, .protect, .replicate])
    func clientsKeepWholeRoutes(loss: Loss, mode: GossipMode) {
        var cluster = ClusterOptions(seed: 1)
        (cluster.mode, cluster.nodes, cluster.brokers, cluster.clients) = (mode, 2, 3, 0)
        let long: Int64 = 150_000_000_000
        var faults: [Fault] = loss == .isolatedNode ? [.partition(.node(0), .node(1), for: long)] : []
        for broker in (0..<3).map(Machine.broker) {
            switch loss {
            case .cutFromAllNodes: faults += (0..<2).map { .partition(broker, .node($0), for: long) }
            case .isolatedNode: faults.append(.partition(broker, .node(0), for: long))
            case .powerLoss: faults.append(.powerLoss(broker, restartAfter: long))
            case .rejected: faults = [.reject(node: nil, broker: nil, isMutual: true, for: long)]
            case .kill: faults.append(.kill(broker, restartAfter: long))
            }
        }
        var options = SimulationOptions(cluster: cluster)
        var (answers, departures): ([NameServer.RouteView?], Set<Int64>) = ([], [])
        options.stopAt = .seconds(330)
        options.script = { [faults] simulation in
            // This moves one broker's heartbeats by half a period.
            simulation.at(15, .kill(.broker(0), restartAfter: 0))
            for fault in faults { simulation.at(100, fault) }
            for time in [221.0, 325] {
                simulation.at(time) { [unowned simulation] in
                    let changes = simulation.cluster.truth.changes
                    departures = Set(changes.filter { $0.node == 0 && !$0.isServed && $0.time > long }.map(\.time))
                    answers.append(Self.lookUp(at: simulation.cluster.nodes[0]))
                }
            }
        }
        #expect(Simulation(options).run().violation == nil)
        #expect(departures.count == (loss == .kill ? 0 : mode == .observe ? 3 : 1))
        #expect(answers == [loss == .kill || mode == .observe ? .missing : .notReady, .missing])
    }

    private static func lookUp(at node: SimulatedNode) -> NameServer.RouteView? {
        node.node?.inspectTables { tables in
            var route = ByteWriter(capacity: 64)
            return tables.encodeRoute(of: "unknown", now: node.host.now, into: &route)
        }
    }
}
