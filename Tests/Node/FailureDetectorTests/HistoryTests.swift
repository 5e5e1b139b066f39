import Basics
import FailureDetector
import TestTraits
import Testing

/// Drives the detector through every sequence of events and waits up to a depth, beside Apache's rule.
@Suite struct HistoryTests {
    private static let starts = DetectorPolicy.allCases.flatMap { [($0, true), ($0, false)] }

    @Test(arguments: starts) func allOfTwoSteps(policy: DetectorPolicy, hasAnswered: Bool) {
        var search = HistorySearch(policy: policy, hasAnswered: hasAnswered)
        search.run(depth: 2)
        #expect(search.failures == [:] && search.count > 100)
    }

    /// A port that has not answered gets four steps, which halves the time.
    @Test(.slow) func allOfFiveSteps() {
        var count = 0
        for (policy, hasAnswered) in Self.starts {
            var search = HistorySearch(policy: policy, hasAnswered: hasAnswered)
            search.run(depth: hasAnswered ? 5 : 4)
            #expect(search.failures == [:], "\(policy)")
            count += search.count
        }
        #expect(count > 1_000_000)
    }
}
