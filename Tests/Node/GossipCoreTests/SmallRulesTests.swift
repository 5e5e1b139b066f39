import Basics
import Testing

@testable import GossipCore

/// Rules that whole clusters seldom depend on.
@Suite struct SmallRulesTests {
    private let hash = KeyedHash(low: 1, high: 2)

    @Test func namesThatRunTogetherAreOtherReplicas() {
        let one = ReplicaIdentity(cluster: "ab", name: "c", id: 0, address: "x:1")
        let other = ReplicaIdentity(cluster: "a", name: "bc", id: 0, address: "x:1")
        #expect(hash.replica(one) != hash.replica(other))
    }

    @Test func patienceGrowsWithEachMissAndComesBack() {
        var health = LocalHealth()
        for miss in 0..<12 {
            #expect(health.stretch == min(miss + 1, 9))
            health.failed()
        }
        health.succeeded()
        #expect(health.stretch == 8)
    }

    @Test func strangersAreRefusedUnlessWantedAndCounted() {
        let settings = GossipSettings(node: "a", label: "l", mode: .protect, hash: hash, salt: 1)
        var core = Gossip(settings, incarnation: 1, seed: 1, now: .zero)
        core.refusedLink()
        let counters = core.counters
        #expect(!settings.acceptsUnlistedPeers)
        #expect(counters.refusedLinks == 1 && counters.quarantinedOperations == 0)
    }

    @Test func departuresAreBounded() {
        var table = DepartureTable()
        var taken = 0
        for replica in 0...UInt64(GossipLimits.departures) {
            table.evicted(replica, event: AgeBound(heardAt: .zero), timeout: .seconds(1), at: .zero)
            if table.unregisteredAtPeer(replica, age: .zero, timeout: .seconds(1), at: .zero + .seconds(1)) {
                taken += 1
            }
        }
        #expect(table.floors.count == GossipLimits.departures && taken == GossipLimits.departures / 2)
    }

    @Test func aDifferenceIsToldAtItsSecondSight() {
        var table = DivergenceTable(persistence: .zero)
        let key = DivergenceTable.Key(peer: 0, kind: .content, subject: 1)
        let told = (1...3).map { _ in table.saw(key, nil, peer: "b", at: .zero, text: "", advice: "") != nil }
        #expect(told == [false, true, false])
    }

    @Test func stampsEndInTheYear4199() {
        var log = OperationLog()
        let outcomes = [1 << 62, 1 << 62 - 1].map { (stamp: UInt64) in
            log.join(
                KVOperation(namespace: "n", key: "k", value: "v", hlc: stamp, node: "a"), at: WallTime(milliseconds: 0))
        }
        #expect(outcomes == [.refused, .adopted])
    }

    @Test func aHandoverThatNobodyAskedForIsCounted() throws {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        cluster.run(.seconds(3))
        let a = cluster["a"]
        let link = a.core.peers[0].link
        cluster.hand(
            .handover(.init(echo: 1, clock: .zero, nextCursor: 0, entries: [], images: [])), to: a,
            on: try #require(link))
        #expect(a.core.counters.unsolicitedAnswers == 1)
    }

    @Test func aNodeOnItsOwnWaitsForBrokersWithTheLongestPeriod() {
        let cluster = CoreCluster(["a", "b"], mode: .protect, ready: false)
        cluster["b"].isDown = true
        cluster.run(.seconds(30))
        cluster.register(1, at: cluster["a"])
        cluster.run(.seconds(34))
        #expect(cluster["a"].states == [])
        cluster.run(.seconds(2))
        #expect(cluster["a"].states == [.ready])
    }

    @Test func aGoodbyeThatIsToldAgainIsForgottenNoSooner() {
        var table = DepartureTable()
        table.unregistered(1, timeout: .seconds(300), at: .zero)
        let isNews = table.unregisteredAtPeer(1, age: .zero, timeout: .seconds(120), at: .zero + .seconds(1))
        #expect(isNews && table.tombstones[1]?.keptUntil == .zero + .seconds(600))
    }
}
