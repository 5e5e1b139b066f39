// Declares command lines as swift-argument-parser does, as far as this project needs it: the same names with the same meaning.
//
// ParsableCommand.swift   commands and what they say of themselves
// Declarations.swift      @Option, @Argument, @Flag, @OptionGroup
// CommandPath.swift       which command is meant, and what every command understands
// CommandLineReader.swift words to a command, a text or a message, without IO
// HelpText.swift          --help
// Completions.swift       what shells offer
// Program.swift           main: the only file that prints and exits

/// Arguments that belong together: a struct whose properties declare them.
package protocol ParsableArguments: SendableMetatype {
    /// Every argument at its default.
    init()
    /// Throws a `ValidationError` when values do not go together.
    func validate() throws
}

extension ParsableArguments {
    /// All is well.
    package func validate() throws {}
}

/// A command: what it is called, what it takes and what it does.
package protocol ParsableCommand: ParsableArguments {
    /// Name, help and subcommands.
    static var configuration: CommandConfiguration { get }
    /// Does the work. Throws an `ExitCode` to end with, or a `ValidationError` for wrong usage.
    mutating func run() throws
}

extension ParsableCommand {
    /// The type's name, and nothing to say.
    package static var configuration: CommandConfiguration { CommandConfiguration() }
    /// Of a command with subcommands, which is never run itself.
    package mutating func run() throws { preconditionFailure("\(Self.self) has neither run() nor subcommands") }

    static var name: String { configuration.commandName ?? "\(Self.self)".dashed }
}

/// A subcommand that another program implements. Its `run()` executes that program with the same command line.
///
/// Only its name and its abstract are used here. The other program reads its arguments, and prints its help and its completions.
/// That program also prints the description of a command that has an external subcommand, so it must know those commands too.
package protocol ExternalCommand: ParsableCommand {}

/// What a command says of itself.
package struct CommandConfiguration: Sendable {
    /// The word that calls it; the type's name when left out.
    package var commandName: String?
    /// One sentence.
    package var abstract: String
    /// What else is to be known. Lines with blanks in front stay as they are.
    package var discussion: String
    /// Of a program: what `--version` prints; without it there is no such flag.
    package var version: String
    /// Its commands, including those of `groupedSubcommands`, in the order of the help.
    package var subcommands: [any ParsableCommand.Type]
    /// The commands that the help lists under headings.
    package let groupedSubcommands: [CommandGroup]
    /// The one that is meant when none is named.
    package var defaultSubcommand: (any ParsableCommand.Type)?
    /// What other programs call what a subcommand does, and how that is called here: for who types such a word.
    package var otherWords: [String: String]

    /// Says all that there is.
    package init(
        commandName: String? = nil, abstract: String = "", discussion: String = "", version: String = "",
        subcommands: [any ParsableCommand.Type] = [], groupedSubcommands: [CommandGroup] = [],
        defaultSubcommand: (any ParsableCommand.Type)? = nil, otherWords: [String: String] = [:]
    ) {
        (self.groupedSubcommands, self.otherWords) = (groupedSubcommands, otherWords)
        (self.commandName, self.abstract, self.discussion) = (commandName, abstract, discussion)
        (self.version, self.defaultSubcommand) = (version, defaultSubcommand)
        self.subcommands = subcommands + groupedSubcommands.flatMap { $0.subcommands }
    }
}

/// Subcommands that the help lists under one heading.
package struct CommandGroup: Sendable {
    /// The heading. It must begin with a capital letter, so that scripts do not mistake it for a subcommand.
    package var name: String
    /// The commands under the heading.
    package var subcommands: [any ParsableCommand.Type]

    /// Creates a group.
    package init(name: String, subcommands: [any ParsableCommand.Type]) {
        (self.name, self.subcommands) = (name, subcommands)
    }
}

/// Wrong usage, in words for the user.
package struct ValidationError: Error, CustomStringConvertible {
    /// One sentence.
    package var description: String
    /// What the help says of it helps.
    var argument: ArgumentInfo?

    /// Says what is wrong.
    package init(_ message: String) { description = message }

    init(_ message: String, about argument: ArgumentInfo) { (description, self.argument) = (message, argument) }
}

/// How a program ends; thrown by a command that has said all there is to say.
package struct ExitCode: Error, Hashable, Sendable {
    /// What the shell sees.
    package var rawValue: Int32

    /// Any status.
    package init(_ rawValue: Int32) { self.rawValue = rawValue }

    /// Wrong usage: `EX_USAGE` of sysexits.h.
    package static let validationFailure = ExitCode(64)
}
