import Remoting

/// The key-value configuration as a node finds it: RocketMQ's kvConfig.json, and the journal of what it lacks.
///
/// People edit, copy and delete kvConfig.json, disks damage it, and a node may end between writing it and beginning a new
/// journal. The file always counts. The journal is replayed only onto the file that it names, onto this node's own next
/// checkpoint of that file, or in place of a file that cannot be read.
package struct KeyValueRecovery: Sendable {
    /// What became of kvConfig.json since the node wrote it.
    package enum Standing: Hashable, Sendable {
        /// Nothing, as far as is known.
        case asLeft
        /// It has another content, to which the journal still belongs or adds nothing.
        case changed
        /// Another program has written it. It counts, and the journal does not.
        case foreign
        /// It was deleted, and with it all that the journal adds.
        case deleted
        /// It cannot be read; only the journal is left.
        case unreadable
    }

    /// All keys.
    package private(set) var file: KVConfigFile
    /// `KeyValueRecord.hash` of kvConfig.json; 0 without one.
    package let hash: UInt64
    /// See `Standing`.
    package let standing: Standing
    /// What the journal adds to kvConfig.json; `file` has it already.
    package private(set) var changes: [KeyValueChange] = []
    /// Deletions with this stamp or an older one are remembered no more; 0 when the journal says nothing of them.
    package private(set) var forgotten: UInt64 = 0
    /// Keys for which the journal has another value than kvConfig.json and is not replayed, in order.
    package private(set) var overruled: [String] = []
    /// Whether there is a journal.
    package let hasJournal: Bool
    /// Whether it adds nothing to the kvConfig.json that is there.
    let isJournalFresh: Bool
    /// Whether it holds changes.
    package let hasChanges: Bool
    /// Whether something is missing in the middle of the journal.
    package let isJournalDamaged: Bool

    /// Puts both together.
    ///
    /// - Parameters:
    ///   - bytes: the content of kvConfig.json; nil without one.
    ///   - file: what it says; nil when it cannot be read.
    ///   - backup: reads kvConfig.json.bak; called only if kvConfig.json is not the file that the journal names.
    package init(_ bytes: [UInt8]?, _ file: KVConfigFile?, journal: [UInt8]?, backup: () -> [UInt8]? = { nil }) {
        self.file = file ?? KVConfigFile()
        hash = bytes.map(KeyValueRecord.hash) ?? 0
        hasJournal = journal != nil
        var isDamaged = false
        let records = KeyValueRecord.decode(journal ?? [], damaged: &isDamaged)
        isJournalDamaged = isDamaged
        isJournalFresh = records == [.base(hash)]
        hasChanges = records.contains { if case .change = $0 { true } else { false } }
        var base: UInt64?
        for case .base(let hash) in records { base = hash }
        if bytes != nil, file == nil {
            standing = .unreadable
        } else if journal == nil || base == hash {
            standing = .asLeft
        } else if bytes == nil, base != nil {
            standing = .deleted
            return
        } else {
            let checkpoint = Checkpoint(self.file, records)
            let isOwn = base == nil || checkpoint.isOwn { Self.file(backup(), withHash: base) }
            overruled = isOwn ? [] : checkpoint.missing.sorted().map { "\($0.namespace)/\($0.key)" }
            standing = overruled.isEmpty ? .changed : .foreign
            guard overruled.isEmpty else { return }
        }
        replay(records)
    }

    private static func file(_ bytes: [UInt8]?, withHash hash: UInt64?) -> KVConfigFile? {
        bytes.flatMap { KeyValueRecord.hash(of: $0) == hash ? try? KVConfigFile(decoding: $0) : nil }
    }

    private mutating func replay(_ records: [KeyValueRecord]) {
        for case .forgotten(let stamp) in records { forgotten = max(forgotten, stamp) }
        var latest: [KeyValueChange.Key: KeyValueChange] = [:]
        for var change in effectiveChanges(in: records) {
            if let earlier = latest[change.place] {
                change.makesNamespace = change.makesNamespace || earlier.value != nil || earlier.makesNamespace
            }
            latest[change.place] = change
        }
        for (place, var change) in latest.sorted(by: { $0.key < $1.key }) {
            change.replaced = KeyValueRecord.hash(of: file.configTable[place.namespace]?[place.key])
            changes.append(change)
            file.apply(change)
        }
    }
}

/// The changes of a journal in order, without those that lost against a peer's write while they were being written.
private func effectiveChanges(in records: [KeyValueRecord]) -> [KeyValueChange] {
    var stamps: [KeyValueChange.Key: UInt64] = [:]
    var changes: [KeyValueChange] = []
    for case .change(let change) in records where change.stamp == 0 || change.stamp >= stamps[change.place] ?? 0 {
        stamps[change.place] = change.stamp
        changes.append(change)
    }
    return changes
}

/// Decides whether a kvConfig.json that the journal does not name is this node's own checkpoint.
///
/// A checkpoint writes kvConfig.json first and a new journal after it. A crash between the two leaves a file that has the first
/// changes of the old journal, and the remaining ones must be replayed. Any other file was written by somebody else, later than
/// the journal.
private struct Checkpoint {
    private let file: KVConfigFile
    /// Keys that do not have their last value of the journal.
    private(set) var missing: Set<KeyValueChange.Key> = []
    /// Whether the journal's keys have the values of one point in the journal.
    private var isPrefix = false
    /// Whether one of them has another value than before the journal.
    private var showsChange = false

    init(_ file: KVConfigFile, _ records: [KeyValueRecord]) {
        self.file = file
        let changes = effectiveChanges(in: records)
        var present: [KeyValueChange.Key: UInt64] = [:]
        for change in changes where present[change.place] == nil {
            present[change.place] = KeyValueRecord.hash(of: file.configTable[change.namespace]?[change.key])
            if present[change.place] != change.replaced { missing.insert(change.place) }
        }
        showsChange = !missing.isEmpty
        isPrefix = missing.isEmpty
        for change in changes {
            if present[change.place] == KeyValueRecord.hash(of: change.value) {
                missing.remove(change.place)
            } else {
                missing.insert(change.place)
            }
            isPrefix = isPrefix || missing.isEmpty
        }
    }

    /// - Parameter base: the file that the journal names, if it is still there.
    func isOwn(base: () -> KVConfigFile?) -> Bool {
        guard isPrefix else { return false }
        // A checkpoint without any change has only rewritten the same keys.
        let keys = file.configTable.filter { !$0.value.isEmpty }
        return showsChange || keys == (base()?.configTable ?? [:]).filter { !$0.value.isEmpty }
    }
}
