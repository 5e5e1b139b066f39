import ClusterSettings
import TestTraits
import Testing

/// Drives the detector of a node through every sequence of events and waits up to a depth, beside Apache's rule.
@Suite struct HistoryTests {
    private static let settings =
        [HistoryStart(mode: nil)]
        + GossipConfiguration.Mode.allCases.flatMap { mode in
            [false, true].map { HistoryStart(mode: mode, hasFastFailover: $0) }
        }

    private func search(_ settings: HistoryStart, depth: Int) -> Int {
        HistoryStart.Port.allCases.reduce(0) { count, port in
            var search = HistorySearch(
                HistoryStart(mode: settings.mode, hasFastFailover: settings.hasFastFailover, port: port))
            search.run(depth: depth)
            #expect(search.failures == [:], "\(port)")
            return count + search.count
        }
    }

    @Test(arguments: settings) func allOfTwoSteps(settings: HistoryStart) { #expect(search(settings, depth: 2) > 150) }

    @Test(.slow, arguments: settings) func allOfThreeSteps(settings: HistoryStart) {
        #expect(search(settings, depth: 3) > 500)
    }

    @Test func apachesRuleFailsTheChecksOfProtection() {
        var search = HistorySearch(HistoryStart(mode: nil), expectsProtection: true)
        search.run(depth: 0)
        #expect(search.failures.keys.sorted() == ["not excluded in time", "not served although a peer receives it"])
    }
}
