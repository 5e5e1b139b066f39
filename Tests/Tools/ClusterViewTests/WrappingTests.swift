import TerminalText
import Testing

/// Users paste the commands of an advice.
@Suite struct WrappingTests {
    /// `|` marks the breaks at a width that fits no two words.
    @Test(arguments: [
        "set|this:|access.register.networks: [10.0.0.0/8, 192.0.2.1/32]|and|reload",
        "then|run|hearsay undrain broker-a", "repair:|hearsay drain b --wait && sleep 60 && hearsay undrain b",
        "use|hearsay drain|to|keep|it", "run|hearsay diff,|or|else|wait", "hearsay route T|shows|the|cause",
        "with|mqadmin updateSubGroup|(it|resets|options)", "too|(hearsay admin topic delete T -n 'a:1;b:1');|if|so",
        #"hearsay admin kv put N K 'one, or it'\''s two';|otherwise|wait"#, "the|node's|log|of|Hearsay|is|long",
    ]) func aCommandIsNeverBroken(marked: String) {
        #expect(wrapped(marked.replacing("|", with: " "), to: 1).joined(separator: "|") == marked)
    }
}
