// Mistakes in what people type, as far as messages must deal with them.

/// The punctuation of Chinese input methods, and what settings need instead.
let fullWidthPunctuation: [Unicode.Scalar: Character] = ["；": ";", "，": ",", "：": ":", "＝": "=", "、": ",", "。": "."]

/// Advice on the first full-width punctuation mark in a text; nil if there is none.
package func punctuationHint(_ text: String) -> String? {
    for mark in text.unicodeScalars {
        if let meant = fullWidthPunctuation[mark] { return "'\(mark)' is a full-width character: write '\(meant)'" }
    }
    return nil
}

/// The message with that advice, if the input that it quotes needs it.
package func withPunctuationHint(_ message: String) -> String {
    guard let hint = punctuationHint(message), !message.contains(hint) else { return message }
    return "\(message) (\(hint))"
}

/// A name for a message. After a wrong separator, the name of a setting includes its value, which may be a secret.
package func withoutValue(_ name: String) -> String {
    if looksLikeKey(name) { return "(hexadecimal digits)" }
    guard let end = name.firstIndex(where: { "：＝=".contains($0) || $0.isWhitespace }), !name.hasPrefix("(") else {
        return name
    }
    return name[...end] + "…"
}

/// Whether a text could be the output of `openssl rand -hex`.
func looksLikeKey(_ text: String) -> Bool { text.count >= 32 && text.allSatisfy(\.isHexDigit) }
