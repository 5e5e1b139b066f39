// The ExecReload commands of the shipped units, run as systemd runs them, with a real node.

import TestSupport
import TestTraits
import Testing

@Suite(.ownThread) struct UnitReloadTests {
    private let directory = TemporaryDirectory()

    /// The commands of a key, in the order of the installed unit, for the program under test and the node `a`.
    private func script(_ key: String, of unit: String) throws -> String {
        let parts = try ["\(unit).service.in", "both.in"].map {
            try #require(text(of: Repository.path("deploy/systemd/\($0)")))
        }
        return parts.joined().split(separator: "\n").filter { $0.hasPrefix(key + "=") }
            .map { $0.dropFirst(key.count + 1) }.joined(separator: "\n")
            .replacing("/usr/bin/hearsay", with: ProductsDirectory.executable("hearsay"))
            .replacing("/etc/hearsay", with: directory.path).replacing("%i", with: "a")
    }

    @Test(
        .slow,
        arguments: [
            ("hearsay@", "acess: {}"), ("hearsay@", "access: {accountsFile: missing}"),
            ("hearsay@", "tls: {clientCertificates: require}"),
            ("hearsay", "hearsay.access.lookup.networks=10.0.0.0/88"),
            ("hearsay", "tls.server.mode=enforced"), ("hearsay", "waitSecondsForService=soon"),
        ])
    func aReloadFailsForAFileWithAnError(unit: String, mistake: String) throws {
        let port = try PortReservation()
        let (file, valid) =
            unit == "hearsay"
            ? ("namesrv.properties", "bindAddress=127.0.0.1\nlistenPort=\(port.port)\n")
            : ("cluster.yaml", "nodes: [{name: a, listen: '\(port.address)'}]\n")
        try directory.write(valid, to: file)
        let node = try NodeProcess(
            "/bin/sh", arguments: ["-c", "exec " + script("ExecStart", of: unit)], directory: directory)
        _ = try node.line { $0.contains("boot success") ? true : nil }
        func reload() throws -> NodeProcess.Ending {
            try NodeProcess(
                "/bin/sh", arguments: ["-ec", script("ExecReload", of: unit)], environment: ["MAINPID": "\(node.pid)"],
                directory: directory
            ).waitForExit()
        }

        try directory.write(valid + mistake, to: file)
        #expect(try reload() == .exit(1))
        #expect(poll { node.errorText.contains("the configuration is invalid") }, "\(node.errorText)")
        try directory.write(valid, to: file)
        #expect(try reload() == .exit(0))
        #expect(poll { node.errorText.contains("configuration reloaded") }, "\(node.errorText)")
        withExtendedLifetime(port) {}
    }
}
