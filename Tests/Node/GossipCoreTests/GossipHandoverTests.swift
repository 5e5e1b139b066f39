import Basics
import TestTraits
import Testing

@testable import GossipCore

@Suite("Gossip, handover: a restarted node is ready when it serves what its peers serve")
struct GossipHandoverTests {
    private func settled(_ names: [String] = ["a", "b", "c"], brokers: Int = 50) -> CoreCluster {
        let cluster = CoreCluster(names, mode: .protect)
        for node in cluster.nodes { for broker in 1...brokers { cluster.register(broker, at: node) } }
        // Long enough that all of them are known to have heard for themselves.
        for _ in 0..<3 {
            cluster.run(.seconds(25))
            for node in cluster.nodes { for broker in 1...brokers { cluster.register(broker, at: node) } }
        }
        return cluster
    }

    /// Restarts the node and waits until it is ready; says how long that took.
    @discardableResult
    private func restart(_ name: String, in cluster: CoreCluster, within limit: Duration = .seconds(5)) -> Duration {
        let node = cluster[name]
        let start = cluster.now
        cluster.restart(node, incarnation: UInt64(start.nanoseconds))
        #expect(cluster.run(until: { node.core.state == .ready }, limit: limit), "\(name) is not ready")
        return cluster.now - start
    }

    @Test("each restarts when the one before is ready: what was only learned is handed on, as what it is")
    func inTurn() throws {
        let cluster = settled()
        let last = cluster.now
        for name in ["a", "b", "c"] {
            restart(name, in: cluster)
            #expect(cluster[name].learned.count == 50, "\(name)")
        }
        let c = cluster["c"]
        for broker in 1...50 {
            let learned = try #require(c.learned[CoreCluster.identity(broker)])
            #expect(learned.originSource != nil && learned.isProvisional)
            // No peer heard it itself: there is nothing that could put a removal off.
            #expect(
                c.core.witnesses.evidence.evidence(of: CoreCluster.hash.replica(CoreCluster.identity(broker))).isEmpty)
        }
        // No broker registers again, so all leave at their timeout.
        cluster.run(last + .seconds(118) - cluster.now)
        #expect(c.core.learned.count == 50)
        cluster.run(.seconds(4))
        #expect(cluster.nodes.allSatisfy { $0.core.learned.isEmpty && $0.learned.isEmpty })
    }

    @Test("two that return together are filled by one that was filled itself")
    func twoTogether() {
        let cluster = settled()
        restart("a", in: cluster)
        for name in ["b", "c"] { cluster.restart(cluster[name], incarnation: 90) }
        #expect(cluster.run(until: { cluster.nodes.allSatisfy { $0.core.state == .ready } }, limit: .seconds(5)))
        #expect(cluster.nodes.allSatisfy { $0.learned.count == 50 })
    }

    @Test("a dead broker ends a timeout after its last heartbeat, however often it is handed on", .slow)
    func deadBroker() {
        let cluster = settled()
        let last = cluster.now
        for round in 0..<18 {
            cluster.run(.seconds(8))
            restart(["a", "b", "c"][round % 3], in: cluster)
            let isServed = cluster.nodes.contains { !$0.learned.isEmpty || !$0.tables.rows.isEmpty }
            if cluster.now - last > .seconds(122) { #expect(!isServed, "served \(cluster.now - last) after its end") }
        }
        #expect(cluster.now - last > .seconds(130))
    }

    @Test("what only one peer heard is there, too, whoever is met first", arguments: ["a", "b", "c"])
    func oneHasMore(name: String) {
        let cluster = settled()
        for other in ["a", "b", "c"] where other != name {
            cluster.register(51, at: cluster[other])
            restart(name, in: cluster)
            #expect(cluster[name].learned.count == 51, "\(other) heard it")
            cluster.leave(51, at: cluster[other], .expired)
            cluster.run(.seconds(5))
        }
    }

    @Test("what a peer holds for another one is handed on as that one's word")
    func held() {
        let cluster = CoreCluster(["a", "b", "c"], mode: .protect)
        for node in cluster.nodes { cluster.register(1, at: node) }
        for _ in 0..<6 {
            cluster.run(.seconds(30))
            cluster.register(1, at: cluster["b"])
        }
        cluster.run(.seconds(5))
        cluster.cut = ["a>b", "b>a", "b>c", "c>b"]
        restart("c", in: cluster)
        #expect(cluster["c"].learned[CoreCluster.identity(1)]?.originSource == "b")
    }

    /// Restarts node a while its peers suspect broker 1, which has been silent for 12 s.
    private func restartDuringSilence(imageBytes: Int = 8) -> CoreCluster {
        let cluster = settled(brokers: 2)
        for node in cluster.nodes {
            (node.tables.imageBytes, node.tables.rows[1]!.hearing.isSuspect) = (imageBytes, true)
        }
        cluster.run(.seconds(12))
        restart("a", in: cluster, within: .seconds(3))
        return cluster
    }

    @Test("a silent broker is handed over with its silence, and delays nothing", arguments: [8, 50_000])
    func silentBroker(imageBytes: Int) throws {
        let cluster = restartDuringSilence(imageBytes: imageBytes)
        let a = cluster["a"]
        let since = try #require(a.learned[CoreCluster.identity(1)]?.silentSince)
        #expect((Duration.seconds(12)...Duration.seconds(15)).contains(cluster.clock(a) - since))
        #expect(try #require(a.learned[CoreCluster.identity(2)]).silentSince == nil)
    }

    @Test("a goodbye ends what was handed on")
    func goodbye() {
        let cluster = settled()
        for name in ["a", "b", "c"] { restart(name, in: cluster) }
        cluster.register(1, at: cluster["a"])
        cluster.leave(1, at: cluster["a"], .unregistered)
        cluster.run(.seconds(2))
        #expect(cluster["c"].learned.count == 49 && cluster["b"].learned.count == 49)
    }

    @Test("images of any size are there before the node is ready", arguments: [40_000, 50_000, 500_000])
    func longImages(bytes: Int) {
        let cluster = settled(brokers: 3)
        for node in cluster.nodes { node.tables.imageBytes = bytes }
        cluster.latency = .milliseconds(20)
        restart("a", in: cluster)
        #expect(cluster["a"].learned.count == 3)
        #expect(cluster["a"].images.count.isMultiple(of: bytes) && cluster["a"].images.count >= bytes)
        restart("b", in: cluster)
        restart("c", in: cluster)
        #expect(cluster["c"].learned.count == 3)
    }

    /// Without a wipe, one of several peers with equal tables is enough.
    @Test(arguments: [false, true]) func aWipeMakesEveryReadyPeerASource(isWiped: Bool) {
        let cluster = settled(["a", "b", "c", "d", "e"], brokers: 2)
        for node in cluster.nodes where isWiped { cluster.wipe(1, at: node) }
        let requests = GossipMessage.Kind.handoverRequest.rawValue
        let before = cluster.framesByKind[requests] ?? 0
        restart("a", in: cluster)
        #expect(cluster.framesByKind[requests, default: 0] - before == (isWiped ? 4 : 1))
    }
}
