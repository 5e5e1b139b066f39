import Basics
import Testing

@testable import GossipCore

@Suite("Gossip: a peer without a common protocol version")
struct GossipVersionTests {
    /// The old node runs this code, which accepts every handshake of the new one, as an older program does.
    @Test(arguments: ["a", "b"]) func itIsRefusedOnceAndConnectsAfterItsUpgrade(name: String) {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        let (old, new) = (cluster[name], cluster[name == "a" ? "b" : "a"])
        cluster.old = [name]
        cluster.run(.seconds(60))
        let logged = cluster.nodes.map(\.events.count)
        cluster.run(.seconds(600))
        #expect(cluster.nodes.map(\.events.count) == logged, "\(cluster.nodes.map { $0.events.map(\.text) })")
        #expect(cluster.nodes.allSatisfy { $0.core.peers[0].link == nil })
        let sentence = "\(name) supports versions 1-7 of the gossip protocol, but \(new.name) uses version 8"
        #expect(new.events.count { $0.text.contains(sentence) } == 1 && new.core.peers[0].problem == sentence)
        #expect(old.events.contains { $0.text.contains("of the gossip protocol") })

        cluster.old = []
        cluster.restart(old, incarnation: 9)
        cluster.run(.seconds(5))
        #expect(cluster.nodes.allSatisfy { $0.core.peers[0].link != nil })
        #expect(new.core.status(tables: new.tables, now: cluster.clock(new)).divergences.isEmpty)
    }
}
