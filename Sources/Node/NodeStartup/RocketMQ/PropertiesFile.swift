import Basics
import ClusterConfiguration
import LocalSystem
import NameServerCore
import Platform
import Remoting

/// A file in the form of namesrv.properties, and where in it each key stands.
package struct PropertiesFile {
    /// One property. Java reads the file as ISO 8859-1; `key` and `value` are read as UTF-8 where they are valid UTF-8.
    package struct Line {
        let key: String
        package let value: String
        /// The value as Java reads it.
        let javaValue: String
        let number: Int
        /// `namesrv.properties:3`.
        let place: String
        /// The key of the property before it.
        fileprivate let previousKey: String?
    }

    /// More is no file of settings.
    private static let byteLimit = 1 << 20

    let path: String
    /// What it says, read as Java reads it (protocol.md 5.4).
    let text: PropertiesText
    /// Whether something stands in front of the first line, so that Java would not understand that line, or any.
    let isMarked: Bool
    /// Whether the bytes are valid UTF-8, or marked.
    let isUnicode: Bool
    /// Every property, also of repeated keys.
    private(set) var lines: [Line] = []
    private var used: [String: Line] = [:]
    private let rows: [Substring.UTF8View]
    /// The file in the encoding that Java reads.
    private let content: [UInt8]

    /// - Throws: `PlatformError` when it cannot be read, else `ConfigurationFailure`.
    init(reading path: String) throws {
        let file = try TextFile(path, limit: Self.byteLimit)
        self.path = path
        if file.text == nil, file.bytes.starts(with: "\u{FEFF}".utf8) {
            // Read as ISO 8859-1, the mark would hide the first key.
            throw ConfigurationFailure("\(path): the file has a byte order mark, but is not UTF-8: save it as UTF-8")
        }
        let marked = file.text.flatMap { $0.utf8.elementsEqual(file.bytes) ? nil : $0 }
        isMarked = marked != nil
        let content = marked.map(Self.escaped) ?? file.bytes
        self.content = content
        isUnicode = file.text != nil
        // One character a byte, so that every line is found again.
        rows = String(decoding: content.map { $0 < 0x80 ? $0 : 0x3F }, as: UTF8.self)
            .split(omittingEmptySubsequences: false) { $0.isNewline }.map(\.utf8)
        if let line = rows.firstIndex(where: { $0.contains(0) }) {
            throw ConfigurationFailure("\(path):\(line + 1): the file contains a NUL byte: save it as UTF-8 text")
        }
        do throws(RemotingError) {
            text = try PropertiesText(decoding: content)
        } catch {
            let line = rows.firstIndex { Self.hasBadEscape($0) }
            guard error.code == .properties, let line else { throw ConfigurationFailure("\(path): \(error.context)") }
            throw ConfigurationFailure(
                "\(path):\(line + 1): \\u must be followed by four hexadecimal digits; write \\\\ for a backslash")
        }
        for (entry, number) in PropertiesText.numberedEntries(of: content) {
            let line = Line(
                key: Self.asUTF8(entry.key), value: Self.asUTF8(entry.value), javaValue: entry.value, number: number,
                place: "\(path):\(number)", previousKey: lines.last?.key)
            lines.append(line)
            let keepsGuard = line.key == "configBlackList" || TLSProperties.Key(rawValue: line.key)?.mayBeEmpty == true
            if !(keepsGuard && line.value.trimmed.isEmpty) || used[line.key] == nil { used[line.key] = line }
        }
    }

    private static func asUTF8(_ text: String) -> String {
        let bytes = text.unicodeScalars.compactMap { UInt8(exactly: $0.value) }
        return bytes.count == text.unicodeScalars.count ? String(validating: bytes, as: UTF8.self) ?? text : text
    }

    /// A mark says how letters are encoded; Java knows but one way to write them all.
    private static func escaped(_ text: String) -> [UInt8] {
        text.utf16.reduce(into: []) { bytes, unit in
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

    /// The line that counts for a key: the last one, but an empty value does not replace a guard.
    package subscript(key: String) -> Line? { used[key] }

    /// The whole file with its comments, except for the properties with this key.
    func bytes(without key: String) -> [UInt8] {
        let starts = Set(lines.filter { $0.key == key }.map(\.number))
        var (kept, rest, number, isContinued) = ([UInt8](), content[...], 0, false)
        while !rest.isEmpty {
            let row = rest.prefix { $0 != 0x0A && $0 != 0x0D }
            let whole = rest.prefix(row.count + (rest.dropFirst(row.count).starts(with: [0x0D, 0x0A]) ? 2 : 1))
            (rest, number) = (rest.dropFirst(whole.count), number + 1)
            if isContinued || starts.contains(number) {
                isContinued = row.reversed().prefix { $0 == UInt8(ascii: "\\") }.count % 2 == 1
            } else {
                kept += whole
            }
        }
        return kept
    }

    /// The place of that line, or else the file.
    func place(of key: String) -> String { used[key]?.place ?? path }

    /// The status of a line if another line of the file is used instead; otherwise nil.
    func replacement(of line: Line) -> SettingAccount.Status? {
        guard let other = used[line.key], other.number != line.number else { return nil }
        return other.number < line.number ? .empty : .overridden(by: other.place)
    }

    /// What messages call an unknown line. A single word below the key of a secret may be that secret.
    func name(of line: Line) -> String {
        let maySlip = line.value.isEmpty && withoutValue(line.key) == line.key
        let before = maySlip ? line.previousKey : nil
        return line.key.isEmpty || before.map { NamesrvProperties.isSecret($0) } == true
            ? "(line \(line.number))" : line.key
    }

    /// Whether a row of the file begins with the key, even if it continues the row before.
    func hasRow(beginningWith key: String) -> Bool {
        rows.contains { row in
            let begun = row.drop { $0 == 0x20 || $0 == 0x09 || $0 == 0x0C }
            guard begun.starts(with: key.utf8) else { return false }
            return begun.dropFirst(key.utf8.count).first.map { " \t=:\\".utf8.contains($0) } ?? true
        }
    }

    /// Rows that look like a property, but continue the value of the row before.
    var swallowedLines: SettingAccount {
        var account = SettingAccount()
        let starts = Set(lines.map(\.number))
        for (number, row) in zip(1..., rows) where !starts.contains(number) {
            let key = String(Substring(row).trimmed.prefix { !"=: \t".contains($0) })
            guard NamesrvProperties.hasSetting(key) || key.hasPrefix(SettingOverrides.propertyPrefix),
                row.contains(0x3D)
            else { continue }
            account.add(
                key, at: "\(path):\(number)", .withoutEffect("the line before ends in a backslash; write \\\\ there"))
        }
        return account
    }
}

extension UInt8 {
    fileprivate var isHexadecimalDigit: Bool {
        (0x30...0x39).contains(self) || (0x41...0x46).contains(self & 0xDF)
    }
}
