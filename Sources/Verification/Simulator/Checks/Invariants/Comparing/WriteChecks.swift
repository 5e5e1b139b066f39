import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Remoting

/// 24, in modes protect and replicate: a write that a node has acknowledged, and that is surely the latest, is in force at all of them once they
/// have compared for 10 s.
final class WritesArrive: GossipCheck, Invariant {
    let number = 24
    let name = "writes arrive"
    /// How many of the operator's deeds have been judged.
    private var judged = 0
    /// Stamps come from wall clocks: once one has been far off, a later write may have an earlier stamp.
    private var areClocksRight = true
    /// By deed: how many deeds all nodes knew of when it was done. Over those it wins whatever the clocks show.
    private var known: [Int] = []

    private static let patience: Int64 = 10_000_000_000
    /// How far a wall clock may be off.
    private static let skew: Int64 = 6_000_000_000

    override init(_ watch: GossipWatch) {
        super.init(watch)
        watch.cluster.administrator.onDeed = { [unowned self] in note($0) }
    }

    private func note(_ command: OperatorCommand) {
        areClocksRight =
            areClocksRight
            && watch.cluster.nodes.allSatisfy {
                abs($0.host.wallTime.milliseconds * 1_000_000 - World.wallOrigin - watch.time) < Self.skew
            }
        // A node may have restarted since the last look.
        let isCalm =
            watch.calm.duration > Self.patience
            && watch.cluster.nodes.allSatisfy { watch.time - $0.startedAt > Self.patience }
        known.append(isCalm && isAgreed(command) ? judged : 0)
    }

    /// Whether all nodes must have the key's latest stamp. With an edited file they need not.
    private func isAgreed(_ command: OperatorCommand) -> Bool {
        guard let key = command.subject else { return false }
        if watch.cluster.tamperer?.lastAt == nil { return true }
        let place = OperatorCommand.place(of: key)
        let stamps = watch.cluster.nodes.map {
            $0.node?.inspectGossip { $0.inspectedStamps["\(place.namespace)/\(place.key)"] }
        }
        return Set(stamps).count == 1
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        guard node == nil, cluster.options.mode >= .protect, watch.calm.duration > Self.patience else { return nil }
        let deeds = cluster.administrator.deeds
        while judged < deeds.count, watch.time - deeds[judged].time > Self.patience {
            defer { judged += 1 }
            if let text = judge(judged) { return text }
        }
        return nil
    }

    /// Nor has anything undone it since.
    func checkAfterHealing(_ cluster: Cluster) -> String? { (0..<judged).lazy.compactMap(judge).first }

    private func judge(_ number: Int) -> String? {
        let deeds = watch.cluster.administrator.deeds
        let deed = deeds[number]
        guard deed.isAcknowledged, let subject = deed.command.subject else { return nil }
        // A value that has lost its stamp gives way only to a write that is later by the clocks.
        if let tampered = watch.cluster.tamperer?.lastAt,
            !areClocksRight || deed.time - tampered <= 3 * Self.skew
        {
            return nil
        }
        let isLatest = deeds.enumerated().allSatisfy { place, other in
            if other.command.subject != subject || other.time == deed.time && other.command == deed.command {
                return true
            }
            // What was never answered may come into force at any time.
            guard other.isAcknowledged else { return false }
            if place < known[number] { return true }
            return areClocksRight && deed.time - other.time > 3 * Self.skew
        }
        guard isLatest, let node = watch.cluster.nodes.first(where: { lacks($0, deed) }) else {
            return nil
        }
        return "\(node.host.name) lacks \(deed.command) of \(seconds(deed.time))"
    }

    private func lacks(_ node: SimulatedNode, _ deed: Operator.Deed) -> Bool {
        guard node.replicatesKeyValues else { return false }
        switch deed.command {
        case .putKeyValue(let key, let value): return node.value(of: key) != value
        case .deleteKeyValue(let key): return node.value(of: key) != nil
        default: return false
        }
    }
}

