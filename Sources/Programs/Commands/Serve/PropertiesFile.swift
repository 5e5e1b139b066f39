import Basics
import Platform
import Remoting

/// A file in the form of namesrv.properties, and where in it each key stands.
struct PropertiesFile {
    /// More is no file of settings.
    private static let byteLimit = 1 << 20

    let path: String
    /// What it says, read as Java reads it (protocol.md 5.4).
    let text: PropertiesText
    /// Whether something stands in front of the first line, so that Java would not understand that line, or any.
    let isMarked: Bool
    private let lines: [Substring.UTF8View]

    /// - Throws: `PlatformError` when it cannot be read, else `ConfigurationFailure`.
    init(reading path: String) throws {
        try self.init(path: path, bytes: try readFile(path, limit: Self.byteLimit))
    }

    private init(path: String, bytes: [UInt8]) throws {
        self.path = path
        isMarked = TextMark(of: bytes) != nil
        let content = isMarked ? Self.escaped(bytes.withoutTextMark) : bytes
        // One character a byte, so that every line is found again.
        lines = String(decoding: content.map { $0 < 0x80 ? $0 : 0x3F }, as: UTF8.self)
            .split(omittingEmptySubsequences: false) { $0.isNewline }.map(\.utf8)
        if let line = lines.firstIndex(where: { $0.contains(0) }) {
            throw ConfigurationFailure("\(path):\(line + 1): the file contains a NUL byte: save it as UTF-8 text")
        }
        do throws(RemotingError) {
            text = try PropertiesText(decoding: content)
        } catch {
            let line = lines.firstIndex { Self.hasBadEscape($0) }
            guard error.code == .properties, let line else { throw ConfigurationFailure("\(path): \(error.context)") }
            throw ConfigurationFailure(
                "\(path):\(line + 1): \\u must be followed by four hexadecimal digits; write \\\\ for a backslash")
        }
    }

    /// A mark says how letters are encoded; Java knows but one way to write them all.
    private static func escaped(_ text: [UInt8]) -> [UInt8] {
        String(decoding: text, as: UTF8.self).utf16.reduce(into: []) { bytes, unit in
            let digits = String(unit, radix: 16)
            bytes +=
                unit < 0x80
                ? [UInt8(unit)] : Array("\\u\(String(repeating: "0", count: 4 - digits.count))\(digits)".utf8)
        }
    }

    private static func hasBadEscape(_ line: Substring.UTF8View) -> Bool {
        var rest = line.drop { $0 == 0x20 || $0 == 0x09 }
        if rest.first == UInt8(ascii: "#") || rest.first == UInt8(ascii: "!") { return false }
        while let backslash = rest.firstIndex(of: UInt8(ascii: "\\")) {
            rest = rest[backslash...].dropFirst()
            guard let letter = rest.popFirst() else { return false }
            let digits = rest.prefix(4)
            if letter == UInt8(ascii: "u"), digits.count < 4 || !digits.allSatisfy(\.isHexadecimalDigit) { return true }
        }
        return false
    }

    /// `namesrv.properties:3`, the last line that begins with the key; without a number when it is written in another way.
    func place(of key: String) -> String { lines(of: key).last.map { "\(path):\($0)" } ?? path }

    /// The lines that begin with the key, counted from 1.
    func lines(of key: String) -> [Int] {
        lines.indices.filter { index in
            let begun = lines[index].drop { $0 == 0x20 || $0 == 0x09 || $0 == 0x0C }
            guard begun.starts(with: key.utf8) else { return false }
            return begun.dropFirst(key.utf8.count).first.map { " \t=:\\".utf8.contains($0) } ?? true
        }.map { $0 + 1 }
    }
}

extension UInt8 {
    fileprivate var isHexadecimalDigit: Bool {
        (0x30...0x39).contains(self) || (0x41...0x46).contains(self & 0xDF)
    }
}
