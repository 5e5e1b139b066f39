import Basics
import GossipCore
import NameServerCore
import Platform
import Remoting

/// Carries out what `KeyValueJournal` decides: writes its file and kvConfig.json, and lets requests be answered when their
/// change is on disk, or says that it is not.
///
/// All requests that come while one write is under way share the next one.
final class KeyValueKeeper {
    /// After that time a turn of answers is over: what a lookup may have to wait for them.
    private static let turnTime = Duration.microseconds(500)
    /// Bytes of requests after which no more share one write: what its journal may grow by beyond its limit.
    private static let sharedBytes = 4 << 20
    /// A disk that takes longer is broken. Kubernetes and systemd give a node 30 s and more to end.
    private static let longestClose = Duration.seconds(20)

    private struct Request {
        var write: KeyValueWrite
        var connection: ClientConnection
        /// Waits for the answer's code.
        var audit: AuditRecord?
    }

    private unowned let node: NameServerNode
    private let path: String
    private var journal: KeyValueJournal
    private let image: KeyValueImage
    /// Contents of files that could not be read must be safe before the files are written.
    private var aside: [(path: String, content: [UInt8])]
    /// Whether kvConfig.json was damaged at the start.
    private let wasDamaged: Bool
    /// Nil unless the store has lost key-values, and has not got them back.
    private(set) var damage: KeyValueFiles.Damage?
    private var isSettingAside = false
    private var asideFails = false

    private var requested: [Request] = []
    private var underWay: [Request] = []
    /// Written, or not, and to be answered.
    private var done: ArraySlice<Request> = []
    private var refusal: String?
    /// What is wrong with the disk; nil while all goes well.
    private(set) var trouble: PlatformError?

    private lazy var timer = node.platform.makeTimer { [weak self] in self?.takeTurn() }
    private var wakesAt = Instant.distantFuture
    private var onClosed: (() -> Void)?
    private var closesBy = Instant.distantFuture
    /// While closing nothing is tried twice.
    private var hasGivenUp = false

    /// Goes on from what was found at the start.
    init(node: NameServerNode, _ files: KeyValueFiles, stamps: KeyValueStamps?) {
        self.node = node
        path = files.path
        (aside, wasDamaged) = (files.aside, files.isDamaged)
        journal = KeyValueJournal(files.found, isDamaged: files.isUnfit)
        image = KeyValueImage(copying: files.found.file, stamps: stamps)
        damage = files.damage
        if damage != nil { journal.keepFiles(journalBytes: files.damagedJournalBytes) }
        wake(at: node.platform.now)
    }

    /// Changes that are in force and not on disk.
    var unsavedCount: Int { journal.unsavedCount }

    // MARK: What comes in

    /// A request whose connection waits for `answered`.
    func add(_ write: KeyValueWrite, of connection: ClientConnection) {
        requested.append(Request(write: write, connection: connection))
        wake(at: node.platform.now)
    }

    /// The record of the request that was added last is written with its answer; false when that was another's.
    func audit(_ record: AuditRecord, of connection: ClientConnection) -> Bool {
        guard let last = requested.indices.last, requested[last].connection === connection,
            requested[last].audit == nil
        else { return false }
        requested[last].audit = record
        return true
    }

    /// Changes of other nodes, which are in force.
    func keep(_ changes: [KeyValueChange]) {
        for change in changes { journal.keep(change) }
        wake(at: node.platform.now)
    }

    /// The gossip layer forgot deletions.
    func keep(forgotten stamp: UInt64) {
        journal.keep(forgotten: stamp)
        wake(at: node.platform.now)
    }

    /// A peer or an import has brought the key-values back.
    func repaired() {
        guard let damage = damage.take() else { return }
        node.log.storeRepaired(damage)
        journal.replaceFiles()
        wake(at: node.platform.now)
    }

    /// Brings kvConfig.json up to date and calls back, after `longestClose` also if the disk does not answer.
    func close(completion: @escaping () -> Void) {
        (onClosed, closesBy) = (completion, node.platform.now + Self.longestClose)
        takeTurn()
    }

    // MARK: Turns

    private func wake(at instant: Instant) {
        guard instant < wakesAt else { return }
        wakesAt = instant
        timer.start(at: instant)
    }

    private func takeTurn() {
        wakesAt = .distantFuture
        let now = node.platform.now
        answer(from: now)
        if done.isEmpty { writeJournal(now) }
        writeFile(now)
        if !done.isEmpty { return wake(at: now) }
        guard let onClosed else {
            if let next = journal.wakesAt { wake(at: max(next, now + .milliseconds(1))) }
            return
        }
        let isClosed = requested.isEmpty && journal.isIdle && !isSettingAside && (hasGivenUp || journal.isSettled)
        guard isClosed || now >= closesBy else { return wake(at: closesBy) }
        self.onClosed = nil
        timer.cancel()
        onClosed()
    }

