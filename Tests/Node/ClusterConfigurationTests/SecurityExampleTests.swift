import AccessControl
import Basics
import ClusterConfiguration
import TestSupport
import Testing

/// The access rules that docs/security.md gives for a closed cluster.
struct SecurityExampleTests {
    @Test(arguments: [("10.0.1.7", true), ("127.0.0.1", true), ("10.0.2.7", false)])
    func brokersMayRegisterAlsoFromTheNodesHost(source: String, isAdmitted: Bool) throws {
        let lines = try #require(text(of: Repository.path("docs/security.md"))).split(separator: "\n")
        let example = lines.drop { $0 != "   access:" }.prefix { $0 != "   tls:" }.map { $0.dropFirst(3) }
        let file = "nodes: [{name: a, listen: '127.0.0.1:9876'}]\n" + example.joined(separator: "\n")
        let cluster = try ClusterConfiguration.parse(bytes: Array(file.utf8), fileName: "security.md")
        #expect(cluster.access.rules.register.networks.blocks.contains { $0.contains(source) } == isAdmitted)
    }
}
