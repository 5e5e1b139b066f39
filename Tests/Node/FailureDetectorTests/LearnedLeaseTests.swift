import Basics
import FailureDetector
import Testing

/// When the detector ends learned brokers.
@Suite struct LearnedLeaseTests {
    /// For leases that end after so many seconds, the second in which each broker leaves.
    private func ends(ofLeases leases: [Int], policy: DetectorPolicy = .protect) -> [Int] {
        var detector = FailureDetector(policy: policy)
        var effects: [DetectorEffect] = []
        let ids = leases.indices.map { BrokerID.of(ReplicaToken(number: UInt32($0))) }
        let start = Instant.zero + .seconds(1_000)
        for (id, lease) in zip(ids, leases) {
            detector.handle(.added(id, host: "\(id.number)"), now: start, effects: &effects)
            let event = BrokerEvent.lease(until: start + .seconds(lease), timeout: .seconds(120))
            detector.handle(.broker(id, event), now: start, effects: &effects)
        }
        var ends: [BrokerID: Int] = [:]
        while let due = detector.nextTimer {
            let now = max(due, start)
            effects = []
            detector.handle(.timer, now: now, effects: &effects)
            for case .transition(let id, _, .expired) in effects {
                ends[id] = Int(now.milliseconds(since: start) / 1_000)
            }
        }
        return ids.compactMap { ends[$0] }
    }

    @Test(arguments: [([60], [60]), ([40, 60, 70], [70, 70, 70]), ([-5, 20], [20, 20]), ([20, 100], [20, 100])])
    func thoseThatFellSilentTogetherLeaveTogether(leases: [Int], expected: [Int]) {
        #expect(ends(ofLeases: leases) == expected)
    }
}
