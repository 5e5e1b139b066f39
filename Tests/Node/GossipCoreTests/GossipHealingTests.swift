import Basics
import Testing

@testable import GossipCore

/// A partition between a broker and a node is reported as resolved only when heartbeats arrive again.
@Suite struct GossipHealingTests {
    /// For five minutes, broker 1 sends its heartbeats to b only.
    private func partitioned() -> CoreCluster {
        let cluster = CoreCluster(["a", "b"])
        for _ in 0..<2 {
            for node in cluster.nodes { cluster.register(1, at: node) }
            cluster.run(.seconds(30))
        }
        for _ in 0..<10 {
            cluster.register(1, at: cluster["b"])
            cluster.run(.seconds(30))
        }
        return cluster
    }

    private func healed(_ cluster: CoreCluster) -> [String] {
        cluster.nodes.flatMap(\.events).filter { $0.kind == .healed }.map(\.text)
    }

    @Test func itIsNotOverWhileItLasts() {
        let cluster = partitioned()
        #expect(cluster["b"].events.count { $0.divergence == .lateThere } == 1)
        #expect(healed(cluster) == [])
        for node in cluster.nodes { cluster.register(1, at: node) }
        cluster.run(.seconds(5))
        #expect(healed(cluster).count == 2, "\(healed(cluster))")
    }

    @Test func itIsNotOverWhenTheBrokerDies() {
        let cluster = partitioned()
        cluster.run(.seconds(200))
        #expect(healed(cluster) == [])
    }
}
