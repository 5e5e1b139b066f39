import Testing

@testable import Arguments

@Suite struct CommandLineTests {
    /// A command line, and what the command then holds.
    @Test(arguments: [
        ("send", ""), ("send red", "red"), ("send red a b", "red 'a' 'b'"), ("send -- red -x --", "red '-x' '--'"),
        ("send red -", "red '-'"),
        // Values behind a name, with = or a blank; the last one wins, or all count.
        ("send --count 3", "count 3"), ("send --count=3", "count 3"), ("send -c 3", "count 3"),
        ("send -c=3", "count 3"),
        ("send --count=-3", "count -3"), ("send --count 3 --count 4", "count 4"), ("send --tag a=b", "tags a=b"),
        ("send --tag a --tag b", "tags a+b"), ("send red --speed fast a", "red 'a' fast"),
        // Letters together.
        ("send -q", "quiet"), ("send -qv", "quiet loud"), ("send -qc 3", "count 3 quiet"),
        ("send -cq 3", "count 3 quiet"),
        ("send -qc=3", "count 3 quiet"),
        // As many values as there are.
        ("send --into a b --is-quiet", "into a+b quiet"), ("send --into a --into b", "into a+b"),
        ("send red --into a b -- c", "red 'c' into a+b"),
        ("send --most 3 --least 2", "most 3 least 2"),
    ])
    func aCommandHoldsWhatTheWordsSay(line: String, values: String) throws {
        guard case .run(let command, _) = Tool.request(line.words), let send = command as? Send else {
            throw ValidationError("\(Tool.request(line.words))")
        }
        #expect(send.text == values)
    }

    /// A command line that means nothing, and the first line of what is said.
    @Test(arguments: [
        ("send --count", "Missing value for '--count <count>'"),
        ("send --count=", "Missing value for '--count <count>'"),
        ("send --count -3", "Missing value for '--count <count>'"), ("send -c", "Missing value for '-c <count>'"),
        ("send --into --count 3", "Missing value for '--into <into>'"),
        ("send --count x", "The value 'x' is invalid for '--count <count>'; write a whole number"),
        ("send blue", "The value 'blue' is invalid for '<colour>'. It must be one of red, green"),
        (
            "send --speed Fast",
            "The value 'Fast' is invalid for '--speed <speed>'. Did you mean 'fast'? It must be one of slow, fast"
        ),
        ("send --is-quiet=yes", "'--is-quiet' takes no value, but 'yes' was given"),
        ("send --cuont 3", "Unknown option '--cuont'. Did you mean '--count'?"),
        ("send --co 3", "Unknown option '--co'. Did you mean '--count'?"),
        ("send --hlep", "Unknown option '--hlep'. Did you mean '--help'?"),
        ("send -count 3", "Unknown option '-count'. Did you mean '--count'?"),
        ("send -c3", "Unknown option '-c3'"), ("send -x", "Unknown option '-x'"), ("send -qx", "Unknown option '-qx'"),
        ("send --most 1 --least 2", "--least is above --most"),
        ("--count 3 send", "Unknown option '--count'"),
        ("sned", "Unexpected argument 'sned'. Did you mean 'send'?"),
        ("st", "Unexpected argument 'st'. Did you mean 'store'?"),
        ("get store key", "Unexpected argument 'get'. Did you mean 'store get'?"),
        ("add file", "Unexpected argument 'add'. Did you mean 'store add'?"),
        ("fetch -x", "Unexpected argument 'fetch'. Did you mean 'store get'?"),
        ("store get", "Missing expected argument '<key>'"), ("store get a b", "Unexpected argument 'b'"),
        ("store add", "Missing expected argument '<files> ...'"), ("store help get", "Unexpected argument 'help'"),
        ("--generate-completion-script tcsh", "--generate-completion-script 'tcsh' is not one of bash, zsh, fish"),
    ])
    func whatMeansNothingIsRefusedWithTheReason(line: String, reason: String) throws {
        guard case .refuse(let text) = Tool.request(line.words) else {
            throw ValidationError("\(Tool.request(line.words))")
        }
        #expect(text.firstLine == "Error: \(reason)")
        #expect(text.hasSuffix(" --help' for more information."))
    }

    /// A command line that asks for a text, and the first line of it.
    @Test(arguments: [
        ("", "OVERVIEW: Moves things."), ("--", "OVERVIEW: Moves things."), ("-h", "OVERVIEW: Moves things."),
        ("--help send", "OVERVIEW: Moves things."), ("help", "OVERVIEW: Moves things."),
        ("help store get", "OVERVIEW: Print a value."), ("help store nothing", "OVERVIEW: The store."),
        ("store", "OVERVIEW: The store."), ("store -h get", "OVERVIEW: The store."),
        ("store get --help", "OVERVIEW: Print a value."), ("store get -help", "OVERVIEW: Print a value."),
        // What is wrong elsewhere does not keep the help away.
        ("store get --unknown a b c --help", "OVERVIEW: Print a value."),
        ("send -qh", "OVERVIEW: Send things: a colour, then names."),
        ("--version", "tool 1"), ("store get --version", "tool 1"), ("--version send", "tool 1"),
    ])
    func aTextIsShown(line: String, beginning: String) throws {
        guard case .show(let text) = Tool.request(line.words) else {
            throw ValidationError("\(Tool.request(line.words))")
        }
        #expect(text.firstLine == beginning)
    }

    /// Without a name the usual command is meant; flags that every command has are the program's own.
    @Test(arguments: [("", ""), ("red a", "red 'a'"), ("-c 3", "count 3"), ("send red", "red")])
    func theUsualCommandNeedsNoName(line: String, values: String) throws {
        guard case .run(let command, _) = Usual.request(line.words) else {
            throw ValidationError("\(Usual.request(line.words))")
        }
        #expect((command as? Send)?.text == values)
        guard case .show(let text) = Usual.request(["--help"]) else { throw ValidationError("no help") }
        #expect(text.contains("send (default)"))
    }

    @Test func aChangedCopyLeavesTheOriginalAlone() {
        let original = Send()
        var copy = original
        copy.count = 5
        copy.isQuiet = true
        #expect((original.text, copy.text) == ("", "count 5 quiet"))
    }
}

extension String {
    var words: [String] { split(separator: " ").map(String.init) }
    var firstLine: String { String(prefix { $0 != "\n" }) }
}
