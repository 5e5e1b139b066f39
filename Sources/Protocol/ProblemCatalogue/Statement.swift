import Basics

/// A problem with its names and numbers. It can be worded in any language.
package struct Statement: Hashable, Sendable {
    /// The name of a placeholder.
    package enum Parameter: String, CaseIterable, Sendable {
        /// The node, broker, view or topic that has the problem.
        case subject
        /// The subject, quoted for a shell.
        case argument
        /// The number of subjects. It selects the texts for several.
        case count
        /// The node that reports the problem, its value of a setting, and the subject's value.
        case node, ours, theirs
        /// The affected nodes, and those that they are compared with.
        case nodes, others
        case brokers, topics, host, address, addresses, number, seconds
        /// A quoted error message, which is not translated.
        case detail
        /// A line for a shell, which is not translated either.
        case commands
        /// The command that deletes one broker group's queues of a topic.
        case deletion
        /// A line of configuration to paste.
        case setting
        /// Flags, which are set by any value.
        case refuses, unforced, expired, hung
    }

    package var problem: Problem
    /// An empty value counts as absent.
    package var values: [Parameter: String]

    package init(_ problem: Problem, _ subject: String? = nil, _ values: [Parameter: String?] = [:]) {
        self.problem = problem
        self.values = values.compactMapValues { $0 }
        self.values[.subject] = subject
    }

    /// Reads `parameters`. Returns nil for a problem of a later release.
    package init?(parameters: [String: String]) {
        guard let problem = parameters["problem"].flatMap(Problem.init) else { return nil }
        self.init(problem)
        for name in Parameter.allCases { values[name] = parameters[name.rawValue] }
    }

    /// The form in JSON: the values by name, and the name of the problem as `problem`.
    package var parameters: [String: String] {
        values.reduce(into: ["problem": problem.rawValue]) { $0[$1.key.rawValue] = $1.value }
    }

    /// What is wrong, in English and without a full stop.
    package var sentence: String { Template.fill(texts.sentence.english, values) }
    /// What to do, in English.
    package var advice: String { Template.fill(texts.advice.english, values) }

    private var texts: (sentence: Problem.Text, advice: Problem.Text) {
        values[.count] == nil ? problem.one : problem.several ?? problem.one
    }
}

/// As `parameters`.
extension Statement: Codable {
    package init(from decoder: any Decoder) throws {
        guard let statement = Statement(parameters: try [String: String](from: decoder)) else {
            throw DecodingError.dataCorrupted(
                .init(codingPath: decoder.codingPath, debugDescription: "unknown problem"))
        }
        self = statement
    }

    package func encode(to encoder: any Encoder) throws { try parameters.encode(to: encoder) }
}

extension Problem.Text {
    package func english(with values: [Statement.Parameter: String]) -> String { Template.fill(english, values) }
}

extension [String] {
    /// The value of a list parameter: `a, b`. A long list has ten names and the number of the others: `a, ..., j, +5`.
    package var listed: String { (count <= 11 ? self : prefix(10) + ["+\(count - 10)"]).joined(separator: ", ") }

    /// The same with `limit` of `total` names, for a headline.
    package func listed(of total: Int, naming limit: Int = 3) -> String {
        let shown = prefix(limit)
        return (shown + (total > shown.count ? ["+\(total - shown.count)"] : [])).joined(separator: ", ")
    }

    /// The names in the value of a list parameter, and how many others it counts.
    package static func unlisted(_ value: String) -> (names: [String], others: Int) {
        let names = value.split(separator: ", ").map(String.init)
        guard let last = names.last, last.first == "+", let others = UInt32(last) else { return (names, 0) }
        return (names.dropLast(), Int(others))
    }
}

extension Duration {
    /// The value of the parameter `seconds`: `120`, and below 10 s with tenths, which are rounded up.
    package var inSeconds: String {
        let tenths = (Swift.max(0, wholeMilliseconds) + 99) / 100
        return tenths >= 100 || tenths % 10 == 0 ? "\(tenths / 10)" : "\(tenths / 10).\(tenths % 10)"
    }
}

/// Fills in English templates. The console's kinds.js does the same for Chinese ones.
///
/// - `{name}` is a value, and `{name*}` a list.
/// - `{name|has|have}` is the word that agrees with a list, or with `number`.
/// - `[...]` is left out unless all its parameters have values. `{name?}` adds such a condition and no text.
enum Template {
    static func fill(_ template: String, _ values: [Statement.Parameter: String]) -> String {
        pieces(template[...], "[", "]").map { clause, isOptional in
            let words = pieces(clause, "{", "}").map { $1 ? word(for: $0, values) : String($0) }
            return isOptional && words.contains(nil) ? "" : words.map { $0 ?? "?" }.joined()
        }.joined()
    }

    private static func pieces(_ text: Substring, _ open: Unicode.Scalar, _ close: Unicode.Scalar)
        -> [(text: Substring, isEnclosed: Bool)]
    {
        text.unicodeScalars.split(omittingEmptySubsequences: false) { $0 == open || $0 == close }.enumerated()
            .map { (Substring($1), $0 % 2 == 1) }
    }

    private static func word(for placeholder: Substring, _ values: [Statement.Parameter: String]) -> String? {
        guard let name = Statement.Parameter(rawValue: String(placeholder.prefix(while: \.isLetter))),
            let value = values[name], !value.isEmpty
        else { return nil }
        let forms = placeholder.split { $0 == "|" }
        let comma = value.lastIndex(of: ",")
        if forms.count == 3 { return String(forms[(name == .number ? value == "1" : comma == nil) ? 1 : 2]) }
        if placeholder.last == "?" { return "" }
        guard placeholder.last == "*", let comma, value[comma...].hasPrefix(", ") else { return value }
        let last = value[comma...].dropFirst(2)
        return "\(value[..<comma]) and \(last.first == "+" ? "\(last.dropFirst()) more" : String(last))"
    }
}
