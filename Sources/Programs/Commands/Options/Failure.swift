import Arguments
import ClusterConfiguration
import ClusterView
import TerminalText

/// Ends the program with one line on standard error and exit status 2: wrong usage, a wrong file, a port in use.
package func failUsage(_ message: some CustomStringConvertible) -> ExitCode { fail(with: message) }

/// The same for an error of any type.
package func failUsage(error: any Error) -> ExitCode { fail(with: error) }

private func fail(with message: Any) -> ExitCode {
    let text = "hearsay: \(withPunctuationHint("\(message)"))"
    for line in message is any MessageWithLines ? lines(of: text) : [text] { printError(line) }
    return .wrongUsage
}

/// A message whose line feeds are its own. It quotes the names in it.
package protocol MessageWithLines {}

extension ConfigurationErrors: MessageWithLines {}

/// The lines of a text that contains no name from the network.
package func lines(of text: String) -> [String] {
    text.utf8.split(separator: 0x0A, omittingEmptySubsequences: false).map { String(decoding: $0, as: UTF8.self) }
}

extension ExitCode {
    /// The exit status for wrong usage and for every other mistake of the caller.
    package static let wrongUsage = ExitCode(2)
}

extension Conclusion {
    /// Ends the program unless the status is 0.
    func exit() throws { if !isOK { throw ExitCode(exitStatus) } }
}

/// Writes one line to standard error.
package func printError(_ line: String) { writeAll(2, printableLine(line)) }

/// Writes one line to standard output, at once.
package func printLine(_ line: String) { writeAll(1, printableLine(line)) }

/// Every command prints through here, so no name can pass an escape sequence to the terminal, or begin a line of its own.
private func printableLine(_ text: String) -> String {
    text.utf8.split(separator: 0x09, omittingEmptySubsequences: false)
        .map { forTerminal(String(decoding: $0, as: UTF8.self)) }.joined(separator: "\t") + "\n"
}

/// Writes to standard output or standard error; see `ProgramOutput`.
package func writeAll(_ descriptor: Int32, _ text: String) { ProgramOutput.write(text, to: descriptor) }
