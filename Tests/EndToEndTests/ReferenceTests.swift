// The reference pages in docs/ must be what scripts/reference generates from this build.

import TestSupport
import Testing

@Suite(.ownThread, .needs(.python)) struct ReferenceTests {
    /// Runs `scripts/reference --check`, and returns its exit status and its output.
    private func check(docs: String) throws -> (NodeProcess.Ending, String) {
        let arguments = [
            Repository.path("scripts/reference"), ProductsDirectory.executable("hearsay"), "--check", "--docs", docs,
        ]
        let process = try NodeProcess(OptionalTool.python.path(), arguments: arguments)
        let ending = try process.waitForExit(within: .seconds(600))
        return (ending, process.outputLines.joined(separator: "\n") + process.errorText)
    }

    @Test func thePagesAreCurrent() throws {
        let (ending, output) = try check(docs: Repository.path("docs"))
        #expect(ending == .exit(0), "\(output)")
    }

    @Test func anOutdatedPageIsReportedWithTheUpdateCommand() throws {
        let directory = TemporaryDirectory()
        try directory.write("# Metrics\n", to: "metrics.md")
        let (ending, output) = try check(docs: directory.path)
        #expect(ending == .exit(1), "\(output)")
        #expect(output.contains("metrics.md is out of date. To update it, run: scripts/reference "), "\(output)")
        #expect(text(of: directory.file("metrics.md")) == "# Metrics\n")
    }
}
