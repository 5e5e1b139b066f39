import Basics
import FailureDetector
import Testing

/// Brokers that only the peers reach: producers also need this node's own evidence, and a witnessed port's silence counts.
@Suite struct OwnEvidenceTests {
    private static let learned = BrokerID.of(ReplicaToken(number: 99))
    private static let target = ProbeTarget(Address(host: "10.0.0.9", port: 10_911))

    private func bench(drainsUnlisted: Bool = true, answers: Bool = true) -> Bench {
        var timeouts = DetectorTimeouts()
        timeouts.drainsUnlisted = drainsUnlisted
        let bench = Bench(.protect, timeouts: timeouts, otherHosts: 4)
        if answers { bench.answer() }
        return bench
    }

    /// Time passes, in which a peer has heartbeats and answers.
    private func waitCutOff(_ bench: Bench, _ duration: Duration) {
        bench.wait(duration) {
            bench.send(.peer(.heartbeat(bench.now)))
            bench.send(.peer(.sign(bench.now, portAnswer: bench.now)))
        }
    }

    private func learn(_ bench: Bench, target: ProbeTarget? = target, isAdded: Bool = false) {
        bench.learn(Self.learned)
        bench.handle(.broker(Self.learned, .portWitnessed))
        bench.handle(.broker(Self.learned, .portSilent(since: isAdded ? .never : bench.now)))
        bench.handle(.broker(Self.learned, .target(target)))
    }

    @Test(arguments: [true, false]) func aKeptBrokerIsDrainedFromItsTimeoutUntilItReturns(byHeartbeat: Bool) {
        let bench = bench()
        waitCutOff(bench, .seconds(120))
        #expect(bench.detector.drainedCount == 0)
        waitCutOff(bench, .milliseconds(1))
        #expect(bench.detector.isDrained(Bench.id) && bench.state == .alive)
        if byHeartbeat { bench.heartbeat() } else { bench.answer() }
        #expect(bench.detector.drainedCount == 0)
    }

    @Test func aKeptBrokerIsDrainedTenSecondsAfterItsLastAnswer() {
        let bench = bench()
        bench.wait(.seconds(200)) {
            bench.send(.peer(.heartbeat(bench.now)))
            bench.answer()
        }
        waitCutOff(bench, .seconds(7.9))
        #expect(!bench.effects.contains(.drain(Bench.id, isOver: false)))
        waitCutOff(bench, .seconds(2.1))
        #expect(bench.detector.isDrained(Bench.id) == true)
    }

    /// A firewall rejects both the registration connection and the probes.
    @Test func aRefusingPortIsProbedUntilItAnswers() {
        let bench = bench()
        bench.send(.disconnected)
        bench.end(.closed)
        bench.end(.refused)
        bench.send(.peer(.sign(bench.now, portAnswer: bench.now)))
        waitCutOff(bench, .seconds(10))
        #expect(bench.detector.isDrained(Bench.id) == true)
        bench.wait(.seconds(2)) { bench.answer() }
        #expect(bench.detector.drainedCount == 0)
    }

    @Test func inReplicateItStaysWritable() {
        let bench = bench(drainsUnlisted: false)
        waitCutOff(bench, .seconds(150))
        #expect(bench.state == .alive && bench.detector.drainedCount == 0)
    }

    @Test(arguments: [true, false]) func anUnprobedBrokerIsDrainedFromItsTimeoutUntilItRegisters(hasTarget: Bool) {
        let bench = bench(answers: false)
        if !hasTarget { bench.send(.target(nil)) }
        bench.send(.peer(.heartbeat(bench.now + .seconds(60))))
        bench.wait(.seconds(120))
        #expect(bench.detector.drainedCount == 0)
        bench.wait(.milliseconds(1))
        #expect(bench.detector.isDrained(Bench.id) && bench.state == .alive)
        bench.heartbeat()
        #expect(bench.detector.drainedCount == 0)
    }

    @Test(arguments: [true, false]) func anUnprobedBrokerIsDrainedOnlyIfItSurvivesAClose(survives: Bool) {
        let bench = bench(answers: false)
        bench.wait(.seconds(20))
        bench.send(.disconnected)
        if survives { bench.send(.peer(.sign(bench.now, portAnswer: nil))) }
        bench.wait(.seconds(1))
        #expect(bench.state == (survives ? .alive : .dead))
        #expect(bench.effects.contains(.drain(Bench.id, isOver: false)) == survives)
    }

    /// Each probe makes such a broker log a stack trace.
    @Test func aKeptBrokerWithAccessControlIsAskedOnceAPeriod() {
        let bench = bench(answers: false)
        bench.answer(isAccessDenied: true)
        bench.effects = []
        bench.wait(.seconds(200)) {
            bench.send(.peer(.heartbeat(bench.now)))
            bench.answer(isAccessDenied: true)
        }
        #expect(!bench.effects.contains(.drain(Bench.id, isOver: false)) && bench.dials + bench.sends <= 5)
        waitCutOff(bench, .seconds(37.5))
        #expect(bench.detector.isDrained(Bench.id) == true)
    }

