import NodeReport
import ProblemCatalogue
import Testing

@testable import ClusterView

/// The verdict names what harms clients most, blames the right node, and decides the strict exit status.
@Suite struct VerdictTests {
    private static let fine = [broker("a", 0, age: 400)]
    private static let elected = [broker("a", 0, age: 400, address: "h:2")]
    private static let former = [
        broker("a", 0, age: 80_000, address: "h:1"), broker("a", 1, age: 80_000, address: "h:2"),
    ]

    private static func with(_ reading: NodeReading, warning: String? = nil, lost: Bool = false) -> NodeReading {
        var reading = reading
        reading.status?.warnings = warning.map { [.init(reason: $0, text: "t")] }
        if lost {
            reading.status?.lost = [
                .init(cluster: "C", name: "a", id: 0, address: "h:1", sinceMillis: 7, silenceMillis: 120_000)
            ]
        }
        return reading
    }

    private static func differing(_ kind: String, id: Int = 0) -> String {
        #"{"mode":"observe","divergences":[{"kind":"\#(kind)","peer":"ns-3","broker":"a","id":\#(id),"address":"h:2","sinceMillis":9000}]}"#
    }

    private static func cut(from peer: Int, for time: Int = 60_000, state: String = "ready") -> String {
        #"{"mode":"protect","state":"\#(state)","peers":[{"name":"ns-\#(peer)","downMillis":\#(time)}]}"#
    }

    private static let cases: [([NodeReading], Int32, String)] = [
        (
            [with(ours(1, [broker("a", 1, age: 1)]), warning: "storage", lost: true)], 0,
            "NOT OK: broker group a has no master: a:0 disappeared without unregistering (and 1 more)"
        ),
        (
            [with(ours(1, fine), warning: "storage"), ours(2, [])], 1,
            "NOT OK: ns-2 receives no heartbeats from a:0 (and 1 more)"
        ),
        (
            [
                ours(1, fine, gossip: cut(from: 2)),
                with(ours(2, [], gossip: cut(from: 1, state: "isolated")), warning: "notReady"),
            ], 1, "NOT OK: ns-2 is isolated: no peer answers it, and it receives no heartbeats"
        ),
        (
            [ours(1, elected), ours(2, elected), ours(3, former)], 1,
            "NOT OK: ns-3 has missed a change of roles: a:0 is now h:2"
        ),
        (
            [ours(1, former), ours(2, former), ours(3, elected)], 1,
            "NOT OK: ns-1 and ns-2 have missed a change of roles: a:0 is now h:2"
        ),
        // Only one node of the cluster is asked.
        (
            [ours(1, elected, gossip: differing("missingHere", id: 1))], 1,
            "NOT OK: ns-3 has missed a change of roles: a:0 is now h:2"
        ),
        (
            [ours(1, former, gossip: differing("missingHere"))], 1,
            "NOT OK: ns-1 has missed a change of roles: a:0 is now h:2"
        ),
        ([ours(1, fine, gossip: differing("missingThere"))], 0, "NOT OK: ns-3 receives no heartbeats from a:0"),
        (
            [with(ours(1, [], gossip: differing("missingHere")), lost: true)], 0,
            "NOT OK: ns-1 receives no heartbeats from a:0"
        ),
        ([ours(1, fine, gossip: cut(from: 2))], 0, "OK: 1 node is up (1 peer not asked); 1 broker"),
    ]

    @Test(arguments: cases.indices) func verdict(_ index: Int) {
        let (readings, exitStatus, verdict) = Self.cases[index]
        let status = ClusterStatus(cluster: "", readings)
        #expect(status.verdict == verdict)
        #expect(
            status.conclusion.exitStatus == exitStatus
                && status.strictConclusion.exitStatus == (verdict.hasPrefix("OK") ? 0 : 1))
        #expect(readings.count > 1 || !status.lines(colour: false).contains { $0.contains("down") })
    }

    @Test func aDurationContinuesAfterTheExpiry() {
        let node = Self.with(ours(1, [broker("a", 1, age: 1)]), lost: true)
        #expect(ClusterModel(cluster: "", readings: [node]).findings.map(\.sinceMillis) == [120_007, 120_007])
        #expect(
            ClusterModel(cluster: "", readings: [node, ours(2, Self.fine)]).differences.first?.sinceMillis == 120_007)
    }

    @Test(arguments: [(nil, true), (75_000, false), (49_000, true)] as [(Int64?, Bool)])
    func theNodeDecidesWhatIsLate(_ limit: Int64?, _ isLate: Bool) {
        var slow = broker("a", 0, age: 50_000)
        slow.lateAfterMillis = limit
        let status = ClusterStatus(cluster: "", [ours(1, [slow]), ours(2, Self.fine)])
        #expect(status.brokers[0].nodes["ns-1"]?.isLate == isLate && status.isHealthy != isLate)
    }
}
