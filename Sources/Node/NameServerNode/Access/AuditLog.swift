import AccessControl
import Basics
import Platform

/// Writes down what was administered: into a file of its own, or else into the node's log, whatever its level.
///
/// The loop never waits for the file. While one write is under way further lines gather, up to a limit. Lines that the file
/// does not take, for the disk is full, say, go to the node's log instead, so that none is lost as long as either works. The
/// file is opened for each write: whoever rotates it need not tell.
///
/// Only the file gets the values of key-values. The node's log gets their length.
final class AuditLog {
    /// One record in the file's format, with its line feed.
    private struct Line {
        let forFile: String
        /// Without the value of a key-value.
        let forLog: String
    }

    /// Bytes that wait for the file: thousands of lines. A disk that slow has failed.
    private static let waitingLimit = 1 << 20
    /// How long one write may take. A disk that hangs, or a pipe that nobody reads, says nothing.
    private static let patience = Duration.seconds(5)
    private static let message = "administration"

    /// Lines that are in the file, or in the node's log if that is where they belong.
    private(set) var written = 0
    /// Lines that the file did not take; they are in the node's log.
    private(set) var diverted = 0

    private let platform: any Platform
    private let log: NodeLog
    private let node: String
    private var path: String?
    private var logger: Logger
    private var limiter = LogLimiter()
    /// What `logger` formatted last, if there is a file.
    private var formatted = ""
    private var waiting: [Line] = []
    private var waitingBytes = 0
    /// On their way into the file, unless that took too long.
    private var underWay: [Line] = []
    private var isWriting = false
    private var writingSince = Instant.zero
    private var isFailing = false

    init(_ options: AuditOptions?, node: String, platform: any Platform, log: NodeLog) {
        self.node = node
        self.platform = platform
        self.log = log
        logger = log.logger
        use(options)
    }

    /// From now on lines go there, also those that still wait for the file of before.
    func use(_ options: AuditOptions?) {
        path = options?.path
        guard let options else {
            flush()
            logger = log.logger
            logger.logLevel = .notice
            return
        }
        // Called on the loop's thread only, as everything that logs is.
        nonisolated(unsafe) weak let log = self
        logger = Logger(
            node: node, format: options.format, logLevel: .notice, timestamp: options.timestamp,
            write: { log?.formatted = $0 })
    }

    /// One request and how it ended.
    func write(_ record: AuditRecord) { put(record.metadata, value: record.value) }

    /// Whether one more refused request is written down. Anybody can send them: of a storm most are only counted.
    func hasRoomForRefusal() -> Bool {
        let (passes, suppressed) = limiter.admit("refused", now: platform.now)
        if suppressed > 0 {
            put(["event": "audit", "reason": "further refused requests were not logged", "count": "\(suppressed)"])
        }
        return passes
    }

    private func put(_ metadata: Logger.Metadata, value: String? = nil) {
        logger.notice(Self.message, metadata: metadata)
        guard path != nil else {
            written += 1
            return
        }
        let forLog = formatted
        if let value {
            var metadata = metadata
            metadata["value"] = "\(value)"
            logger.notice(Self.message, metadata: metadata)
        }
        gather(Line(forFile: formatted, forLog: forLog))
    }

    // MARK: The file

    private func gather(_ line: Line) {
        if hangs {
            fail(
                PlatformError(operation: "append to \(path ?? "")", name: "ETIMEDOUT", message: "the write is blocked"))
            flush()
            return divert([line])
        }
        guard waitingBytes + line.forFile.utf8.count <= Self.waitingLimit else { return divert([line]) }
        waiting.append(line)
        waitingBytes += line.forFile.utf8.count
        writeWaiting()
    }

    private func writeWaiting() {
        guard !isWriting, !waiting.isEmpty, let path else { return }
        underWay = waiting
        waiting = []
        waitingBytes = 0
        isWriting = true
        writingSince = platform.now
        platform.files.append(path, underWay.reduce(into: [UInt8]()) { $0 += $1.forFile.utf8 }) { [weak self] error in
            guard let self else { return }
            isWriting = false
            if let error {
                fail(error)
                divert(underWay)
            } else {
                if isFailing { log.auditWorksAgain(path) }
                isFailing = false
                written += underWay.count
            }
            underWay = []
            writeWaiting()
        }
    }

    private var hangs: Bool { isWriting && platform.now - writingSince > Self.patience }

    private func fail(_ error: PlatformError) {
        if !isFailing, let path { log.auditFailed(path, error) }
        isFailing = true
    }

    /// The node is about to end, or the file hangs or is not wanted any more: what is not surely in it goes to the node's log.
    func flush() {
        divert(underWay + waiting)
        (underWay, waiting, waitingBytes) = ([], [], 0)
    }

    private func divert(_ lines: [Line]) {
        diverted += lines.count
        for line in lines { log.auditLine(line.forLog) }
    }
}

extension NodeLog {
    func auditFailed(_ path: String, _ error: PlatformError) {
        logger.error(
            """
            the audit log cannot be written; requests are still served, and audit records go to this log until it is \
            writable
            """,
            metadata: ["file": "\(path)", "error": "\(error)"])
    }

    func auditWorksAgain(_ path: String) {
        logger.notice("the audit log can be written again", metadata: ["file": "\(path)"])
    }

    /// A line that belongs to the audit log.
    func auditLine(_ line: String) {
        var logger = logger
        logger.logLevel = .notice
        logger.notice("administration", metadata: ["event": "audit", "line": "\(line.dropLast())"])
    }
}
