import Basics
import GossipCore
import NameServerNode

/// What is wrong in the configuration that a node is started with.
package enum Mistake: CaseIterable, Sendable {
    /// It is not the cluster's: the node cannot take part.
    case label, key
    /// It says that it scans at another pace.
    case timings
    /// It is a copy of another node's. The node dials the others under that name, and none of them can dial it.
    case name

    func apply(to gossip: inout GossipOptions, ofNode index: Int) {
        switch self {
        case .label: gossip.settings.label = "mistyped"
        case .key: gossip.useWrongKey()
        case .timings: gossip.settings.scan += .seconds(1)
        case .name:
            gossip.settings.node = SimulatedNode.name(index == 0 ? 1 : 0)
            gossip.listen.port += 100
            guard let place = gossip.settings.peers.firstIndex(of: gossip.settings.node) else { return }
            gossip.settings.peers.remove(at: place)
            gossip.peers.remove(at: place)
        }
    }
}

extension SimulatedNode {
    /// Whether both have one label and one key.
    func mayMeet(_ other: SimulatedNode) -> Bool {
        mistake == other.mistake || [mistake, other.mistake].allSatisfy { $0 != .label && $0 != .key }
    }
}

/// 33, of configurations: nodes whose labels or keys differ never compare; that, and other timings, they report, and nothing where all fits.
final class MistakesAreTold: Invariant {
    let number = 33
    let name = "misconfiguration is reported"
    private let watch: GossipWatch
    private var wrong = Lasting()
    private var shutOut = Lasting()
    /// A link to the life before may be dead, and is given up first (36).
    private static let patience = NodesMeet.givingUp + NodesMeet.dialling

    init(_ watch: GossipWatch) { self.watch = watch }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard watch.sharedNames.isEmpty else { return nil }
        for node in cluster.nodes {
            let reported = (node.node?.inspectGossip { $0.figures(now: node.host.now).peers } ?? []).filter {
                $0.divergences[.configuration] != nil
            }.map(\.name)
            for other in cluster.nodes where other !== node {
                let mayMeet = node.mayMeet(other)
                if !mayMeet, node.isUp, other.isUp,
                    watch.exchangedAt[node.index][other.index] ?? 0 > max(node.startedAt, other.startedAt)
                {
                    return "\(node.host.name) compares with \(other.host.name), of another label or key"
                }
                let differs = !mayMeet || (node.mistake == .timings) != (other.mistake == .timings)
                // Of a node that is found by DNS and was never let in only the log tells.
                let isWrong =
                    reach(node, other) && watch.peer(other.host.name, of: node.index) != nil
                    && reported.contains(other.host.name) != differs
                if wrong.note(node.index * cluster.nodes.count + other.index, isWrong, at: watch.time) > Self.patience {
                    return
                        "\(node.host.name) \(differs ? "does not report" : "reports") \(other.host.name)'s configuration"
                }
            }
            if let text = checkShutOut(node) { return text }
        }
        return nil
    }

    private func reach(_ node: SimulatedNode, _ other: SimulatedNode) -> Bool {
        node.runs && other.runs && watch.cluster.world.isSound(node.host, other.host)
    }

    /// One that all others turn down knows it after a timeout; one that has a peer never thinks so.
    private func checkShutOut(_ node: SimulatedNode) -> String? {
        let says = node.node?.inspectGossip { $0.isShutOut(at: node.host.now) } == true
        if says, watch.peers[node.index].contains(where: \.isLinked) {
            return "\(node.host.name) is shut out, with a peer"
        }
        let others = watch.cluster.nodes.filter { $0 !== node }
        let isSo =
            watch.time - node.startedAt > 2_000_000_000 && !others.isEmpty
            && others.allSatisfy { reach(node, $0) && !node.mayMeet($0) }
        let limit = watch.cluster.options.timeout.wholeNanoseconds + Self.patience
        return shutOut.note(node.index, isSo, at: watch.time) > limit && !says
            ? "\(node.host.name) does not know that it is shut out" : nil
    }
}
