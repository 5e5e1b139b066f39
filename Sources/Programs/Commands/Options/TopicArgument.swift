import Arguments

/// The topic of a command, as a word of its own or as an option.
struct TopicArgument: ParsableArguments {
    @Argument(help: ArgumentHelp("The topic.", valueName: "topic")) var word: String?
    @Option(name: .customLong("topic"), help: "The topic, as an option.") var option: String?

    /// The one that is given.
    var name: String { word ?? option ?? "" }

    func validate() throws {
        if word == nil, option == nil { throw ValidationError("Missing expected argument '<topic>'") }
        if let word, let option {
            throw ValidationError("Two topics are given, '\(word)' and --topic '\(option)'; remove one")
        }
    }
}
