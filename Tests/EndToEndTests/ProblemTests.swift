// What is wrong with a cluster, as `hearsay status`, `diff` and the metrics tell it of real nodes.

import Glibc
import TestSupport
import Testing

@Suite(.ownThread) struct ProblemTests {
    private let cluster: ClusterUnderTest

    init() throws { cluster = try ClusterUnderTest(nodes: 2, groups: []) }

    private func run(_ arguments: String..., timeout: String = "15s") throws -> (
        status: NodeProcess.Ending, text: String
    ) {
        let process = try NodeProcess(
            ProductsDirectory.executable("hearsay"),
            arguments: arguments + ["--config", cluster.file, "--timeout", timeout])
        let status = try process.waitForExit()
        return (status, process.outputLines.joined(separator: "\n"))
    }

    private func registration(_ id: Int, acting: Bool = false) -> Registration {
        Registration {
            ($0.id, $0.address, $0.heartbeatTimeoutMillis) = ("\(id)", "10.0.0.\(id + 1):10911", "600000")
            if acting { $0.enableActingMaster = "true" }
        }
    }

    @Test(arguments: [false, true]) func aGroupLosesItsMaster(isActing: Bool) throws {
        try cluster.start(cluster.nodes)
        let masters = try cluster.nodes.map { try $0.connect() }
        let slaves = try cluster.nodes.map { try $0.connect() }
        for master in masters { try master.register(registration(0, acting: isActing)).expectOK() }
        for slave in slaves { try slave.register(registration(1, acting: isActing)).expectOK() }
        let before = try run("status", "--strict")
        #expect(before.status == .exit(0) && !before.text.contains("WARNINGS"), "\(before)")

        for master in masters { master.close() }
        #expect(try poll { try !run("status").text.contains("  0  master") })
        let status = try run("status")
        let problem =
            isActing ? "broker-a:0 disappeared without" : "broker group broker-a has no master: broker-a:0 disappeared"
        #expect(status.status == .exit(0) && status.text.hasPrefix("WARNINGS\n  \(problem)"), "\(status)")
        // The crash of the master is the cause, and the slave that acts for it is an effect.
        #expect(status.text.contains("\n    effect: a slave acts as master in broker group broker-a") == isActing)
        #expect(status.text.split(separator: "\n").allSatisfy { $0.count <= 80 }, "\(status)")
        #expect(status.text.split(separator: "\n").last?.hasPrefix("NOT OK: broker") == true, "\(status)")
        #expect(try run("status", "--strict").status == .exit(1))
        let diff = try run("diff", "--settle", "10ms")
        #expect(
            diff.status == .exit(0) && diff.text.contains("\nWARNINGS\n  \(problem)"),
            "\(diff)")
        withExtendedLifetime(slaves) {}
    }

    /// A stopped process takes connections, since the kernel does that for it.
    @Test func aNodeHangs() throws {
        try cluster.start(cluster.nodes)
        try cluster.nodes[1].pause()
        let status = try run("status", timeout: "1s")
        #expect(status.status == .exit(1), "\(status)")
        #expect(status.text.contains("\n  ns-2 accepts connections but does not answer"), "\(status)")
        #expect(status.text.contains(" hung ") && !status.text.contains("console of ns-2"), "\(status)")
        try cluster.nodes[1].resume()
    }
}
