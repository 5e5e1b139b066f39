import Basics
import Commands
import Experiments
import FoundationEssentials
import Glibc
import LocalSystem

/// What came of earlier runs, in a file of one JSON object a line.
struct RunLog<Record: Codable> {
    /// In the order of the file.
    let records: [Record]
    private let path: String?

    /// A file of some thousand runs is a megabyte.
    private static var limit: Int { 1 << 28 }

    /// Nil = nothing is kept. A file that is not there yet is empty. A last line that a crash has cut short is removed.
    init(_ path: String?) throws {
        self.path = path
        guard let path, access(path, F_OK) == 0 else {
            records = []
            return
        }
        // It waits for another process that is adding a line.
        let lock = open(path, O_RDONLY | O_CLOEXEC)
        defer { if lock >= 0 { close(lock) } }
        flock(lock, LOCK_EX)
        let bytes = try readFile(path, limit: Self.limit)
        let end = bytes.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
        // A power loss can leave zeros. Anything else that begins no record is refused, because the file may be another one.
        let isTorn =
            bytes[end...].first.map { $0 == UInt8(ascii: "{") || $0 == 0 } ?? false
            && (try? JSONDecoder().decode(AnyObjectLine.self, from: Data(bytes[end...]))) == nil
        let lines = (isTorn ? bytes[..<end] : bytes[...]).split(separator: UInt8(ascii: "\n"))
        records = try lines.enumerated().map { number, line in
            do {
                return try JSONDecoder().decode(Bounded<Record, FileBounds>.self, from: Data(line)).value
            } catch {
                throw ExperimentError("\(path), line \(number + 1), is not a record of a run")
            }
        }
        if isTorn, truncate(path, end) != 0 { throw OutputFiles.failure(path) }
        if !isTorn, end < bytes.count { try append([UInt8(ascii: "\n")], to: path, locks: false) }
    }

    /// Adds a whole line or nothing. Several processes may add to one file.
    func add(_ record: Record) throws {
        guard let path else { return }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        try append(Array(encoder.encode(record)) + [UInt8(ascii: "\n")], to: path, locks: true)
    }

    private func append(_ bytes: [UInt8], to path: String, locks: Bool) throws(ExperimentError) {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o644)
        guard descriptor >= 0 else { throw OutputFiles.failure(path) }
        defer { close(descriptor) }
        if locks { flock(descriptor, LOCK_EX) }
        let length = lseek(descriptor, 0, SEEK_END)
        do {
            try OutputFiles.write(bytes, to: descriptor, named: path)
        } catch {
            ftruncate(descriptor, length)
            throw error
        }
    }
}

/// Any whole JSON object.
private struct AnyObjectLine: Decodable {}
