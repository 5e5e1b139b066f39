import Arguments
import ClusterConfiguration
import TerminalText

/// Ends the program with one line on standard error and exit status 2: wrong usage, a wrong file, a port in use.
package func failUsage(_ message: some CustomStringConvertible) -> ExitCode {
    printError("hearsay: \(withPunctuationHint(message.description))")
    return .wrongUsage
}

extension ExitCode {
    /// The exit status for wrong usage and for every other mistake of the caller.
    package static let wrongUsage = ExitCode(2)
}

/// Writes one line to standard error.
package func printError(_ line: String) { writeAll(2, printableLines(line)) }

/// Writes one line to standard output, at once.
package func printLine(_ line: String) { writeAll(1, printableLines(line)) }

/// Every command prints through here, so none can pass a user's escape sequence to the terminal.
private func printableLines(_ text: String) -> String {
    text.utf8.split(separator: 0x0A, omittingEmptySubsequences: false).map { line in
        line.split(separator: 0x09, omittingEmptySubsequences: false)
            .map { printable(String(decoding: $0, as: UTF8.self)) }.joined(separator: "\t") + "\n"
    }.joined()
}

/// Writes to standard output or standard error; see `ProgramOutput`.
package func writeAll(_ descriptor: Int32, _ text: String) { ProgramOutput.write(text, to: descriptor) }
