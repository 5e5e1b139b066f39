import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Simulator
import TestTraits
import Testing

/// Nodes that restart beside a silent master give the routes that they would give without a restart, under all invariants.
@Suite(.slow) struct SilentHandoverTests {
    private static let second: Int64 = 1_000_000_000
    private static let topics = ["topic-0", "only-broker-1", "TBW102"]
    /// The fault begins at 100 s.
    private static let seconds = 101..<240

    enum Silence: CaseIterable {
        case powerLoss, stall, rejectingFirewall

        var fault: Fault {
            switch self {
            case .powerLoss: .powerLoss(.broker(0), restartAfter: nil)
            case .stall: .pause(.broker(0), .process, for: 65 * second, timersFirst: false, wallCatchesUp: true)
            case .rejectingFirewall: .reject(node: nil, broker: 0, isMutual: true, for: 55 * second)
            }
        }
    }

    /// What the first node answers for each topic in each second.
    private func answers(
        _ faults: [(Double, Fault)], restarts: [Double], mode: GossipMode = .protect, drains: Bool = false
    ) -> [Int: [String]] {
        var cluster = ClusterOptions(seed: 1)
        (cluster.mode, cluster.nodes, cluster.brokers, cluster.clients) = (mode, 3, 3, 1)
        if drains { cluster.traits = [.drainAfter] }
        var options = SimulationOptions(cluster: cluster)
        options.stopAt = .seconds(Self.seconds.upperBound)
        var answers: [Int: [String]] = [:]
        options.script = { simulation in
            for (time, fault) in faults { simulation.at(time, fault) }
            // The first node restarts last.
            for (node, time) in restarts.reversed().enumerated() {
                simulation.at(time + 0.1, .kill(.node(node % 3), restartAfter: Self.second / 10))
            }
            for time in Self.seconds where !restarts.contains(Double(time - 1)) {
                simulation.at(Double(time)) { [unowned simulation] in
                    answers[time] = Self.topics.map { Self.lookUp($0, at: simulation.cluster.nodes[0]) }
                }
            }
        }
        #expect(Simulation(options).run().violation == nil)
        return answers
    }

    private static func lookUp(_ topic: String, at node: SimulatedNode) -> String {
        node.node?.inspectTables { tables in
            var route = ByteWriter(capacity: 64)
            let view = tables.encodeRoute(of: topic, now: node.host.now, into: &route)
            return view == .route ? String(decoding: route.bytes, as: UTF8.self) : "\(view)"
        } ?? "down"
    }

    /// The seconds in which a restarted node gives what it would not give within 2 s without the restart.
    private func differences(_ restarted: [Int: [String]], _ undisturbed: [Int: [String]]) -> [Int] {
        restarted.filter { time, answers in !(time - 2...time + 2).contains { undisturbed[$0] == answers } }.keys
            .sorted()
    }

    @Test(arguments: Silence.allCases, [[107], [112], [140], [112, 117, 122], [136, 141, 146, 151]] as [[Double]])
    func restartsChangeNoRoute(silence: Silence, restarts: [Double]) {
        let faults = [(100.0, silence.fault)]
        let undisturbed = answers(faults, restarts: [])
        #expect(undisturbed[125] == undisturbed[101] && undisturbed[140] != undisturbed[101])
        #expect(differences(answers(faults, restarts: restarts), undisturbed) == [])
    }

    @Test(arguments: [GossipMode.protect, .replicate], [[107], [122], [112, 117, 122]] as [[Double]])
    func aRestartedNodeDrainsWhenItsPeersDo(mode: GossipMode, restarts: [Double]) {
        let faults = [(100.0, Silence.powerLoss.fault)]
        let undisturbed = answers(faults, restarts: [], mode: mode, drains: true)
        #expect(undisturbed[125] != undisturbed[101])
        #expect(differences(answers(faults, restarts: restarts, mode: mode, drains: true), undisturbed) == [])
    }

    /// The second time is after the first of the brokers' timeouts.
    @Test(arguments: [[140], [140, 145, 150], [212]] as [[Double]])
    func brokersThatFellSilentTogetherLeaveTogether(restarts: [Double]) {
        let faults = (0..<3).map { (100 + 5 * Double($0), Fault.powerLoss(.broker($0), restartAfter: nil)) }
        let undisturbed = answers(faults, restarts: [])
        #expect(undisturbed[239] == Self.topics.map { _ in "notReady" })
        #expect(differences(answers(faults, restarts: restarts), undisturbed) == [])
    }
}
