import Commands
import Experiments
import FoundationEssentials
import Glibc

/// What came of earlier runs, in a file of one JSON object a line.
struct RunLog<Record: Codable> {
    /// In the order of the file.
    let records: [Record]
    private let path: String?

    /// A file of some thousand runs is a megabyte.
    private static var limit: Int { 1 << 28 }

    /// Nil = nothing is kept. A file that is not there yet is empty.
    init(_ path: String?) throws {
        self.path = path
        guard let path, access(path, F_OK) == 0 else {
            records = []
            return
        }
        let lines = try readFile(path, limit: Self.limit).split(separator: UInt8(ascii: "\n"))
        records = try lines.enumerated().map { number, line in
            do {
                return try JSONDecoder().decode(Record.self, from: Data(line))
            } catch {
                throw ExperimentError("\(path), line \(number + 1), is not a record of a run")
            }
        }
    }

    /// Adds a line at once, so that several processes may add to one file.
    func add(_ record: Record) throws {
        guard let path else { return }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let line = try encoder.encode(record) + [UInt8(ascii: "\n")]
        let descriptor = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o644)
        defer { if descriptor >= 0 { close(descriptor) } }
        let written = descriptor < 0 ? -1 : line.withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
        guard written == line.count else { throw ExperimentError("\(path): \(String(cString: strerror(errno)))") }
    }
}
