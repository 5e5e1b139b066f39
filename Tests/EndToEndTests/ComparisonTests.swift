// docs/comparison.md is what scripts/comparison makes of the files in bench/results/peers, whatever files there are.

import TestSupport
import Testing

import class Foundation.FileManager

@Suite(.ownThread, .needs(.python)) struct ComparisonTests {
    private func comparison(_ arguments: String...) throws -> (NodeProcess.Ending, String) {
        let process = try NodeProcess(
            OptionalTool.python.path(), arguments: [Repository.path("scripts/comparison")] + arguments)
        let ending = try process.waitForExit(within: .seconds(60))
        return (ending, process.outputLines.joined(separator: "\n") + process.errorText)
    }

    @Test func thePageIsMadeOfTheFiles() throws {
        let (ending, text) = try comparison("--check")
        #expect(ending == .exit(0), "\(text)")
    }

    /// Another day, other servers, work that no table names yet, turns that failed.
    @Test func newFilesAreTaken() throws {
        let directory = TemporaryDirectory()
        let (source, docs) = (directory.file("peers"), directory.file("docs"))
        try FileManager.default.copyItem(atPath: Repository.path("bench/results/peers"), toPath: source)
        try directory.write(
            """
            {"date": "2027-01-02", "cores": 4, "pinned": false, "heap": "-Xmx1g", "work": {"storm": "storm -c 3"},
             "start_s": {"Other 7": 0.5}, "idle_mb": {}, "results": {"storm": {
              "Other 7": [{"req_per_s": 1234, "cpu_us": 5.5, "errors": 2, "rss_mb": 70}, {"failed": "closed by server"}],
              "Hearsay": [{"failed": "no answer"}, {"req_per_s": 4321, "cpu_us": 1.5, "errors": 0, "rss_mb": 7}]}}}
            """, to: "peers/speed/later.json")
        #expect(try comparison(source, docs).0 == .exit(0))
        let page = try #require(text(of: "\(docs)/comparison.md"))
        for part in [
            "### Commit `unknown`", "| storm | 4,321 (1.50) | 1,234 (5.50) |", "Other 7 2", "### Commit `542e848`",
        ] {
            #expect(page.contains(part), "\(part)")
        }
        #expect(try comparison("--check", source, docs).0 == .exit(0))
        try directory.write("", to: "docs/comparison/speed-unknown-shared.svg")
        let (ending, said) = try comparison("--check", source, docs)
        #expect(ending == .exit(1) && said.contains("speed-unknown-shared.svg is out of date"), "\(said)")
    }
}
