import Basics

/// What the processes log, and how.
public struct LogConfiguration: Hashable, Sendable {
    /// Default `info`: one line for every state change.
    public var level = LogLevel.info
    /// Default `text`.
    public var format = LogFormat.text

    /// The defaults above.
    public init() {}

    enum Key: String, SectionKey {
        case level, format
        static let section = "log"
    }
}

extension LogConfiguration {
    init(_ reader: MappingReader<Key>) {
        self.init()
        level = reader.choice(.level, default: level)
        format = reader.choice(.format, default: format)
    }
}