    private func answer(from start: Instant) {
        while let request = done.popFirst() {
            var output = ByteWriter()
            node.core.finish(
                request.write, refusal: refusal, output: &output, directives: &node.directives)
            node.advance()
            if var audit = request.audit {
                audit.result = AuditRecord.result(of: output.bytes[...])
                node.access.audit.write(audit)
            }
            request.connection.answered(output.bytes)
            if node.platform.now - start >= Self.turnTime { return }
        }
    }

    // MARK: The journal

    private func writeJournal(_ now: Instant) {
        guard !journal.isWriting else { return }
        // What is full is emptied by writing kvConfig.json; if that fails nobody knows when.
        if hasGivenUp || (journal.isFull && trouble != nil), !requested.isEmpty { return refuse() }
        var requests = journal.isFull ? [] : nextRequests()
        let stamps = node.gossip?.core.stamps(
            for: requests.lazy.map { (namespace: $0.write.change.namespace, key: $0.write.change.key) },
            wallTime: node.platform.wallTime)
        for index in requests.indices {
            requests[index].write.change.replaced = node.core.replaced(by: requests[index].write)
            guard let stamp = stamps?[index], stamp > 0 else { continue }
            requests[index].write.change.stamp = stamp
            requests[index].write.change.node = node.name
        }
        // At the end there is no later.
        let time = onClosed == nil ? now : .distantFuture
        guard !hasGivenUp, let writing = journal.begin(requests.map(\.write.change), now: time) else { return }
        requested.removeFirst(requests.count)
        underWay = requests
        let (files, path) = (node.platform.files, KeyValueFiles.journal(of: path))
        let completion: (PlatformError?) -> Void = { [weak self] error in self?.journalWritten(error) }
        switch writing {
        case .extend(let offset, let bytes): files.extend(path, from: offset, with: bytes, completion: completion)
        case .replace(let bytes): files.replace(path, with: bytes, backup: false, completion: completion)
        }
    }

    /// Those that share the next write, one at least.
    private func nextRequests() -> [Request] {
        var bytes = 0
        return Array(
            requested.prefix { request in
                defer { bytes += request.write.change.value?.utf8.count ?? 0 }
                return bytes < Self.sharedBytes
            })
    }

    private func journalWritten(_ error: PlatformError?) {
        journal.end(hasFailed: error != nil, now: node.platform.now)
        note(error)
        refusal = error.map { "the change could not be written to disk and was not applied: \($0)" }
        done = underWay[...]
        underWay = []
        takeTurn()
    }

    private func refuse() {
        refusal = trouble.map { "the change was not applied because the disk cannot be written: \($0)" }
        done = requested[...]
        requested = []
    }

    // MARK: kvConfig.json

    private func writeFile(_ now: Instant) {
        if hasGivenUp || damage != nil { return }
        if let damaged = aside.last { return setAside(damaged) }
        guard let records = journal.beginCheckpoint(now: now, isLast: onClosed != nil) else { return }
        let image = image
        node.platform.offload({ image.follow(records) }) { [weak self] files in self?.write(files) }
    }

    private func write(_ files: KeyValueImage.Files) {
        let store = node.platform.files
        // A damaged file must not take the place of the last good one.
        let isGood = !journal.isUnfit
        store.replace(path, with: files.keyValues, backup: isGood || !wasDamaged) { [weak self] error in
            guard let self else { return }
            guard error == nil, let stamps = files.stamps else { return fileWritten(files, error) }
            store.replace(KeyValueFiles.stamps(of: path), with: stamps, backup: isGood) { [weak self] error in
                self?.fileWritten(files, error)
            }
        }
    }

    private func fileWritten(_ files: KeyValueImage.Files, _ error: PlatformError?) {
        journal.endCheckpoint(hash: error == nil ? files.hash : nil, now: node.platform.now)
        note(error)
        takeTurn()
    }

    private func setAside(_ content: (path: String, content: [UInt8])) {
        guard !isSettingAside else { return }
        isSettingAside = true
        node.platform.files.replace(content.path, with: content.content, backup: false) { [weak self] error in
            guard let self else { return }
            isSettingAside = false
            asideFails = error != nil
            note(error)
            if error == nil { aside.removeLast() }
            wake(at: node.platform.now + (error == nil ? .zero : .seconds(1)))
            if onClosed != nil { takeTurn() }
        }
    }

    /// Says what is wrong when it begins, and when it is over.
    private func note(_ error: PlatformError?) {
        if let error {
            if trouble == nil { node.log.keyValuesNotWritten(error) }
            trouble = error
            if onClosed != nil { hasGivenUp = true }
        } else if trouble != nil, !journal.isFailing, !asideFails {
            trouble = nil
            node.log.keyValuesWritten()
        }
    }
}
