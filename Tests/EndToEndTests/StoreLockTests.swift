// Two nodes and one place for their key-values.

import Glibc
import TestSupport
import Testing

@Suite(.ownThread) struct StoreLockTests {
    private let directory = TemporaryDirectory()

    private func configuration(_ other: String) throws -> String {
        try directory.write(
            """
            nodes:
              - {name: a, listen: 127.0.0.1:9876, dataDirectory: data}
              - {name: b, listen: 127.0.0.1:9886, dataDirectory: \(other)}
            """, to: "cluster.yaml")
    }

    private func start(_ node: String) throws -> NodeProcess {
        try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: ["serve", "--config", "cluster.yaml", "--node", node, "--listen", "127.0.0.1:0"],
            directory: directory)
    }

    private func waitUntilServing(_ process: NodeProcess) throws {
        _ = try process.line { $0.contains("boot success") ? true : nil }
    }

    @Test(arguments: ["data", "./x/../data/", "link"])
    func aSecondNodeIsRefused(folder: String) throws {
        _ = try configuration(folder)
        #expect(mkdir(directory.file("data"), 0o755) == 0 && mkdir(directory.file("x"), 0o755) == 0)
        #expect(symlink("data", directory.file("link")) == 0)
        let check = try NodeProcess(ProductsDirectory.executable("hearsay"), arguments: ["check"], directory: directory)
        #expect(try check.waitForExit() == .exit(2))
        #expect(
            check.errorText.hasPrefix(
                "cluster.yaml:3: nodes.dataDirectory: '\(folder)' is also used by node 'a' on line 2"))

        #expect(try start("a").waitForExit() == .exit(2))

        // Two files hide the conflict from each other.
        try directory.write("nodes: [{name: a, listen: 127.0.0.1:9876, dataDirectory: data}]", to: "cluster.yaml")
        let first = try start("a")
        try waitUntilServing(first)
        try directory.write("nodes: [{name: b, listen: 127.0.0.1:9886, dataDirectory: \(folder)}]", to: "cluster.yaml")
        let second = try start("b")
        #expect(try second.waitForExit() == .exit(2))
        let said = "is in use by node a at 127.0.0.1:0, process \(first.pid)"
        #expect(second.errorText.contains("/data") && second.errorText.contains(said), "\(second.errorText)")
        // A crash lets go of it.
        first.signal(SIGKILL)
        _ = try first.waitForExit()
        try waitUntilServing(try start("b"))
    }

    @Test func aNodeThatIsEndingIsWaitedFor() throws {
        _ = try configuration("other")
        let first = try start("a")
        try waitUntilServing(first)
        first.signal(SIGTERM)
        try waitUntilServing(try start("a"))
    }

    /// Two nodes of one account that nobody told where to store: as they can be started, and neither loses anything.
    @Test func theSecondNodeInTheUsualPlaceGoesOnWithACopy() throws {
        func start(_ port: UInt16 = 0) throws -> (NodeProcess, RawConnection) {
            let process = try NodeProcess(
                ProductsDirectory.executable("hearsay"), arguments: ["serve", "--listen", "127.0.0.1:\(port)"],
                directory: directory)
            let port: UInt16 = try process.line { $0.split(separator: ":").last.flatMap { UInt16($0) } }
            return (process, try RawConnection(port: port))
        }
        func put(_ key: String, _ connection: RawConnection) throws {
            try connection.call(100, ["namespace": "N", "key": key, "value": key]).expectOK()
        }
        func keys(_ connection: RawConnection) throws -> [String] {
            try ["k1", "k2", "k3"].filter { try connection.call(101, ["namespace": "N", "key": $0]).code == 0 }
        }
        var (first, one) = try start()
        #expect(!first.errorText.contains("key-values"), "\(first.errorText)")
        try put("k1", one)
        #expect(try first.terminate() == .exit(0))
        (first, one) = try start()
        let reserved = try PortReservation()
        let port = reserved.port
        var (second, two) = try start(port)
        let copy = "\(directory.path)/namesrv/kvConfig-\(port).json"
        #expect(second.errorText.contains("this node keeps its key-values in a copy, \(copy), from now on"))
        try put("k2", one)
        try put("k3", two)
        for process in [first, second] { #expect(try process.terminate() == .exit(0)) }
        // Now the second one first.
        (second, two) = try start(port)
        (first, one) = try start()
        #expect(try keys(one) == ["k1", "k2"])
        #expect(try keys(two) == ["k1", "k3"])
        // Nobody would find its file again.
        #expect(try start().0.errorText.contains("keeps key-values in memory and loses them"))
    }
}
