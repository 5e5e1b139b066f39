import Basics
import GossipCore
import NameServerCore
import NameServerNode
import Oracle
import Remoting

/// What becomes of the files of a node's key-values while it is down.
package enum Tampering: Hashable, Sendable {
    /// Somebody gives a key of `namespace` another value in kvConfig.json, or adds so many to the order of topics.
    case edit(key: Int), add(keys: Int)
    /// kvConfig.json is deleted, or cut to nothing. Any other cut would abort the start of a node without peers.
    case deletion, cut
    /// The journal ends in bytes that are no record; the file of stamps has lost its end.
    case journal, stamps

    /// Clients never ask for it, and operators never write its last key.
    static let namespace = "edited"
    static let keys = 3
    static let others: [Tampering] = [.add(keys: 100), .deletion, .cut, .journal, .stamps]

    fileprivate var sparesStamps: Bool { ![.deletion, .cut, .stamps].contains(self) }
}

/// Tampers, and checks 24 of it: a node starts with what its files say, and an edited value gives way to no write of before.
final class Tamperer: Invariant {
    let number = 24
    let name = "edited files take effect"
    /// True time when stamps last lost their worth, or values went with their file.
    private(set) var lastAt: Int64?
    private unowned let cluster: Cluster
    private var complaint: String?
    /// Those that must stay until their key is written.
    private var edits: [(node: SimulatedNode, key: String, value: String, deeds: Int)] = []
    private var count = 0
    private static let path = "kvConfig.json"
    /// In milliseconds.
    private static let week: Int64 = 7 * 86_400_000
    private typealias Table = [String: [String: String]]

    init(_ cluster: Cluster) { self.cluster = cluster }

    func letWeekPass() {
        lastAt = cluster.world.time
        for node in cluster.nodes { node.host.stepWallClock(by: Self.week * 1_000_000 * 8 / 7) }
    }

    func tamper(_ tampering: Tampering, with node: SimulatedNode) {
        guard node.runs else { return }
        (lastAt, count) = (cluster.world.time, count + 1)
        edits.removeAll { $0.node === node }
        let host = node.host
        let content = host.files[Self.path]
        var file = content.flatMap { try? KVConfigFile(decoding: $0) }
        // The files may be a write ahead of the tables, or behind them.
        let found = KeyValueRecovery(content, file, journal: host.files[Self.path + ".journal"]) {
            host.files[Self.path + ".bak"]
        }
        var (expected, mayLack) = (found.file.configTable, tampering == .cut)
        if let lost = lostWrite(of: node, expected) { complaint = "\(node.host.name)'s files lack its \(lost)" }
        func write(_ key: String, in namespace: String) {
            var edited = file ?? KVConfigFile()
            edited.configTable[namespace, default: [:]][key] = "edit-\(count)"
            expected[namespace, default: [:]][key] = "edit-\(count)"
            cluster.world.answerChecks?.sharedKeyValues.note(namespace, key, "edit-\(count)")
            file = edited
        }
        switch tampering {
        case .edit(let key):
            write("\(key)", in: Tampering.namespace)
            noteEdit(of: "\(key)", at: node)
            host.files[Self.path] = file?.encoded()
        case .add(let keys):
            for key in 0..<keys { write("added-\(key)", in: "ORDER_TOPIC_CONFIG") }
            host.files[Self.path] = file?.encoded()
        case .deletion where content == nil: break
        case .deletion:
            host.files[Self.path] = nil
            // A journal that has not heard of the first file yet cannot miss it.
            if found.standing == .asLeft { expected = [:] } else { mayLack = true }
        case .cut: host.files[Self.path] = content.map { _ in [] }
        case .journal: host.files[Self.path + ".journal"]?.append(contentsOf: [0xFF, 0, 0x7F])
        case .stamps: host.files[Self.path + ".stamps"] = host.files[Self.path + ".stamps"]?.dropLast()
        }
        // A journal is not replayed onto a file that somebody else has written.
        let edited = host.files[Self.path]
        let isForeign =
            KeyValueRecovery(
                edited, edited.flatMap { try? KVConfigFile(decoding: $0) }, journal: host.files[Self.path + ".journal"]
            )
            .standing == .foreign
        if isForeign, edited != content { expected = file?.configTable ?? [:] }
        let before = stamps(at: node)
        restart(node)
        if tampering.sparesStamps, !isForeign,
            stamps(at: node).contains(where: { before[$0.key] ?? $0.value != $0.value })
        {
            complaint = "\(node.host.name) has lost the stamp of a value, after \(tampering)"
        }
        // The file may have a peer's write that the journal never had, and then counts.
        for change in found.changes where node.replicatesKeyValues {
            let value = node.keyValues[change.namespace]?[change.key]
            if value == file?.configTable[change.namespace]?[change.key] {
                expected[change.namespace]?[change.key] = value
            }
        }
        if !Self.fits(node.keyValues, expected, mayLack: mayLack) {
            complaint = "\(node.host.name) starts with other key-values than its files have, after \(tampering)"
        }
    }

