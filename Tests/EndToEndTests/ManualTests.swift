// The `$ hearsay` examples in docs/ must show what this build prints.

import TestSupport
import TestTraits
import Testing

@Suite(.slow, .ownThread, .needs(.python)) struct ManualTests {
    @Test func theExamplesAreCurrent() throws {
        let arguments = [Repository.path("scripts/manual"), ProductsDirectory.executable("hearsay"), "--check"]
        let process = try NodeProcess(OptionalTool.python.path(), arguments: arguments)
        let ending = try process.waitForExit(within: .seconds(600))
        let output = process.outputLines.joined(separator: "\n") + process.errorText
        #expect(ending == .exit(0), "\(output)")
    }
}
