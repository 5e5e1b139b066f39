import Basics
import TestTraits
import Testing

@testable import GossipCore

@Suite("Gossip, mode protect: a removal is put off while a peer provably heard the broker")
struct GossipProtectTests {
    private let token: UInt32 = 1

    /// Both heard broker 1 at the start; then `node` hears it every 30 s for a while.
    private func beat(_ cluster: CoreCluster, at names: [String], times: Int) {
        for _ in 0..<times {
            cluster.run(.seconds(30))
            for name in names { cluster.register(1, at: cluster[name]) }
        }
    }

    @Test("a cut link: held as long as a peer hears it, and exactly one timeout after its last heartbeat")
    func cutLink() throws {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        let (a, b) = (cluster["a"], cluster["b"])
        for node in cluster.nodes { cluster.register(1, at: node) }
        beat(cluster, at: ["b"], times: 6)
        let last = cluster.clock(a)
        cluster.run(.seconds(60))
        let until = try #require(a.held[token])
        // Never longer than the truth allows; shorter only by what clocks and round trip cost.
        #expect(until <= last + .seconds(120) && until > last + .seconds(119))
        #expect(b.held.isEmpty)
    }

    /// The cluster's own timeout is 120 s.
    @Test(
        "the broker's own timeout bounds its hold, be it shorter or longer than the cluster's", .slow,
        arguments: [8, 600])
    func ownTimeout(_ seconds: Int) throws {
        let cluster = CoreCluster(["a", "b", "c"], mode: .protect)
        let (a, timeout) = (cluster["a"], Duration.seconds(seconds))
        for node in cluster.nodes { cluster.register(1, at: node, timeout: timeout) }
        for _ in 0..<6 {
            cluster.run(timeout / 4)
            cluster.register(1, at: cluster["b"], timeout: timeout)
        }
        let last = cluster.clock(a)
        // What was said holds for as long, though who said it is gone and everything is looked at again.
        for (cut, share) in [([], 0.2), (["a>b", "b>a"], 0.5), (["a>b", "b>a", "a>c", "c>a"], 0.25)] {
            cluster.cut = Set(cut)
            cluster.run(timeout * share)
            let until = try #require(a.held[token])
            #expect(until <= last + timeout && until > last + (timeout * 0.99 - .seconds(1)))
        }
    }

    @Test("a goodbye is remembered for as long as the broker's own timeout makes evidence from before it count")
    func ownTimeoutAfterGoodbye() {
        let cluster = CoreCluster(["a", "b", "c"], mode: .protect)
        let timeout = Duration.seconds(600)
        for node in cluster.nodes { cluster.register(1, at: node, timeout: timeout) }
        // A node that does not know the broker cannot tell its timeout.
        cluster.leave(1, at: cluster["c"], .expired)
        cluster.run(timeout / 4)
        cluster.register(1, at: cluster["b"], timeout: timeout)
        cluster.run(.seconds(5))
        cluster.tell(.saidGoodbye(CoreCluster.identity(1)), cluster["c"])
        cluster.run(timeout * 0.9)
        #expect(cluster["a"].held[token] == nil)
    }

