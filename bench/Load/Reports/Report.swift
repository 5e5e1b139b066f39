import Basics
import FoundationEssentials

/// One file of results: everything that one run of the program measured.
package struct Report: Codable, Sendable {
    /// Of this file's layout.
    package var format = 1
    /// Where it was measured.
    package var machine = MachineFacts.read()
    /// How, as it was typed.
    package var command: [String]
    /// What was measured: for people.
    package var server = ""
    /// Of the program that measured, as in `hearsay 0.3.0`. Older files do not have it.
    package var version: String?
    /// Of the server, or of a cluster's first node; nil unless it reported one, as Hearsay does.
    package var serverVersion: String?
    /// The smallest CPU quota of a running server's processes, in cores; nil if there is none, or their pids are unknown.
    package var serverCPUQuota: Double?
    /// A sentence for each given pid that does not listen at its server's address; nil if there is none.
    package var processRemarks: [String]?
    /// Of `run`.
    package var measurements: [Measurement] = []
    /// Of `limits` and `micro`.
    package var figures: [LimitFigure] = []

    /// Nothing measured yet.
    package init(server: String, command: [String]) {
        self.server = server
        self.command = command
    }

    /// For people: whom, when and where.
    package var summary: String {
        "\(server.isEmpty ? "" : server + ", ")\(machine.date), \(machine.processor), \(machine.cores) core\(machine.cores == 1 ? "" : "s"), load average \(machine.loadAverage); \(conditions)"
    }

    /// For people: `versions`, any CPU quota, and `processRemarks`.
    package var conditions: String {
        let quotas = [("the benchmark", machine.cpuQuota), ("the server", serverCPUQuota)].compactMap { name, cores in
            cores.map { "\(name) has \(CPUQuota.text($0))" }
        }
        return ([versions] + quotas + (processRemarks ?? [])).joined(separator: "; ")
    }

    /// For people: which versions were measured, and measured with.
    package var versions: String {
        guard let version else { return "version not recorded" }
        guard let serverVersion else { return "measured with \(version)" }
        return serverVersion == version ? version : "\(serverVersion), measured with \(version)"
    }

    /// Whether a response was wrong, or was missing below saturation. Every command then exits with 1.
    package var hasWrongAnswers: Bool {
        measurements.contains(where: \.hasWrongAnswers) || figures.contains(where: \.hasWrongAnswers)
    }

    /// Files of other programs are not read to their end.
    private static let sizeLimit = 64 << 20

    /// Writes it as JSON with sorted keys, so that two files can be compared with any tool.
    package func write(_ path: String) throws(LoadError) { try TextFile.write(path, try json()) }

    package func json() throws(LoadError) -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .prettyPrinted]
        encoder.nonConformingFloatEncodingStrategy = .convertToString(
            positiveInfinity: "inf", negativeInfinity: "-inf", nan: "nan")
        do {
            return String(decoding: try encoder.encode(self), as: UTF8.self) + "\n"
        } catch {
            throw LoadError(.machine, "encode the result: \(error)")
        }
    }

    /// Reads what `write` wrote.
    package static func read(_ path: String) throws(LoadError) -> Report {
        let text = TextFile.read(path, limit: sizeLimit)
        guard !text.isEmpty else { throw LoadError(.usage, "\(path): the file is missing or empty") }
        let decoder = JSONDecoder()
        decoder.nonConformingFloatDecodingStrategy = .convertFromString(
            positiveInfinity: "inf", negativeInfinity: "-inf", nan: "nan")
        do {
            return try decoder.decode(Bounded<Report, FileBounds>.self, from: Data(text.utf8)).value
        } catch {
            throw LoadError(.usage, "\(path): not a hearsay-bench result file")
        }
    }
}
