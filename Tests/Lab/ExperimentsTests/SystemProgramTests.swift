import Glibc
import TestSupport
import Testing

@testable import Experiments

@Suite struct SystemProgramTests {
    @Test func thePathComesBeforeTheSystemsDirectories() throws {
        let directory = TemporaryDirectory()
        let own = try directory.write("", to: "env")
        #expect(systemProgram("env", path: directory.path).hasSuffix("bin/env"), "it is not executable")
        chmod(own, 0o755)
        #expect(systemProgram("env", path: "/nowhere:\(directory.path)") == own)
        #expect(systemProgram("no-such-program", path: directory.path) == "")
    }
}
