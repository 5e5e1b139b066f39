import Basics
import NodeReport
import ProblemCatalogue
import Remoting
import Testing

@testable import NameServerCore

/// Topics with queues in several RocketMQ clusters. Broker `a` is of the cluster Shop, and `x` of Staging.
@Suite struct SharedTopicTests {
    private let node = CoreNode.tracking()

    init() {
        node.caller.slot = node.core.addCaller(
            at: Address(host: "10.0.0.9", port: 1), language: 0, version: 515, view: .mainPort, now: node.now)
    }

    private func register(_ name: String, in cluster: String, _ topics: [String]) {
        let number = name.utf8.first ?? 0
        let broker = Registration().with {
            ($0.cluster, $0.name, $0.address) = (cluster, name, "10.0.0.\(number):10911")
            $0.topics = (topics + ["of-\(name)"]).map { Registration.topic($0) }
        }
        node.register(broker, from: UInt64(number))
    }

    private func share(_ topics: [String]) {
        register("a", in: "Shop", topics)
        register("x", in: "Staging", topics)
    }

    private func findings(asking topics: [String] = []) -> [NodeFinding] {
        for topic in topics { _ = node.route(topic) }
        while node.core.scanTopics(now: node.now, wallTime: node.wallTime) {}
        return node.core.sharedTopics
    }

    @Test func itNamesTheTopicsTheClustersAndTheGroups() {
        share(["Orders", "Idle"])
        register("b", in: "Shop", ["Orders", "Bills", "Own"])
        register("c", in: "Shop", ["Own"])
        register("p", in: "Pay", ["Bills"])
        #expect(
            findings(asking: ["Orders", "Bills", "Own"]).map(\.statement.sentence) == [
                "1 topic in use (Bills) has queues in the RocketMQ clusters Pay and Shop (Pay: p; Shop: b)",
                "1 topic in use (Orders) has queues in the RocketMQ clusters Shop and Staging (Shop: a, b; Staging: x)",
            ])
    }

    @Test(arguments: [
        "TBW102", "SELF_TEST_TOPIC", "BenchmarkTest", "SCHEDULE_TOPIC_XXXX", "RMQ_SYS_TRACE_TOPIC",
        "rmq_sys_TRACE_DATA_r",
        "%RETRY%g", "%DLQ%g", "Shop", "Staging", "a", "x", "Shop_REPLY_TOPIC", "Former_REPLY_TOPIC",
        "DefaultHeartBeatSyncerTopic",
    ]) func aSystemTopicNeverCounts(topic: String) {
        share([topic])
        #expect(findings(asking: [topic]) == [])
    }

    @Test func itCountsOnlyWhileItIsInUse() {
        share(["Orders"])
        #expect(findings() == [])
        #expect(findings(asking: ["Orders"]).count == 1)
        node.pass(CallerReport.pollingWindow - .seconds(1))
        #expect(findings().count == 1)
        node.pass(.seconds(5))
        #expect(findings() == [])
    }

    enum Repair: CaseIterable { case unregistration, deletion, otherCluster }

    @Test(arguments: Repair.allCases) func itEndsWithItsCause(repair: Repair) {
        share(["Orders"])
        #expect(findings(asking: ["Orders"]).count == 1)
        switch repair {
        case .unregistration: node.unregister("10.0.0.120:10911", name: "x", cluster: "Staging", id: 0, from: 120)
        case .deletion:
            _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "Orders", "clusterName": "Staging"])
        case .otherCluster:
            node.unregister("10.0.0.120:10911", name: "x", cluster: "Staging", id: 0, from: 120)
            register("x", in: "Shop", ["Orders"])
        }
        #expect(findings() == [])
    }

    @Test func aLearnedBrokerCountsUnlessItIsKeptOut() {
        register("a", in: "Shop", ["A"])
        let stray = Hearsay().with { ($0.cluster, $0.name) = ("Staging", "x") }
        node.core.change(clusters: ["Shop"])
        #expect(node.learn(stray) == .unlistedCluster && findings(asking: ["A"]) == [])
        node.core.change(clusters: nil)
        #expect(node.learn(stray) == .learned && findings().map(\.topics) == [["A"]])
    }

    @Test(
        arguments: [
            (nil, .warning), (["Shop"], .warning), (["Shop", "Staging"], .notice),
            (["Pay", "Shop", "Staging"], .notice),
        ] as [([String]?, Problem.Level)])
    func betweenListedClustersItIsANotice(listed: [String]?, level: Problem.Level) {
        share(["Orders"])
        #expect(findings(asking: ["Orders"]).count == 1)
        node.core.change(clusters: listed)
        #expect(findings().map(\.level) == [level] && findings().map(\.problem.kind) == [.sharedTopic])
    }

    @Test func manyTopicsAreOneShortFindingAndAreReadOnce() throws {
        let topics = (0..<10_000).map { "T\($0)" }
        share(topics)
        let found = findings(asking: topics)
        #expect(found.map(\.topicCount) == [10_000] && found.map(\.topics.count) == [SharedTopics.nameLimit])
        #expect(try #require(found.first).statement.sentence.count < 150)
        let before = node.core.topicScan.readCount
        node.pass(.seconds(30))
        share(topics)
        #expect(findings(asking: topics) == found && node.core.topicScan.readCount == before)
    }
}
