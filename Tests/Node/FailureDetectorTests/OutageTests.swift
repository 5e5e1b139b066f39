import Basics
import FailureDetector
import Testing

/// Exclusion stops while more than half of the hosts are silent.
@Suite struct OutageTests {
    /// The brokers are numbered from 0, and each is on the host with its letter.
    private func bench(hosts: String) -> Bench {
        let bench = Bench(.protect, otherHosts: 0)
        for (number, host) in hosts.enumerated().dropFirst() {
            bench.add(UInt32(number), host: host == "a" ? "10.0.0.1" : "\(host)", port: UInt16(number))
        }
        bench.answer()
        return bench
    }

    @Test(arguments: [
        ("a", 1, 0), ("ab", 1, 1), ("ab", 2, 0), ("abc", 2, 0), ("abcd", 2, 2), ("aaabb", 3, 3), ("aaabb", 4, 4),
        ("aaa", 2, 2), ("abcde", 3, 0),
    ])
    func hostsCountAndNotBrokers(hosts: String, silent: UInt32, excluded: Int) {
        let bench = bench(hosts: hosts)
        bench.wait(.seconds(40)) { bench.answer { $0.entry.number >= silent } }
        #expect(bench.detector.excludedCount == excluded && bench.detector.counters.exclusions == excluded)
        #expect(bench.detector.isOutage == (excluded == 0))
    }

    @Test func anOutageBringsBackWhoWasExcluded() {
        let bench = bench(hosts: "abc")
        bench.wait(.seconds(40)) { bench.answer { $0 != Bench.id } }
        #expect(bench.detector.excludedCount == 1)
        bench.wait(.seconds(10)) { bench.answer { $0.entry.number == 2 } }
        #expect(bench.detector.excludedCount == 0 && bench.detector.figures.keptInOutage == 2)
    }

    /// A learned broker that registers is removed, and added again under another id.
    @Test(arguments: [false, true]) func aRemovalBeginsAnOutageUnlessItsHostReturnsAtOnce(returns: Bool) {
        let bench = bench(hosts: "abcd")
        bench.wait(.seconds(40)) { bench.answer { $0.entry.number >= 2 } }
        bench.handle(.removed(.of(ReplicaToken(number: 3))))
        if returns { bench.add(4, host: "d") }
        bench.wait(.zero)
        #expect(bench.detector.isOutage == !returns && bench.detector.counters.returns == (returns ? 0 : 2))
    }

    /// The hosts come back within one probe interval of each other, and only the one that stays away is excluded.
    @Test func itIsJudgedAgainAsHostsReturn() {
        let bench = bench(hosts: "abcde")
        bench.wait(.seconds(50))
        bench.wait(.seconds(3)) { bench.answer { $0 != Bench.id } }
        #expect(!bench.detector.isOutage && bench.detector.isExcluded(Bench.id))
        #expect(bench.detector.counters.exclusions == 1)
    }
}
