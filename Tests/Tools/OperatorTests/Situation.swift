import Basics
import GossipCore
import Simulator
import Testing

/// A state of the simulated cluster, whose answers are stored in Records/NAME.answers.
struct Situation: Sendable, CustomTestStringConvertible {
    var name: String
    var mode = GossipMode.protect
    var traits: Set<Simulator.Trait> = []
    /// Between the faults and the recording.
    var seconds = 60
    /// The nodes that a replay replaces with another kind of server, by index.
    var servers: [Int: ReplayedNode.Kind] = [:]
    var faults: [Fault]

    var testDescription: String { name }

    /// Runs the cluster up to the situation.
    func play() -> Day {
        let day = Day(mode, polling: ["only-broker-2"], traits: traits)
        for fault in faults { day.now(fault) }
        day.pass(seconds: seconds)
        return day
    }

    private static let long: Int64 = 3_600_000_000_000
    private static let cutLink = Fault.partition(.node(1), .broker(0), for: long)
    private static let halfWipe = Fault.command(.wipeWritePermission(broker: "broker-1"), nodes: 0b001)

    private static func drain(at nodes: UInt64) -> Fault {
        let mark = DrainMark(since: WallTime(milliseconds: 0), isForced: false)
        return .command(.putKeyValue("\(DrainMark.namespace)/broker-1", mark.value), nodes: nodes)
    }

    static let all = [
        Situation(name: "healthy", faults: []),
        Situation(name: "node-down", faults: [.kill(.node(2), restartAfter: nil)]),
        Situation(name: "all-nodes-down", faults: (0..<3).map { .kill(.node($0), restartAfter: nil) }),
        Situation(name: "node-hung", mode: .off, servers: [1: .hung], faults: []),
        Situation(name: "node-denies", mode: .off, servers: [1: .denying], faults: []),
        Situation(name: "node-closes", mode: .off, servers: [1: .closing], faults: []),
        Situation(name: "migration", mode: .off, servers: [1: .apache5, 2: .apache4], faults: []),
        Situation(name: "restarted-node", seconds: 6, faults: [.restart(node: 0, after: 0)]),
        Situation(
            name: "awaited-master", mode: .off, seconds: 35,
            faults: [.partition(.node(0), .broker(1), for: long), .restart(node: 0, after: 0)]),
        Situation(name: "cut-link", seconds: 150, faults: [cutLink]),
        Situation(name: "cut-link-without-gossip", mode: .off, seconds: 190, faults: [cutLink]),
        Situation(name: "cut-gossip-link", faults: [.partition(.node(0), .node(1), for: long)]),
        Situation(name: "killed-master", faults: [.kill(.broker(1), restartAfter: nil)]),
        Situation(name: "silent-master", faults: [.powerLoss(.broker(1), restartAfter: nil)]),
        Situation(
            name: "handed-over-silent-master", seconds: 70,
            faults: [.powerLoss(.broker(1), restartAfter: nil), .restart(node: 0, after: 20_000_000_000)]),
        Situation(
            name: "automatic-drain", traits: [.drainAfter], seconds: 25,
            faults: [.powerLoss(.broker(0), restartAfter: nil)]),
        Situation(name: "read-only-broker", faults: [.readOnly(broker: 0, for: long)]),
        Situation(name: "drained", faults: [drain(at: 0b111)]),
        Situation(name: "half-drained", mode: .off, faults: [drain(at: 0b011)]),
        Situation(name: "half-wiped", faults: [halfWipe]),
        Situation(name: "half-wiped-at-apache", mode: .off, servers: [0: .apache5], faults: [halfWipe]),
        Situation(
            name: "half-written-key", mode: .observe,
            faults: [.command(.putKeyValue("shop/colour", "red"), nodes: 0b011)]),
    ]
}
