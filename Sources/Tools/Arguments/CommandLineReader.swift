import Basics

/// What a command line asks for.
package enum CommandRequest {
    /// To run this command. What it finds wrong itself is to be shown through `complain`.
    case run(any ParsableCommand, complain: (ValidationError) -> String)
    /// To print this text and end well.
    case show(String)
    /// Nothing that can be done; the text says why.
    case refuse(String)
}

extension ParsableCommand {
    /// Reads a command line of the program whose root this command is. Pure: prints nothing, runs nothing.
    ///
    /// - Parameters:
    ///   - words: without the program's name.
    ///   - columns: the width of the terminal, for texts.
    package static func request(_ words: [String], columns: Int = 80) -> CommandRequest {
        var named = CommandPath(types: [self])
        // The last word of a question for completions is not complete yet.
        var complete = words.first == Shell.question ? words.dropFirst().dropLast() : words[...]
        _ = named.descend(along: &complete)
        if named.type is any ExternalCommand.Type { return external(named.type) }
        return ownRequest(words, columns: columns)
    }

    private static func external(_ type: any ParsableCommand.Type) -> CommandRequest {
        .run(type.init(), complain: { "Error: \($0)" })
    }

    private static func ownRequest(_ words: [String], columns: Int) -> CommandRequest {
        if words.first == Shell.question { return .show(completions(of: words.dropFirst()).joined(separator: "\n")) }
        var path = CommandPath(types: [self])
        var words = words[...]
        if path.descend(along: &words) { return .show(HelpText(path, columns: columns).text) }
        let isFlag = words.first.map { path.standardFlag(named: $0.optionName) != nil } ?? false
        if !isFlag, let usual = path.type.configuration.defaultSubcommand { path.types.append(usual) }
        let help = { HelpText(path, columns: columns) }
        do {
            var reader = CommandLineReader(path, words)
            try reader.read()
            guard path.type.configuration.subcommands.isEmpty else { return .show(help().text) }
            try reader.command.validateAll()
            return .run(reader.command, complain: { help().complaint($0) })
        } catch let flag as StandardFlag {
            let subcommands = path.type.configuration.subcommands
            if case .description = flag, let other = subcommands.first(where: { $0 is any ExternalCommand.Type }) {
                return external(other)
            }
            return .show(flag.text(path, columns: columns))
        } catch {
            return .refuse(help().complaint(error as? ValidationError ?? ValidationError("\(error)")))
        }
    }
}

/// Fills in the arguments of one command.
private struct CommandLineReader {
    let path: CommandPath
    let command: any ParsableCommand
    private let arguments: [DeclaredArgument]
    private var rest: ArraySlice<String>
    /// Words without names.
    private var plain: [String] = []
    /// Told last, so that a `--help` behind it still counts.
    private var unknown: String?
    /// What list options have been given so far, by their synopsis.
    private var lists: [String: [String]] = [:]
    private let beginsWithUnknownCommand: Bool

    init(_ path: CommandPath, _ words: ArraySlice<String>) {
        (self.path, command, rest) = (path, path.type.init(), words)
        arguments = command.declaredArguments
        beginsWithUnknownCommand = !path.type.configuration.subcommands.isEmpty && words.first?.isValue == true
    }

    mutating func read() throws {
        while let word = rest.popFirst() {
            if word == "--" {
                plain += rest
                rest = []
            } else if word.isValue {
                plain.append(word)
            } else {
                try readOption(word)
            }
        }
        // Behind a command that is none, its options are not worth a word.
        if let unknown, !beginsWithUnknownCommand { throw unknownOption(unknown) }
        try placePlainWords()
        if let missing = arguments.first(where: { !$0.isFound() }) {
            throw ValidationError("Missing expected argument '\(missing.info.synopsis)'", about: missing.info)
        }
    }

