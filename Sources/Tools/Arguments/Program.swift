import CCommandLine
import Glibc

/// The words this program was started with, its own name first.
///
/// Unlike `CommandLine.arguments` they are there where /proc is not, and where a preloaded library sets environment variables.
package let programWords: [String] = (0..<Int(command_line_count())).compactMap { index in
    command_line_words()[index].map { String(cString: $0) }
}

/// Ends the program with status 0 after so many seconds, should it still run then: when all is done but a write to a disk that
/// does not answer.
package func endProgram(atTheLatestIn seconds: UInt32) { end_at_the_latest_in(seconds) }

extension ParsableCommand {
    /// Runs the program.
    package static func main() { main(wrongUsage: .validationFailure) }

    /// Runs the program.
    ///
    /// - Parameter wrongUsage: how it ends when the command line makes no sense.
    package static func main(wrongUsage: ExitCode) -> Never {
        crash_report_start(configuration.version.isEmpty ? programWords.first ?? "" : configuration.version)
        // Under `ulimit -f` a write that does not fit then fails, as on a full disk.
        signal(SIGXFSZ, SIG_IGN)
        switch request(Array(programWords.dropFirst()), columns: terminalColumns) {
        case .show(let text): end(text, to: 1, ExitCode(0))
        case .refuse(let text): end(text, to: 2, wrongUsage)
        case .run(var command, let complain):
            if command is any LongRunningCommand, let unoptimisedNotice {
                ProgramOutput.write("\(name): \(unoptimisedNotice)\n", to: 2)
            }
            do {
                try command.run()
                finish(ExitCode(0))
            } catch let status as ExitCode {
                finish(status)
            } catch let error as ValidationError {
                end(complain(error), to: 2, wrongUsage)
            } catch {
                end("Error: \(error)", to: 2, ExitCode(1))
            }
        }
    }

    private static func end(_ text: String, to descriptor: Int32, _ status: ExitCode) -> Never {
        ProgramOutput.write(text + "\n", to: descriptor)
        finish(status)
    }

    /// A command whose output was lost has not succeeded.
    private static func finish(_ status: ExitCode) -> Never {
        let error = lines_output_error()
        guard error != 0 else { exit(status.rawValue) }
        ProgramOutput.write("Error: standard output cannot be written: \(String(cString: strerror(error)))\n", to: 2)
        exit(max(status.rawValue, 1))
    }

    /// 80 when the output is no terminal.
    private static var terminalColumns: Int {
        var size = winsize()
        return ioctl(1, UInt(TIOCGWINSZ), &size) == 0 && size.ws_col > 0 ? Int(size.ws_col) : 80
    }
}

/// Program name and version, as shown by `--version` and in a node's status. Packages, images and the chart take it from here.
package let softwareVersion = "hearsay 0.12.0"

/// The commit that the program was built from, with `-dirty` if files differed from it; `unknown` unless `make` optimised it.
package let programCommit = String(cString: program_commit())
