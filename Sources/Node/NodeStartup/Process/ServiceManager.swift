import Basics
import Glibc
import LocalSystem
import Platform
import TerminalText

/// Reports to systemd how the start goes, and then that the event loop still runs (sd_notify(3)).
package final class ServiceManager {
    /// systemd ignores a message of more than 4,096 bytes.
    private static let statusBytes = 2_000
    /// The time that remains for the start after a wait: systemd's default for `TimeoutStartSec`.
    private static let startMicroseconds = 90_000_000

    private let descriptor: Int32
    private var address = sockaddr_un()
    private let addressLength: socklen_t
    /// Nil if the unit has no `WatchdogSec` for this process.
    private let watchdogInterval: Duration?
    private var timer: (any PlatformTimer)?

    /// Nil if systemd expects no reports.
    package init?() {
        guard let path = environment("NOTIFY_SOCKET").map({ Array($0.utf8) }),
            (1..<MemoryLayout.size(ofValue: address.sun_path)).contains(path.count)
        else { return nil }
        let timeout = environment("WATCHDOG_USEC").flatMap { Int($0) } ?? 0
        let isWatched = timeout > 0 && environment("WATCHDOG_PID").map { $0 == "\(getpid())" } ?? true
        watchdogInterval = isWatched ? .microseconds(timeout / 4) : nil
        descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        addressLength = socklen_t(MemoryLayout<sa_family_t>.size + path.count)
        address.sun_family = sa_family_t(AF_UNIX)
        // A name that begins with @ is in the abstract namespace.
        let name = path[0] == UInt8(ascii: "@") ? [0] + path.dropFirst() : path
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: name) }
    }

    /// Sets the text that `systemctl status` shows.
    func report(_ status: String) { send(line(status)) }

    /// Keeps systemd from ending a start that waits. Call it every few seconds.
    func reportWaiting(_ reason: String) {
        send("\(line(reason))\nEXTEND_TIMEOUT_USEC=\(Self.startMicroseconds)")
        // In a unit without Type=notify, the watchdog already runs.
        if watchdogInterval != nil { send("WATCHDOG=1") }
    }

    package func reportFailure(_ reason: String) { report("cannot start: \(reason)") }

    /// Lets `systemctl start` succeed, and starts the reports to the watchdog.
    func reportReady(_ status: String, on platform: any Platform) {
        // At boot, systemd's queue can be full, and without this message the start would time out.
        send("READY=1\n\(line(status))", waits: true)
        feedWatchdog(on: platform)
    }

    /// Java 4.x clients stay at a node that accepts connections and does not answer, so a hung node must be restarted.
    private func feedWatchdog(on platform: any Platform) {
        guard let watchdogInterval else { return }
        send("WATCHDOG=1")
        timer = timer ?? platform.makeTimer { [self] in feedWatchdog(on: platform) }
        timer?.start(at: platform.now + watchdogInterval)
    }

    /// systemd would read each further line of the text as an assignment.
    private func line(_ status: String) -> String {
        let text = printable(status.split(whereSeparator: \.isNewline).joined(separator: "; "))
        return "STATUS=" + String(decoding: text.utf8.prefix(Self.statusBytes), as: UTF8.self)
    }

    private func send(_ message: String, waits: Bool = false) {
        withUnsafeBytes(of: address) {
            let target = $0.baseAddress?.assumingMemoryBound(to: sockaddr.self)
            let flags = waits ? 0 : Int32(MSG_DONTWAIT)
            while sendto(descriptor, message, message.utf8.count, flags, target, addressLength) < 0, errno == EINTR {}
        }
    }
}
