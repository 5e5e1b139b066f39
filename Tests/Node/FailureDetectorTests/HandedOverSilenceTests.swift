import Basics
import FailureDetector
import Testing

/// A broker that a peer has handed over as silent, and what a node reports of a silence for its own handovers.
@Suite struct HandedOverSilenceTests {
    private static let learned = BrokerID.of(ReplicaToken(number: 99))

    /// The bench's own broker is not probed.
    private func bench(silentFor seconds: Int, drain: Duration? = nil, isProbed: Bool = true) -> Bench {
        var timeouts = DetectorTimeouts()
        (timeouts.drainsUnlisted, timeouts.drain) = (true, drain)
        let bench = Bench(FailureDetector(policy: .protect, timeouts: timeouts), peers: 1, port: nil)
        bench.learn(Self.learned)
        bench.handle(.broker(Self.learned, .silentAtPeer(since: bench.now + .seconds(-seconds))))
        let target = ProbeTarget(Address(host: "10.0.0.9", port: 10_911))
        bench.handle(.broker(Self.learned, .target(isProbed ? target : nil)))
        return bench
    }

    @Test(arguments: [5, 12, 33], [true, false]) func itIsExcludedWhenItsPeersExcludeIt(silence: Int, isProbed: Bool) {
        let bench = bench(silentFor: silence, isProbed: isProbed)
        bench.wait(.seconds(34 - silence) - .milliseconds(1))
        #expect(bench.detector.excludedCount == 0 && bench.detector.drainedCount == 0)
        bench.wait(.milliseconds(1))
        #expect(bench.detector.excluded == [Self.learned])
    }

    @Test func itIsDrainedAtOnceIfItsPeersHaveDrainedIt() {
        #expect(bench(silentFor: 6, drain: .seconds(5)).detector.drainedCount == 1)
    }

    @Test(arguments: [true, false]) func itIsBackWithItsFirstSign(isAtPeer: Bool) {
        let bench = bench(silentFor: 40)
        bench.wait(.seconds(21))
        #expect(bench.detector.isExcluded(Self.learned) && bench.dials >= 10)
        if isAtPeer {
            bench.handle(.broker(Self.learned, .peer(.sign(bench.now, portAnswer: nil))))
        } else {
            bench.answer()
        }
        #expect(bench.detector.excludedCount == 0 && bench.detector.silentSince(Self.learned) == nil)
    }

    @Test func aRejectingFirewallDoesNotLookLikeAKill() {
        let bench = bench(silentFor: 12)
        bench.wait(.seconds(30)) { bench.end(.refused) }
        #expect(bench.detector.report(Self.learned)?.state == .unreachable && !bench.detector.isGone(Self.learned))
    }

    @Test func aHungBrokerThatIsKilledIsDead() {
        let bench = bench(silentFor: 40)
        bench.wait(.seconds(5)) { bench.accept() }
        bench.end(.closed)
        bench.wait(.seconds(4)) { bench.end(.refused) }
        #expect(bench.detector.report(Self.learned) == nil)
    }

    @Test func theAnswerOfAnotherBrokerAtItsAddressIsNoSign() {
        let bench = bench(silentFor: 40)
        bench.handle(.broker(Self.learned, .addressReused))
        bench.wait(.seconds(5)) { bench.answer() }
        #expect(bench.detector.isExcluded(Self.learned) && bench.detector.isGone(Self.learned))
    }

    /// Of seven hosts, it is the fourth that is silent.
    @Test(arguments: [(9, true), (10, false), (40, false)])
    func itCountsTowardsAMassOutageThatRestoresItOnlyIfItWasNotSuspect(silence: Int, isRestored: Bool) {
        let bench = bench(silentFor: silence)
        bench.handle(.handoverEnded)
        for number: UInt32 in 1...3 { bench.add(number, host: "silent-\(number)") }
        bench.answer { $0 != Self.learned }
        bench.wait(.seconds(40))
        #expect(bench.detector.isOutage && bench.detector.excluded == (isRestored ? [] : [Self.learned]))
    }

    @Test func itMakesNoOutageWhileTheOtherHostsAreStillToCome() {
        var detector = FailureDetector(policy: .protect)
        var effects: [DetectorEffect] = []
        let now = Instant.zero + .seconds(100)
        detector.handle(.added(Self.learned, host: "10.0.0.9"), now: now, effects: &effects)
        detector.handle(
            .broker(Self.learned, .lease(until: .distantFuture, timeout: .zero)), now: now, effects: &effects)
        detector.handle(.broker(Self.learned, .silentAtPeer(since: now + .seconds(-40))), now: now, effects: &effects)
        let wasOutage = detector.isOutage
        detector.handle(.handoverEnded, now: now, effects: &effects)
        let isOutage = detector.isOutage
        #expect(!wasOutage && isOutage)
    }

    @Test func itsSilenceIsHandedOnUnchanged() {
        let bench = bench(silentFor: 12)
        let since = bench.now + .seconds(-12)
        bench.wait(.seconds(50))
        #expect(bench.detector.silentSince(Self.learned) == since)
    }

    @Test func onlyMissedProbesAreASilence() {
        let bench = Bench(.protect)
        bench.answer()
        let since = bench.now
        bench.wait(.seconds(3))
        #expect(bench.detector.silentSince(Bench.id) == nil)
        bench.wait(.seconds(3))
        #expect(bench.detector.silentSince(Bench.id) == since)
        bench.answer()
        bench.pause(.seconds(60))
        #expect(bench.detector.silentSince(Bench.id) == nil)
    }

    /// This node is cut off from the port, so it cannot judge the broker once that peer is gone. The receiver of a copy can.
    @Test func aSilenceIsHandedOnAfterTheLastPeerThatProbedIsGone() {
        let bench = Bench(.protect)
        bench.answer()
        bench.wait(.seconds(20))
        let since = bench.now
        bench.send(.peer(.sign(since, portAnswer: since)))
        bench.wait(.seconds(60))
        #expect(bench.state == .alive && bench.detector.silentSince(Bench.id) == since)
        bench.heartbeat()
        #expect(bench.detector.silentSince(Bench.id) == nil)
    }
}
