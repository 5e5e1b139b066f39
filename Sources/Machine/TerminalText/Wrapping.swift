/// Breaks a text at blanks into lines of at most `width` columns. All but the first begin with `indent` blanks.
///
/// A word is never broken, even if it is longer. Neither is a command of `hearsay` or `mqadmin`, or a setting with its list, because
/// users paste them.
package func wrapped(_ text: String, to width: Int, indent: Int = 0) -> [String] {
    guard TextTable.columns(text) > width else { return [text] }
    let margin = String(repeating: " ", count: indent)
    var lines: [String] = []
    var line = String(text.prefix { $0 == " " })
    var isEmpty = true
    for word in unbreakableParts(of: text) {
        if !isEmpty, TextTable.columns(line) + 1 + TextTable.columns(word) > width {
            lines.append(line)
            (line, isEmpty) = (margin, true)
        }
        line += (isEmpty ? "" : " ") + word
        isEmpty = false
    }
    return lines + [line]
}

/// Whether the text begins with a command, apart from blanks and an opening parenthesis.
package func beginsWithCommand(_ text: some StringProtocol) -> Bool {
    ["hearsay", "mqadmin", "sudo"].contains(String(text.drop { " (".contains($0) }.prefix { $0 != " " }))
}

/// The words with which a sentence goes on after a command. A word that is missing here only keeps more of it on one line.
private let wordsAfterCommand: Set<Substring> = [
    "after", "and", "copies", "for", "lists", "of", "on", "or", "prints", "reaches", "shows", "to", "while",
]

/// Whether `wrapped` would take this word, without quotes, for the end of a command.
func endsCommand(_ word: Substring) -> Bool { wordsAfterCommand.contains(word) || endsWithPunctuation(word) }

private func endsWithPunctuation(_ word: Substring) -> Bool { word.last.map(",;:.)".contains) == true }

/// The words of a text, with each command as one part. Outside quotes, a command ends at punctuation or where the sentence goes on.
private func unbreakableParts(of text: String) -> [String] {
    var parts: [String] = []
    var (isCommand, isQuoted, isList) = (false, false, false)
    for word in text.unicodeScalars.split(separator: " ").map(Substring.init) {
        if word.first == "[", parts.last?.hasSuffix(".networks:") == true { isList = true }
        if isList || isQuoted || isCommand && word.first != "(" && !wordsAfterCommand.contains(word) {
            parts[parts.count - 1] += " \(word)"
        } else {
            parts.append(String(word))
            isCommand = beginsWithCommand(word)
        }
        var isEscaped = false
        for scalar in word.unicodeScalars where isCommand {
            if scalar == "'", !isEscaped { isQuoted.toggle() }
            isEscaped = scalar == "\\" && !isQuoted
        }
        if !isQuoted, endsWithPunctuation(word) { isCommand = false }
        if word.last == "]" { isList = false }
    }
    return parts
}
