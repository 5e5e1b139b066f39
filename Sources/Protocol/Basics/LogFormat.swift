/// How one line of a log looks. Metadata comes sorted by key.
package enum LogFormat: String, CaseIterable, Hashable, Sendable {
    /// For people: `2026-11-24T20:54:19.123Z info ns-1 broker registered broker=broker-a id=0`
    case text
    /// For collectors: `{"time":"…","level":"info","node":"ns-1","message":"…","broker":"broker-a","id":"0"}`
    case json

    /// The line of one message, with its line feed.
    ///
    /// - Parameters:
    ///   - node: who says it.
    ///   - time: as it shall be printed.
    package func line(_ event: LogEvent, node: String, time: String) -> String {
        let metadata = event.metadata.sorted { $0.key < $1.key }
        var line: String
        switch self {
        case .text:
            line = "\(time) \(event.level) \(node) \(Self.flat(event.message))"
            for (key, value) in metadata { line += " \(key)=\(Self.word(value))" }
        case .json:
            line = "{\"time\":\"\(time)\",\"level\":\"\(event.level)\",\"node\":\(Self.quoted(node))"
            line += ",\"message\":\(Self.quoted(event.message))"
            for (key, value) in metadata { line += ",\(Self.quoted(key)):\(Self.quoted(value))" }
            line += "}"
        }
        return line + "\n"
    }

    /// A value as one word: quoted when it holds blanks, quotes or control characters (names come from the network).
    private static func word(_ text: String) -> String {
        let plain = text.unicodeScalars.allSatisfy { !isControl($0) && $0 != " " && $0 != "\"" && $0 != "=" }
        return plain && !text.isEmpty ? text : quoted(text)
    }

    /// A message on one line, quoted also when a name in it could pass for fields of the line.
    private static func flat(_ text: String) -> String {
        text.unicodeScalars.contains { isControl($0) || $0 == "=" } ? quoted(text) : text
    }

    /// Whether a terminal or a log collector may take it for more than a glyph: controls, line ends, and the marks that
    /// turn the direction of the text round.
    private static func isControl(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.value {
        case 0..<0x20, 0x7F...0x9F, 0x2028...0x202E, 0x2066...0x2069: true
        default: false
        }
    }

    /// A JSON string.
    private static func quoted(_ text: String) -> String {
        var out = "\""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"": out += "\\\""
            case "\\": out += "\\\\"
            case "\n": out += "\\n"
            case _ where isControl(scalar):
                let hex = String(scalar.value, radix: 16)
                out += "\\u" + String(repeating: "0", count: 4 - hex.count) + hex
            default: out.unicodeScalars.append(scalar)
            }
        }
        return out + "\""
    }
}

extension Logger {
    /// Writes one line for each message.
    ///
    /// - Parameters:
    ///   - node: who says it.
    ///   - timestamp: the current time as it shall be printed.
    ///   - write: takes a whole line with its line feed.
    package init(
        node: String, format: LogFormat, logLevel: LogLevel, timestamp: @escaping @Sendable () -> String,
        write: @escaping @Sendable (String) -> Void
    ) {
        self.init(logLevel: logLevel) { write(format.line($0, node: node, time: timestamp())) }
    }
}