    @Test func anUnprobedBrokerFromAHandoverIsWritableUntilItIsOverdue() {
        let bench = bench()
        bench.learn(Self.learned)
        bench.handle(.broker(Self.learned, .handedOver(overdueAt: bench.now + .seconds(37.5))))
        bench.handle(.broker(Self.learned, .target(nil)))
        bench.wait(.milliseconds(37_499))
        #expect(!bench.effects.contains(.drain(Self.learned, isOver: false)))
        bench.wait(.milliseconds(1))
        #expect(bench.detector.isDrained(Self.learned) == true)
        // A light heartbeat is evidence too.
        bench.handle(.heartbeat(Self.learned, overdueAfter: Bench.overdue))
        #expect(bench.detector.isDrained(Self.learned) == false)
    }

    /// The broker is handed over without a probe target, and a later copy has one.
    @Test(arguments: [(1, 11.0), (35, 37.5)]) func aLaterWitnessOnlyShortensTheWait(after: Int, drainedAt: Double) {
        let bench = bench()
        bench.learn(Self.learned)
        bench.handle(.broker(Self.learned, .handedOver(overdueAt: bench.now + .seconds(37.5))))
        bench.handle(.broker(Self.learned, .target(nil)))
        bench.wait(.seconds(after))
        bench.handle(.broker(Self.learned, .portWitnessed))
        bench.handle(.broker(Self.learned, .target(Self.target)))
        bench.wait(.seconds(drainedAt) - .seconds(after) - .milliseconds(1))
        #expect(bench.detector.isDrained(Self.learned) == false)
        bench.wait(.milliseconds(1))
        #expect(bench.detector.isDrained(Self.learned) == true)
    }

    @Test func aSilentBrokerThatReturnsAtAPeerIsDrainedUntilItAnswersHere() {
        let bench = bench()
        bench.learn(Self.learned)
        bench.handle(.broker(Self.learned, .silentAtPeer(since: bench.now + .seconds(-17))))
        bench.handle(.broker(Self.learned, .portSilent(since: bench.now)))
        bench.handle(.broker(Self.learned, .handedOver(overdueAt: bench.now + .seconds(37.5))))
        bench.handle(.broker(Self.learned, .target(Self.target)))
        bench.wait(.seconds(12))
        bench.handle(.broker(Self.learned, .portWitnessed))
        #expect(bench.detector.isDrained(Self.learned) == true)
    }

    @Test func anAddedBrokerIsDrainedUntilItAnswers() {
        let bench = bench()
        learn(bench, isAdded: true)
        #expect(bench.detector.isDrained(Self.learned) == true)
        bench.answer()
        #expect(bench.detector.isDrained(Self.learned) == false)
        // Only a later drain is a sign of a fault, and is logged.
        #expect(bench.detector.report(Self.learned)?.isDrainedAsNew == true)
        bench.wait(.seconds(10.1))
        #expect(bench.detector.isDrained(Self.learned) && bench.detector.report(Self.learned)?.isDrainedAsNew == false)
    }

    @Test func aSilentWitnessedPortDrainsAndThenExcludes() {
        let bench = bench()
        learn(bench)
        bench.wait(.seconds(9.9))
        #expect(bench.detector.isDrained(Self.learned) == false)
        bench.wait(.seconds(24))
        #expect(bench.detector.isDrained(Self.learned) && !bench.detector.isExcluded(Self.learned))
        bench.wait(.seconds(0.1))
        #expect(bench.detector.isExcluded(Self.learned) == true)
    }

    @Test func itsSilenceMeansNothingIfAPeerHasOnlyHeartbeats() {
        let bench = bench()
        learn(bench)
        bench.handle(.broker(Self.learned, .peer(.sign(bench.now, portAnswer: nil))))
        bench.wait(.seconds(60))
        #expect(bench.detector.report(Self.learned)?.state == .alive)
    }

    /// The peer does not probe it regularly, as under ACL 1.0.
    @Test func itsSilenceCountsOnceThePeersLastHeartbeatIsOverdue() {
        let bench = bench()
        learn(bench)
        bench.handle(.broker(Self.learned, .peer(.sign(bench.now + .seconds(-20), portAnswer: nil))))
        bench.wait(.milliseconds(47_900))
        #expect(bench.detector.isExcluded(Self.learned) == false)
        bench.wait(.seconds(0.1))
        #expect(bench.detector.isExcluded(Self.learned) == true)
    }

    @Test func aNodeThatMayNotDialItTakesOnlyTheWriteBit() {
        let bench = bench()
        learn(bench, target: nil, isAdded: true)
        bench.wait(.seconds(60))
        #expect(bench.detector.report(Self.learned)?.state == .alive && bench.detector.isDrained(Self.learned))
    }
}
