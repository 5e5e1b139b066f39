/// Everything that is wrong with a configuration file, in the file's order; never empty.
package struct ConfigurationErrors: Error, Hashable, Sendable, CustomStringConvertible {
    /// One fault each; after the first hundred only their number is kept.
    package var errors: [ConfigurationError]

    package init(errors: [ConfigurationError]) { self.errors = errors }

    /// One fault a line, each as `file:line: what is wrong`.
    package var description: String { errors.map(\.description).joined(separator: "\n") }
}

/// One fault of a configuration file.
package struct ConfigurationError: Hashable, Sendable, CustomStringConvertible {
    /// The file, as the caller named it.
    package var file: String
    /// Counted from 1; nil when the fault has no place, for example a missing file.
    package var line: Int?
    /// What is wrong, and what to write instead when that can be guessed.
    package var message: String

    /// `file:line: message`.
    package var description: String { "\(file)\(line.map { ":\($0)" } ?? ""): \(withPunctuationHint(message))" }
}

/// Gathers faults while reading goes on, so that one run shows them all.
package final class FaultLog {
    /// Enough to mend a file by; bounds the work that a hostile file can cause.
    static let limit = 100

    private let file: String
    private var errors: [ConfigurationError] = []
    private var count = 0
    /// Where values come from that are not in the file. Each counts as a line after the file's last.
    private var otherSources: [String] = []
    private static let firstOtherLine = 1 << 30
    private(set) var remarks: [ConfigurationError] = []

    /// For a file of that name.
    package init(file: String) { self.file = file }

    /// A line number for values from somewhere else, such as a variable. Messages about that line name `source` instead.
    func line(for source: String) -> Int {
        otherSources.append(source)
        return Self.firstOtherLine + otherSources.count - 1
    }

    private func otherSource(_ line: Int) -> String? {
        line < Self.firstOtherLine ? nil : otherSources[line - Self.firstOtherLine]
    }

    /// `cluster.yaml:3`, or `HEARSAY_PEERS`.
    func source(of line: Int) -> String { otherSource(line) ?? "\(file):\(line)" }

    /// `on line 3`, or `in HEARSAY_PEERS`.
    func place(of line: Int) -> String { otherSource(line).map { "in \($0)" } ?? "on line \(line)" }

    private func error(_ line: Int?, _ message: String) -> ConfigurationError {
        line.flatMap(otherSource).map { ConfigurationError(file: $0, line: nil, message: message) }
            ?? ConfigurationError(file: file, line: line, message: message)
    }

    /// Adds a fault; nil = it has no line.
    package func report(_ line: Int?, _ message: String) {
        count += 1
        if errors.count < FaultLog.limit { errors.append(error(line, message)) }
    }

    /// Something to know that is no fault.
    func notice(_ line: Int, _ message: String) -> ConfigurationError { error(line, message) }

    /// Keeps something to know that is no fault.
    func remark(_ line: Int?, _ message: String) {
        if remarks.count < FaultLog.limit { remarks.append(error(line, message)) }
    }

    /// Throws what was reported, if anything was, in the order of the lines.
    package func check() throws(ConfigurationErrors) {
        guard count > 0 else { return }
        var sorted = errors.sorted { ($0.line ?? 0, $0.message) < ($1.line ?? 0, $1.message) }
        if count > sorted.count {
            sorted.append(ConfigurationError(file: file, line: nil, message: "and \(count - sorted.count) more"))
        }
        throw ConfigurationErrors(errors: sorted)
    }
}

/// A piece of the file inside a message: clipped, and without anything that a terminal would obey.
package func quoted(_ text: String) -> String {
    let text = withoutSecrets(text)
    // A full-width separator is usually the fault, so it must stay visible after a long host name.
    let mark = Array(text.unicodeScalars.prefix(300)).firstIndex { fullWidthPunctuation[$0] != nil } ?? 0
    let clipped = text.unicodeScalars.prefix(max(60, mark + 1))
    let printable = String(String.UnicodeScalarView(clipped.map { $0.properties.isControl ? "?" : $0 }))
    return "'\(printable)\(clipped.count < text.unicodeScalars.count ? "…" : "")'"
}

extension Unicode.Scalar.Properties {
    /// Control, format (which reorders text) and separator characters.
    fileprivate var isControl: Bool {
        switch generalCategory {
        case .control, .format, .lineSeparator, .paragraphSeparator: true
        default: false
        }
    }
}
