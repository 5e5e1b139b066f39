// What a program has to say about itself, and who hears it. How a line looks is the sink's business: LogFormat.swift.

/// How much a message matters, from least to most.
package enum LogLevel: String, CaseIterable, Comparable, Sendable {
    case trace, debug, info, notice, warning, error, critical

    /// Whether the first matters less.
    package static func < (left: LogLevel, right: LogLevel) -> Bool { left.order < right.order }

    private var order: Int {
        switch self {
        case .trace: 0
        case .debug: 1
        case .info: 2
        case .notice: 3
        case .warning: 4
        case .error: 5
        case .critical: 6
        }
    }
}

/// One message with what belongs to it.
package struct LogEvent: Hashable, Sendable {
    /// How much it matters.
    package var level: LogLevel
    /// For people.
    package var message: String
    /// For machines: what it is about, by key.
    package var metadata: [String: String]

    /// One message.
    package init(level: LogLevel, message: String, metadata: [String: String] = [:]) {
        (self.level, self.message, self.metadata) = (level, message, metadata)
    }

    /// That lines before it are missing, for there was nobody to take them.
    package static func linesLost(_ count: Int) -> LogEvent {
        LogEvent(
            level: .warning,
            message: "log lines were dropped because the output was not being read or the disk was full",
            metadata: ["event": "linesLost", "count": "\(count)"])
    }
}

/// Hands messages that matter enough to a sink: a file, a screen, the log of whoever embeds a node.
package struct Logger: Sendable {
    /// What belongs to a message, by key.
    package typealias Metadata = [String: String]

    /// Messages below it are neither made nor handed on.
    package var logLevel: LogLevel
    private let sink: @Sendable (LogEvent) -> Void

    /// - Parameter sink: hears each message on the thread that logs it, before the call returns.
    package init(logLevel: LogLevel = .info, sink: @escaping @Sendable (LogEvent) -> Void) {
        self.logLevel = logLevel
        self.sink = sink
    }

    /// Nobody listens.
    package static let silent = Logger(logLevel: .critical) { _ in }

    /// Hands a message on, if it matters enough.
    package func log(
        level: LogLevel, _ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]
    ) {
        guard level >= logLevel else { return }
        sink(LogEvent(level: level, message: message(), metadata: metadata()))
    }

    /// The ordinary life of the program.
    package func info(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .info, message(), metadata: metadata())
    }

    /// What an operator did, or wants to find later.
    package func notice(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .notice, message(), metadata: metadata())
    }

    /// Somebody should look.
    package func warning(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .warning, message(), metadata: metadata())
    }

    /// Something failed.
    package func error(_ message: @autoclosure () -> String, metadata: @autoclosure () -> Metadata = [:]) {
        log(level: .error, message(), metadata: metadata())
    }
}
