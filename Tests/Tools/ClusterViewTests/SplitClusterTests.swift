import ProblemCatalogue
import TerminalText
import Testing

@testable import ClusterView
@testable import NodeReport

/// What the tools show while the nodes serve different things.
@Suite struct SplitClusterTests {
    @Test func eachMasterOfASplitBrainHasItsRow() {
        let readings = zip(1..., ["old:1", "new:1", "new:1"]).map {
            ours($0, [broker("a", 0, age: 1_000, address: $1)])
        }
        let model = ClusterModel(cluster: "", readings: readings)
        #expect(model.brokers.map(\.address) == ["new:1", "old:1"])
        #expect(model.brokers.map { $0.sights.map(\.isServed) } == [[false, true, true], [true, false, false]])
        let narrow = BrokerTable(palette: Palette(isOn: false), width: 40).lines(model)
        #expect(narrow[1].contains("new:1") && narrow[2].contains("old:1"))
    }

    @Test(arguments: [("Shop", false), ("Logs", true)])
    func clustersAreNamedIfThereAreSeveral(second: String, areNamed: Bool) {
        let brokers = [broker("a", 0, age: 1_000, cluster: "Shop"), broker("b", 1, age: 1_000, cluster: second)]
        let model = ClusterModel(cluster: "", readings: [ours(1, brokers)])
        for (width, limit) in [(Int.max, 2), (40, 2), (.max, 1)] {
            let lines = BrokerTable(palette: Palette(isOn: false), width: width).lines(model, limit: limit)
            #expect(lines[0].contains("CLUSTER") == areNamed && lines[1].contains(second) == areNamed, "\(lines)")
        }
    }

    /// The second node's queues of the group (nil if it lacks the group), how many it has omitted, and the healthy topics.
    private static let cases: [([String: [Int32]]?, Int, Int)] = [
        (nil, 0, 0), ([:], 0, 0), ([:], 2, 1), (["T": [2, 4, 6, 0]], 1, 0), (["T": [4, 4, 2, 0]], 0, 0),
        (["T": [4, 4, 4, 0]], 0, 1),
    ]

    @Test(arguments: cases) func aTopicWithDifferentReadableQueuesIsNotHealthy(
        queues: [String: [Int32]]?, omitted: Int, healthy: Int
    ) {
        var readings = [ours(1, []), ours(2, [])]
        readings[0].status?.topics = TopicReport(
            inUse: [TopicReport.key("T".utf8)], inUseCount: 1, digests: [.init(broker: "a", digest: 1, sinceMillis: 0)],
            groups: [.init(broker: "a", queues: ["T": [4, 4, 6, 0], "idle": [4, 4, 6, 0]], omitted: 0)])
        readings[1].status?.topics = TopicReport(
            inUse: [], inUseCount: 0, digests: queues == nil ? [] : [.init(broker: "a", digest: 2, sinceMillis: 0)],
            groups: queues.map { [.init(broker: "a", queues: $0, omitted: omitted)] })
        let topics = ClusterModel(cluster: "", readings: readings).topicsInUse
        #expect(topics?.count == 1 && topics?.healthy == healthy)
    }

    @Test(arguments: [(Problem.sharedTopic, 0), (.sharedListedTopic, 1)])
    func aTopicThatListedClustersShareIsHealthy(problem: Problem, healthy: Int) {
        var reading = ours(1, [])
        reading.status?.topics = TopicReport(inUse: [TopicReport.key("T".utf8)], inUseCount: 1, digests: [])
        var finding = NodeFinding(Statement(problem, "A, B"))
        (finding.topics, finding.topicCount) = (["T"], 1)
        reading.status?.openFindings = FindingList(items: [finding])
        #expect(ClusterModel(cluster: "", readings: [reading]).topicsInUse?.healthy == healthy)
    }

    /// The clients of a deleted topic either still have their route, or keep asking for one.
    @Test(arguments: [false, true]) func aDeletedTopicInUseIsNotHealthy(hasAskedAgain: Bool) {
        var reading = ours(1, [])
        let keys = (hasAskedAgain ? ["T"] : ["T", "gone"]).map { TopicReport.key($0.utf8) }
        reading.status?.topics = TopicReport(
            inUse: keys, inUseCount: keys.count, deleted: ["gone": 1, "idle": 1], digests: [])
        if hasAskedAgain { reading.status?.missingTopics = [.init(name: "gone", count: 3, sinceMillis: 1, hosts: [])] }
        let topics = ClusterModel(cluster: "", readings: [reading]).topicsInUse
        #expect(topics?.count == 2 && topics?.healthy == 1)
    }
}
