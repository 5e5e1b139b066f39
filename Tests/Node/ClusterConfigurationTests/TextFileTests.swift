import ClusterConfiguration
import Foundation
import LocalSystem
import Platform
import TestSupport
import Testing

/// Files as editors and shells save them.
@Suite struct TextFileTests {
    private let directory = TemporaryDirectory()

    private func file(_ text: String, _ encoding: String.Encoding) throws -> String {
        let path = directory.file("saved")
        try #require(text.data(using: encoding)).write(to: URL(filePath: path))
        return path
    }

    @Test(arguments: [String.Encoding.utf8, .utf16LittleEndian, .utf16BigEndian])
    func aMarkNamesTheEncoding(encoding: String.Encoding) throws {
        #expect(try readFirstLine(file("\u{FEFF}é集\r\nb", encoding)) == "é集")
        let yaml = try file("\u{FEFF}# a=b\nnodes: [{name: a, listen: '127.0.0.1:1'}]\n", encoding)
        #expect(try ClusterConfiguration.load(path: yaml).nodes.map(\.name) == ["a"])
    }

    @Test(arguments: [("a\né\n", String.Encoding.isoLatin1, 2), ("a\n", .utf16LittleEndian, 1)])
    func noOtherEncodingIsGuessed(text: String, encoding: String.Encoding, line: Int) throws {
        let path = try file(text, encoding)
        let error = #expect(throws: PlatformError.self) { try readText(path, limit: 100) }
        #expect(error?.message == "line \(line) is not UTF-8 text; save the file as UTF-8")
    }

    @Test func readsAPipe() throws {
        let pipe = Pipe()
        try pipe.fileHandleForWriting.write(contentsOf: Data("\u{FEFF}secret\n".utf8))
        try pipe.fileHandleForWriting.close()
        defer { try? pipe.fileHandleForReading.close() }
        #expect(try readFirstLine("/dev/fd/\(pipe.fileHandleForReading.fileDescriptor)") == "secret")
    }

    @Test func keepsTheLimit() throws {
        let path = try file("abc", .utf8)
        #expect(try readText(path, limit: 3) == "abc")
        #expect(throws: PlatformError.self) { try readText(path, limit: 2) }
    }

    /// No host has as much memory as the limit.
    @Test(arguments: [0, 3, 65_535, 65_536, 200_000]) func memoryFollowsTheFileAndNotItsLimit(size: Int) throws {
        let path = try file(String(repeating: "a", count: size), .utf8)
        let bytes = try readFile(path, limit: .max)
        #expect(bytes.count == size && bytes.capacity <= size + 8_192)
        #expect(try readFile(path, limit: size) == bytes)
        #expect(throws: PlatformError.self) { try readFile("/dev/zero", limit: size) }
    }
}
