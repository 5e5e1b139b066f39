import Basics
import ClusterPage
import Testing

@testable import Demo

@Suite struct TallyTests {
    /// What happens to a message, with the time in milliseconds.
    enum Event: Sendable {
        case accepted(Int), failed, read(Int), review(Int)
    }

    private func counts(of message: Int, after events: [Event]) -> [Int] {
        var tally = Tally(first: 5)
        for event in events {
            switch event {
            case .accepted(let time): tally.sent(message, isAccepted: true, now: .zero + .milliseconds(time))
            case .failed: tally.sent(message, isAccepted: false, now: .zero)
            case .read(let time): tally.consumed(message, now: .zero + .milliseconds(time))
            case .review(let time): tally.review(now: .zero + .milliseconds(time))
            }
        }
        return DemoReport.Count.allCases.map { tally.counts[$0.rawValue, default: 0] }
    }

    /// The counts are sent, consumed twice, waited and failed.
    static let cases: [(events: [Event], counts: [Int])] = [
        ([.accepted(0), .review(1_000), .read(1_000), .review(9_000)], [1, 0, 0, 0]),
        ([.accepted(0), .read(1_001)], [1, 0, 1, 0]),
        ([.accepted(0), .review(1_001)], [1, 0, 1, 0]),
        ([.accepted(0), .review(2_000), .review(3_000), .read(4_000)], [1, 0, 1, 0]),
        ([.read(0), .accepted(1), .review(9_000)], [1, 0, 0, 0]),
        ([.accepted(0), .read(1), .read(5_000), .read(6_000)], [1, 1, 0, 0]),
        ([.failed, .review(9_000)], [1, 0, 0, 1]),
    ]

    @Test(arguments: cases) func eachMessageCountsOnce(events: [Event], expected: [Int]) {
        #expect(counts(of: 5, after: events) == expected)
        #expect(counts(of: 4, after: events) == [0, 0, 0, 0], "a message from before the tally")
    }
}
