import Foundation
import TestSupport
import TestTraits
import Testing

/// A node whose kvConfig.json or journal has lost key-values.
@Suite(.ownThread) struct DamagedStoreTests {
    private let pair: NodePair
    private var directory: TemporaryDirectory { pair.directory }
    private var ports: [NodePair.Ports] { pair.ports }
    private var nodes: [ClusterMember] { pair.nodes }
    private var store: String { directory.file("data/ns-0/kvConfig.json") }

    init() throws { pair = try NodePair() }

    private func configure(mode: String) throws {
        try pair.configure(mode: mode, "timings: {heartbeat: 1s, scan: 1s, expiry: 4s}")
    }

    private func run(_ words: String...) throws -> Command {
        try Command(words + ["-n", nodes[0].address, "--timeout", "20s"])
    }

    private func isDamaged() throws -> Bool {
        try RawConnection.get("/readyz", port: ports[0].http.port).text.contains("damagedStore")
    }

    /// Writes a key at the first node, stops that node, and damages a file. Returns its path and its new content.
    private func damage(journal: Bool) throws -> (path: String, content: Data) {
        try nodes[0].connect().call(100, ["namespace": "N", "key": "k", "value": "v"]).expectOK()
        if nodes[1].process != nil {
            try #require(try poll { try nodes[1].connect().call(101, ["namespace": "N", "key": "k"]).code == 0 })
        }
        try nodes[0].terminate()
        let path = store + (journal ? ".journal" : "")
        let old = try Data(contentsOf: URL(fileURLWithPath: path))
        let content = journal ? old + Data(repeating: 0, count: 30) + old : old.dropLast(2)
        try content.write(to: URL(fileURLWithPath: path))
        return (path, content)
    }

    @Test(arguments: [false, true]) func withoutCopyingPeersTheStartIsAborted(journal: Bool) throws {
        try configure(mode: "observe")
        try nodes[0].start()
        let (path, content) = try damage(journal: journal)
        for _ in 0..<2 {
            try nodes[0].launch()
            #expect(try nodes[0].process?.waitForExit() == .exit(2))
            #expect(nodes[0].process?.errorText.contains(path) == true)
        }
        #expect(try Command(["check", directory.file("c.yaml"), "--node", "ns-0"]).status == .exit(2))
        #expect(FileManager.default.contents(atPath: path) == content)
    }

    @Test(arguments: ["", "\n", "null"]) func whatApachesNameServerReadsIsNoDamage(content: String) throws {
        try directory.write(content, to: "kvConfig.json")
        let server = try NameServerProcess(["waitSecondsForService": "45"], directory: directory)
        try server.connect().call(100, ["namespace": "N", "key": "k", "value": "v"]).expectOK()
    }

    @Test(.slow, arguments: [false, true], [false, true])
    func itLastsUntilAPeerOrAnImportRepairsIt(journal: Bool, byImport: Bool) throws {
        try configure(mode: "protect")
        for node in nodes { try node.start() }
        let (path, content) = try damage(journal: journal)
        try nodes[1].terminate()
        for key in ["first", "second"] {
            try nodes[0].start()
            try nodes[0].connect().call(100, ["namespace": "N", "key": key, "value": "v"]).expectOK()
            #expect(try isDamaged())
            let export = try run("admin", "kv", "export")
            #expect(export.status == .exit(1) && export.output.isEmpty, "\(export)")
            #expect(try Command(["reload", "--pid", "\(nodes[0].running().pid)"]).status == .exit(0))
            if key == "first" { try nodes[0].terminate() }
            #expect(FileManager.default.contents(atPath: path)?.starts(with: content) == true)
        }

        let (peer, broker) = (nodes[1], Registration { $0.address = "127.0.0.1:0" })
        if byImport {
            let backup = try directory.write(#"{"configTable":{"N":{"k":"v"}}}"#, to: "backup.json")
            #expect(try run("admin", "kv", "import", backup).output.contains("done"))
        } else {
            try peer.start()
        }
        let link = try (byImport ? nodes[0] : peer).connect()
        let isRepaired = try poll(within: .seconds(90), every: .milliseconds(200)) {
            try link.register(broker).expectOK()
            return try !isDamaged()
        }
        try #require(isRepaired)
        try nodes[0].terminate()
        #expect(text(of: store) == #"{"configTable":{"N":{"first":"v","k":"v","second":"v"}}}"#)
        #expect(try directoryEntries(directory.file("data/ns-0")).contains { $0.contains(".broken-") })
        try nodes[0].start()
        #expect(try !isDamaged())
    }
}
