import Basics

/// A command with those above it, the program first.
struct CommandPath {
    var types: [any ParsableCommand.Type]

    var type: any ParsableCommand.Type { types[types.count - 1] }
    /// As it is typed.
    var name: String { types.map { $0.name }.joined(separator: " ") }
    /// Of the program; empty when it has none.
    var version: String { types[0].configuration.version }

    /// Follows words as long as they name subcommands; answers whether `help` stands in front of them.
    mutating func descend(along words: inout ArraySlice<String>) -> Bool {
        let wantsHelp = words.first == "help" && !type.configuration.subcommands.isEmpty
        if wantsHelp { words.removeFirst() }
        while let next = type.configuration.subcommands.first(where: { $0.name == words.first }) {
            types.append(next)
            words.removeFirst()
        }
        return wantsHelp
    }

    /// The subcommand that a user probably meant, if the first of these words names none.
    ///
    /// A deeper command is found by its last two names in either order, or by its own name if no other command has that.
    func command(meantBy words: ArraySlice<String>) -> String? {
        func paths(below parent: any ParsableCommand.Type) -> [[String]] {
            parent.configuration.subcommands.flatMap { child in ([[]] + paths(below: child)).map { [child.name] + $0 } }
        }
        let all = paths(below: type)
        func endingIn(_ count: Int) -> String? {
            let found = all.filter { $0.count >= count && $0.suffix(count).sorted() == words.prefix(count).sorted() }
            return found.count == 1 ? found[0].joined(separator: " ") : nil
        }
        guard let first = words.first else { return nil }
        if let exact = endingIn(2) ?? type.configuration.otherWords[first] { return exact }
        return nearestName(to: first, among: type.configuration.subcommands.map { $0.name }) ?? endingIn(1)
    }

    /// The flags that every command has, as the help lists them.
    var standardArguments: [ArgumentInfo] {
        func flag(_ names: [ArgumentInfo.Name], _ help: ArgumentHelp) -> ArgumentInfo {
            ArgumentInfo(.flag, names, "", help, .default)
        }
        let help = flag([.init(kind: .short, name: "h"), .init(kind: .long, name: "help")], "Show help information.")
        return version.isEmpty ? [help] : [flag([.init(kind: .long, name: "version")], "Show the version."), help]
    }

    func standardFlag(named name: String) -> StandardFlag? {
        switch name {
        case "-h", "--help", "-help": .help(includesHidden: false)
        case "--help-hidden": .help(includesHidden: true)
        case "--version" where !version.isEmpty: .version
        case "--experimental-dump-help": .description
        default: nil
        }
    }
}

/// What every command understands. Thrown where it stands on the command line: what comes behind it does not count.
enum StandardFlag: Error {
    case help(includesHidden: Bool)
    case version
    /// The command and all below it as JSON, for manual pages.
    case description
    case completions(Shell)

    func text(_ path: CommandPath, columns: Int) -> String {
        switch self {
        case .help(let includesHidden): HelpText(path, columns: columns, includesHidden: includesHidden).text
        case .version: path.version
        case .description: CommandDescription(path).json
        case .completions(let shell): shell.script(for: path.types[0].name)
        }
    }
}
