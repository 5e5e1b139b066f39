import Basics
import NodeReport
import Remoting
import Testing

@testable import NameServerCore

/// 216 for one broker group. The master of broker-a has the topics A, B and C, and that of broker-b has A.
@Suite struct QueueDeletionTests {
    private static let other = Registration().with {
        ($0.name, $0.address, $0.topics) = ("broker-b", "10.0.0.2:10911", ["A", "X"].map { Registration.topic($0) })
    }

    private func started(_ node: CoreNode = CoreNode()) -> CoreNode {
        node.caller.slot = node.core.addCaller(
            at: Address(host: "10.0.0.9", port: 1), language: 0, version: 515, view: .mainPort, now: node.now)
        register(["A", "B", "C"], version: 1, at: node)
        node.register(Self.other, from: 2)
        _ = problems(at: node)
        return node
    }

    private func register(_ topics: [String], version: Int64, times: Int = 2, at node: CoreNode) {
        let registration = Registration().with {
            $0.topics = (topics + ["SELF_TEST_TOPIC"]).map { Registration.topic($0) }
            $0.version = DataVersion(counter: version, timestamp: version)
        }
        for _ in 0..<times { node.register(registration) }
    }

    private func delete(_ topic: String, at node: CoreNode, group: String = "broker-a", cluster: String = "")
        -> RemotingCommand
    {
        node.call(
            RequestCode.deleteTopicInNameServer, ["hearsayTopic": topic, "brokerName": group, "clusterName": cluster])
    }

    private func groups(of topic: String, at node: CoreNode) -> [String] {
        node.routeData(topic)?.queueDatas.map(\.brokerName) ?? []
    }

    /// The topics of all outages, after clients have asked for A and B.
    private func problems(at node: CoreNode) -> [String] {
        for _ in 0..<2 {
            for topic in ["A", "B"] { _ = node.route(topic) }
            node.pass(.seconds(4))
            while node.core.scanTopics(now: node.now, wallTime: node.wallTime) {}
        }
        let outages = node.core.topicOutages(now: node.now, wallTime: node.wallTime)
        return (outages + node.core.partialOutages(now: node.now, wallTime: node.wallTime)).flatMap(\.topics).sorted()
    }

    /// `hearsay diff` must not advise to delete the whole topic where only one group's queues were deleted.
    @Test func theStatusTellsBothDeletionsApart() {
        let node = started()
        register(["B", "C"], version: 2, at: node)
        _ = problems(at: node)
        _ = delete("A", at: node)
        _ = node.call(RequestCode.deleteTopicInNameServer, ["topic": "B"])
        let status = node.call(RequestCode.getNodeStatus).text
        #expect(
            status.contains(#"{"group":"broker-a","groups":"1","sentence":"topicDeleted","topic":"A"}"#), "\(status)")
        #expect(status.contains(#"{"groups":"1","sentence":"topicDeleted","topic":"B"}"#), "\(status)")
    }

    @Test(arguments: [false, true]) func onlyThoseQueuesAndTheirFindingsGo(gossips: Bool) {
        let node = started(gossips ? .tracking() : CoreNode())
        register(["C"], version: 2, at: node)
        #expect(problems(at: node) == ["A", "B"])
        let check = node.call(
            RequestCode.deleteTopicInNameServer,
            ["hearsayTopic": "A", "brokerName": "broker-a", "hearsayChecks": "true"])
        #expect(check["found"] == "true" && groups(of: "A", at: node) == ["broker-a", "broker-b"])

        #expect(delete("A", at: node, cluster: "C")["found"] == "true" && groups(of: "A", at: node) == ["broker-b"])
        #expect(node.core.topicMemory.deletions == [] && problems(at: node) == ["B"])
        #expect(delete("A", at: node)["found"] == "false")

        #expect(delete("B", at: node)["found"] == "true" && problems(at: node) == [])
        #expect(node.call(RequestCode.explainTopic, ["topic": "B"]).text.contains(#""state":"deleted""#))
        #expect(node.core.topicMemory.deletions.map(\.topic) == ["B"] && groups(of: "C", at: node) == ["broker-a"])
        #expect(node.core.administrationDigest(hash: Hearsay.key) == 0)

        register(["A", "B", "C"], version: 3, times: 1, at: node)
        #expect(groups(of: "A", at: node).count == 2 && groups(of: "B", at: node) == ["broker-a"])
    }

    @Test(arguments: [
        ("registered", "registers the topic"), ("increment", "registers the topic"), ("masterless", "has no master"),
        ("cluster", "belongs to the cluster C"), ("unnamed", "brokerName is missing"),
    ])
    func whatTheMasterMayStillHaveStays(situation: String, remark: String) {
        let node = started()
        switch situation {
        case "registered": break
        case "increment": register([], version: 2, at: node)
        default: register(["C"], version: 2, at: node)
        }
        if situation == "masterless" {
            node.register(.slave(), from: 3)
            node.unregister()
        }
        let answer = delete(
            "A", at: node, group: situation == "unnamed" ? "" : "broker-a", cluster: situation == "cluster" ? "D" : "")
        #expect(answer.code == ResponseCode.systemError && answer.remark?.contains(remark) == true, "\(answer)")
        #expect(groups(of: "A", at: node) == ["broker-a", "broker-b"])
    }

    @Test func aMasterThatHasMissedItsShortTimeoutMayStillHaveTheTopic() {
        let node = CoreNode()
        node.register(Registration().with { ($0.timeoutMillis, $0.actingMaster) = (10_000, "true") })
        node.pass(.seconds(11))
        node.scan()
        #expect(delete("A", at: node).remark?.contains("has no master") == true)
    }

    @Test func aLearnedMasterDecidesToo() {
        let node = CoreNode.tracking()
        node.register()
        node.register(.slave(), from: 2)
        node.close(1)
        #expect(node.learn(Hearsay().with { $0.topics.removeFirst() }) == .learned)
        #expect(delete("B", at: node).code == ResponseCode.systemError && groups(of: "B", at: node) == ["broker-a"])
        #expect(delete("A", at: node)["found"] == "false" && groups(of: "A", at: node) == [], "its image lacks it")
    }

    @Test func aTopicWhoseOtherMasterIsLostIsNotDeleted() {
        let node = started()
        node.close(2)
        register(["B", "C"], version: 2, at: node)
        #expect(problems(at: node) == ["A"] && delete("A", at: node)["found"] == "true")
        #expect(problems(at: node) == ["A"] && node.core.topicMemory.deletions == [])
        #expect(node.call(RequestCode.explainTopic, ["topic": "A"]).text.contains(#""broker":"broker-b""#))
    }

    @Test func aNodeThatLacksTheQueuesForgetsOnlyWhatItRemembers() {
        let node = started()
        node.unregister()
        register(["C"], version: 1, at: node)
        #expect(problems(at: node) == ["B"])
        for topic in ["A", "B", "unknown"] { #expect(delete(topic, at: node)["found"] == "false") }
        #expect(problems(at: node) == [] && node.core.topicMemory.deletions.map(\.topic) == ["B"])
    }
}
