import Basics
import Glibc
import Load

/// Prints the elapsed time and the `Activity` to standard error. It has its own thread, so no phase can be silent.
///
/// A terminal shows one line that is overwritten. Anything else receives a new line each time.
enum Progress {
    /// Seconds between two reports. It leaves a margin to the documented 5 s for a busy host.
    private static let interval: UInt32 = 4
    private static let eraseLine = "\r\u{1B}[K"
    private static let state = Locked((isRunning: false, isOnScreen: false))

    /// Starts the reports. Call it once.
    static func start() throws(LoadError) {
        let overwrites = isatty(2) == 1 && getenv("TERM").map { String(cString: $0) } != "dumb"
        let begin = ContinuousClock.now
        state.withLock { $0.isRunning = true }
        _ = try BackgroundThread {
            while true {
                sleep(interval)
                let line = "[\((ContinuousClock.now - begin).components.seconds) s] \(Activity.text)"
                state.withLock {
                    guard $0.isRunning else { return }
                    write(overwrites ? eraseLine + line : line + "\n", to: 2)
                    $0.isOnScreen = overwrites
                }
            }
        }
    }

    /// Ends the reports, and erases the last one from a terminal.
    static func stop() {
        state.withLock { $0.isRunning = false }
        interrupt(with: "", to: 2)
    }

    /// Writes other output. On a terminal, it replaces the last report.
    static func interrupt(with text: String, to descriptor: Int32) {
        state.withLock {
            if $0.isOnScreen { write(eraseLine, to: 2) }
            $0.isOnScreen = false
            write(text, to: descriptor)
        }
    }

    private static func write(_ text: String, to descriptor: Int32) {
        if !text.isEmpty { _ = Glibc.write(descriptor, text, text.utf8.count) }
    }
}
