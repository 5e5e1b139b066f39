import EventLoop
import Glibc
import TestSupport
import Testing

@Suite struct ResultWriterTests {
    private let directory = TemporaryDirectory()

    private func publish(_ names: [String], _ byte: UInt8) throws -> String? {
        try ResultWriter.publish(names.map { ($0, { [byte] }) }, in: directory.path, superseding: ["sub/b"])
    }

    private func bytes(_ names: String...) -> [[UInt8]?] { names.map { contents(of: directory.file($0)) } }

    @Test func eachDifferentResultIsKept() throws {
        try directory.write("!", to: "notes")
        #expect(try publish(["sub/b", "a"], 1) == nil && publish(["sub/b", "a"], 1) == nil)
        #expect(
            try publish(["a"], 1) == directory.file("earlier/1") && publish(["a"], 2) == directory.file("earlier/2"))
        #expect(bytes("a", "sub/b", "earlier/1/sub/b", "earlier/2/a", "notes") == [[2], nil, [1], [1], [33]])
    }

    @Test func aResultThatCannotBeWrittenMovesNothing() throws {
        _ = try publish(["a"], 1)
        #expect(throws: ResultWriter.Failure.self) { try publish(["a", "a/b"], 2) }
        #expect(bytes("a") == [[1]] && ResultWriter.names(in: directory.path) == ["a"])
    }

    @Test func aLinkAndAModeSurvive() throws {
        let (file, link) = (try directory.write("old", to: "a"), directory.file("link"))
        try #require(symlink(file, link) == 0 && chmod(file, 0o640) == 0)
        try ResultWriter.replace(link, with: [1])
        var status = stat()
        #expect(bytes("a") == [[1]] && stat(file, &status) == 0 && status.st_mode & 0o777 == 0o640)
    }

    @Test func aDeviceIsWrittenInPlace() {
        let failure = #expect(throws: ResultWriter.Failure.self) { try ResultWriter.replace("/dev/full", with: [1]) }
        #expect(failure?.description == "write /dev/full: No space left on device")
    }
}
