// Key-values can be secrets, so other users of the host and readers of the log do not get them.

import Foundation
import Glibc
import TestSupport
import TestTraits
import Testing

@Suite(.ownThread) struct StorePrivacyTests {
    private let directory = TemporaryDirectory()
    private let port: PortReservation

    init() throws { port = try PortReservation() }

    private func launch(umask: String, _ words: String...) throws -> NodeProcess {
        try NodeProcess(
            "/bin/sh",
            arguments: ["-c", "umask \(umask); exec \"$0\" \"$@\"", ProductsDirectory.executable("hearsay")] + words,
            directory: directory)
    }

    /// Runs a node that stores one value and refuses another, and returns its log.
    @discardableResult private func runNode(_ sections: String = "") throws -> String {
        try directory.write(
            "nodes: [{name: a, listen: '\(port.address)', dataDirectory: data/a}]\n\(sections)", to: "c.yaml")
        let node = try launch(umask: "0", "serve", "--config", "c.yaml", "--node", "a", "--log-level", "trace")
        _ = try node.line { $0.contains("boot success") ? true : nil }
        let (client, stranger) = (try RawConnection(port: port.port), try RawConnection(port: port.port))
        try client.register().expectOK()
        try client.call(100, ["namespace": "N", "key": "k", "value": "hunter2-\(node.pid)"]).expectOK()
        try stranger.send("PROXY UNKNOWN\r\n")
        #expect(try stranger.call(100, ["namespace": "N", "key": "k", "value": "hunter2"]).code == 16)
        #expect(try node.terminate() == .exit(0))
        return node.errorText
    }

    private func mode(_ name: String) -> mode_t {
        var status = stat()
        return stat(directory.file(name), &status) == 0 ? status.st_mode & 0o777 : 0
    }

    private static let access = "access: {administer: {networks: [127.0.0.1/32]}"

    @Test(.slow) func onlyItsUserCanReadANewStore() throws {
        let sections = Self.access + ", auditLog: data/log/audit}"
        try runNode(sections)
        // The second run keeps a copy of a file that is not UTF-8.
        let handle = try #require(FileHandle(forWritingAtPath: directory.file("data/a/kvConfig.json")))
        try handle.truncate(atOffset: 0)
        try handle.write(contentsOf: Data(#"{"configTable":{"N":{"k":""#.utf8) + [0xE9] + Data(#""}}}"#.utf8))
        try handle.close()
        try runNode(sections)
        let names = try FileManager.default.subpathsOfDirectory(atPath: directory.file("data"))
        for ending in ["kvConfig.json", ".journal", ".history", ".lock", "audit"] {
            #expect(names.contains { $0.hasSuffix(ending) }, "\(names)")
        }
        #expect(names.contains { $0.contains(".broken-") }, "\(names)")
        for name in names + [""] { #expect([0o600, 0o700].contains(mode("data/" + name)), "\(name)") }
    }

    @Test(.slow) func anExistingStoreKeepsItsModes() throws {
        try runNode(Self.access + "}")
        let files = try FileManager.default.subpathsOfDirectory(atPath: directory.file("data/a")).map { "data/a/" + $0 }
        for file in files { chmod(directory.file(file), 0o640) }
        chmod(directory.file("data/a"), 0o750)
        try runNode(Self.access + "}")
        for file in files { #expect(mode(file) == 0o640, "\(file)") }
        #expect(mode("data/a") == 0o750)
    }

    @Test(.slow, arguments: ["", ", auditLog: /dev/full"], ["text", "json"])
    func theLogHasOnlyTheLengthOfAValue(audit: String, format: String) throws {
        let log = try runNode(Self.access + audit + "}\nlog: {format: \(format)}")
        #expect(log.split(separator: "\n").count { $0.contains("PUT_KV_CONFIG") } == 2, "\(log)")
        #expect(log.contains("(7 bytes)") && !log.contains("hunter2"), "\(log)")
    }

    @Test(.slow) func otherUsersCanReadTheMetricsOfDoctor() throws {
        let doctor = try launch(umask: "077", "doctor", "-n", port.address, "--metrics", "doctor.prom")
        _ = try doctor.waitForExit()
        #expect(mode("doctor.prom") == 0o644, "\(doctor.errorText)")
    }
}
