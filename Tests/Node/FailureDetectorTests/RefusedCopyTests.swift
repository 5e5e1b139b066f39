import Basics
import FailureDetector
import Testing

/// A learned broker whose port refuses is dead only if no peer has its registration connection.
struct RefusedCopyTests {
    private static let learned = BrokerID.of(ReplicaToken(number: 99))

    /// The node has two peers.
    private func refused(isConnectedAtPeer: Bool = true, hasAnswered: Bool = true) -> Bench {
        let bench = Bench(FailureDetector(policy: .protect), peers: 2, port: nil)
        bench.learn(Self.learned)
        bench.handle(.broker(Self.learned, .portWitnessed))
        bench.handle(.broker(Self.learned, .target(ProbeTarget(Address(host: "10.0.0.9", port: 10_911)))))
        if hasAnswered {
            bench.wait(.seconds(3)) { bench.answer() }
            bench.end(.closed)
        }
        bench.end(.refused)
        bench.handle(.broker(Self.learned, .peer(.connection(isOpen: isConnectedAtPeer))))
        refuse(bench, for: .seconds(6), peerAnswers: isConnectedAtPeer)
        return bench
    }

    private func refuse(_ bench: Bench, for duration: Duration, peerAnswers: Bool) {
        bench.wait(duration) {
            bench.end(.refused)
            if peerAnswers { bench.handle(.broker(Self.learned, .peer(.connectionConfirmed(askedAt: bench.now)))) }
        }
    }

    @Test(arguments: [false, true]) func itStaysWhileItIsConnectedToAPeer(isConnected: Bool) {
        let bench = refused(isConnectedAtPeer: isConnected)
        #expect(bench.detector.report(Self.learned)?.state == (isConnected ? .unreachable : nil))
    }

    @Test func aPortThatHasNeverAnsweredIsOnlySilent() {
        #expect(refused(hasAnswered: false).detector.report(Self.learned)?.state == .alive)
    }

    @Test func itIsDeadWhenThatConnectionCloses() {
        let bench = refused()
        bench.handle(.broker(Self.learned, .peer(.connection(isOpen: false))))
        bench.handle(.broker(Self.learned, .peer(.doubt(.closed))))
        bench.wait(.seconds(1))
        #expect(bench.detector.report(Self.learned) == nil)
    }

    @Test(arguments: [0, 1]) func itIsDeadWhenTheLastPeerIsLost(seconds: Int) {
        let bench = refused()
        bench.wait(.seconds(seconds))
        bench.handle(.connectedPeers(0))
        bench.wait(.milliseconds(1))
        #expect(bench.detector.report(Self.learned) == nil)
    }

    @Test(arguments: [false, true]) func itStaysOnlyWhileThatPeerAnswers(peerAnswers: Bool) {
        let bench = refused()
        refuse(bench, for: .seconds(4), peerAnswers: peerAnswers)
        #expect(bench.detector.report(Self.learned)?.state == (peerAnswers ? .unreachable : nil))
    }

    @Test func itIsBackWithAnAnswer() {
        let bench = refused()
        bench.wait(.seconds(3)) { bench.answer() }
        #expect(bench.detector.report(Self.learned)?.state == .alive)
    }

    @Test func itIsDeadWhenThePeersWithdrawItsLease() {
        let bench = refused()
        bench.handle(.broker(Self.learned, .lease(until: .never, timeout: .zero)))
        #expect(bench.effects.contains(.transition(Self.learned, from: .unreachable, to: .dead)))
    }
}
