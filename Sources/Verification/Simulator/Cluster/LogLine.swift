import Basics

/// One line that a node logged.
public struct LogLine: Hashable, Sendable {
    /// True time, in nanoseconds.
    public var time: Int64
    /// The host it was logged on.
    public var host: String
    /// Whether somebody should look.
    public var isWarning = false
    /// What it says.
    public var text: String
    /// Its metadata, as text.
    public var metadata: [String: String]
}

extension World {
    /// Puts a node's messages into the trace, while anybody wants lines, and hands them to `onLog`.
    func logger(for host: Host, _ isShadow: Bool) -> Logger {
        let isHeard = trace.wantsLines || onLog != nil
        guard isHeard, !isShadow else { return .silent }
        // The world runs on one thread; the logger would allow more.
        nonisolated(unsafe) weak let world = self
        let name = host.name
        return Logger { event in world?.heard(event, from: name) }
    }

    private func heard(_ event: LogEvent, from host: String) {
        if let onLog {
            var line = LogLine(time: time, host: host, text: event.message, metadata: event.metadata)
            line.isWarning = event.level >= .warning
            onLog(line)
        }
        guard trace.wantsLines else { return }
        trace.add("\(timeText) \(host) \(event.level): \(event.message)")
    }
}
