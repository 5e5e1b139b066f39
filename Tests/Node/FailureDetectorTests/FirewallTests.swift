import Basics
import FailureDetector
import Testing

/// What a node sends and decides while a firewall rejects or drops its packets. The transition table has the states.
@Suite struct FirewallTests {
    @Test(arguments: [true, false]) func onlyANodeThatIsNotRefusedWritesAfterAPeersRefusal(isRefused: Bool) {
        let bench = Bench(.protect)
        bench.answer()
        bench.wait(.milliseconds(100))
        bench.send(.peer(.doubt(.refused)))
        bench.wait(.milliseconds(10))
        if isRefused { bench.end(.refused) }
        bench.wait(.seconds(2)) { bench.send(.peer(.doubt(.unresolved))) }
        #expect(bench.effects.contains(.askOverRegistration(Bench.id)) != isRefused)
        #expect(bench.state == (isRefused ? .alive : .dead))
    }

    @Test func aRejectedBrokerIsNeitherReportedNorDrained() {
        var timeouts = DetectorTimeouts()
        timeouts.drainsUnlisted = true
        let bench = Bench(.protect, timeouts: timeouts)
        bench.answer()
        bench.end(.closed)
        bench.wait(.seconds(10)) { bench.end(.refused) }
        bench.send(.disconnected)
        bench.wait(.seconds(20)) { bench.end(.refused) }
        #expect(bench.state == .suspect && bench.detector.drainedCount == 0)
        #expect(!bench.effects.contains { if case .consultPeers(_, _?) = $0 { true } else { false } })
    }

    /// The firewall resets the connection on which the node asks for a peer. Apache's NameServer would still list the broker.
    @Test(arguments: [true, false]) func onlyACloseThatTheNodeDidNotCauseTakesTheWriteBit(isAsked: Bool) {
        var timeouts = DetectorTimeouts()
        timeouts.drainsUnlisted = true
        let bench = Bench(.protect, timeouts: timeouts)
        bench.send(.target(nil))
        bench.wait(.seconds(20))
        if isAsked { bench.send(.peer(.doubt(.closed))) }
        bench.send(.disconnected)
        bench.send(.peer(.sign(bench.now, portAnswer: nil)))
        bench.wait(.seconds(99))
        #expect(bench.detector.isDrained(Bench.id) != isAsked)
        bench.send(.peer(.heartbeat(bench.now)))
        bench.wait(.seconds(2))
        #expect(bench.detector.isDrained(Bench.id) == true)
    }

    /// The port has never answered, and the broker is too busy to answer on its registration connection.
    @Test(arguments: [true, false]) func aNodeThatReachesTheHostOutweighsAPeersRefusal(isAccepted: Bool) {
        let bench = Bench(.protect)
        bench.send(.peer(.doubt(.refused)))
        if isAccepted { bench.accept() }
        bench.wait(.seconds(1))
        #expect(bench.state == (isAccepted ? .alive : .dead))
    }

    /// In a one-way cut, one more heartbeat of each broker arrives.
    @Test func theOutageGuardCountsSilentPorts() {
        let bench = Bench(.protect, otherHosts: 0)
        for number: UInt32 in 1...2 { bench.add(number, host: "host-\(number)") }
        bench.answer()
        for number: UInt32 in 0...2 {
            bench.wait(.seconds(8))
            bench.handle(.heartbeat(.firstHand(ReplicaToken(number: number)), overdueAfter: Bench.overdue))
        }
        bench.wait(.seconds(60))
        #expect(bench.detector.isOutage && bench.detector.counters.exclusions == 0)
    }
}
