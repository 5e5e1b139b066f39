import Basics
import GossipCore
import NameServerCore
import NameServerNode

/// 24, of what `replicate:` names: a write that a node has acknowledged, and that is surely the latest, is in force at all of them once they
/// have compared for 10 s.
final class WritesArrive: Invariant {
    let number = 24
    let name = "writes arrive"
    private let watch: GossipWatch
    /// How many of the operator's deeds have been judged.
    private var judged = 0
    /// Stamps come from wall clocks: once one has been far off, a later write may have an earlier stamp.
    private var areClocksRight = true
    /// By deed: what a permission was given to, at each node, and how often the nodes' sets had changed.
    private var bases: [(byNode: [UInt64?], changes: Int)] = []

    private static let patience: Int64 = 10_000_000_000
    /// How far a wall clock may be off.
    private static let skew: Int64 = 6_000_000_000

    init(_ watch: GossipWatch) {
        self.watch = watch
        watch.cluster.administrator.onDeed = { [unowned self] in
            let cluster = self.watch.cluster
            areClocksRight =
                areClocksRight
                && cluster.nodes.allSatisfy {
                    abs($0.host.wallTime.milliseconds * 1_000_000 - World.wallOrigin - self.watch.time) < Self.skew
                }
            bases.append((bases(of: $0), self.watch.setChanges))
        }
    }

    private func bases(of command: OperatorCommand) -> [UInt64?] {
        guard case .wipeWritePermission(let broker) = command else { return [] }
        return watch.cluster.nodes.map { $0.node?.inspectTables { $0.permissionBasis(ofGroup: broker) } }
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard node == nil, cluster.options.mode == .replicate, areClocksRight, watch.calm.duration > Self.patience
        else { return nil }
        let deeds = cluster.administrator.deeds
        while judged < deeds.count, watch.time - deeds[judged].time > Self.patience {
            defer { judged += 1 }
            let deed = deeds[judged]
            // What was never answered may come into force at any time.
            let isLatest = deeds.allSatisfy {
                $0.command.subject != deed.command.subject || $0.time == deed.time && $0.command == deed.command
                    || $0.isAcknowledged && deed.time - $0.time > 3 * Self.skew
            }
            guard deed.isAcknowledged, isLatest,
                let node = cluster.nodes.first(where: { lacks($0, deed, bases[judged]) })
            else { continue }
            return "\(node.host.name) lacks \(deed.command) of \(seconds(deed.time))"
        }
        return nil
    }

    private func lacks(_ node: SimulatedNode, _ deed: Operator.Deed, _ then: (byNode: [UInt64?], changes: Int)) -> Bool
    {
        guard let settings = node.node?.inspectGossip({ $0.settings }) else { return false }
        switch deed.command {
        case .putKeyValue(let key, let value): return settings.replicatesKeyValues && node.order[key] != value
        case .deleteKeyValue(let key): return settings.replicatesKeyValues && node.order[key] != nil
        case .wipeWritePermission(let broker):
            // It belongs to one registration, and travels between nodes that have heard the same.
            guard settings.replicatesPermissions, watch.calm.duration > watch.time - deed.time,
                then.changes == watch.setChanges, then.byNode[0] != nil,
                Set(then.byNode + bases(of: deed.command)).count == 1, Set(watch.looks.map { $0?.root }).count == 1
            else { return false }
            // No other command touches this topic.
            return node.node?.inspectTables { $0.inspectIsWritable("only-\(broker)", at: broker) } == true
        default: return false
        }
    }
}

extension OperatorCommand {
    /// What it writes, of that which may be replicated.
    fileprivate var subject: String? {
        switch self {
        case .putKeyValue(let key, _), .deleteKeyValue(let key): key
        case .wipeWritePermission(let broker), .addWritePermission(let broker): broker
        default: nil
        }
    }
}
