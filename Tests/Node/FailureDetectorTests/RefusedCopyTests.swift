import Basics
import FailureDetector
import Testing

/// A learned broker whose port refuses is dead only if no peer can still have its registration connection.
struct RefusedCopyTests {
    private static let learned = BrokerID.of(ReplicaToken(number: 99))

    /// The node has two peers, which report these doubts.
    private func refused(_ reports: [(Doubt, Int)]) -> Bench {
        let bench = Bench(FailureDetector(policy: .protect), peers: 2, port: nil)
        bench.learn(Self.learned)
        bench.handle(.broker(Self.learned, .portWitnessed))
        bench.handle(.broker(Self.learned, .target(ProbeTarget(Address(host: "10.0.0.9", port: 10_911)))))
        bench.end(.refused)
        for (doubt, peer) in reports { bench.handle(.broker(Self.learned, .peer(.doubt(doubt, peer: peer)))) }
        bench.wait(.seconds(10)) { bench.end(.refused) }
        return bench
    }

    @Test(
        arguments: [
            ([], false), ([(.closed, 0)], false), ([(.refused, 0), (.refused, 0)], false),
            ([(.closed, 0), (.refused, 1)], true), ([(.refused, 0), (.refused, 1)], true),
        ] as [([(Doubt, Int)], Bool)])
    func everyPeerMustHaveLostIt(reports: [(Doubt, Int)], isDead: Bool) {
        let bench = refused(reports)
        #expect(bench.detector.report(Self.learned)?.state == (isDead ? nil : .unreachable))
    }

    @Test func itIsBackWithAnAnswer() {
        let bench = refused([])
        bench.wait(.seconds(3)) { bench.answer() }
        #expect(bench.detector.report(Self.learned)?.state == .alive)
    }

    @Test func itIsDeadWhenThePeersWithdrawItsLease() {
        let bench = refused([])
        bench.handle(.broker(Self.learned, .lease(until: .never, timeout: .zero)))
        #expect(bench.effects.contains(.transition(Self.learned, from: .unreachable, to: .dead)))
    }
}
