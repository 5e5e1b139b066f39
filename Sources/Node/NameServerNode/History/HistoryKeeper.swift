import Basics
import GossipCore
import NameServerCore
import NodeReport
import Platform
import Remoting

/// Whether and where a node remembers its past.
package struct HistoryOptions: Sendable {
    /// The file; nil = in memory only, until the node ends.
    package var path: String?
    /// Whether `path` is ignored, and the file follows the node's `kvConfigPath`.
    private var followsKeyValues = false

    /// A history in a file, or in memory.
    package init(path: String?) { self.path = path }

    /// In the folder where key-values are kept; in memory when they are.
    package init(besides kvConfigPath: String) { path = kvConfigPath.isEmpty ? nil : kvConfigPath + ".history" }

    /// A history beside the key-values that the node starts with. `serve` may still move those after it has read the settings.
    static var besideKeyValues: HistoryOptions {
        var options = HistoryOptions(path: nil)
        options.followsKeyValues = true
        return options
    }

    fileprivate func path(with kvConfigPath: String) -> String? {
        followsKeyValues ? HistoryOptions(besides: kvConfigPath).path : path
    }
}

/// Keeps a node's history: in memory, and in a file as long as the disk takes it. No request waits for it.
final class HistoryKeeper {
    /// Between two samples of traffic.
    static let sampleInterval = Duration.seconds(30)
    /// How long lines wait for others: a storm is a few writes.
    private static let patience = Duration.seconds(1)
    /// Until a disk that refused is asked again.
    private static let retryInterval = Duration.seconds(30)
    /// The file is written anew, without what was forgotten, above so many bytes.
    private static let fileLimit = 2 * HistoryLog.byteLimit
    /// How long the end of the node waits for the last write.
    private static let longestClose = Duration.seconds(1)

    private(set) var log: HistoryLog
    /// Why the file cannot be written; nil while it can.
    private(set) var trouble: PlatformError?

    private unowned let node: NameServerNode
    private let path: String?
    /// How many events of each kind there were since the last check.
    private var counts: [EventKind: Int] = [:]
    private var problems: ProblemWatch
    private var unwritten: [UInt8] = []
    private var fileBytes = 0
    /// Whether the file must be replaced: it is not there, or holds what is no history.
    private var isUnfit: Bool
    private var isWriting = false
    private var isScheduled = false
    private var onClosed: (() -> Void)?
    private var sampled = (at: Instant.zero, lookups: 0, registrations: 0)
    private lazy var writeTimer = node.platform.makeTimer { [weak self] in self?.write() }
    private lazy var sampleTimer = node.platform.makeTimer { [weak self] in self?.sample() }
    private lazy var closeTimer = node.platform.makeTimer { [weak self] in self?.closed() }

    /// Goes on from what the file holds. One that cannot be read is no reason not to start.
    init(node: NameServerNode, _ options: HistoryOptions) {
        self.node = node
        path = options.path(with: node.options.properties.kvConfigPath)
        // What is wrong with the disk is told when it is written to.
        let content = path.flatMap { try? node.platform.files.read($0, limit: Self.fileLimit + HistoryLog.byteLimit) }
        let log = HistoryLog(reading: content ?? [])
        self.log = log
        fileBytes = content?.count ?? 0
        isUnfit = content == nil || log.bytes.count != fileBytes
        problems = ProblemWatch(continuing: log, at: node.platform.now)
    }

    func start() {
        if let last = log.last, last.kind != "stopped" {
            let text =
                "this node ended without a shutdown (crash, kill or power loss), at this time or up to 30 s later"
            append("crashed", "", "", text, EventFacts.crashed.parameters, at: last.time)
        }
        add(
            HistoryEntry(kind: .started, text: "this node has started: \(node.options.software)"),
            .started(software: node.options.software))
        sampled.at = node.platform.now
        sampleTimer.start(at: sampled.at + Self.sampleInterval)
    }

    /// Writes what has not been written, and calls back in any case.
    func close(completion: @escaping () -> Void) {
        sampleTimer.cancel()
        recordOmissions()
        add(HistoryEntry(kind: .stopped, text: "this node has stopped"), .stopped)
        guard path != nil, trouble == nil else { return completion() }
        onClosed = completion
        closeTimer.start(at: node.platform.now + Self.longestClose)
        write()
    }

    private func closed() {
        let completion = onClosed
        onClosed = nil
        closeTimer.cancel()
        writeTimer.cancel()
        completion?()
    }

    // MARK: What happens

    func add(_ event: TableEvent) {
        problems.take(event)
        let topic = HistoryEntry.Topic(broker: event.broker?.name ?? "", id: event.broker?.id)
        add(
            HistoryEntry(kind: EventKind(rawValue: event.kind.rawValue), topic: topic, text: event.text), event.facts,
            address: event.broker?.address)
    }

    func add(_ event: GossipEvent) {
        let topic = HistoryEntry.Topic(
            cause: event.divergence?.name ?? "", broker: event.replica?.name ?? "", id: event.replica?.id,
            subject: event.peer ?? "")
        add(
            HistoryEntry(kind: EventKind(rawValue: event.kind.rawValue), topic: topic, text: event.text), event.facts,
            address: event.replica?.address, peer: event.peer)
    }

