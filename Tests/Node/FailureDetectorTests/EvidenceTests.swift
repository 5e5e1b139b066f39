import Basics
import FailureDetector
import Testing

/// What heartbeats, answers and the reports of peers change besides the state, and what the detector reports about it.
@Suite struct EvidenceTests {
    private let bench = Bench(.protect)

    private var report: BrokerReport? { bench.detector.report(Bench.id) }

    @Test func aLeaseBeginsAfterTheTimeoutAndEndsWithAHeartbeat() {
        bench.answer()
        bench.wait(.seconds(60)) { bench.answer() }
        bench.send(.peer(.heartbeat(bench.now)))
        bench.wait(.seconds(60)) { bench.answer() }
        let timeoutPassed = bench.now
        bench.send(.peer(.heartbeat(bench.now)))
        #expect(report?.leasedSince == nil)
        bench.wait(.nanoseconds(1))
        #expect(report?.leasedSince == timeoutPassed)
        bench.effects = []
        bench.heartbeat()
        #expect(report?.leasedSince == nil && bench.effects == [.lease(Bench.id, isOver: true)])
    }

    @Test func aCloseIsReportedToThePeersOnce() {
        bench.answer()
        #expect(bench.detector.figures.inDoubt == 0)
        bench.effects = []
        bench.send(.disconnected)
        let reports = bench.effects.filter { if case .consultPeers = $0 { true } else { false } }
        #expect(reports == [.consultPeers(Bench.id, .closed)] && bench.detector.figures.inDoubt == 1)
    }

    /// The port has never answered this node.
    @Test(arguments: [(true, BrokerState.unreachable), (false, .alive)])
    func silenceAtAPeerCountsWhileThatPeerProbes(goesOnProbing: Bool, expected: BrokerState) {
        let last = bench.now
        bench.send(.peer(.sign(last, portAnswer: last)))
        for _ in 0..<17 {
            bench.wait(.seconds(2))
            bench.send(.peer(.sign(last, portAnswer: goesOnProbing ? last : nil)))
        }
        #expect(bench.state == expected)
    }

    /// Otherwise the old refusal and the later close together would count as death.
    @Test func aHeartbeatClearsARefusalThatTheBrokerHasSurvived() {
        bench.answer()
        bench.send(.peer(.doubt(.refused)))
        bench.accept()
        bench.wait(.seconds(1))
        #expect(bench.state == .alive)
        bench.heartbeat()
        bench.send(.peer(.doubt(.closed)))
        bench.wait(.seconds(1))
        #expect(bench.state == .alive)
    }

    @Test(arguments: [(Duration.seconds(10) - .nanoseconds(1), ProbeStatus.probed), (.seconds(10), .noAnswer)])
    func aPortMayLagBehindTheHeartbeatsByLessThanTenSeconds(lag: Duration, expected: ProbeStatus) {
        bench.answer()
        bench.wait(lag)
        bench.heartbeat()
        #expect(bench.probe == expected)
    }

    @Test func aHeartbeatThatHasWaitedIsAnOldSignButRestartsTheTimeout() {
        bench.wait(.seconds(5))
        let start = bench.now
        bench.wait(.seconds(20))
        bench.heartbeat()
        bench.handle(.resumed(pausedSince: start))
        #expect(report?.ownSign == start && report?.expiry == bench.now + .seconds(120))
    }

    @Test func aReturnToTheRoutesIsCountedOnce() {
        bench.answer()
        bench.wait(.seconds(40))
        #expect(bench.detector.counters.returns == 0)
        bench.answer()
        #expect(bench.detector.counters.returns == 1 && bench.detector.counters.returnsWithoutHeartbeat == 1)
    }

    @Test func aRemovedBrokerLeavesNothingBehind() {
        bench.answer()
        bench.handle(.removed(Bench.id))
        #expect(report == nil && bench.connections.isEmpty)
        #expect(!bench.detector.isDrained(Bench.id) && !bench.detector.isExcluded(Bench.id))
    }
}
