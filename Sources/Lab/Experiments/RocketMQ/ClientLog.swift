import Glibc

/// Follows the file to which a `LabClient` appends lines of the history.
final class ClientLog {
    private let path: String
    private let names: PartyNames
    private var descriptor: Int32 = -1
    private var buffer = [UInt8](repeating: 0, count: 64 << 10)
    /// The beginning of a line whose end has not been written yet.
    private var pending: [UInt8] = []
    private var lineNumber = 0

    /// The longest line, which lists 1,024 queues, has less than a third of this.
    private static let lineLimit = 1 << 20

    /// The file need not exist yet.
    init(path: String, of scenario: Scenario) { (self.path, names) = (path, PartyNames(scenario)) }

    deinit { if descriptor >= 0 { close(descriptor) } }

    /// The complete lines since the last call. Their times are those of the client's own clock.
    func newEvents() throws(ExperimentError) -> [HistoryEvent] {
        if descriptor < 0 { descriptor = open(path, O_RDONLY | O_CLOEXEC) }
        var events: [HistoryEvent] = []
        while descriptor >= 0, case let count = read(descriptor, &buffer, buffer.count), count > 0 {
            let lines = (pending + buffer[..<count]).split(
                separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            pending = Array(lines[lines.count - 1])
            for line in lines.dropLast() { events.append(try event(in: line)) }
            guard pending.count <= Self.lineLimit else {
                throw ExperimentError("\(path):\(lineNumber + 1): the line is longer than 1 MiB")
            }
        }
        return events
    }

    private func event(in line: ArraySlice<UInt8>) throws(ExperimentError) -> HistoryEvent {
        lineNumber += 1
        do {
            return try line.decoded(HistoryLine.self).told(names)
        } catch {
            throw ExperimentError("\(path):\(lineNumber): \(error)")
        }
    }
}
