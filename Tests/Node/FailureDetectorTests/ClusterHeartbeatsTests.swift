import Basics
import FailureDetector
import Testing

/// The brokers of a cluster whose heartbeats stopped together leave together.
@Suite struct ClusterHeartbeatsTests {
    private static func id(_ index: Int) -> BrokerID { .of(ReplicaToken(number: UInt32(index))) }

    /// Three brokers register once, at these seconds. Returns the seconds at which they leave.
    private func departures(
        _ policy: DetectorPolicy = .protect, heartbeats: [Int] = [0, 10, 20], clusters: String = "aaa",
        eachSecond: (Bench, Int) -> Void = { _, _ in }
    ) -> [Int] {
        let bench = Bench(policy, otherHosts: 0)
        var lastPresent = [0, 0, 0]
        for second in 0..<250 {
            for (index, cluster) in clusters.enumerated() where heartbeats[index] == second {
                if index > 0 { bench.add(UInt32(index), host: "host-\(index)") }
                bench.detector.setCluster("\(cluster)", of: Self.id(index))
            }
            eachSecond(bench, second)
            for index in 0..<3 where bench.detector.report(Self.id(index)) != nil { lastPresent[index] = second }
            bench.wait(.seconds(1))
        }
        #expect(!bench.effects.contains { if case .lease = $0 { true } else { false } })
        return lastPresent
    }

    @Test(arguments: [
        ([0, 10, 20], "aaa", [140, 140, 140]), ([0, 10, 37], "aaa", [157, 157, 157]),
        // The first was overdue before the last heartbeat of another.
        ([0, 10, 38], "aaa", [120, 158, 158]), ([0, 10, 100], "aaa", [120, 130, 220]),
        // Another cluster neither ends the rule nor is waited for.
        ([0, 10, 100], "aab", [130, 130, 220]), ([0, 10, 20], "aab", [130, 130, 140]),
    ])
    func theyWaitForTheLastTimeout(heartbeats: [Int], clusters: String, expected: [Int]) {
        #expect(departures(heartbeats: heartbeats, clusters: clusters) == expected)
    }

    @Test(arguments: [25, 250], [false, true]) func probesDoNotMatter(answersUntil end: Int, isDenied: Bool) {
        #expect(departures { if $1 < end { $0.answer(isAccessDenied: isDenied) } } == [140, 140, 140])
    }

    @Test(arguments: [DetectorPolicy.apache, .off, .observe]) func onlyInModeProtect(_ policy: DetectorPolicy) {
        #expect(departures(policy) == [120, 130, 140])
    }

    @Test func itIsDecidedOnceAtEachTimeout() {
        let left = departures { if $1 == 125 { $0.handle(.heartbeat(Self.id(2), overdueAfter: Bench.overdue)) } }
        #expect(left == [140, 130, 245])
    }

    @Test(arguments: [120, 125]) func theCloseOfAnIdleConnectionRemovesNobody(at second: Int) {
        let left = departures {
            if $1 < 25 { $0.answer() } else { $0.end(.refused) }
            if $1 == second { $0.send(.disconnected) }
            #expect(!$0.effects.contains(.consultPeers(Bench.id, .closed)))
        }
        #expect(left == [140, 140, 140])
    }

    /// The refusals can be a firewall's only while the others of its cluster are silent too.
    @Test(arguments: [("aaa", 125...128), ("aab", 130...130)])
    func aRefusalCountsOnceAnotherBrokerIsBack(clusters: String, expected: ClosedRange<Int>) {
        let left = departures(clusters: clusters) {
            if $1 < 25 { $0.answer() } else { $0.end(.refused) }
            if $1 == 121 { $0.send(.disconnected) }
            if $1 == 125 { $0.handle(.heartbeat(Self.id(2), overdueAfter: Bench.overdue)) }
        }
        #expect(expected.contains(left[0]))
    }

    /// The first broker is silent from 25 s on. A sign of another one long after that shows that no firewall hides them all.
    @Test(arguments: [(50, 140...140), (80, 121...124)])
    func aRefusalCountsIfAnotherBrokerHasOutlivedIt(sign: Int, expected: ClosedRange<Int>) {
        let left = departures {
            if $1 < 25 { $0.answer() } else { $0.end(.refused) }
            if $1 == sign { $0.handle(.broker(Self.id(2), .peer(.sign($0.now, portAnswer: $0.now)))) }
            if $1 == 121 { $0.send(.disconnected) }
        }
        #expect(expected.contains(left[0]))
    }
}
