import Basics

/// Decides what of the key-value configuration is written when, so that nothing is acknowledged that is not on disk, and
/// nothing costs more than what has changed.
///
///     changes ──begin──▶ journal, one write for all that came meanwhile ──end──▶ in force, acknowledged
///                            │ every now and then
///                            └─beginCheckpoint──▶ kvConfig.json, whole ──endCheckpoint──▶ a new, short journal
///
/// After any error the journal's file is in doubt: nobody knows what of it the disk holds. It is written anew then, whole,
/// without what was refused. So what is durable stands in memory, too, until kvConfig.json has it.
package struct KeyValueJournal: Sendable {
    /// What the shell is to do with the journal's file.
    package enum Writing: Hashable, Sendable {
        /// `FileStore.extend`.
        case extend(from: Int, [UInt8])
        /// `FileStore.replace`, without a backup.
        case replace([UInt8])
    }

    /// What the file holds.
    private enum File {
        /// There is none that would have to go, or it is being written.
        case absent
        /// The base and `parts`, in so many bytes.
        case sound(Int)
        /// Nobody knows, or what kvConfig.json has as well.
        case doubtful
    }

    private typealias Key = KeyValueChange.Key

    /// Bytes after which no more is taken until kvConfig.json has been written: what memory and a start must bear.
    static let limit = 32 << 20
    /// kvConfig.json rests for so many times as long as it took to write it, so that it takes a tenth of a processor at most.
    private static let restFactor = 10
    /// And for this long at most: it may lag behind by 10 s, the writing included.
    private static let longestRest = Duration.seconds(5)
    /// When what has failed is tried again.
    private static let retryInterval = Duration.seconds(1)

    private var base: UInt64
    private var file: File
    /// What is durable and not in kvConfig.json, one element a write, and the bytes of them.
    private var parts: [[UInt8]] = []
    private var size = 0
    /// The part that is being written, and how.
    private var underWay: Writing?
    private var newPart: [UInt8] = []
    /// What cannot be refused waits for as long as it takes; of each key the last change.
    private var waiting: [Key: KeyValueChange] = [:]
    private var forgotten: UInt64 = 0
    private var unsaved: (changes: [Key: KeyValueChange], forgotten: UInt64) = ([:], 0)

    /// Parts that the shell's copy of the tables has already, and will have after the checkpoint under way.
    private var copied = 0
    private var copying: (parts: Int, began: Instant)?
    private var restsUntil = Instant.zero
    private var retriesAt = Instant.zero
    private var journalFails = false
    private var checkpointFails = false
    private var keepsFiles = false
    /// kvConfig.json is to be written though nothing has changed.
    package private(set) var isUnfit: Bool

    /// Begins with what was found at the start.
    ///
    /// - Parameter isDamaged: whether one of the files that a checkpoint writes is to be written in any case.
    package init(_ found: KeyValueRecovery, isDamaged: Bool) {
        base = found.hash
        isUnfit = isDamaged
        // With the first journal kvConfig.json gets its checksum.
        file = found.hasJournal || found.hash != 0 ? .doubtful : .absent
        if found.isJournalFresh { file = .sound(Self.encoded(.base(base)).count) }
        guard !found.changes.isEmpty || found.forgotten > 0 else { return }
        parts = [Self.encoded(found.changes, forgotten: found.forgotten)]
        size = parts[0].count
    }

    /// Leaves the files of a damaged store as they are until `replaceFiles`, so that a restart finds the damage again. Changes
    /// still go to the journal.
    ///
    /// - Parameter journalBytes: the journal's length if that is the damaged file. Changes are then appended to it.
    package mutating func keepFiles(journalBytes: Int?) {
        (keepsFiles, isUnfit) = (true, true)
        if let journalBytes { file = .sound(journalBytes) }
    }

    package mutating func replaceFiles() { keepsFiles = false }

    // MARK: The journal

    /// Whether something went wrong and has not gone right since.
    package var isFailing: Bool { journalFails || checkpointFails }
    /// Changes that could not be refused and are not on disk.
    package var unsavedCount: Int { waiting.count + unsaved.changes.count }
    /// Whether kvConfig.json must be written before the journal takes further changes.
    package var isFull: Bool { size >= Self.limit }
    /// Whether a write of the journal is under way.
    package var isWriting: Bool { underWay != nil }
    /// Whether nothing is under way.
    package var isIdle: Bool { underWay == nil && copying == nil }
    /// Whether nothing is left to do.
    package var isSettled: Bool { isIdle && !isUnfinished && !isBehind }
    /// Whether `begin` would have anything to do without new changes.
    private var isUnfinished: Bool {
        if case .doubtful = file { return true }
        return !isFull && (!waiting.isEmpty || forgotten > 0)
    }

    /// Keeps a change that is in force already.
    package mutating func keep(_ change: KeyValueChange) {
        waiting[change.place] = Self.joined(waiting[change.place], change)
    }

    /// The later one of two changes, of which the disk has seen neither.
    private static func joined(_ earlier: KeyValueChange?, _ later: KeyValueChange) -> KeyValueChange {
        var change = later
        if let earlier { change.replaced = earlier.replaced }
        return change
    }

    /// Keeps that deletions were forgotten.
    package mutating func keep(forgotten stamp: UInt64) { forgotten = max(forgotten, stamp) }

    /// Begins the next write; nil when one is under way, or there is nothing to write now. `end` follows.
    ///
    /// - Parameter requested: changes that come into force when `end` was called without a failure.
    package mutating func begin(_ requested: [KeyValueChange], now: Instant) -> Writing? {
        guard underWay == nil, !requested.isEmpty || (isUnfinished && now >= retriesAt) else { return nil }
        if !isFull { (unsaved, waiting, forgotten) = ((waiting, forgotten), [:], 0) }
        // The stamps of those requested, if they have any, are later than of those that waited.
        let records = unsaved.changes.sorted { $0.key < $1.key }.map(\.value) + requested
        newPart = Self.encoded(records, forgotten: unsaved.forgotten)
        let writing: Writing
        if case .sound(let length) = file {
            writing = .extend(from: length, newPart)
        } else {
            var content = Self.encoded(.base(base))
            content.reserveCapacity(content.count + size + newPart.count)
            for part in parts { content += part }
            writing = .replace(content + newPart)
        }
        underWay = writing
        // If kvConfig.json is written meanwhile the file is in doubt again.
        file = .absent
        return writing
    }

    /// The write is durable, or has failed, which nobody may rely on.
    package mutating func end(hasFailed: Bool, now: Instant) {
        guard let writing = underWay else { preconditionFailure("no write of the journal is under way") }
        underWay = nil
        journalFails = hasFailed
        if hasFailed {
            file = .doubtful
            retriesAt = now + Self.retryInterval
            waiting.merge(unsaved.changes) { Self.joined($1, $0) }
            forgotten = max(forgotten, unsaved.forgotten)
        } else {
            if case .absent = file {
                switch writing {
                case .extend(let start, let bytes): file = .sound(start + bytes.count)
                case .replace(let bytes): file = .sound(bytes.count)
                }
            }
            if !newPart.isEmpty { parts.append(newPart) }
            size += newPart.count
        }
        newPart = []
        unsaved = ([:], 0)
    }

    private static func encoded(_ record: KeyValueRecord) -> [UInt8] {
        var output = ByteWriter()
        record.encode(into: &output)
        return output.array()
    }

    private static func encoded(_ changes: [KeyValueChange], forgotten: UInt64 = 0) -> [UInt8] {
        var output = ByteWriter()
        for change in changes { KeyValueRecord.change(change).encode(into: &output) }
        if forgotten > 0 { KeyValueRecord.forgotten(forgotten).encode(into: &output) }
        return output.array()
    }

    // MARK: kvConfig.json

    /// Whether kvConfig.json lacks something, and may be written.
    package var isBehind: Bool { !keepsFiles && (!parts.isEmpty || checkpointFails || isUnfit) }

    /// When `begin` or `beginCheckpoint` should be called again if nothing happens before; nil for never.
    package var wakesAt: Instant? {
        let checkpoint = isBehind && copying == nil ? checkpointDue : nil
        let retry = isUnfinished && underWay == nil ? retriesAt : nil
        return [checkpoint, retry].compactMap(\.self).min()
    }

    private var checkpointDue: Instant { size > Self.limit / 2 && !checkpointFails ? .zero : restsUntil }

    /// Begins to write kvConfig.json if it is time to; `endCheckpoint` follows.
    ///
    /// - Parameter isLast: the node is about to end, so that it is time in any case.
    /// - Returns: the journal's records since the last call, for the copy that the shell keeps; nil when there is nothing to do.
    package mutating func beginCheckpoint(now: Instant, isLast: Bool = false) -> [[UInt8]]? {
        guard copying == nil, isBehind, isLast || now >= checkpointDue else { return nil }
        copying = (parts.count, now)
        return Array(parts[copied...])
    }

    /// kvConfig.json is written.
    ///
    /// - Parameter hash: `KeyValueRecord.hash` of its content; nil when that has failed.
    package mutating func endCheckpoint(hash: UInt64?, now: Instant) {
        guard let (count, began) = copying else { preconditionFailure("no checkpoint is under way") }
        copying = nil
        copied = count
        checkpointFails = hash == nil
        restsUntil = now + min((now - began) * Self.restFactor, Self.longestRest)
        guard let hash else {
            restsUntil = max(restsUntil, now + Self.retryInterval)
            return
        }
        base = hash
        isUnfit = false
        size -= parts[..<count].reduce(0) { $0 + $1.count }
        parts.removeFirst(count)
        copied = 0
        file = .doubtful
    }
}
