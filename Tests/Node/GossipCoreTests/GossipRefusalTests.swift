import Basics
import Testing

@testable import GossipCore

/// A node that others will have nothing to do with is no node to ask; one whose peers are down is.
@Suite("Gossip: shut out")
struct GossipRefusalTests {
    private func isShutOut(_ cluster: CoreCluster) -> [Bool] {
        cluster.nodes.map { $0.core.isShutOut(at: cluster.clock($0)) }
    }

    /// It lasts until a restart: none of them is on its own for as long while keys are changed one node after the other.
    @Test func byAnotherLabel() {
        let cluster = CoreCluster(["a", "b", "c"]) { if $0.node == "b" { $0.label = "other" } }
        cluster.run(.seconds(115))
        #expect(isShutOut(cluster) == [false, false, false])
        cluster.run(.seconds(10))
        #expect(isShutOut(cluster) == [false, true, false])
        cluster["b"].settings.label = "test"
        cluster.restart(cluster["b"], incarnation: 9)
        cluster.run(.seconds(130))
        #expect(isShutOut(cluster) == [false, false, false])
    }

    /// A node that was removed from the list dials until it is stopped.
    @Test func aRemovedNodeIsLoggedOnceInEachOfItsRuns() {
        let cluster = CoreCluster(["a", "b"])
        let a = cluster["a"]
        cluster.run(.seconds(10))
        cluster.input(a) { $0.unlist(peer: "b", contact: 0, now: cluster.clock(a)) }
        cluster.run(.seconds(120))
        #expect(a.core.counters.refusedLinks > 1 && a.events.count { $0.kind == .refused } == 1)
        cluster.restart(cluster["b"], incarnation: 9)
        cluster.run(.seconds(120))
        #expect(a.events.count { $0.kind == .refused } == 2)
    }

    /// Where the channel is refused, the shell says so; and it is a difference like that of labels, over when a link is there.
    @Test func byItsCertificate() {
        let cluster = CoreCluster(["a", "b"])
        cluster.cut = ["a>b", "b>a"]
        func refuse() {
            cluster.input(cluster["a"]) {
                $0.refused(contact: 0, problem: "expired", now: cluster.clock(cluster["a"]))
            }
        }
        for _ in 0..<13 {
            refuse()
            cluster.run(.seconds(10))
        }
        #expect(isShutOut(cluster) == [true, false])
        let found = cluster["a"].core.divergences.table.sorted
        #expect(found.map(\.kind) == [.configuration] && found[0].isReported && found[0].text.hasSuffix("expired"))
        // Nothing answers any more: the node may be the last one.
        cluster.run(.seconds(30))
        #expect(isShutOut(cluster) == [false, false])
        refuse()
        cluster.cut = []
        cluster.run(.seconds(10))
        #expect(isShutOut(cluster) == [false, false] && cluster["a"].core.divergences.table.isEmpty)
    }
}