    private func add(
        _ entry: HistoryEntry, _ facts: EventFacts? = nil, address: String? = nil, peer: String? = nil,
        at time: WallTime? = nil
    ) {
        let count = counts[entry.kind, default: 0] + 1
        counts[entry.kind] = count
        guard count <= Self.limit(of: entry.kind) else { return }
        var parameters = facts?.parameters ?? entry.parameters
        if facts != nil { (parameters["address"], parameters["peer"]) = (address, peer) }
        append(entry.kind.rawValue, entry.topic.broker, entry.topic.detail, entry.text, parameters, at: time)
    }

    /// How many events of a kind are recorded between two checks, so that a flood does not displace the whole history. One
    /// network failure changes the state of many brokers at once; other events are as frequent as a client makes them.
    private static func limit(of kind: EventKind) -> Int {
        switch kind {
        case .refused, .conflict, .reregistered, .lateUnregister, .keyValueChanged, .propertiesChanged,
            .topicDeleted, .topicRegistered:
            50
        default: 1_000
        }
    }

    private func recordOmissions() {
        for (kind, count) in counts.sorted(by: { $0.key.rawValue < $1.key.rawValue }) where count > Self.limit(of: kind)
        {
            let more = count - Self.limit(of: kind)
            append(
                kind.rawValue, "", "", "\(more) more events of kind \(kind) were not recorded",
                EventFacts.omitted(count: more, kind: kind.rawValue).parameters)
        }
        counts.removeAll(keepingCapacity: true)
    }

    /// Records the problems that have begun or ended. It is called once a second, which is the precision of their events.
    func check() {
        recordOmissions()
        if node.shutdownPhase == .running { for entry in problems.changes(at: node) { add(entry) } }
    }

    /// Records a pause of the node that has just ended.
    func paused(for delay: Duration) {
        let (pause, millis) = (NodeProblem.pause(of: node), delay.wholeMilliseconds)
        add(pause, .paused, at: WallTime(milliseconds: node.platform.wallTime.milliseconds - millis))
        let text = "this node runs again after a pause of \(millis / 1_000) s"
        add(HistoryEntry(kind: .problemEnded, topic: pause.topic, text: text), .resumed(pauseMillis: millis))
    }

    private func append(
        _ kind: String, _ subject: String, _ detail: String, _ text: String, _ parameters: [String: String] = [:],
        at time: WallTime? = nil
    ) {
        let line = log.add(kind, subject, detail, text, parameters: parameters, at: time ?? node.platform.wallTime)
        guard path != nil else { return }
        unwritten += line
        if unwritten.count > HistoryLog.byteLimit { (unwritten, isUnfit) = ([], true) }
        schedule(after: Self.patience)
    }

    private func sample() {
        let counters = node.inspectTables { $0.counters }
        let now = node.platform.now
        append(
            HistoryLog.traffic, "\(counters.lookups - sampled.lookups)",
            "\(counters.registrations - sampled.registrations)", "\((now - sampled.at).wholeMilliseconds)")
        sampled = (now, counters.lookups, counters.registrations)
        sampleTimer.start(at: now + Self.sampleInterval)
    }

    // MARK: The file

    private func schedule(after delay: Duration) {
        guard !isScheduled, !isWriting else { return }
        isScheduled = true
        writeTimer.start(at: node.platform.now + (trouble == nil ? delay : Self.retryInterval))
    }

    private func write() {
        isScheduled = false
        guard let path, !isWriting else { return }
        isWriting = true
        if isUnfit || trouble != nil || fileBytes + unwritten.count > Self.fileLimit {
            let content = log.bytes
            unwritten = []
            node.platform.files.replace(path, with: content, backup: false) { [weak self] error in
                self?.wrote(error, fileBytes: content.count)
            }
        } else {
            let content = unwritten
            unwritten = []
            node.platform.files.append(path, content) { [weak self] error in
                guard let self else { return }
                wrote(error, fileBytes: fileBytes + content.count)
            }
        }
    }

    private func wrote(_ error: PlatformError?, fileBytes: Int) {
        isWriting = false
        if let error, trouble == nil { node.log.historyNotWritten(error) }
        if error == nil, trouble != nil { node.log.historyWritten() }
        trouble = error
        isUnfit = error != nil
        if error == nil { self.fileBytes = fileBytes }
        if onClosed != nil { return unwritten.isEmpty || error != nil ? closed() : write() }
        if error != nil || !unwritten.isEmpty { schedule(after: Self.patience) }
    }

    /// Whether the disk takes no more, rather than that the folder is not to be written to.
    var isDiskFailing: Bool { trouble.map { ["ENOSPC", "EDQUOT", "EIO"].contains($0.name) } ?? false }
}

extension NodeLog {
    fileprivate func historyNotWritten(_ error: PlatformError) {
        logger.warning(
            "cannot write the event history to disk; it is kept in memory until the disk is writable again",
            metadata: ["event": "history", "error": "\(error)"])
    }

    fileprivate func historyWritten() {
        logger.notice("the event history is written to disk again", metadata: ["event": "history"])
    }
}
