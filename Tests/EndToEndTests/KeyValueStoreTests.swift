// Key-values through a restore, a change of the gossip mode, and a directory that the node may not enter.

import Glibc
import TestSupport
import TestTraits
import Testing

@Suite(.ownThread) struct KeyValueStoreTests {
    private let directory = TemporaryDirectory()

    @Test(
        arguments: [
            (["--with-drains"], "this import drains broker-a with --force.", 4), (["--json"], "is not imported", 6),
            ([], "the drain of broker-a is not imported", 6),
            (["--skip-drains"], "the drain of broker-a is not imported", 6),
        ] as [([String], String, Int64)])
    func anImportNamesItsDrains(flags: [String], message: String, permission: Int64) throws {
        let node = try NameServerProcess()
        let broker = try node.connect()
        try broker.register().expectOK()
        let file = try directory.write(
            #"{"configTable":{"HEARSAY_DRAIN":{"broker-a":"5 force","broker-b":"6"},"N":{"k":"v"}}}"#, to: "backup.json"
        )
        let run = try Command(
            ["admin", "kv", "import", file, "--timeout", "20s", "-n", "127.0.0.1:\(node.port)"] + flags)
        let text = flags == ["--json"] ? run.errors : run.output
        #expect(run.status == .exit(0) && text.contains(message) && text.contains("broker-b"), "\(run)")
        #expect(try broker.queues("A")?["broker-a"]?.perm == permission)
        #expect(try broker.call(101, ["namespace": "N", "key": "k"]).code == 0)
    }

    /// With `crashes`, the stamp of the deletion is only in the journal when the mode changes.
    @Test(.slow, arguments: ["off", "observe", "replicate"], [false, true])
    func aDeletionSurvivesAChangeOfMode(mode: String, crashes: Bool) throws {
        let ports = try (0..<2).map { _ in try PortReservation.pair() }
        let nodes = ports.indices.map {
            ClusterMember(
                name: "n\($0)", reservation: ports[$0].listen,
                arguments: ["serve", "--config", directory.file("c.yaml"), "--node", "n\($0)"], greeting: "boot success"
            )
        }
        func start(_ count: Int, _ mode: String) throws {
            let list = nodes.map {
                "{name: \($0.name), listen: '\($0.address)', dataDirectory: \(directory.file($0.name))}"
            }
            try directory.write(
                "nodes: [\(list.joined(separator: ", "))]\ngossip: {period: 200ms, mode: \(mode)}", to: "c.yaml")
            for node in nodes.prefix(count) { try node.start() }
        }
        func wait(for result: Int64, to code: Int32, at index: Int, in namespace: String = "N") throws {
            let isDone = try poll(within: .seconds(60)) {
                try nodes[index].connect().call(code, ["namespace": namespace, "key": "k", "value": "1"]).code == result
            }
            try #require(isDone, "request \(code) at n\(index)")
        }
        try start(2, "protect")
        try wait(for: 0, to: 100, at: 0)
        try wait(for: 0, to: 101, at: 1)
        for node in nodes { try node.terminate() }
        try start(1, "protect")
        // A directory in the place of the backup makes every checkpoint fail.
        let backup = directory.file("n0/kvConfig.json.bak")
        unlink(backup)
        if crashes { #expect(mkdir(backup, 0o755) == 0) }
        try wait(for: 0, to: 102, at: 0)
        if crashes { try nodes[0].kill() } else { try nodes[0].terminate() }
        #expect(text(of: directory.file("n0/kvConfig.json"))?.contains(#""k""#) == crashes)
        rmdir(backup)

        try start(1, mode)
        try wait(for: 0, to: 100, at: 0, in: "HEARSAY_DRAIN")
        try nodes[0].terminate()
        try start(2, "protect")
        try wait(for: 22, to: 101, at: 1)
    }

    @Test(arguments: ["kvConfigPath=closed/namesrv/kvConfig.json", "hearsay.nodes.dataDirectory=closed"])
    func aNodeServesRoutesWithoutItsStore(setting: String) throws {
        #expect(mkdir(directory.file("closed"), 0) == 0)
        defer { rmdir(directory.file("closed")) }
        let port = try PortReservation()
        let words = [
            ProductsDirectory.executable("hearsay"), "serve", "--listen", port.address, "-c",
            try directory.write(setting, to: "n.properties"),
        ]
        // Root enters every directory, unless it drops these capabilities.
        let prefix =
            getuid() == 0 ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search", "--inh-caps=-all"] : []
        let node = try NodeProcess("/usr/bin/env", arguments: prefix + words, directory: directory)
        try node.line { $0.contains("boot success") ? () : nil }
        let broker = try RawConnection(port: port.port)
        try broker.register().expectOK()
        #expect(try broker.route("A").code == 0)
        for code: Int32 in [100, 101, 102, 219] {
            #expect(try broker.call(code, ["namespace": "N", "key": "k", "value": "v"]).code == 1)
        }
        for words in [["status", "--strict"], ["admin", "kv", "export"]] {
            let run = try Command(words + ["--timeout", "20s", "-n", port.address])
            #expect(run.status == .exit(1) && "\(run)".contains("may not enter the directory"), "\(run)")
        }
        #expect(try node.terminate() == .exit(0))
    }
}
