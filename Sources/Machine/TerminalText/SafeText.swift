// Brokers choose their names and topics, and administrators their keys: none of them may control a terminal or a
// spreadsheet. `ShellCommand` does the same for shells.

/// A line that can be printed: what would move the cursor, break the line, set a colour or turn the writing direction is replaced by
/// U+FFFD. The marks of `Palette` stay.
package func printable(_ line: String) -> String { cleaned(line, markStart: Palette.markStart) }

/// The same with the marks of `Palette` as ANSI sequences, for writing out.
package func forTerminal(_ line: String) -> String { cleaned(line, markStart: "\u{1B}[") }

private func cleaned(_ line: String, markStart: String) -> String {
    if line.unicodeScalars.allSatisfy({ !$0.steersTerminals }) { return line }
    var kept = String.UnicodeScalarView()
    var rest = line.unicodeScalars[...]
    while let scalar = rest.first {
        if rest.starts(with: Palette.markStart.unicodeScalars) {
            kept += markStart.unicodeScalars
            rest = rest.dropFirst(Palette.markStart.unicodeScalars.count)
        } else {
            kept.append(scalar.steersTerminals ? "\u{FFFD}" : scalar)
            rest = rest.dropFirst()
        }
    }
    return String(kept)
}

/// JSON that can be printed: what `printable` would replace is written as an escape, so the values stay the same.
package func printableJSON(_ json: String) -> String {
    if json.unicodeScalars.allSatisfy({ !$0.steersTerminals }) { return json }
    return json.unicodeScalars.map { $0.steersTerminals ? "\\u" + hexadecimal($0.value, digits: 4) : String($0) }
        .joined()
}

func hexadecimal(_ number: some BinaryInteger, digits: Int) -> String {
    let text = String(number, radix: 16)
    return String(repeating: "0", count: max(0, digits - text.count)) + text
}

extension Unicode.Scalar {
    /// C0 and C1 controls, line separators, and what changes the direction of text.
    var steersTerminals: Bool {
        switch value {
        case 0..<0x20, 0x7F..<0xA0, 0x2028...0x202E, 0x2066...0x2069: true
        default: false
        }
    }
}

/// A text as one cell of a CSV file. An apostrophe keeps spreadsheets from running what begins like a formula.
package func csvCell(_ text: String) -> String {
    let first = text.unicodeScalars.first { !$0.properties.isWhitespace }
    let isNumber = text.allSatisfy { $0.isNumber || "+-.".contains($0) } && Double(text) != nil
    let isFormula = first.map { "=+-@＝＋－＠".unicodeScalars.contains($0) } ?? false
    return "\"" + (isFormula && !isNumber ? "'" : "")
        + text.unicodeScalars.map { $0 == "\"" ? "\"\"" : String($0) }.joined() + "\""
}
