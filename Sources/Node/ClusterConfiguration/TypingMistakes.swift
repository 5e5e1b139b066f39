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
    if let word = name.firstRange(of: "keyPassword"), name[word.upperBound...].first?.isASCII == true {
        return name[..<word.upperBound] + "…"
    }
    guard let end = name.firstIndex(where: { "：＝=".contains($0) || $0.isWhitespace }), !name.hasPrefix("(") else {
        return name
    }
    return name[...end] + "…"
}

/// The text up to the first thing that looks like a key, or that follows the name of a secret.
func withoutSecrets(_ text: String) -> String {
    let start = text.indices.prefix(300).first { index in
        if looksLikeKey(String(text[index...].prefix(32))) { return true }
        let before = text[..<index].lowercased()
        return ":：=＝".contains(before.last ?? " ")
            && ["password", "secretkey"].contains(where: before.dropLast().hasSuffix)
    }
    return start.map { text[..<$0] + "…" } ?? text
}

/// Whether a text could be the output of `openssl rand -hex`.
func looksLikeKey(_ text: String) -> Bool { text.count >= 32 && text.allSatisfy(\.isHexDigit) && Set(text).count > 1 }
