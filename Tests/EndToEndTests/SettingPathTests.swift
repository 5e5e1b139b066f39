// Paths with `~` or Chinese characters.

import Glibc
import TestSupport
import Testing

@Suite(.ownThread) struct SettingPathTests {
    private static let asLatin1 = String(String.UnicodeScalarView("数据".utf8.map { Unicode.Scalar($0) }))

    /// The directory is both HOME and the working directory.
    @Test(arguments: [
        ("kvConfigPath=~/kvConfig.json", "", "~"), ("hearsay.nodes.dataDirectory=~/", "", "~"),
        ("nodes: [{name: a, listen: '127.0.0.1:9876', dataDirectory: ~/}]", "", "~"),
        ("kvConfigPath=数据/kvConfig.json", "数据", asLatin1), ("hearsay.nodes.dataDirectory=数据", "数据", asLatin1),
    ]) func aPathMeansWhatItSaysUnlessAStoreHasTheOldSpelling(text: String, meant: String, old: String) throws {
        let directory = TemporaryDirectory()
        try directory.write(text, to: "settings")
        func check() throws -> (name: String, warns: Bool) {
            let checked = try Command(["check", "settings"], in: directory)
            let path = try #require(checked.setting("nodes.dataDirectory")?.last, "\(checked)")
            return (path.trimmingPrefix(directory.path).filter { $0 != "/" }, checked.output.contains("old spelling"))
        }
        mkdir(directory.file(old), 0o755)
        try directory.write("", to: old + "/kvConfig.json.lock")
        #expect(try check() == (meant, false))

        try directory.write(#"{"configTable":{"n":{"k":"v"}}}"#, to: old + "/kvConfig.json")
        #expect(try check().warns)
        let file = text.hasPrefix("nodes") ? ["--config", "settings", "--node", "a"] : ["-c", "settings"]
        let node = try NodeProcess(
            ProductsDirectory.executable("hearsay"), arguments: ["serve", "--listen", "127.0.0.1:0"] + file,
            directory: directory)
        let port: UInt16 = try node.line { $0.split(separator: ":").last.flatMap { UInt16($0) } }
        #expect(try RawConnection(port: port).call(101, ["namespace": "n", "key": "k"]).fields?["value"] == "v")
        #expect(try node.terminate() == .exit(0))
        #expect(node.errorText.contains("old spelling"))
    }
}
