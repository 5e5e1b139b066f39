import Basics
import TestTraits
import Testing

@testable import GossipCore

@Suite struct GossipKeyRotationTests {
    private static let old = GossipKey(hash: CoreCluster.hash, salt: 7)
    private static let new = GossipKey(hash: KeyedHash(low: 3, high: 4), salt: 8)

    private func cluster(_ names: [String], mode: GossipMode, seed: UInt64 = 1) -> CoreCluster {
        CoreCluster(names, mode: mode, seed: seed) { $0.keys = [Self.old] }
    }

    private func give(_ keys: [GossipKey], to node: CoreNode, in cluster: CoreCluster) {
        (node.settings.keys, node.settings.hash, node.settings.salt) = (keys, keys[0].hash, keys[0].salt)
        cluster.input(node) { $0.setKeys(keys, now: cluster.clock(node)) }
    }

    private func areAllConnected(_ cluster: CoreCluster) -> Bool {
        cluster.nodes.allSatisfy { $0.core.peers.allSatisfy { $0.digest != nil } }
    }

    /// Broker 1 is leased at `a`, or learned there, and only `b` receives its heartbeats.
    @Test(.slow, arguments: [GossipMode.protect, .replicate], 0..<10 as Range<UInt64>)
    func noReloadLeavesAGap(mode: GossipMode, seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let cluster = cluster(["a", "b", "c", "d"], mode: mode, seed: seed)
        let a = cluster["a"]
        if mode == .protect { cluster.register(1, at: a) }
        for _ in 0..<5 {
            cluster.run(.seconds(30))
            cluster.register(1, at: cluster["b"])
        }
        func isServed() -> Bool {
            a.held[1] ?? a.learned[CoreCluster.identity(1)]?.usableUntil ?? .zero > cluster.clock(a)
        }
        for keys in [[Self.old, Self.new], [Self.new, Self.old], [Self.new]] {
            for node in cluster.nodes.shuffled(using: &random) {
                give(keys, to: node, in: cluster)
                #expect(isServed())
                cluster.run(.milliseconds(50))
                #expect(areAllConnected(cluster) && isServed())
                cluster.run(.milliseconds(Int.random(in: 0...30_000, using: &random)))
                cluster.register(1, at: cluster["b"])
            }
        }
        #expect(cluster.nodes.allSatisfy { $0.core.settings.salt == Self.new.salt })
        #expect(!cluster.nodes.flatMap(\.events).contains { $0.divergence == .configuration })
    }

    @Test(.slow, arguments: 0..<20 as Range<UInt64>) func aNodeMayRestartAtAnyStep(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let cluster = cluster(["a", "b", "c"], mode: .protect, seed: seed)
        for keys in [[Self.old, Self.new], [Self.new, Self.old], [Self.new]] {
            for node in cluster.nodes.shuffled(using: &random) {
                give(keys, to: node, in: cluster)
                cluster.run(.seconds(10))
                cluster.restart(cluster.nodes[Int.random(in: 0..<3, using: &random)], incarnation: random.next())
                cluster.run(.seconds(2))
                #expect(areAllConnected(cluster))
                cluster.run(.seconds(10))
            }
        }
    }

    @Test func aNodeWithoutTheNewKeyIsReportedAndJoinsWhenItGetsIt() {
        let cluster = cluster(["a", "b"], mode: .protect)
        cluster.run(.seconds(5))
        give([Self.new], to: cluster["a"], in: cluster)
        cluster.run(.seconds(30))
        #expect(cluster.nodes.allSatisfy { $0.core.divergences.table.count(peer: 0, kind: .configuration) == 1 })
        give([Self.old, Self.new], to: cluster["b"], in: cluster)
        cluster.run(.milliseconds(50))
        #expect(areAllConnected(cluster) && cluster.nodes.allSatisfy { $0.core.divergences.table.isEmpty })
    }

    /// `b` missed the unregistration and still lists the broker.
    @Test func anUnregisteredBrokerDoesNotReturn() {
        let cluster = cluster(["a", "b"], mode: .replicate)
        cluster.run(.seconds(5))
        for node in cluster.nodes { cluster.register(1, at: node) }
        cluster.run(.seconds(5))
        cluster.leave(1, at: cluster["a"], .unregistered)
        cluster.run(.seconds(5))
        give([Self.new, Self.old], to: cluster["b"], in: cluster)
        give([Self.new], to: cluster["a"], in: cluster)
        cluster.run(.seconds(30))
        #expect(areAllConnected(cluster) && cluster["a"].learned.isEmpty)
    }
}
