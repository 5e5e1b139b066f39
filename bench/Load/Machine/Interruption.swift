import EventLoop
import Glibc
import Synchronization

private let receivedSignal = Atomic<Int32>(0)

/// Ctrl-C, SIGTERM or SIGHUP while a server is measured that outlives this program, and must not keep its brokers.
package enum Interruption {
    /// From now on these signals make the measurement throw. A repeated signal does not cut the clean-up short.
    package static func catchSignals() {
        for number in stopSignals(and: SIGINT, SIGHUP) {
            signal(number) { receivedSignal.store($0, ordering: .relaxed) }
        }
    }

    /// As a shell reports the signal; nil if none has arrived.
    package static var exitStatus: Int32? {
        let number = receivedSignal.load(ordering: .relaxed)
        return number == 0 ? nil : 128 + number
    }

    static func check() throws(LoadError) {
        if exitStatus != nil { throw LoadError(.machine, "interrupted") }
    }
}
