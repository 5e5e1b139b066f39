import EventLoop
import Glibc
import Synchronization

private let receivedSignal = Atomic<Int32>(0)

/// Ctrl-C or SIGTERM, for a command that reports what it has before it ends.
struct Interruption: Error {
    /// As a shell reports the signal.
    let exitStatus: Int32

    /// From now on these signals do not end the program, but make `check` throw.
    static func catchSignals() {
        for number in stopSignals(and: SIGINT) { signal(number) { receivedSignal.store($0, ordering: .relaxed) } }
    }

    static func check() throws {
        let number = receivedSignal.load(ordering: .relaxed)
        if number != 0 { throw Interruption(exitStatus: 128 + number) }
    }
}
