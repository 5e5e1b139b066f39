import Basics
import Remoting
import TestTraits
import Testing

@testable import NameServerCore

/// A lookup joins bytes that are kept for each group. Its answer is the one that `Route.encode` writes.
@Suite struct RoutePartsTests {
    @Test(arguments: 1...6 as ClosedRange<UInt64>) func joinedRoutesAreTheEncodedOnes(seed: UInt64) {
        compare(seed, steps: 60)
    }

    @Test(.slow, arguments: 7...18 as ClosedRange<UInt64>) func alsoInLongHistories(seed: UInt64) {
        compare(seed, steps: 1_000)
    }

    private func compare(_ seed: UInt64, steps: Int) {
        var history = SiteHistory(seed: seed)
        let node = history.node
        for step in 0..<steps {
            let action = history.act()
            // Some parts stay unread through several changes.
            for topic in SiteHistory.topics where history.any(3) == 0 {
                let (view, dialect) = (
                    history.any(4) == 0 ? 0 : ViewIndex.mainPort, history.any(2) == 0 ? JSONDialect.legacy : .standard
                )
                node.caller.view = view
                let answer = node.route(topic, version: dialect == .legacy ? 0 : 479)
                guard answer.code == 0, let shown = topic.withBytes({ node.core.registry.routedTopic(named: $0) })
                else {
                    continue
                }
                var encoded = ByteWriter()
                node.core.route(of: shown, for: Audience(view: view))
                    .encode(dialect, node.core.registry, node.core.keyValues, &encoded)
                let expected = String(decoding: encoded.bytes, as: UTF8.self)
                guard answer.text == expected else {
                    Issue.record(
                        "seed \(seed), step \(step), after \(action): \(topic) has\n\(answer.text)\ninstead of\n\(expected)"
                    )
                    return
                }
            }
            node.caller.view = .mainPort
        }
        #expect(node.core.counters.cachedRoutes > 0, "some routes were joined")
    }

    @Test func aGroupIsEncodedOnceForAllItsTopics() {
        let node = CoreNode()
        node.register(Registration().with { $0.topics = (1...50).map { Registration.topic("T\($0)", $0) } })
        for number: Int32 in 1...50 {
            #expect(node.routeData("T\(number)")?.queueDatas.map(\.readQueueNums) == [number])
        }
        #expect(node.core.counters.encodedRoutes == 1 && node.core.counters.cachedRoutes == 49)
    }

    @Test func manyGroupsStayInTheOrderOfTheirNames() {
        let node = CoreNode()
        var generator = SeededGenerator(seed: 5)
        var names: [String] = []
        for number in (0..<150).shuffled(using: &generator) {
            names.append("broker-\(number)")
            node.register(Registration().with { ($0.name, $0.address) = (names.last, "10.0.\(number).1:1") })
            #expect(node.routeData("A")?.queueDatas.map(\.brokerName) == names.sorted())
        }
    }
}
