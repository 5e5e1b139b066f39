import Basics
import NodeReport
import Remoting
import Testing

@testable import NameServerCore

/// What RandomStoryTests does not draw: limits, clusters, monitors, and a node without a memory.
@Suite struct OutageTests {
    private let node = CoreNode()

    init() {
        node.caller.slot = node.core.addCaller(
            at: Address(host: "10.0.0.9", port: 1), language: 0, version: 515, view: .mainPort, now: node.now)
    }

    /// Polls the topics every 5 s, and returns the topics of the outages at the end.
    @discardableResult private func poll(_ topics: [String], for seconds: Int = 5, lists: Bool = false) -> [String] {
        for _ in 0..<seconds / 5 {
            if lists { node.core.noteListing(by: node.caller, now: node.now) }
            for topic in topics { _ = node.route(topic) }
            node.pass(.seconds(5))
            while node.core.scanTopics(now: node.now, wallTime: node.wallTime) {}
            _ = node.core.watchTopics(now: node.now)
        }
        return node.core.topicOutages(now: node.now, wallTime: node.wallTime).flatMap(\.topics)
    }

    @Test func idleTopicsAndUnknownNamesGiveWay() {
        let idle = (0..<TopicMemory.idleLimit + 10).map { Registration.topic("idle-\($0)") }
        node.register(Registration().with { $0.topics = idle + $0.topics })
        poll([])
        poll(["B"])
        #expect(node.core.topicMemory.count == TopicMemory.idleLimit + 1)
        node.core.callers.limits.missingTopics = 2
        node.unregister()
        #expect(poll(["%RETRY%x", "%RETRY%y", "B"], for: 130) == ["B"])
    }

    @Test(arguments: [("C", []), ("", []), ("other", ["A"])])
    func aDeletionCoversOnlyItsCluster(cluster: String, outages: [String]) {
        node.register()
        poll(["A"])
        node.unregister()
        #expect(poll(["A"]) == ["A"])
        _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "A", "clusterName": cluster])
        #expect(poll(["A"], for: 60) == outages)
    }

    @Test func aWipeCountsEvenIfTheBrokerLeavesBeforeTheNextScan() {
        node.register()
        poll(["A"])
        _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        node.unregister()
        #expect(poll(["A"], for: 60) == [])
    }

    @Test func aNodeWithoutBrokersPagesOnceApplicationsHaveAskedFor45Seconds() {
        poll(["once"])
        #expect(poll(["A", "TBW102"], for: 40) == [])
        #expect(poll(["A", "TBW102"]) == ["A"])
        node.register(Registration().with { $0.topics = ["X", "Y"].map { Registration.topic($0) } })
        #expect(poll(["A"]) == [])
    }

    @Test(arguments: [(["A", "B"], true, true), (["A", "B"], false, false), (["A"], true, false)])
    func aMonitorListsAllTopicsAndAsksForEach(topics: [String], lists: Bool, isMonitor: Bool) {
        node.register()
        node.register(.slave(), from: 2)
        node.unregister()
        #expect(poll(topics, for: 30, lists: lists) == (isMonitor ? [] : topics))
        #expect(node.call(RequestCode.getCallers).text.contains("isMonitor") == isMonitor)
        #expect(poll(["A"], for: 130) == ["A"])
    }

    @Test func theMemorySurvivesItsFile() throws {
        node.register(Registration().with { $0.topics.append(Registration.topic("订单 \"1\"")) })
        poll(["A"])
        _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "B"])
        let file = node.core.topicMemory.encoded()
        let copy = try file.withUnsafeBytes { try JSONReader.decode(TopicMemory.self, from: $0) }
        #expect(copy.topics == node.core.topicMemory.topics && copy.count == 3 && copy.encoded() == file)
    }
}
