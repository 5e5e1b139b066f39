import Basics
import FailureDetector
import Testing

/// What a node sends and decides while a firewall rejects or drops its packets. The transition table has the states.
@Suite struct FirewallTests {
    @Test(arguments: [true, false]) func onlyANodeThatIsNotRefusedExcludesAfterAPeersRefusal(isRefused: Bool) {
        let bench = Bench(.protect)
        bench.answer()
        bench.wait(.milliseconds(100))
        bench.send(.peer(.doubt(.refused)))
        bench.wait(.milliseconds(10))
        if isRefused { bench.end(.refused) }
        bench.wait(.seconds(2)) { bench.send(.peer(.doubt(.unresolved))) }
        #expect(bench.state == (isRefused ? .alive : .unreachable))
    }

    @Test func aRejectedBrokerIsNeitherReportedNorDrained() {
        var timeouts = DetectorTimeouts()
        timeouts.drainsUnlisted = true
        let bench = Bench(.protect, timeouts: timeouts)
        bench.answer()
        bench.end(.closed)
        bench.wait(.seconds(30)) { bench.end(.refused) }
        #expect(bench.state == .suspect && bench.detector.drainedCount == 0)
        #expect(!bench.effects.contains { if case .consultPeers(_, _?) = $0 { true } else { false } })
    }

    /// With ACL 1.0, the next probe would otherwise wait for an overdue heartbeat.
    @Test(arguments: [true, false]) func aBrokerThatSeemedKilledIsProbedUntilItAnswers(isDenied: Bool) {
        let bench = Bench(.protect)
        bench.answer(isAccessDenied: isDenied)
        bench.wait(.milliseconds(100))
        bench.send(.peer(.doubt(.refused)))
        bench.wait(.seconds(5)) { bench.end(.failed) }
        #expect(bench.detector.excludedCount == 1)
        bench.wait(.seconds(2)) { bench.answer(isAccessDenied: isDenied) }
        #expect(bench.detector.excludedCount == 0)
    }

    /// The port has never answered.
    @Test(arguments: [true, false]) func aNodeThatReachesTheHostOutweighsAPeersRefusal(isAccepted: Bool) {
        let bench = Bench(.protect)
        bench.send(.peer(.doubt(.refused)))
        if isAccepted { bench.accept() }
        bench.wait(.seconds(1))
        #expect(bench.state == (isAccepted ? .alive : .unreachable))
    }

    /// In a one-way cut, one more heartbeat of each broker arrives.
    @Test func theOutageGuardCountsSilentPorts() {
        let bench = Bench(.protect, otherHosts: 0)
        for number: UInt32 in 1...2 { bench.add(number, host: "host-\(number)") }
        bench.answer()
        for number: UInt32 in 0...2 {
            bench.wait(.seconds(8))
            bench.handle(.heartbeat(.of(ReplicaToken(number: number)), overdueAfter: Bench.overdue))
        }
        bench.wait(.seconds(60))
        #expect(bench.detector.isOutage && bench.detector.counters.exclusions == 0)
    }
}
