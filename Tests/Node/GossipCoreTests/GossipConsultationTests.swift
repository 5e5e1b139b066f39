import Basics
import Testing

@testable import GossipCore

/// Gossip carries the failure detector's doubts and the answers to probes.
@Suite struct GossipConsultationTests {
    private let broker = CoreCluster.identity(1)

    private func cluster(_ change: (CoreCluster) -> Void = { _ in }) -> CoreCluster {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        change(cluster)
        for node in cluster.nodes { cluster.register(1, at: node) }
        cluster.run(.seconds(10))
        return cluster
    }

    private func consult(_ cluster: CoreCluster, _ doubt: Doubt?) {
        cluster.input(cluster["a"]) { $0.consult(about: broker, doubt: doubt, now: cluster.clock(cluster["a"])) }
    }

    @Test func nothingIsSentUnlessTheDetectorAsks() {
        let cluster = cluster()
        #expect([22, 23, 24].allSatisfy { cluster.framesByKind[$0] == nil })
    }

    @Test(arguments: Doubt.allCases) func aDoubtArrivesAtOnce(_ doubt: Doubt) {
        let cluster = cluster()
        consult(cluster, doubt)
        cluster.run(.milliseconds(2))
        #expect(cluster["b"].evidence.map(\.evidence) == [.doubt(doubt)])
    }

    @Test(arguments: [1, 300]) func anAnswerIsOlderByTheRoundTripAtMost(latency: Int) throws {
        let cluster = cluster { $0.latency = .milliseconds(latency) }
        let (a, b) = (cluster["a"], cluster["b"])
        b.tables.rows[1]?.hearing.lastSign = cluster.clock(b)
        b.tables.rows[1]?.hearing.portAnswer = cluster.clock(b) + .seconds(-2)
        let answeredAt = cluster.clock(a)
        consult(cluster, nil)
        cluster.run(.seconds(1))
        guard case .sign(let sign, let port?)? = a.evidence.first?.evidence else {
            return #expect(Bool(false), "\(a.evidence)")
        }
        let allowed = Duration.zero ... .milliseconds(2 * latency + 10)
        #expect(allowed.contains(answeredAt - sign) && allowed.contains(answeredAt - port - .seconds(2)))
    }

    @Test func moreBrokersThanFitAFrameAreAllAskedAbout() {
        let cluster = cluster()
        let a = cluster["a"]
        for broker in 2...2_500 {
            for node in cluster.nodes { cluster.register(broker, at: node) }
            a.core.consult(about: CoreCluster.identity(broker), doubt: .closed, now: cluster.clock(a))
        }
        cluster.run(.milliseconds(10))
        #expect(cluster.nodes.map(\.evidence.count) == [2_499, 2_499])
    }

    @Test(arguments: [false, true]) func aRefusalJustBeforeANewLinkIsSentOnlyIfTheBrokerLeaves(leaves: Bool) {
        let cluster = cluster()
        let (a, b) = (cluster["a"], cluster["b"])
        cluster.cut = ["a>b", "b>a"]
        cluster.run(.seconds(15))
        cluster.cut = []
        for _ in 0..<150 where a.core.peers[0].link == nil {
            consult(cluster, .refused)
            cluster.run(.milliseconds(100))
        }
        cluster.run(.milliseconds(500))
        #expect(a.core.peers[0].link != nil && b.evidence.isEmpty)
        if leaves { cluster.leave(1, at: a, .connectionClosed) }
        cluster.run(.seconds(5))
        #expect(b.evidence.map(\.evidence).contains(.doubt(.refused)) == leaves)
    }

    @Test(arguments: [false, true]) func aRefusalIsSentAgainOnANewLink(hasReturned: Bool) {
        let cluster = cluster()
        let (a, b) = (cluster["a"], cluster["b"])
        cluster.cut = ["a>b", "b>a"]
        cluster.run(.seconds(15))
        consult(cluster, .refused)
        cluster.leave(1, at: a, .connectionClosed)
        if hasReturned { cluster.register(1, at: a) }
        cluster.run(.seconds(5))
        cluster.cut = []
        cluster.run(.seconds(15))
        #expect(b.evidence.map(\.evidence).contains(.doubt(.refused)) == !hasReturned)
    }

    @Test(arguments: [false, true]) func theRefusalOfASlaveReachesAPeerThatHasItAsMaster(isCutMeanwhile: Bool) {
        let cluster = cluster()
        let a = cluster["a"]
        var slave = broker
        slave.id = 1
        if isCutMeanwhile { cluster.cut = ["a>b", "b>a"] }
        cluster.register(1, at: a, as: slave)
        cluster.run(.seconds(15))
        cluster.input(a) { $0.consult(about: slave, doubt: .refused, now: cluster.clock(a)) }
        cluster.leave(1, at: a, .connectionClosed)
        cluster.cut = []
        cluster.run(.seconds(15))
        #expect(cluster["b"].evidence.map(\.evidence).contains(.doubt(.refused)))
    }
}
