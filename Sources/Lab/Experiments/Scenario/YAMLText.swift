import ClusterConfiguration

extension YAMLNode {
    /// YAML in one line that is read as the same value.
    var text: String {
        switch content {
        case .scalar(let text, let isQuoted): isNull ? "null" : Self.scalar(text, isQuoted: isQuoted)
        case .sequence(let items): "[\(items.map(\.text).joined(separator: ", "))]"
        case .mapping(let entries):
            "{\(entries.map { "\(Self.scalar($0.key)): \($0.value.text)" }.joined(separator: ", "))}"
        }
    }

    /// The text as a YAML scalar, in quotes unless it is safe without them.
    static func scalar(_ text: String, isQuoted: Bool = false) -> String {
        let isWord = text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "+-_.".contains($0)) }
        if isWord, !isQuoted, !text.isEmpty, text != "-" { return text }
        let escaped = text.unicodeScalars.map { scalar in
            (" "..."~").contains(scalar) && scalar != "\"" && scalar != "\\"
                ? String(scalar) : "\\U" + String(UInt64(scalar.value) + 1 << 32, radix: 16).dropFirst()
        }
        return "\"\(escaped.joined())\""
    }
}
