import Basics
import NodeReport
import ProblemCatalogue
import Remoting
import Testing

@testable import NameServerCore

/// Findings read what the scan has found, and their number does not grow with the topics.
@Suite struct TopicSummaryTests {
    private let node = CoreNode()

    private func tick() {
        node.pass(.seconds(1))
        while node.core.scanTopics(now: node.now, wallTime: node.wallTime) {}
        node.core.renewTopicSummary(now: node.now, wallTime: node.wallTime)
    }

    private func findings(_ problem: Problem) -> [NodeFinding] {
        node.core.findings(now: node.now, wallTime: node.wallTime).filter { $0.problem.kind == problem }
    }

    private func order(_ topic: String, _ value: String) {
        _ = node.call(RequestCode.putKVConfig, ["namespace": "ORDER_TOPIC_CONFIG", "key": topic, "value": value])
    }

    @Test(arguments: [1, 100, 101, 300]) func brokenOrdersAreListedOrCounted(count: Int) {
        _ = node.call(RequestCode.updateNameServerConfig, body: "orderMessageEnable=true")
        let topics = (0..<count).map { "T\($0)" }
        let master = Registration().with { $0.topics = (topics + ["Z"]).map { Registration.topic($0) } }
        node.register(master)
        for topic in topics { order(topic, "broker-a:4;broker-b:4") }
        order("Z", "broker-a:4;broker-c:4")
        #expect(findings(.orderedTopic).isEmpty, "reading the findings searches nothing")
        tick()
        let found = findings(.orderedTopic)
        #expect(found.map(\.subject) == topics.sorted().prefix(BrokenOrders.listLimit) + ["Z"])
        #expect(found.compactMap(\.unlisted) == (count > 100 ? [count - 100] : []) && found.last?.unlisted == nil)
        node.register(master.with { ($0.name, $0.address) = ("broker-b", "10.0.1.1:10911") }, from: 2)
        tick()
        #expect(findings(.orderedTopic).map(\.members) == [["broker-c"]])
    }

    @Test func aLargeOutageIsKeptAndFollowsTheScan() {
        node.caller.slot = node.core.addCaller(
            at: Address(host: "10.0.0.9", port: 1), language: 0, version: 515, view: .mainPort, now: node.now)
        let topics = (0..<1_000).map { "T\($0)" }
        let master = Registration().with { $0.topics = topics.map { Registration.topic($0) } }
        node.register(master)
        for topic in topics.dropLast() { _ = node.route(topic) }
        tick()
        #expect(node.core.keptSummary == nil)
        node.unregister()
        tick()
        #expect(findings(.topicOutage).map(\.topicCount) == [999])
        _ = node.route("T999")
        node.pass(.milliseconds(300))
        #expect(findings(.topicOutage).map { [$0.topicCount, Int($0.sinceMillis ?? 0)] } == [[999, 300]])
        tick()
        #expect(findings(.topicOutage).map(\.topicCount) == [1_000])
        node.register(master)
        tick()
        #expect(findings(.topicOutage).isEmpty)
    }
}