    @Test("a broker that died is held by nobody")
    func dead() {
        let cluster = CoreCluster(["a", "b", "c"], mode: .protect)
        for node in cluster.nodes { cluster.register(1, at: node) }
        // The phases of the heartbeats differ by nothing: all hear it in the same tick, as RocketMQ's brokers send.
        cluster.run(.seconds(119))
        for node in cluster.nodes {
            if let until = node.held[token] { #expect(until <= cluster.clock(node) + .seconds(1)) }
        }
    }

    @Test("heard again, it is held no longer")
    func healed() {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        for node in cluster.nodes { cluster.register(1, at: node) }
        beat(cluster, at: ["b"], times: 3)
        #expect(cluster["a"].held[token] != nil)
        cluster.register(1, at: cluster["a"])
        cluster.run(.seconds(2))
        #expect(cluster["a"].held[token] == nil)
    }

    @Test("a goodbye at one node ends what gossip gave at another")
    func goodbye() {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        for node in cluster.nodes { cluster.register(1, at: node) }
        beat(cluster, at: ["b"], times: 3)
        #expect(cluster["a"].held[token] != nil)
        cluster.leave(1, at: cluster["b"], .unregistered)
        cluster.run(.seconds(1))
        #expect(cluster["a"].held[token] == nil)
    }

    @Test("a goodbye is told to a node that was away, too")
    func goodbyeLater() {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        for node in cluster.nodes { cluster.register(1, at: node) }
        beat(cluster, at: ["b"], times: 2)
        cluster.cut = ["a>b", "b>a"]
        cluster.leave(1, at: cluster["b"], .unregistered)
        cluster.run(.seconds(20))
        cluster.cut = []
        cluster.run(.seconds(40))
        #expect(cluster["a"].core.witnesses.departures.tombstones.count == 1)
        #expect(cluster["a"].held[token] == nil)
    }

    /// The broker comes back at any moment of an exchange about it.
    @Test("an answer that comes after the replica was heard again holds nothing")
    func answeredTooLate() {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        cluster.latency = .milliseconds(200)
        let (a, b) = (cluster["a"], cluster["b"])
        for node in cluster.nodes { cluster.register(1, at: node) }
        for step in 0..<20 {
            for _ in 0..<4 {
                cluster.run(.seconds(30))
                cluster.register(1, at: b)
            }
            #expect(a.held[token] != nil)
            cluster.run(.milliseconds(50 * step))
            cluster.register(1, at: a)
            cluster.run(.seconds(5))
            #expect(a.held[token] == nil, "\(step)")
        }
    }

    @Test("a node that is warming up is nobody's witness")
    func warming() {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        cluster["b"].core.assume(.warming)
        cluster.dropped = ["a \(GossipMessage.Kind.handover.rawValue)"]
        for node in cluster.nodes { cluster.register(1, at: node) }
        cluster.register(2, at: cluster["a"])
        for _ in 0..<40 {
            cluster.run(.seconds(1))
            cluster["b"].core.assume(.warming)
            cluster.register(1, at: cluster["b"])
        }
        #expect(cluster["a"].held[token] == nil)
    }

    @Test("two witnesses are asked for: one does not do")
    func witnesses() {
        let cluster = CoreCluster(["a", "b", "c"], mode: .protect) { $0.witnesses = 2 }
        for node in cluster.nodes { cluster.register(1, at: node) }
        beat(cluster, at: ["b"], times: 3)
        #expect(cluster["a"].held[token] == nil)
        cluster.register(1, at: cluster["c"])
        beat(cluster, at: ["b", "c"], times: 2)
        #expect(cluster["a"].held[token] != nil)
    }

    @Test("a copy of a peer does not end that peer's protection")
    func duplicateName() {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        for node in cluster.nodes { cluster.register(1, at: node) }
        cluster.run(.seconds(3))
        cluster.nodes.append(CoreNode(cluster["b"].settings, incarnation: 77, offset: .seconds(5), now: cluster.now))
        cluster.run(.seconds(20))
        beat(cluster, at: ["b"], times: 2)
        let a = cluster["a"]
        #expect(a.core.divergences.table.sorted.contains { $0.kind == .duplicateID && $0.peer == "b" })
        #expect(a.held[token] != nil)
    }

    @Test("replayed answers change nothing")
    func replay() {
        let cluster = CoreCluster(["a", "b"], mode: .protect, seed: 3)
        cluster.repeatPerMille = 1_000
        cluster.holdPerMille = 500
        for node in cluster.nodes { cluster.register(1, at: node) }
        beat(cluster, at: ["b"], times: 3)
        let last = cluster.clock(cluster["a"])
        cluster.run(.seconds(100))
        #expect(cluster["a"].core.counters.unsolicitedAnswers > 50)
        if let until = cluster["a"].held[token] { #expect(until <= last + .seconds(120)) }
    }

    @Test("wrong label, wrong key, unknown name: refused, told on both sides, nothing else changed")
    func refusals() {
        let cases: [(change: (inout GossipSettings) -> Void, text: String)] = [
            ({ $0.label = "other" }, "label"), ({ $0.salt = 8 }, "key"),
        ]
        for (change, text) in cases {
            let cluster = CoreCluster(["a", "b"], mode: .protect) { if $0.node == "b" { change(&$0) } }
            for node in cluster.nodes { cluster.register(1, at: node) }
            cluster.run(.seconds(30))
            for node in cluster.nodes {
                let found = node.core.divergences.table.sorted
                #expect(found.map(\.kind) == [.configuration], "\(node.name)")
                #expect(found.first?.text.contains(text) == true, "\(found)")
                #expect(node.core.peers.allSatisfy { $0.link == nil })
                #expect(node.core.counters.exchanges == 0)
            }
        }
    }

    @Test("other timings are told on both sides and change nothing")
    func timings() {
        let cluster = CoreCluster(["a", "b"]) { if $0.node == "b" { $0.expiry = .seconds(60) } }
        cluster.run(.seconds(10))
        for node in cluster.nodes {
            #expect(node.core.divergences.table.sorted.map(\.kind) == [.configuration])
            #expect(node.core.counters.exchanges > 5)
        }
    }
}
