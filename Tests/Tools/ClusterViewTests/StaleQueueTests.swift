import ProblemCatalogue
import Testing

@testable import ClusterView
@testable import NodeReport

/// Which differences are only stale queues, and therefore notices.
@Suite struct StaleQueueTests {
    /// What a node has of a topic at the group `a`.
    struct Queues: Sendable {
        var count: Int32 = 4
        var perm: Int32 = 6
        var isUnregistered = false

        var numbers: [Int32] { [count, count, perm, 0] }

        static let open = Queues(), readOnly = Queues(perm: 4)
        static let stale = Queues(isUnregistered: true), dropped = Queues(perm: 4, isUnregistered: true)
    }

    /// The queues at each node, and whether their difference is a notice.
    private static let cases: [([Queues?], Bool)] = [
        ([nil, .stale, .stale], true), ([nil, .dropped, .dropped], true), ([.dropped, .stale, .stale], true),
        ([nil, .dropped, .stale], true), ([.readOnly, .stale, nil], true),
        // The master has the topic, and a deletion or a wipe has missed a node.
        ([nil, .open, .open], false), ([.readOnly, .open, .open], false), ([nil, .readOnly, .readOnly], false),
        // One node sends producers to the queues, and does not report them.
        ([nil, .stale, .open], false), ([.dropped, .open, .open], false),
        // More than the write permission differs.
        ([nil, .stale, Queues(count: 8, isUnregistered: true)], false),
        ([.stale, .stale, Queues(perm: 2, isUnregistered: true)], false),
    ]

    private func node(_ number: Int, groups: [String] = ["a"]) -> NodeReading {
        ours(number, groups.enumerated().map { broker($1, 0, age: 1_000, address: "h:\($0)") })
    }

    /// Nodes that have listed these topics, which clients have been using for an hour.
    private func readings(_ topics: [String: [Queues?]]) -> [NodeReading] {
        (0..<3).map { index in
            let queues = topics.compactMapValues { $0[index] }
            var reading = node(index + 1)
            reading.status?.topics = TopicReport(
                inUse: topics.keys.map { TopicReport.key($0.utf8) }, inUseCount: topics.count,
                digests: [.init(broker: "a", digest: Int64(index), sinceMillis: 3_600_000)],
                groups: [.init(broker: "a", queues: queues.mapValues(\.numbers), omitted: 0)])
            reading.unregistered = queues.mapValues { $0.isUnregistered ? ["a"] : ["b"] }
            return reading
        }
    }

    @Test(arguments: cases) func routes(queues: [Queues?], isNotice: Bool) {
        let nodes = (1...3).map { node($0) }
        var comparison = TopicComparison(nodes)
        let answers = queues.map { one in
            one.flatMap { QueueShape($0.numbers) }.map { TopicAnswer.queues(["a": $0]) } ?? .none
        }
        let reporting = comparison.witnesses(answers).filter { queues[$0]?.isUnregistered == true }
        comparison.add("T", answers, unregistered: Dictionary(uniqueKeysWithValues: reporting.map { ($0, ["a"]) }))
        #expect(comparison.differences(nodes).isEmpty == isNotice)
        #expect(comparison.notices(nodes).map(\.members) == (isNotice ? [["T"]] : []))
    }

    @Test(arguments: cases) func status(queues: [Queues?], isNotice: Bool) {
        let status = ClusterStatus(cluster: "", readings(["T": queues]))
        #expect(status.strictConclusion.exitStatus == (isNotice ? 0 : 1), "\(status.verdict)")
        #expect(status.findings.contains { $0.kind == .staleQueues } == isNotice)
    }

    @Test func aRealDifferenceInTheSameGroupNamesOnlyItsOwnTopics() {
        let status = ClusterStatus(cluster: "", readings(["Old": [nil, .stale, .stale], "T": [nil, .open, .open]]))
        #expect(status.strictConclusion.exitStatus == 1 && status.model.differences.map(\.topics) == [["T"]])
        #expect(status.findings.map(\.problem) == [.routesDiffer, .staleQueues])
        #expect(status.findings.map(\.members) == [["T"], ["Old"]])
        #expect(
            status.findings.last?.text
                == "the nodes differ in stale queues of a (Old): ns-2 and ns-3 still list queues that its master no longer registers"
        )
    }

    @Test func onlyTheNodesThatHaveTheDifferingQueuesAreAsked() {
        let topics: [String: [Queues?]] = [
            "Lacked": [nil, .open, .open], "Equal": [.open, .open, .open], "Larger": [.open, .open, Queues(count: 8)],
        ]
        let asked = RouteComparison([silent(4)] + readings(topics)).topicsToExplain
        #expect(asked == [2: ["Lacked"], 3: ["Lacked"]])
    }

    /// The digests of two nodes, each with and without its stale queues, and whether their difference is a notice.
    @Test(
        arguments: [
            ([1, 2], [nil, 1], true), ([2, 3], [1, 1], true), ([1, 2], [nil, nil], false), ([1, 2], [nil, 3], false),
        ] as [([Int64], [Int64?], Bool)])
    func digestsDecideIfTheListsAreCut(digests: [Int64], registered: [Int64?], isNotice: Bool) {
        let readings = (0..<2).map { index in
            var reading = node(index + 1)
            reading.status?.topics = TopicReport(
                inUse: [], inUseCount: 0,
                digests: [
                    .init(broker: "a", digest: digests[index], sinceMillis: 3_600_000, registered: registered[index])
                ],
                groups: [.init(broker: "a", queues: [:], omitted: 1)])
            return reading
        }
        let status = ClusterStatus(cluster: "", readings)
        #expect(status.strictConclusion.exitStatus == (isNotice ? 0 : 1))
        #expect(status.findings.map(\.kind) == (isNotice ? [.staleQueues] : []))
    }

    /// More groups differ than a request can name, and the last one has a real difference.
    @Test(arguments: [true, false]) func staleQueuesOfManyGroupsHideNoDifference(hasSecondDigest: Bool) {
        let stale = (0..<TopicReport.groupLimit).map { "a\($0)" }
        var readings = [node(1, groups: stale + ["z"]), node(2, groups: stale + ["z"])]
        for index in readings.indices {
            let digests = (stale + ["z"]).map { name in
                TopicReport.Digest(
                    broker: name, digest: Int64(index), sinceMillis: 3_600_000,
                    registered: hasSecondDigest && index == 1 && name != "z" ? 0 : nil)
            }
            readings[index].status?.topics = TopicReport(inUse: [], inUseCount: 0, digests: digests)
        }
        let asked = RouteComparison(readings).suspects
        #expect(asked.contains("z") == hasSecondDigest)
        readings[0].status?.topics?.groups = asked.map { .init(broker: $0, queues: [:], omitted: 0) }
        readings[1].status?.topics?.groups = asked.map { .init(broker: $0, queues: ["T": [4, 4, 6, 0]], omitted: 0) }
        readings[1].unregistered = ["T": Set(stale)]
        let model = ClusterModel(cluster: "", readings: readings)
        #expect(model.differences.map(\.broker) == ["z"])
        #expect(model.findings.count { $0.kind == .staleQueues } == stale.count)
    }
}