extension SimulatedNode {
    /// Whether it runs in a mode that must copy key-values.
    var replicatesKeyValues: Bool { node?.inspectGossip { $0.settings.mode >= .protect } == true }

    fileprivate func value(of key: String) -> String? {
        let place = OperatorCommand.place(of: key)
        return keyValues[place.namespace]?[place.key]
    }
}

extension OperatorCommand {
    /// The key that it writes.
    var subject: String? {
        switch self {
        case .putKeyValue(let key, _), .deleteKeyValue(let key): key
        default: nil
        }
    }
}

/// 24: below mode protect, gossip writes no key-value. In the other modes, the latest write wins everywhere.
final class WritesUntouched: GossipCheck, Invariant {
    let number = 24
    let name = "writes untouched"
    /// By node: its life, its writes taken over, and the stamp of each key then.
    private var stamps: [(life: Int, operations: Int, byKey: [String: UInt64])]

    override init(_ watch: GossipWatch) {
        stamps = watch.cluster.nodes.map { _ in (0, 0, [:]) }
        super.init(watch)
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        if let node { return watch.isFresh[node.index] ? takenOver(node) : nil }
        // Node and shadow have a disk each, and a write is in force when it is there.
        if let last = cluster.administrator.deeds.last, watch.time - last.time < 100_000_000 { return nil }
        for node in cluster.nodes where node.host.pause == nil {
            guard let server = node.node, let shadow = node.shadow, !node.replicatesKeyValues else { continue }
            let digests = [server, shadow].map { $0.inspectTables { $0.keyValueDigest(hash: SimulatedNode.hash) } }
            if digests[0] == digests[1] { continue }
            var (own, stock) = (node.keyValues, shadow.inspectTables { $0.keyValueTable.filter { !$0.value.isEmpty } })
            // If a connection ends before the answer, one of the two may have applied a write that the other has not read yet.
            for deed in cluster.administrator.deeds where deed.node == node.index && !deed.isAnswered {
                guard let name = deed.command.request["namespace"], let key = deed.command.request["key"] else {
                    continue
                }
                own[name]?[key] = nil
                stock[name]?[key] = nil
            }
            (own, stock) = (own.filter { !$0.value.isEmpty }, stock.filter { !$0.value.isEmpty })
            if own != stock { return "\(node.host.name)'s key-values are not those that were written" }
        }
        return nil
    }

    /// Joining is taking the later write, whatever comes in which order: within a life a key's stamp only rises.
    private func takenOver(_ node: SimulatedNode) -> String? {
        guard let look = watch.looks[node.index] else { return nil }
        let (life, operations, byKey) = stamps[node.index]
        if life == look.life, operations == look.counters.operations { return nil }
        if !node.replicatesKeyValues, look.counters.operations > 0 {
            return "\(node.host.name) has taken over a write that it was not to"
        }
        let now = node.node?.inspectGossip { $0.inspectedStamps } ?? [:]
        stamps[node.index] = (look.life, look.counters.operations, now)
        guard life == look.life else { return nil }
        let fallen = byKey.filter { key, stamp in now[key].map { $0 < stamp } ?? false }.keys.min()
        return fallen.map { "\(node.host.name) gives up the latest write of \($0) for an earlier one" }
    }

    func checkAfterHealing(_ cluster: Cluster) -> String? {
        let all = cluster.nodes.filter(\.replicatesKeyValues).compactMap { node in
            node.node.map { (node.host.name, $0.inspectTables { $0.keyValueDigest(hash: SimulatedNode.hash) }) }
        }
        guard let first = all.first, let other = all.first(where: { $0.1 != first.1 }) else { return nil }
        // What nobody can decide is named, key by key.
        let isNamed = cluster.nodes.contains { $0.reportedDivergences.contains { $0.advice.contains("once more") } }
        if isNamed, cluster.tamperer?.lastAt != nil { return nil }
        return "\(first.0) and \(other.0) have other key-values"
    }
}
