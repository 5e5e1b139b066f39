import TestSupport
import TestTraits
import Testing

/// One node of two is upgraded from each earlier release.
@Suite(.slow, .ownThread, .needsReleases) struct EarlierReleaseTests {
    /// The first release that speaks `GossipFrame.oldestVersion`.
    private static let oldestPeer = [0, 11, 0]

    @Test(arguments: Release.all) func theStoreIsReadAndOnlyAPeerThatIsTooOldIsRefused(_ release: Release) throws {
        let cluster = try GossipCluster(GossipCluster.Plan(modes: ["protect", "protect"], groups: ["broker-a"]))
        for node in cluster.nodes { node.program = try release.executable() }
        try cluster.start(cluster.nodes)
        let node = cluster.nodes[0]
        try node.connect().call(100, ["namespace": "shop", "key": "colour", "value": "red"]).expectOK()

        try node.terminate()
        node.program = ProductsDirectory.executable("hearsay")
        try node.start()
        let stored = try Command(["admin", "kv", "get", "shop", "colour", "-n", node.address, "--timeout", "20s"])
        #expect(stored.lines.contains { $0.contains("value=red") }, "\(stored)")

        if try release.version().lexicographicallyPrecedes(Self.oldestPeer) {
            try cluster.wait("ns-2 is refused") {
                node.logCount("ns-2 supports versions", "of the gossip protocol") > 0
            }
        } else {
            try cluster.start(cluster.brokers)
            try cluster.settle()
        }
    }
}
