/// A command that we print for users to paste. Only this type quotes for a shell, and its fixed words cannot contain a name.
///
/// Its text stays the same through `printable` and `wrapped`.
package struct ShellCommand: CustomStringConvertible, Hashable, Sendable {
    /// One word of a command.
    package enum Word: ExpressibleByStringLiteral, Hashable, Sendable {
        /// The shell passes it on as one argument.
        case text(String)
        /// The user must replace it. It is printed as `<NAME>`, which is a syntax error at the end of a command.
        case placeholder(String)

        package init(stringLiteral text: String) { self = .text(text) }
    }

    /// An option whose value the user must fill in.
    package typealias MissingOption = (option: String, placeholder: String)

    /// The quoted arguments and options, for a template of the problem catalogue.
    package let operands: String
    private let program: String

    /// - Parameters:
    ///   - program: the fixed words, such as `hearsay admin kv put`.
    ///   - options: they follow the arguments, unless an argument would be taken for an option.
    ///   - missing: they come last, so that the line cannot run unchanged.
    package init(
        _ program: StaticString, _ arguments: [Word], options: [String] = [],
        missing: [MissingOption] = []
    ) {
        let options = options.map(Word.text) + missing.flatMap { [Word.text($0), .placeholder($1)] }
        let hasDash = arguments.contains { if case .text(let text) = $0 { text.utf8.first == 0x2D } else { false } }
        let endsWithPlaceholder =
            missing.isEmpty && arguments.contains { if case .placeholder = $0 { true } else { false } }
        let words =
            hasDash ? options + ["--"] + arguments : endsWithPlaceholder ? options + arguments : arguments + options
        (self.program, operands) = ("\(program)", words.map(Self.quoted).joined(separator: " "))
    }

    /// A command whose arguments are all known.
    @_disfavoredOverload
    package init(
        _ program: StaticString, _ arguments: [String], options: [String] = [],
        missing: [MissingOption] = []
    ) {
        self.init(program, arguments.map(Word.text), options: options, missing: missing)
    }

    /// A command with only options.
    package init(_ program: StaticString, options: [String], missing: [MissingOption] = []) {
        self.init(program, [Word](), options: options, missing: missing)
    }

    package var description: String { operands.isEmpty ? program : "\(program) \(operands)" }

    private static func quoted(_ word: Word) -> String {
        switch word {
        case .placeholder(let name): "<\(name)>"
        case .text(let text): quoted(text.unicodeScalars)
        }
    }

    /// It reads scalars, because a quote that an accent follows is another `Character`, and still a quote for the shell.
    private static func quoted(_ text: String.UnicodeScalarView) -> String {
        if text.contains(where: \.steersTerminals)
            || zip(text, text.dropFirst()).contains(where: { $0 == " " && $1 == " " })
        {
            let escaped = text.map { scalar in
                guard scalar.steersTerminals || " '\\".unicodeScalars.contains(scalar) else { return String(scalar) }
                return String(scalar).utf8.map { "\\x" + hexadecimal($0, digits: 2) }.joined()
            }
            return "$'" + escaped.joined() + "'"
        }
        let isPlain = text.allSatisfy { scalar in
            switch scalar {
            case "a"..."z", "A"..."Z", "0"..."9", "-", "_", ".", ":", "/", "%", ",", "@", "+": true
            default: false
            }
        }
        if isPlain, !text.isEmpty, !endsCommand(Substring(String(text))) { return String(text) }
        return "'" + text.map { $0 == "'" ? #"'\''"# : String($0) }.joined() + "'"
    }
}
