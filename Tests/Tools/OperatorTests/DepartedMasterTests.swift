import Basics
import Doctor
import GossipCore
import Simulator
import TestTraits
import Testing

/// What the check of a consumer group reports after broker-1, which has no slave, has left the routes.
@Suite(.slow) struct DepartedMasterTests {
    private func warnedTopics(_ day: Day) throws -> [String] {
        let topics = ["topic-0", "only-broker-2"]
        let list = ClientList(day.cluster.nodes.map(\.address.description).joined(separator: ";"))
        var found: [DoctorReport]?
        Examination(platform: SimulatedPlatform(on: day.cluster.nodes[0].host, seed: 1), timeout: .milliseconds(200))
            .run(list, topics.map { .group("g", reading: $0) }) { found = $0 }
        day.pass(seconds: 8)
        let reports = try #require(found)
        #expect(reports.map(\.clientFails) == [false, false], "\(RunSummary(reports).lines(colour: false))")
        return zip(topics, reports).filter { _, report in
            report.lines(colour: false).contains {
                $0.hasPrefix("FAILED") && $0.contains("broker-1 has left the routes")
            }
        }.map(\.0)
    }

    @Test func aKilledMasterIsNamedUntilItIsDrained() throws {
        let day = Day(.off, polling: [])
        day.cluster.brokers[0].kill()
        day.pass(seconds: 20)
        #expect(try warnedTopics(day) == ["topic-0"])
        day.drain("broker-1")
        day.pass(seconds: 2)
        #expect(try warnedTopics(day) == [])
    }

    /// It is excluded, then lost, and then back.
    @Test func aSilentMasterIsNamedUntilItReturns() throws {
        let day = Day(.protect, polling: [])
        for node in 0..<3 { day.now(.partition(.node(node), .broker(0), for: 180_000_000_000)) }
        for topics in [["topic-0"], ["topic-0"], []] {
            day.pass(seconds: 75)
            #expect(try warnedTopics(day) == topics)
        }
    }
}
