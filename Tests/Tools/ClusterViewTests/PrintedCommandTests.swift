import Basics
import ClusterView
import Foundation
import ProblemCatalogue
import TerminalText
import TestSupport
import Testing

/// Printed commands go through a real shell, after the same steps as on their way to a terminal.
@Suite struct PrintedCommandTests {
    private static let pieces = [
        "'", "\"", "\\", " ", " and ", ";", ",", "$(touch ran)", "`touch ran`", "; touch ran;", "$HOME", "*", "~", "!",
        "#", "&", "|", "<", ">", "(", "-", "=", "\n", "\t", "\r", "\u{1B}[31m", "\u{301}", "\u{200D}", "\u{FE0F}",
        "\u{600}", "\u{202E}", "to", "集", "😀",
    ]

    /// The arguments of each call of `hearsay` or `mqadmin` that the lines make. Nothing else may run.
    private func calls(_ lines: [String], shell: String = "/bin/bash") throws -> [[[UInt8]]] {
        let directory = TemporaryDirectory()
        let shown = lines.flatMap { wrapped($0, to: 20, indent: 4) }.map(forTerminal)
        let standIns = #"hearsay() { printf '%s\0' "$@" END >>calls; }; mqadmin() { hearsay "$@"; }; sleep() { :; }"#
        try directory.write(([standIns, ": >calls"] + shown).joined(separator: "\n") + "\n", to: "script")
        _ = try NodeProcess(shell, arguments: ["script"], directory: directory).waitForExit()
        let files = try FileManager.default.contentsOfDirectory(atPath: directory.path)
        #expect(Set(files).isSubset(of: ["script", "calls", "stderr.log"]), "\(files)")
        let words = try Data(contentsOf: URL(filePath: directory.file("calls")))
            .split(separator: 0, omittingEmptySubsequences: false).dropLast().map(Array.init)
        return words.split(separator: Array("END".utf8)).map(Array.init)
    }

    @Test(arguments: 1...20) func everyNameArrivesAsOneArgument(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        func name() -> String {
            (0...random.next() % 6).map { _ in Self.pieces[Int(random.next() % UInt64(Self.pieces.count))] }.joined()
        }
        let names = (0..<100).map { _ in (name(), name(), name()) }
        let found = try calls(names.map { "\(ShellCommand("hearsay put", [$0, $1], options: ["-n", $2]))" })
        try #require(found.count == names.count)
        for ((key, value, option), call) in zip(names, found) {
            let hasDash = [key, value].contains { $0.utf8.first == UInt8(ascii: "-") }
            let words = hasDash ? ["put", "-n", option, "--", key, value] : ["put", key, value, "-n", option]
            #expect(call == words.map { Array($0.utf8) }, "\(words)")
        }
    }

    @Test(arguments: ["/bin/bash", "/bin/sh"], [true, false])
    func aRepairRunsOnlyWithItsPlaceholdersFilledIn(shell: String, spreads: Bool) throws {
        let lines =
            [["Orders"], []].map { StoreRepair(["b'$(touch ran)"], topics: $0, spreads: spreads).commands }
            + [spreads ? Problem.commandsOfSpread : Problem.commandsByHand]
        for line in lines {
            #expect(try calls([line], shell: shell).isEmpty, "\(line)")
            let filled = try calls([line.replacing(/<[A-Z_]+>/, with: "x")], shell: shell)
            #expect(filled.last?.first == Array("undrain".utf8))
            let ofMqadmin = filled.filter { $0[0].starts(with: "update".utf8) }
            #expect(ofMqadmin.count == (spreads ? 0 : 2) && ofMqadmin.allSatisfy { $0.contains(Array("-n".utf8)) })
        }
    }

    /// `ShellCommand` takes no name among its fixed words. This finds the commands that are built without it.
    @Test func noSourceInterpolatesIntoACommand() throws {
        let verbs =
            "admin (?:kv|topic|perm|config) (?!or)\\w+|experiment \\w+|drain|undrain|doctor|route|explain|serve|simulate"
        let command = try Regex(
            "(?:hearsay (?:\(verbs))|mqadmin [a-z]+[A-Z]\\w+)(?: --?[\\w-]+(?: \\w+)?)* '?(?:\\\\\\(|\\{(?!argument)|\"$)"
        )
        let files = try FileManager.default.subpathsOfDirectory(atPath: Repository.path("Sources"))
        var found: [Substring] = []
        for file in files where file.hasSuffix(".swift") {
            let source = try #require(text(of: Repository.path("Sources/" + file)))
            // Few files name a command, and the expression is slow.
            guard
                ["hearsay ", "mqadmin "].contains(where: { (name: String) in
                    source.withCString { strstr($0, name) != nil }
                })
            else { continue }
            found += source.split(separator: "\n").filter { $0.contains(command) }
        }
        #expect(files.count > 100 && found.isEmpty, "\(found)")
        for wrong in [#""run hearsay undrain \(broker)""#, #""hearsay route --view {subject}""#] {
            #expect(wrong.contains(command))
        }
    }
}
