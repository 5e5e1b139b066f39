// scripts/compare, with a Hearsay behind mqnamesrv in place of Apache's NameServer.

import Foundation
import TestSupport
import TestTraits
import Testing

@Suite(.ownThread, .serialized, .needs(.python)) struct ComparisonTests {
    private struct RawFile: Decodable {
        let commit: String
        let machine: String
        let results: [String: [String: [[String: Double]]]]
    }

    private let home = TemporaryDirectory()

    private func compare(mqnamesrv: String?, work: [String] = ["100 topics", "depth 16"]) throws -> (
        ending: NodeProcess.Ending, text: String
    ) {
        try FileManager.default.createDirectory(atPath: home.file("bin"), withIntermediateDirectories: true)
        if let mqnamesrv { try home.write(mqnamesrv, to: "bin/mqnamesrv") }
        let arguments =
            [
                Repository.path("scripts/compare"), "--hearsay", ProductsDirectory.executable("hearsay"), "--output",
                home.file("raw.json"), "--rounds", "2", "--seconds", "0.02", "--warm-up", "0", "--shared", "--work",
            ] + work
        let process = try NodeProcess(
            OptionalTool.python.path(), arguments: arguments, environment: ["ROCKETMQ_HOME": home.path])
        let ending = try process.waitForExit(within: .seconds(600))
        return (ending, process.outputLines.joined(separator: "\n") + process.errorText)
    }

    /// As with Apache's start script, the server is a child of a shell that stays. Without a release, it is this build.
    @Test(.slow, arguments: [Release.all.first ?? .program(ProductsDirectory.executable("hearsay"))])
    func measuresTheServerBehindTheScript(release: Release) throws {
        let program = try release.executable()
        let (ending, said) = try compare(mqnamesrv: "'\(program)' serve \"$@\" &\nwait\n")
        try #require(ending == .exit(0), "\(said)")
        #expect(said.contains("| Hearsay | in `protect` | in `replicate` | mqnamesrv |"), "\(said)")
        #expect(!said.contains("Apache") && !said.contains("recorded"), "\(said)")
        let raw = try JSONDecoder().decode(RawFile.self, from: Data(try #require(contents(of: home.file("raw.json")))))
        #expect(!raw.commit.isEmpty && raw.machine.contains("Linux"))
        let turns = raw.results.values.flatMap { $0.values.joined() }
        #expect(turns.count == 4 * 4 * 2)
        for turn in turns {
            #expect(turn["errors"] == 0 && turn["load_average"] != nil)
            // A shell has less memory than this.
            #expect(turn["rss_mb", default: 0] > 6)
        }
    }

    @Test(.slow) func measuresTheCPUTimeAtASite() throws {
        let script = "'\(ProductsDirectory.executable("hearsay"))' serve \"$@\" &\nwait\n"
        let (ending, said) = try compare(mqnamesrv: script, work: ["medium site"])
        try #require(ending == .exit(0), "\(said)")
        #expect(said.contains(/\| medium site, one new topic a second \| \d.* MiB \| \d.* MiB \| \d/), "\(said)")
    }

    @Test(arguments: [(nil, "has no bin/mqnamesrv"), ("echo Please set JAVA_HOME; exit 1", "Please set JAVA_HOME")])
    func reportsAServerThatDoesNotStart(script: String?, message: String) throws {
        let (ending, said) = try compare(mqnamesrv: script)
        #expect(ending == .exit(2) && said.contains(message), "\(said)")
    }
}
