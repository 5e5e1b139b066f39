import CCommandLine
import Glibc

/// What a program says on standard output and standard error.
///
/// A command that answers one question waits for its reader, as everybody expects who pipes it into a pager. A program that serves
/// others must not: its reader may stop reading, and its log's disk may hang.
package enum ProgramOutput {
    /// Milliseconds that an ending program gives its last lines: below what supervisors wait before they kill.
    private static let patience: Int32 = 2_000

    /// Says that so many lines are missing; nil while lines are written at once. Set before other threads say anything.
    nonisolated(unsafe) private static var lostNotice: (@Sendable (Int) -> String)?

    /// From now on a thread of its own writes, in the same order, and nobody else waits. Lines that find no room are counted, and
    /// told of before the next one that does. Ending, the program waits a little for the rest. May be called again, with other words.
    ///
    /// - Parameter lost: a whole line that says how many lines are missing.
    package static func neverWait(
        lost: @escaping @Sendable (Int) -> String = {
            "\($0) lines were dropped because the output was not being read\n"
        }
    ) {
        if lostNotice == nil {
            guard lines_start() else { return }
            atexit { ProgramOutput.finish() }
        }
        lostNotice = lost
    }

    /// Writes text, which is whole lines but on a terminal.
    package static func write(_ text: String, to descriptor: Int32) {
        guard lostNotice != nil else {
            var text = text
            return text.withUTF8 { bytes in
                bytes.withMemoryRebound(to: CChar.self) { lines_write_now(descriptor, $0.baseAddress, $0.count) }
            }
        }
        tellLost(to: descriptor)
        put(text, descriptor, worth: 1)
    }

    /// Whether all text for standard output has been written. It is false after an error, a closed pipe, or a signal that has
    /// ended the wait for a reader. It does not cover the time after `neverWait`.
    package static var isWhole: Bool { lines_output_is_whole() }

    /// Whether something said before has not been taken yet.
    package static var isWaiting: Bool { lines_are_waiting() }

    private static func tellLost(to descriptor: Int32) {
        let lost = lines_lost()
        if lost > 0, let lostNotice { put(lostNotice(lost), descriptor, worth: lost) }
    }

    private static func put(_ text: String, _ descriptor: Int32, worth: Int) {
        var text = text
        text.withUTF8 { bytes in
            bytes.withMemoryRebound(to: CChar.self) { lines_put(descriptor, $0.baseAddress, $0.count, worth) }
        }
    }

    private static func finish() {
        // What is still to come has a time of its own: these lines, and threads that the system waits for.
        if alarm(0) > 0 { alarm(UInt32(2 * patience / 1_000 + 1)) }
        guard lines_wait(patience) else { return }
        tellLost(to: STDERR_FILENO)
        _ = lines_wait(patience)
    }
}
