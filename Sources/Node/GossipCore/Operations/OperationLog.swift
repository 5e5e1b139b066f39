// What was written by request and may be replicated: one register for each key, and a journal in which peers read on from where
// they were.

import Basics

/// The writes of all nodes, as far as this one knows them.
///
/// Holds texts that the tables hold too, so it costs little more than its stamps. Nothing here is evidence: an operation
/// may be told on by any node (rule R1 is about life).
struct OperationLog {
    /// One key.
    struct Key: Hashable, Comparable, Sendable {
        var namespace: String
        var key: String

        static func < (left: Key, right: Key) -> Bool {
            (left.namespace, left.key) < (right.namespace, right.key)
        }
    }

    /// What became of an operation.
    enum Outcome: Equatable {
        /// Nothing new.
        case known
        /// It is kept; the tables are to follow if they hold something else.
        case adopted
        /// It would bring a key back that may have been deleted so long ago that nobody remembers.
        case quarantined
        /// It differs from what this node has, and one of the two has no stamp, so that nobody knows which is newer.
        case contested
        /// It does not fit now, and may when other keys have been deleted.
        case noRoom(KeyValueRoom.Limit)
        /// No node can have made it.
        case refused
    }

    private struct KeyValueEntry {
        var register: KeyValueRegister
        var sequence: UInt64
    }

    /// How long a deletion is remembered.
    static let tombstoneLife: Duration = .seconds(7 * 86_400)

    private var keyValues: [Key: KeyValueEntry] = [:]
    /// Counts the values, which are those of the tables. Deletions do not count.
    private(set) var room = KeyValueRoom()
    /// The number of remembered deletions, and their bytes.
    private(set) var deletions = (count: 0, bytes: 0)
    /// No remembered deletion has a lower stamp.
    private var oldestDeletion = UInt64.max
    /// The latest deletion that has been forgotten. A key that is not known here and was written before may have been deleted.
    private(set) var forgotten: UInt64 = 0
    private var toldForgotten: UInt64 = 0
    /// Keys whose last write at this node has lost its stamp, with the first stamp that is surely later.
    private(set) var lost: [Key: UInt64] = [:]
    private var journal: [(sequence: UInt64, key: Key)] = []
    /// Rises with every write that is kept.
    private(set) var lastSequence: UInt64 = 0

    var count: Int { keyValues.count }

    subscript(key: Key) -> KeyValueRegister? { keyValues[key]?.register }

    /// What a write of the key must be later than. Where its stamp is lost, that is every write which it does not give way to.
    /// An unknown key may be one whose deletion has been forgotten.
    func latestStamp(of key: Key) -> UInt64 { max(self[key]?.stamp ?? forgotten, lost[key] ?? 0) }

    /// All keys, in order.
    var sortedKeys: [Key] { keyValues.keys.sorted() }

    // MARK: Key-values

    /// Joins an operation of a peer to its key's register.
    ///
    /// A value without a stamp is never adopted. If this node lacks the key, it may have deleted it later, also without a stamp.
    mutating func join(_ operation: KVOperation, at wall: WallTime) -> Outcome {
        guard operation.hlc < HybridClock.highest, operation.hlc > 0 || operation.value != nil else { return .refused }
        let key = Key(namespace: operation.namespace, key: operation.key)
        // Compares bytes, because equivalent Unicode strings have different digests.
        var differs: Bool { self[key]?.value.map { Array($0.utf8) } != operation.value.map { Array($0.utf8) } }
        if operation.hlc == 0 { return self[key]?.stamp ?? 0 == 0 && differs ? .contested : .known }
        if let bound = lost[key], operation.hlc < bound, differs { return .contested }
        if var register = self[key] {
            guard register.join(KeyValueRegister(operation)) else { return .known }
        } else if operation.value == nil {
            // Taking back a forgotten deletion would make it news for the peers again, without end.
            if operation.hlc <= forgotten || Self.isOver(operation.hlc, at: wall) { return .known }
        } else if operation.hlc <= forgotten {
            return .quarantined
        }
        let change = KeyValueRoom.Change(
            namespace: key.namespace, key: key.key, from: self[key]?.value, to: operation.value)
        if let limit = room.limit(exceededBy: change) { return .noRoom(limit) }
        record(operation)
        return .adopted
    }

    /// Keeps a write, whether it fits or not. A write of this node is in the tables already.
    mutating func record(_ operation: KVOperation) {
        let (key, register) = (Key(namespace: operation.namespace, key: operation.key), KeyValueRegister(operation))
        remove(key)
        lost[key] = nil
        keyValues[key] = KeyValueEntry(register: register, sequence: enter(key))
        room.add(.init(namespace: key.namespace, key: key.key, from: nil, to: register.value))
        guard register.isDeletion else { return }
        deletions = (deletions.count + 1, deletions.bytes + Self.size(key, register))
        oldestDeletion = min(oldestDeletion, register.stamp)
        if deletions.count > GossipLimits.deletions || deletions.bytes > GossipLimits.deletionBytes { forgetOldest() }
    }

