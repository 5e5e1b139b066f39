import Basics
import FailureDetector
import Testing

/// `DetectorTimeouts.drain`: a silent broker is drained until its port answers.
@Suite struct DrainTests {
    private func bench(_ policy: DetectorPolicy = .protect, after seconds: Int? = 8, otherHosts: UInt32 = 2) -> Bench {
        var timeouts = DetectorTimeouts()
        timeouts.drain = seconds.map { .seconds($0) }
        let bench = Bench(policy, timeouts: timeouts, otherHosts: otherHosts)
        bench.answer()
        return bench
    }

    @Test(arguments: [DetectorPolicy.observe, .protect], [5, 8, 20, 60])
    func beginsAtTheSetSilenceAndEndsWithTheFirstAnswer(policy: DetectorPolicy, seconds: Int) {
        let bench = bench(policy, after: seconds)
        bench.wait(.seconds(seconds) - .milliseconds(1))
        #expect(bench.detector.drainedCount == 0)
        bench.wait(.milliseconds(1))
        #expect(bench.detector.isDrained(Bench.id) && bench.state != .alive)
        bench.answer()
        #expect(bench.detector.drainedCount == 0)
        let drains = bench.effects.filter { if case .drain = $0 { true } else { false } }
        #expect(drains == [.drain(Bench.id, isOver: false), .drain(Bench.id, isOver: true)])
    }

    @Test(arguments: [false, true]) func onlyAnAnswerOfThePortEndsIt(atPeer: Bool) {
        let bench = bench()
        bench.wait(.seconds(9))
        bench.wait(.seconds(60)) { bench.heartbeat() }
        #expect(bench.detector.drainedCount == 1 && !bench.effects.contains(.drain(Bench.id, isOver: true)))
        if atPeer { bench.send(.peer(.sign(bench.now, portAnswer: bench.now))) } else { bench.answer() }
        bench.wait(.seconds(2)) { if !atPeer { bench.answer() } }
        #expect(bench.detector.drainedCount == 0)
    }

    @Test(arguments: [false, true]) func aPortThatRefusesIsDrainedUnlessItAnswersAPeer(answersPeer: Bool) {
        let bench = bench()
        bench.end(.closed)
        bench.end(.refused)
        bench.wait(.seconds(60)) {
            bench.heartbeat()
            if answersPeer { bench.send(.peer(.sign(bench.now, portAnswer: bench.now))) }
        }
        #expect(bench.effects.contains(.drain(Bench.id, isOver: false)) != answersPeer)
        #expect(bench.detector.isDrained(Bench.id) != answersPeer && bench.state == .alive)
        #expect(bench.detector.portProblems(now: bench.now).silent == (answersPeer ? [] : [Bench.id]))
    }

    @Test func aBrokerThatAnswersIsNeverDrained() {
        let bench = bench(after: 5)
        bench.wait(.seconds(100)) { bench.answer() }
        #expect(!bench.effects.contains(.drain(Bench.id, isOver: false)))
    }

    @Test func nobodyIsDrainedByDefaultOrInAnOutage() {
        for bench in [bench(after: nil), bench(otherHosts: 0)] {
            bench.wait(.seconds(40))
            #expect(bench.state == .unreachable && bench.detector.drainedCount == 0)
        }
    }

    @Test func aPauseOfTheNodeDrainsNobody() {
        let bench = bench()
        bench.pause(.seconds(20))
        bench.wait(.seconds(5)) { bench.answer() }
        #expect(!bench.effects.contains(.drain(Bench.id, isOver: false)))
    }

    @Test func aBrokerThatExpiresIsNoLongerCounted() {
        let bench = bench()
        bench.wait(.seconds(121))
        #expect(bench.state == .expired && bench.detector.drainedCount == 0)
    }
}
