import TestSupport
import TestTraits
import Testing

/// The stories of faulty_dns.py, each in namespaces with their own resolver.
@Suite(.slow, .ownThread) struct DNSTests {
    private static func start(_ stories: [String]) throws -> NodeProcess {
        try NodeProcess(
            "/bin/sh",
            arguments: [
                "-c", "PATH=$PATH:/usr/sbin exec unshare -rnmupf --kill-child python3 \"$0\" \"$@\"",
                Repository.path("Tests/EndToEndTests/faulty_dns.py"), ProductsDirectory.executable("hearsay"),
            ] + stories)
    }

    private static func hasNamespaces() -> Bool { (try? start([]).waitForExit()) == .exit(0) }

    @Test(
        .enabled("no namespaces here", Self.hasNamespaces),
        arguments: [
            "slow", "slow_brokers", "late_entry", "late_address", "slow_address", "local_node", "failed_start",
            "replaced_pod", "shared_name", "loopback_name",
        ])
    func dnsOnlyDelays(story: String) throws {
        let process = try Self.start([story])
        #expect(try process.waitForExit(within: .seconds(300)) == .exit(0), "\(process.errorText)")
    }
}