    /// Takes a value without a stamp into a node that has no store, unless the key is known. Returns whether it did.
    ///
    /// No limit stops it, so that a new node gets all of a store that is beyond the limit.
    mutating func copy(_ operation: KVOperation) -> Bool {
        guard self[Key(namespace: operation.namespace, key: operation.key)] == nil else { return false }
        record(operation)
        return true
    }

    private mutating func remove(_ key: Key) {
        guard let index = keyValues.index(forKey: key) else { return }
        // The stored key may have other bytes than `key`, because Swift compares strings by Unicode equivalence.
        let (key, entry) = keyValues.remove(at: index)
        room.add(.init(namespace: key.namespace, key: key.key, from: entry.register.value, to: nil))
        guard entry.register.isDeletion else { return }
        deletions = (deletions.count - 1, deletions.bytes - Self.size(key, entry.register))
    }

    private static func size(_ key: Key, _ register: KeyValueRegister) -> Int {
        key.namespace.utf8.count + key.key.utf8.count + register.size
    }

    // MARK: Deletions

    private static func isOver(_ stamp: UInt64, at wall: WallTime) -> Bool {
        wall.milliseconds - HybridClock.wallTime(of: stamp).milliseconds > tombstoneLife.wholeMilliseconds
    }

    /// Forgets deletions that are seven days old.
    ///
    /// - Returns: `forgotten` if it has changed since the last call.
    mutating func forgetOldDeletions(at wall: WallTime) -> UInt64? {
        if Self.isOver(oldestDeletion, at: wall) { forgetDeletions { Self.isOver($0, at: wall) } }
        defer { toldForgotten = forgotten }
        return forgotten > toldForgotten ? forgotten : nil
    }

    /// There are too many: the oldest go early, until half of each limit is left. What is older than a forgotten deletion is
    /// quarantined.
    private mutating func forgetOldest() {
        let byAge = keyValues.compactMap { key, entry in
            entry.register.isDeletion ? (stamp: entry.register.stamp, bytes: Self.size(key, entry.register)) : nil
        }.sorted { $0.stamp < $1.stamp }
        var (left, latest) = (deletions, UInt64(0))
        for deletion in byAge {
            if left.count <= GossipLimits.deletions / 2, left.bytes <= GossipLimits.deletionBytes / 2 { break }
            (left, latest) = ((left.count - 1, left.bytes - deletion.bytes), deletion.stamp)
        }
        forgetDeletions { $0 <= latest }
    }

    private mutating func forgetDeletions(where isOld: (_ stamp: UInt64) -> Bool) {
        var old: [Key] = []
        oldestDeletion = .max
        for (key, entry) in keyValues where entry.register.isDeletion {
            if isOld(entry.register.stamp) {
                old.append(key)
                forgotten = max(forgotten, entry.register.stamp)
            } else {
                oldestDeletion = min(oldestDeletion, entry.register.stamp)
            }
        }
        for key in old { remove(key) }
    }

    /// As kept.
    mutating func restore(forgotten stamp: UInt64) { (forgotten, toldForgotten) = (stamp, stamp) }

    /// The key's last write at this node has lost its stamp.
    mutating func restore(lost key: Key, before bound: UInt64) { lost[key] = bound }

    // MARK: The journal

    private mutating func enter(_ key: Key) -> UInt64 {
        lastSequence += 1
        journal.append((lastSequence, key))
        if journal.count > 2 * keyValues.count + 64 {
            journal = journal.filter { $0.sequence == lastSequence || keyValues[$0.key]?.sequence == $0.sequence }
        }
        return lastSequence
    }

    /// What has changed after a cursor, as much as one frame holds; without operations when nothing has.
    func operations(after cursor: UInt64) -> GossipMessage.Operations {
        var answer = GossipMessage.Operations(nextCursor: cursor, keyValues: [], permissions: [])
        var room = WireLimits.frameBytes - GossipMessage.Operations.overhead
        let start = journal.partitioningIndex { $0.sequence > cursor }
        for (sequence, key) in journal[start...] {
            guard let entry = keyValues[key], entry.sequence == sequence else { continue }
            let operation = entry.register.operation(key)
            guard operation.isCarriable else { continue }
            guard operation.encodedSize <= room, answer.keyValues.count < WireLimits.operations else { return answer }
            room -= operation.encodedSize
            answer.keyValues.append(operation)
            answer.nextCursor = sequence
        }
        return answer
    }
}
