import Basics
import TestTraits
import Testing

@testable import ClusterConfiguration

let quotesHint = "; text that begins with one of * & ! % @ ` : [ { or contains \": \" needs quotes"

/// What libyaml or the tree's limits refuse. Each stops the reading, so each gives one fault.
struct SyntaxTests {
    @Test(arguments: [
        WrongFile(
            "a tab", "a:\n\t- b\n",
            "c.yaml:2: not valid YAML: found character that cannot start any token (while scanning for the next token); "
                + "indent with spaces, not tabs"),
        WrongFile(
            "an open list", "a: [1\n",
            "c.yaml:2: not valid YAML: did not find expected ',' or ']' (while parsing a flow sequence)" + quotesHint),
        WrongFile(
            "two colons", "a: b: c\n",
            "c.yaml:1: not valid YAML: mapping values are not allowed in this context" + quotesHint
        ),
        WrongFile(
            "an open quote", "a: 'b\n",
            "c.yaml:2: not valid YAML: found unexpected end of stream (while scanning a quoted scalar)"),
        WrongFile(
            "an alias", "a: &x 1\nb: *y\n", "c.yaml:2: an alias (*name) without an anchor before it" + quotesHint),
        WrongFile("a standard tag", "a: !!int 1\n", "c.yaml:1: YAML tags (!name) are not supported" + quotesHint),
        WrongFile(
            "a tag of one's own", "a: !mine {}\n", "c.yaml:1: YAML tags (!name) are not supported" + quotesHint),
        WrongFile(
            "a second document", "a: 1\n---\nb: 2\n", "c.yaml:2: only one YAML document is allowed in the file"),
        WrongFile(
            "an IPv6 address without quotes in a list", "nodes: [{name: a, listen: [::1]:9876}]\n",
            "c.yaml:1: not valid YAML: did not find expected node content (while parsing a flow node); "
                + "[::1]:9876 needs quotes, because a bracket begins a list: \"[::1]:9876\""),
        WrongFile(
            "an IPv6 address without quotes", "nodes:\n  - name: a\n    listen: [fd00::3]:9876\n",
            "c.yaml:3: not valid YAML: did not find expected key (while parsing a block mapping); "
                + "[fd00::3]:9876 needs quotes, because a bracket begins a list: \"[fd00::3]:9876\""),
        WrongFile("a list as a key", "? [a]\n: 1\n", "c.yaml:1: a key must be a single value" + quotesHint),
    ])
    func isExplained(_ file: WrongFile) {
        #expect(faults(file.text) == file.messages)
    }

    /// Saved by Notepad, or by PowerShell.
    @Test func readsAnyUnicode() throws {
        let text = "nodes: [{name: a, listen: '127.0.0.1:1'}] # 集群\n"
        let wide = ("\u{FEFF}" + text).utf16.flatMap { [UInt8(truncatingIfNeeded: $0), UInt8($0 >> 8)] }
        for bytes in [Array("\u{FEFF}\(text)".utf8), wide] {
            #expect(try ClusterConfiguration.parse(bytes: bytes, fileName: "c.yaml").nodes.map(\.name) == ["a"])
        }
    }

    @Test func namesTheLineOfABadByte() {
        let bytes = Array("a: 1\nb: 2\nc: ".utf8) + [0xFF, 0x0A]
        #expect(
            throws: ConfigurationErrors(errors: [
                .init(file: "c.yaml", line: 3, message: "not valid UTF-8: invalid leading UTF-8 octet")
            ])
        ) { try ClusterConfiguration.parse(bytes: bytes, fileName: "c.yaml") }
    }

    /// A billion laughs needs aliases; deep and wide files meet their own limits.
    @Test(.slow) func boundsTheTree() {
        let deep = String(repeating: "[", count: 40) + String(repeating: "]", count: 40)
        #expect(faults("a: \(deep)") == ["c.yaml:1: nested deeper than 32 levels"])
        #expect(
            faults("a: [\(String(repeating: "1,", count: YAMLLimits.nodes))]") == ["c.yaml:1: more than 50000 values"])
        #expect(faults(String(repeating: "#", count: YAMLLimits.fileBytes + 1)) == ["c.yaml: larger than 1 MiB"])
        #expect(faults(String(repeating: "[", count: YAMLLimits.fileBytes)).count == 1)
        #expect(faults(String(repeating: "{a: ", count: 200_000)).count == 1)
    }

    @Test(arguments: [
        ("/nonexistent/cluster.yaml", "no such file or directory"),
        ("/", "is a directory"),
        ("/dev/zero", "larger than 1 MiB"),
    ])
    func saysWhyAFileCannotBeRead(path: String, reason: String) {
        #expect(throws: ConfigurationErrors(errors: [.init(file: path, line: nil, message: reason)])) {
            try ClusterConfiguration.load(path: path)
        }
    }
}
