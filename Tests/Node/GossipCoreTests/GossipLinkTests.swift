import Basics
import Testing

@testable import GossipCore

@Suite("Gossip: when links end, and what outlives them")
struct GossipLinkTests {
    private func hello(from name: String, life: UInt64) -> GossipMessage.Hello {
        GossipMessage.Hello(
            label: "test", node: name, incarnation: life, clock: .zero, uptime: .zero, mode: .observe, state: .ready,
            salt: 7,
            timings: NodeTimings(
                heartbeat: .seconds(30), scan: .seconds(10), expiry: .seconds(120), period: .seconds(1)), software: "")
    }

    @Test func theThirdExchangeWithoutAnAnswerEndsTheLink() {
        let cluster = CoreCluster(["a", "b"])
        cluster.run(.seconds(5))
        cluster["b"].isDown = true
        #expect(cluster.run(until: { cluster["a"].core.peers[0].link == nil }, limit: .seconds(30)))
        #expect(cluster["a"].core.counters.missedExchanges == 3)
    }

    @Test func otherTimingsOutliveTheLinkAndMissingBrokersDoNot() {
        let cluster = CoreCluster(["a", "b"]) { if $0.node == "b" { $0.scan = .seconds(3) } }
        let a = cluster["a"]
        cluster.register(1, at: a, timeout: .seconds(600))
        cluster.run(.seconds(45))
        #expect(a.core.divergences.table.sorted.map(\.kind) == [.missingThere, .configuration])
        cluster["b"].isDown = true
        cluster.run(.seconds(20))
        #expect(a.core.divergences.table.sorted.map(\.kind) == [.configuration])
        #expect(DivergenceKind.allCases.filter(\.outlivesLink) == [.duplicateID, .configuration])
    }

    /// Else it would be dialled again and again beside the link that there is.
    @Test(arguments: [nil, HelloRefusal.busy])
    func anAddressThatWasFoundIsKnownByItsAnswer(refusal: HelloRefusal?) {
        let cluster = CoreCluster(["a"]) { $0.acceptsUnlistedPeers = true }
        let (a, now) = (cluster["a"], cluster.now)
        a.core.addContact(now: now)
        a.core.linkOpened(LinkID(1), contact: 0, now: now)
        cluster.hand(.helloAck(.init(hello: hello(from: "b", life: 1), refusal: refusal)), to: a, on: LinkID(1))
        #expect(a.core.links.contacts.map(\.name) == ["b"])
    }

    /// The first link closes during the handshake of a second one, which this incarnation answers, or none.
    @Test(
        arguments: [(1, [.peerUp]), (2, [.peerUp, .peerDown, .peerUp]), (nil, [.peerUp, .peerDown])]
            as [(UInt64?, [GossipEvent.Kind])])
    func aReplacedLinkIsNoDisconnection(life: UInt64?, logged: [GossipEvent.Kind]) {
        let cluster = CoreCluster(["a"]) { $0.acceptsUnlistedPeers = true }
        let (a, now) = (cluster["a"], cluster.now)
        a.core.linkOpened(LinkID(1), contact: nil, now: now)
        cluster.hand(.hello(hello(from: "b", life: 1)), to: a, on: LinkID(1))
        a.core.addContact(now: now)
        a.core.linkOpened(LinkID(2), contact: 0, now: now)
        a.core.linkClosed(LinkID(1), problem: "its connection closed", now: now)
        if let life {
            cluster.hand(.helloAck(.init(hello: hello(from: "b", life: life), refusal: nil)), to: a, on: LinkID(2))
        }
        cluster.input(a) { _ = $0.links.advance(now: now + .seconds(6)) }
        #expect(a.events.map(\.kind) == logged)
    }
}
