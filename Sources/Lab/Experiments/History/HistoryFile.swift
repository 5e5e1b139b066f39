import Glibc

/// The history of an arm that has ended, in a file instead of in memory. The file has no name, so it goes with this object, also
/// if the process is killed.
final class HistoryFile: Sendable {
    private let count: Int
    private let descriptor: Int32
    /// The different events without their numbers. However many messages there are, these are few.
    private let patterns: [HistoryEvent.Kind]

    /// One event in the file.
    private struct Record: BitwiseCopyable {
        var time: Double
        /// An index into `patterns`.
        var pattern: Int
        var number = 0
        var latencyMillis = 0.0
    }

    /// Returns nil if the directory cannot take the file, as on a full disk.
    init?(_ events: [HistoryEvent], in directory: String) {
        var template = Array("\(directory)/.history-XXXXXX".utf8CString)
        let descriptor = mkstemp(&template)
        guard descriptor >= 0 else { return nil }
        unlink(template)
        _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
        var indices: [HistoryEvent.Kind: Int] = [:]
        var patterns: [HistoryEvent.Kind] = []
        let records = events.map { event in
            var (record, pattern) = (Record(time: event.time, pattern: patterns.count), event.kind)
            Self.swapNumbers(&pattern, &record)
            if let index = indices[pattern] {
                record.pattern = index
            } else {
                indices[pattern] = patterns.count
                patterns.append(pattern)
            }
            return record
        }
        guard (try? OutputFiles.write(records.withUnsafeBytes(Array.init), to: descriptor, named: directory)) != nil
        else {
            close(descriptor)
            return nil
        }
        (count, self.descriptor, self.patterns) = (events.count, descriptor, patterns)
    }

    deinit { close(descriptor) }

    /// Reads the whole file.
    var events: [HistoryEvent] {
        var records = [Record](repeating: Record(time: 0, pattern: 0), count: count)
        records.withUnsafeMutableBytes { bytes in
            var done = 0
            while done < bytes.count {
                let more = pread(descriptor, bytes.baseAddress! + done, bytes.count - done, done)
                precondition(more > 0 || (more < 0 && errno == EINTR), "cannot read the history of an arm again")
                done += max(0, more)
            }
        }
        return records.map { record in
            var (record, kind) = (record, patterns[record.pattern])
            Self.swapNumbers(&kind, &record)
            return HistoryEvent(time: record.time, kind)
        }
    }

    /// Exchanges the numbers that differ from event to event with those of the record.
    private static func swapNumbers(_ kind: inout HistoryEvent.Kind, _ record: inout Record) {
        switch kind {
        case .send(let client, var outcome):
            swap(&outcome.latencyMillis, &record.latencyMillis)
            if let message = outcome.message { (outcome.message, record.number) = (record.number, message) }
            kind = .send(client: client, outcome)
        case .consumed(let client, let producer, let message):
            (kind, record.number) = (.consumed(client: client, producer: producer, message: record.number), message)
        case .received(let client, let total):
            (kind, record.number) = (.received(client: client, total: record.number), total)
        case .gossipBytes(let node, let total):
            (kind, record.number) = (.gossipBytes(node: node, total: record.number), total)
        default: break
        }
    }
}
