import Basics
import FailureDetector
import Testing

/// How often a broker is dialled and probed. Each dial is two lines in its log, and under ACL 1.0 each probe is fourteen.
@Suite struct ProbeTests {
    /// Ten minutes of heartbeats.
    private func run(_ bench: Bench, period: Int = 30, _ port: () -> Void) {
        port()
        for _ in 0..<600 / period {
            bench.wait(.seconds(period), port)
            bench.heartbeat()
            port()
        }
    }

    @Test(arguments: [10, 30, 60]) func aHealthyBrokerGetsOneConnectionAndAProbeEveryTwoSeconds(period: Int) {
        let bench = Bench(.protect)
        run(bench, period: period) { bench.answer() }
        #expect(bench.dials == 1 && bench.sends == 300 && bench.probe == .probed)
        #expect(bench.effects.count == 301, "the peers are not asked, and the state never changes")
    }

    @Test(arguments: [DetectorPolicy.off, .apache]) func withoutGossipAHealthyBrokerIsLeftAlone(
        _ policy: DetectorPolicy
    ) {
        let bench = Bench(policy)
        run(bench) { bench.answer() }
        #expect(bench.effects.isEmpty)
    }

    @Test(arguments: [(30, 21), (1, 61)]) func aPortThatNeverAnsweredIsTriedOncePerHeartbeat(period: Int, dials: Int) {
        let bench = Bench(.protect)
        run(bench, period: period) { bench.end(.refused) }
        #expect(bench.dials == dials && bench.probe == .noAnswer && bench.state == .alive)
    }

    @Test func aBrokerThatRegistersWhileItsPortIsSilentIsNotExcluded() {
        let bench = Bench(.protect)
        bench.answer()
        run(bench) {}
        #expect(bench.detector.counters.exclusions == 0 && bench.probe == .noAnswer)
    }

    @Test(arguments: [nil, ProbeEnd.refused, .closed], [false, true])
    func aPortFailsAfter34SecondsAndWorksAtItsNextAnswer(end: ProbeEnd?, isRemembered: Bool) {
        let bench = Bench(.protect)
        func pass(seconds: Int) {
            for _ in 0..<seconds {
                bench.wait(.seconds(1)) {
                    if let end { bench.end(end) }
                    bench.heartbeat()
                }
            }
        }
        // A port that has only ever closed its connections is not probed.
        if isRemembered, end != .closed { bench.send(.portExpected) } else { bench.answer() }
        pass(seconds: 33)
        #expect(bench.detector.failed == [])
        pass(seconds: 2)
        #expect(bench.detector.failed == [Bench.id] && bench.state == .alive)
        let problems = bench.detector.portProblems(now: bench.now)
        #expect(problems.silent == [Bench.id] && problems.unprobed == [])
        bench.wait(.seconds(3)) { bench.answer() }
        #expect(bench.detector.failed == [])
    }

    /// A peer gives no probe target if its probes are off, and the broker may register only a minute later.
    @Test func aPortThatThisNodeDoesNotProbeHasNotFailed() {
        let (bench, learned) = (Bench(.protect), BrokerID.of(ReplicaToken(number: 99)))
        bench.learn(learned)
        bench.handle(.broker(learned, .target(nil)))
        bench.handle(.broker(learned, .portExpected))
        bench.wait(.seconds(100)) {
            bench.heartbeat()
            bench.answer()
            bench.handle(.broker(learned, .peer(.sign(bench.now, portAnswer: nil))))
            #expect(bench.detector.failed == [])
        }
    }

    @Test func aPauseOfTheNodeFailsNoPort() {
        let bench = Bench(.protect)
        bench.answer()
        bench.pause(.seconds(60))
        bench.wait(.milliseconds(500))
        bench.heartbeat()
        bench.wait(.seconds(5))
        #expect(bench.detector.failed == [])
    }

    @Test func underAccessControlOnlyAnOverdueBrokerIsProbed() {
        let bench = Bench(.protect)
        run(bench) { bench.answer(isAccessDenied: true) }
        #expect(bench.dials == 1 && bench.sends == 0 && bench.probe == .accessControl && bench.connections.isEmpty)
        bench.wait(.seconds(71))
        #expect(bench.dials > 1 && bench.state == .suspect)
        bench.wait(.seconds(1))
        #expect(bench.state == .unreachable)
    }

