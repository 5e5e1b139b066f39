import Foundation
import TestSupport
import Testing

@testable import Arguments

@Suite struct ExternalCommandTests {
    private struct Program: ParsableCommand {
        static let configuration = CommandConfiguration(version: "program 1", subcommands: [Send.self, Other.self])
    }

    private struct Other: ExternalCommand {
        static let configuration = CommandConfiguration(abstract: "Runs elsewhere.")
    }

    @Test(arguments: [
        ("other", true), ("other --unknown a b", true), ("other --help", true), ("other --version", true),
        ("help other", true), ("help other below", true), ("--complete other --s", true),
        ("--complete help other b", true), ("--experimental-dump-help", true), ("other --experimental-dump-help", true),
        ("", false), ("--help", false), ("--help other", false), ("--version", false), ("othre", false),
        ("send red other", false), ("--complete other", false), ("send --experimental-dump-help", false),
    ])
    func theOtherProgramGetsTheLinesThatNeedIt(line: String, isExternal: Bool) {
        var command: (any ParsableCommand)?
        if case .run(let found, _) = Program.request(line.words) { command = found }
        #expect((command is Other) == isExternal)
    }

    @Test func helpAndCompletionsListIt() throws {
        guard case .show(let help) = Program.request(["--help"]) else { throw ValidationError("no help") }
        #expect(help.contains("  other                   Runs elsewhere."))
        #expect(Program.completions(of: ["o"]).contains("other\tRuns elsewhere."))
    }
}

/// `hearsay` and `hearsay-lab` as real processes.
@Suite struct LabProgramTests {
    private struct Outcome: Equatable {
        var ending: NodeProcess.Ending
        var output: [String]
        var errors: String
    }

    private let directory = TemporaryDirectory()

    private func run(_ program: String, _ line: String) throws -> Outcome {
        let process = try NodeProcess(program, arguments: line.words)
        return Outcome(ending: try process.waitForExit(), output: process.outputLines, errors: process.errorText)
    }

    /// A command line, its exit status, and a part of what it prints.
    @Test(arguments: [
        ("simulate --scenarios", 0, "cut-link"), ("simulate --nodes 0", 2, "Usage: hearsay simulate"),
        ("help experiment run", 0, "USAGE: hearsay experiment run"), ("experiment", 0, "SUBCOMMANDS:"),
        ("--complete simulate --mode p", 0, "protect"), ("--experimental-dump-help", 0, "no-shrinking"),
        ("--help", 0, "Run a fault scenario"), ("--complete sim", 0, "simulate\tSimulate a cluster"),
        ("simulate --seed 7 --only 3,999", 2, "seed 7 has no fault 999"),
    ])
    func bothProgramsAnswerAlike(line: String, status: Int32, text: String) throws {
        let outcome = try run(ProductsDirectory.executable("hearsay"), line)
        #expect(outcome.ending == .exit(status))
        #expect((outcome.output.joined() + outcome.errors).contains(text), "\(outcome)")
        #expect(outcome == (try run(ProductsDirectory.executable("hearsay-lab"), line)))
    }

    @Test func aSymbolicLinkLeadsToTheLab() throws {
        let link = directory.file("namesrv")
        try FileManager.default.createSymbolicLink(
            atPath: link, withDestinationPath: ProductsDirectory.executable("hearsay"))
        #expect(try run(link, "simulate --scenarios").ending == .exit(0))
    }

    /// The user of an image or a package may have neither Swift nor make.
    @Test(arguments: [(".build/release", true), ("usr/local/bin", false)])
    func withoutTheLabOnlyItsCommandsFail(place: String, isClone: Bool) throws {
        try FileManager.default.createDirectory(atPath: directory.file(place), withIntermediateDirectories: true)
        let alone = directory.file(place + "/hearsay")
        try FileManager.default.copyItem(atPath: ProductsDirectory.executable("hearsay"), toPath: alone)
        for line in ["simulate --seed 1", "experiment list", "help simulate"] {
            let outcome = try run(alone, line)
            #expect(outcome.ending == .exit(2) && outcome.output.isEmpty)
            #expect(outcome.errors.contains(alone + "-lab"))
            #expect(outcome.errors.contains("'make build'") == isClone, "\(outcome)")
            #expect(outcome.errors.contains("docker build -f") != isClone, "\(outcome)")
        }
        #expect(try run(alone, "--help") == run(ProductsDirectory.executable("hearsay"), "--help"))
        #expect(try run(alone, "serve -p").ending == .exit(0))
    }
}
