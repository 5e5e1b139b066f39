import Basics

/// What the processes log, and how.
package struct LogConfiguration: Hashable, Sendable {
    /// Default `info`: one line for every state change.
    package var level = LogLevel.info
    /// Default `text`.
    package var format = LogFormat.text

    /// The defaults above.
    package init() {}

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
