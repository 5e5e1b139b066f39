import Basics
import NameServerCore
import Remoting
import Testing

/// Copies are admitted within the limits, and never take the room that a registration needs.
struct CopyRoomTests {
    enum Limit: CaseIterable {
        case brokers, clusters, topics
    }

    private func broker(_ number: Int) -> Registration {
        Registration().with {
            ($0.cluster, $0.name, $0.address) = ("C\(number)", "broker-\(number)", "10.0.0.\(number):10911")
            $0.topics = ["A\(number)", "B\(number)"].map { Registration.topic($0) }
        }
    }

    private func copy(_ number: Int) -> Hearsay {
        Hearsay(
            cluster: "C\(number)", name: "broker-\(number)", address: "10.0.0.\(number):10911",
            topics: ["A\(number)", "B\(number)"].map { Hearsay.topic($0) })
    }

    @Test func theTotalsOmitCopies() {
        let node = CoreNode.tracking()
        #expect((1...3).map { node.learn(copy($0)) } == [.learned, .learned, .learned])
        #expect(node.core.firstHandTotals == (0, 0, 0))
        node.register(broker(2))
        #expect(node.core.firstHandTotals == (1, 2, 1))
    }

    /// Each limit has room for two brokers.
    @Test(arguments: Limit.allCases) func registrationsHaveTheWholeLimit(_ limit: Limit) {
        var limits = NameServerLimits()
        switch limit {
        case .brokers: limits.brokers = 2
        case .clusters: limits.clusters = 2
        case .topics: limits.topics = 4
        }
        let node = CoreNode.tracking(limits: limits)
        #expect((1...3).map { node.learn(copy($0)) } == [.learned, .learned, .limit])
        #expect((4...6).map { node.register(broker($0), from: UInt64($0)).code } == [0, 0, 1])
        #expect(node.learn(copy(1)) == .learned, "a copy can be renewed")
        #expect(node.routeData("A1") != nil && node.routeData("A5") != nil)
    }
}