    /// What is in force is on the disk, but for the writes of other nodes; the disk may have a later one.
    private func lostWrite(of node: SimulatedNode, _ stored: Table) -> String? {
        guard !node.replicatesKeyValues else { return nil }
        let (held, stored) = (node.keyValues[Tampering.namespace] ?? [:], stored[Tampering.namespace] ?? [:])
        return (0..<Tampering.keys).map { "\($0)" }.first {
            held[$0] != stored[$0] && deeds(on: $0).allSatisfy(\.isAcknowledged)
        }
    }

    /// By value: each is written once.
    private func stamps(at node: SimulatedNode) -> [String: UInt64] {
        let stamps = node.node?.inspectGossip { $0.inspectedStamps } ?? [:]
        let values = node.keyValues[Tampering.namespace] ?? [:]
        return Dictionary(values.map { ($0.value, stamps["\(Tampering.namespace)/\($0.key)"] ?? 0) }) { $1 }
    }

    /// Its shadow finds the same.
    private func restart(_ node: SimulatedNode) {
        node.kill()
        let files = node.host.files.filter { !$0.key.hasPrefix(SimulatedPlatform.shadowPrefix) }
        node.host.files = files
        for (path, content) in files { node.host.files[SimulatedPlatform.shadowPrefix + path] = content }
        node.start()
    }

    private static func fits(_ found: Table, _ expected: Table, mayLack: Bool) -> Bool {
        guard mayLack else { return found == expected.filter { !$0.value.isEmpty } }
        return found.allSatisfy { namespace, pairs in pairs.allSatisfy { expected[namespace]?[$0.key] == $0.value } }
    }

    /// A value that never had a stamp is older than every write, and a write that is under way, or ahead of the clock, is no earlier one.
    private func noteEdit(of key: String, at node: SimulatedNode) {
        let deeds = deeds(on: key)
        let stamps = node.host.files[Self.path + ".stamps"].flatMap { try? KeyValueStamps(decoding: $0) }
        let isEarlier = cluster.nodes.allSatisfy { other in
            let stamp = other.node?.inspectGossip { $0.inspectedStamps["\(Tampering.namespace)/\(key)"] ?? 0 }
            return stamp.map { $0 >> 16 < node.host.wallTime.milliseconds } == true
        }
        let isStamped = stamps?.stamp(namespace: Tampering.namespace, key: key) ?? 0 > 0
        guard deeds.isEmpty || isStamped && isEarlier && deeds.allSatisfy(\.isAcknowledged) else { return }
        edits.append((node, key, "edit-\(count)", deeds.count))
    }

    private func deeds(on key: String) -> [Operator.Deed] {
        cluster.administrator.deeds.filter { $0.command.subject == "\(Tampering.namespace)/\(key)" }
    }

    func check(_ cluster: Cluster, node: SimulatedNode?) -> String? {
        for edit in edits where edit.node.node != nil {
            guard edit.node.keyValues[Tampering.namespace]?[edit.key] != edit.value,
                deeds(on: edit.key).count == edit.deeds
            else { continue }
            return "\(edit.node.host.name) gives up the edited key \(edit.key), which nobody has written since"
        }
        return complaint
    }

    /// Deletions are forgotten after a week.
    func checkAfterHealing(_ cluster: Cluster) -> String? {
        for node in cluster.nodes {
            let (values, forgotten) = (node.keyValues, node.host.wallTime.milliseconds - Self.week)
            let stamps = node.node?.inspectGossip { $0.inspectedStamps } ?? [:]
            for (name, stamp) in stamps.sorted(by: { $0.key < $1.key }) {
                let place = OperatorCommand.place(of: name)
                guard stamp > 0, stamp >> 16 < forgotten, values[place.namespace]?[place.key] == nil else { continue }
                return "\(node.host.name) still remembers the deletion of \(name)"
            }
        }
        return nil
    }
}