    /// A word with a dash: `--name`, `--name=value`, `-n`, `-n=value`, or several letters behind one dash.
    private mutating func readOption(_ word: String) throws {
        let name = word.optionName
        let attached = name == word ? nil : String(word.dropFirst(name.count + 1))
        if name == Shell.option { throw try shell(attached ?? rest.first) }
        let isWhole = name.hasPrefix("--") || path.standardFlag(named: name) != nil
        let names = isWhole ? [name] : name.dropFirst().map { "-\($0)" }
        guard names.allSatisfy({ path.standardFlag(named: $0) != nil || argument(named: $0) != nil }) else {
            unknown = unknown ?? name
            return
        }
        for (index, name) in names.enumerated() {
            if let flag = path.standardFlag(named: name) { throw flag }
            guard let argument = argument(named: name) else { continue }
            try fill(argument, named: name, with: index == names.count - 1 ? attached : nil)
        }
    }

    private func argument(named word: String) -> DeclaredArgument? {
        arguments.first { $0.info.names.contains { $0.word == word } }
    }

    private mutating func fill(_ argument: DeclaredArgument, named name: String, with attached: String?) throws {
        let info = argument.info
        if info.kind == .flag {
            guard let attached else {
                _ = argument.take("true")
                return
            }
            throw ValidationError("'\(name)' takes no value, but '\(attached)' was given")
        }
        let synopsis = "\(name) <\(info.valueName)>"
        var values = rest.prefix { $0.isValue }.prefix(info.parsingStrategy == .upToNextOption ? .max : 1)
        if let attached { values = attached.isEmpty ? [] : [attached] } else { rest.removeFirst(values.count) }
        guard !values.isEmpty else { throw ValidationError("Missing value for '\(synopsis)'", about: info) }
        if info.parsingStrategy == .list {
            lists[info.synopsis, default: []] += values
            values = [lists[info.synopsis, default: []].joined(separator: ",")]
        }
        for value in values where !argument.take(value) { throw invalid(value, for: synopsis, info) }
    }

    /// Each takes one, the first that takes many takes the rest.
    private mutating func placePlainWords() throws {
        var words = plain[...]
        for argument in arguments where argument.info.kind == .positional {
            let taken = argument.info.isRepeating ? words : words.prefix(1)
            words = words.dropFirst(taken.count)
            for word in taken where !argument.take(word) {
                throw invalid(word, for: "<\(argument.info.valueName)>", argument.info)
            }
        }
        guard let first = words.first else { return }
        throw ValidationError("Unexpected argument '\(first)'" + didYouMean(path.command(meantBy: words)))
    }

    // MARK: Messages

    private func invalid(_ value: String, for synopsis: String, _ info: ArgumentInfo) -> ValidationError {
        var text = "The value '\(value)' is invalid for '\(synopsis)'"
        if !info.allValues.isEmpty {
            text += didYouMean(nearestName(to: value, among: info.allValues))
            text += (text.hasSuffix("?") ? " " : ". ") + "It must be one of " + info.allValues.joined(separator: ", ")
        } else if !info.expectation.isEmpty {
            text += "; \(info.expectation)"
        }
        return ValidationError(text, about: info)
    }

    private func unknownOption(_ word: String) -> ValidationError {
        let known = (arguments.map(\.info) + path.standardArguments).filter(\.shouldDisplay).flatMap(\.names)
        let longNames = known.filter { $0.kind == .long }.map(\.name)
        let near = nearestName(to: String(word.drop { $0 == "-" }), among: longNames)
        return ValidationError("Unknown option '\(word)'" + didYouMean(near.map { "--\($0)" }))
    }

    private func didYouMean(_ name: String?) -> String { name.map { ". Did you mean '\($0)'?" } ?? "" }

    private func shell(_ name: String?) throws -> StandardFlag {
        let name = name ?? Shell.bash.rawValue
        guard let shell = Shell(rawValue: name) else {
            let known = Shell.allCases.map(\.rawValue).joined(separator: ", ")
            throw ValidationError("\(Shell.option) '\(name)' is not one of \(known)")
        }
        return .completions(shell)
    }
}

extension String {
    /// Whether it can be a value: `-` alone stands for a file.
    fileprivate var isValue: Bool { !hasPrefix("-") || self == "-" }

    /// Without `=value`.
    fileprivate var optionName: String { String(prefix { $0 != "=" }) }
}
