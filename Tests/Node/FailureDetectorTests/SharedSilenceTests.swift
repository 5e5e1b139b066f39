import Basics
import FailureDetector
import Testing

/// Brokers that fell silent together leave together.
@Suite struct SharedSilenceTests {
    /// Three brokers register at 0, 10 and 20 s, and answer probes until these times. Returns the seconds at which they leave.
    private func departures(
        _ policy: DetectorPolicy = .protect, silentAt: [Int] = [25, 25, 25], at125: (Bench) -> Void = { _ in }
    ) -> [Int] {
        let bench = Bench(policy, otherHosts: 0)
        var lastPresent = [0, 0, 0]
        for second in 0..<200 {
            if second == 10 || second == 20 { bench.add(UInt32(second / 10), host: "host-\(second)") }
            if second == 125 { at125(bench) }
            for index in 0..<3 where bench.detector.report(.firstHand(ReplicaToken(number: UInt32(index)))) != nil {
                lastPresent[index] = second
            }
            bench.answer { second < silentAt[Int($0.entry.number)] }
            bench.wait(.seconds(1))
        }
        #expect(!bench.effects.contains { if case .lease = $0 { true } else { false } })
        return lastPresent
    }

    @Test(arguments: [
        ([25, 25, 25], [140, 140, 140]), ([25, 32, 32], [140, 140, 140]),
        // One that fell silent earlier neither waits nor is waited for.
        ([25, 38, 38], [120, 140, 140]), ([38, 38, 25], [130, 130, 140]),
        // One still answers.
        ([25, 25, 200], [120, 130, 140]),
    ])
    func theyWaitForTheLastTimeout(silentAt: [Int], expected: [Int]) {
        #expect(departures(silentAt: silentAt) == expected)
    }

    @Test(arguments: [DetectorPolicy.apache, .off, .observe]) func onlyInModeProtect(_ policy: DetectorPolicy) {
        #expect(departures(policy) == [120, 130, 140])
    }

    @Test func oneAnswerAtAnyNodeEndsIt() {
        let last = BrokerID.firstHand(ReplicaToken(number: 2))
        #expect(departures { $0.answer { $0 == last } } == [125, 130, 140])
        #expect(departures { $0.handle(.broker(last, .peer(.sign($0.now, portAnswer: $0.now)))) } == [125, 130, 140])
    }

    @Test func theCloseOfAnIdleConnectionRemovesNobody() {
        let left = departures {
            $0.send(.disconnected)
            #expect(!$0.effects.contains(.consultPeers(Bench.id, .closed)))
        }
        #expect(left == [140, 140, 140])
    }
}
