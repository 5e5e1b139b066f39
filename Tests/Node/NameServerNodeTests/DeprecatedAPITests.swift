import TestSupport
import Testing

@Suite struct DeprecatedAPITests {
    /// The program is in Tests/DeprecatedAPI, and checks its own results.
    @Test func aProgramForRelease010Works() throws {
        let program = try NodeProcess(ProductsDirectory.executable("DeprecatedAPI"))
        #expect(try program.waitForExit(within: .seconds(600)) == .exit(0), "\(program.errorText)")
    }
}
