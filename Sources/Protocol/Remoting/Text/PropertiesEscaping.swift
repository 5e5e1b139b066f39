import Basics

// How properties are written so that Java and `PropertiesText(decoding:)` read them back as they were.

extension PropertiesText {
    /// `key=value` lines, sorted by the bytes of the key, in ASCII: the form of a file, and of the body of 318. `encoded()` is the
    /// form of an answer, which nobody reads as properties.
    ///
    /// Of values without backslashes, controls and letters beyond ASCII, both forms are the same.
    package func escaped() -> [UInt8] {
        var output = ByteWriter()
        for entry in entries.sorted(by: { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }) {
            output.append(escaped: entry.key, isKey: true)
            output.append(UInt8(ascii: "="))
            output.append(escaped: entry.value, isKey: false)
            output.append(UInt8(ascii: "\n"))
        }
        return output.array()
    }
}

extension ByteWriter {
    fileprivate mutating func append(escaped text: String, isKey: Bool) {
        for (index, unit) in text.utf16.enumerated() {
            switch unit {
            case 0x5C: append(utf8: #"\\"#)
            case 0x0A: append(utf8: #"\n"#)
            case 0x0D: append(utf8: #"\r"#)
            case 0x09: append(utf8: #"\t"#)
            // Blanks in front of a value are skipped; in a key all of these would end it or make it a comment.
            case 0x20 where isKey || index == 0: append(utf8: #"\ "#)
            case 0x3D where isKey, 0x3A where isKey, 0x23 where isKey && index == 0, 0x21 where isKey && index == 0:
                append(UInt8(ascii: "\\"))
                append(UInt8(unit))
            case 0x20..<0x7F: append(UInt8(unit))
            default:
                let digits = String(unit, radix: 16, uppercase: true)
                append(utf8: #"\u"# + String(repeating: "0", count: 4 - digits.count) + digits)
            }
        }
    }
}
