import Glibc
import TestSupport
import Testing

/// A shell starts its background programs with SIGINT ignored, so that Ctrl-C stops only the script.
@Suite(.ownThread) struct IgnoredSignalTests {
    @Test(arguments: [false, true]) func sigintStopsANodeUnlessItWasIgnored(isIgnored: Bool) throws {
        let port = try PortReservation()
        let script = (isIgnored ? "trap '' INT; " : "") + "exec \"$0\" serve --listen \(port.address)"
        let node = try NodeProcess("/bin/sh", arguments: ["-c", script, ProductsDirectory.executable("hearsay")])
        try node.line { $0.contains("boot success") ? () : nil }
        node.signal(SIGINT)
        guard isIgnored else { return #expect(try node.waitForExit() == .exit(0)) }
        #expect(try Command(["health", "-n", port.address, "--timeout", "30s"]).status == .exit(0))
        #expect(node.ending == nil)
        #expect(try node.terminate() == .exit(0))
    }
}