    @Test func aPortThatClosesOnUsIsProbedOnlyInDoubt() {
        let bench = Bench(.protect)
        run(bench) {
            bench.accept()
            bench.end(.closed)
        }
        #expect(bench.dials == 1 && bench.probe == .closesConnection)
        bench.send(.peer(.doubt(.closed)))
        #expect(bench.dials == 2)
    }

    @Test func aPortThatRejectsTheNodeIsTriedOnceAMinuteAndIsNoRefusal() {
        let bench = Bench(.protect)
        bench.answer()
        bench.end(.closed)
        bench.wait(.seconds(3))
        bench.end(.rejected)
        bench.effects = []
        for _ in 0..<150 {
            bench.wait(.seconds(1))
            bench.heartbeat()
            bench.end(.rejected)
        }
        #expect(bench.dials == 2)
        #expect(bench.probe == .rejectsCertificate && bench.state == .alive)
        let problems = bench.detector.portProblems(now: bench.now)
        #expect(problems.silent == [] && problems.unprobed == [Bench.id])
        let hasFailed = bench.detector.hasFailed(Bench.id)
        #expect(!hasFailed)

        bench.register(Bench.id, host: "10.0.0.1")
        bench.answer()
        #expect(bench.dials == 3 && bench.probe == .probed)
    }

    @Test func aSharedAddressIsNeitherProbedNorEvidence() {
        let bench = Bench(.protect)
        bench.answer()
        bench.send(.targetShared(true))
        bench.effects = []
        bench.wait(.seconds(119))
        #expect(bench.dials == 0 && bench.connections.isEmpty && bench.probe == .sharedAddress && bench.state == .alive)
    }

    @Test func anUnansweredProbeKeepsItsConnectionBesideANewOne() {
        let bench = Bench(.protect)
        bench.answer()
        let first = bench.connections[0].id
        bench.wait(.seconds(30)) { bench.accept() }
        #expect(bench.connections.count == 2 && bench.connections[0].id == first)
        bench.answer()
        #expect(bench.connections.count == 1 && bench.connections[0].id != first && bench.state == .alive)
    }

    @Test func aServerThatClosesAfterEachAnswerIsNotDialledWithoutEnd() {
        let bench = Bench(.protect)
        bench.answer()
        bench.send(.disconnected)
        for _ in 0..<100 {
            bench.answer()
            bench.end(.closed)
        }
        #expect(bench.dials == 3)
    }

    @Test func refusalsDoNotEchoBetweenNodes() {
        let bench = Bench(.protect)
        bench.answer()
        // Not all peers report a refusal, so the doubt stays open.
        bench.handle(.connectedPeers(101))
        bench.send(.disconnected)
        for _ in 0..<100 {
            bench.send(.peer(.doubt(.refused)))
            bench.end(.refused)
        }
        #expect(bench.dials == 2 && bench.effects.count { $0 == .consultPeers(Bench.id, .refused) } == 1)
    }

    @Test func theStandInConnectionClosesWithTheNextRegistration() {
        let bench = Bench(.off)
        bench.send(.disconnected)
        bench.answer()
        #expect(bench.connections.count == 1 && bench.effects.contains(.survivedClose(Bench.id)))
        bench.heartbeat()
        bench.send(.connected(ProbeTarget(Address(host: "10.0.0.1", port: 10_911))))
        #expect(bench.connections.isEmpty)
    }

    @Test(arguments: [5, 34, 60]) func unreachableComesExactlyAfterItsTimeout(seconds: Int) {
        var timeouts = DetectorTimeouts()
        timeouts.unreachable = .seconds(seconds)
        let bench = Bench(.protect, timeouts: timeouts)
        bench.answer()
        bench.wait(.seconds(seconds) - .nanoseconds(1))
        #expect(bench.detector.excludedCount == 0)
        bench.wait(.nanoseconds(1))
        #expect(bench.detector.excludedCount == 1)
    }

    @Test(arguments: [false, true]) func theReportNamesWhatIsSilent(accepts: Bool) {
        let bench = Bench(.observe)
        bench.answer()
        bench.wait(.seconds(40)) { if accepts { bench.accept() } }
        #expect(bench.detector.report(Bench.id)?.silence == (accepts ? .processHung : .machineSilent))
        #expect(bench.detector.excludedCount == 0)
    }
}
