import Basics
import NodeReport
import Remoting
import Testing

@testable import ClusterView

@Suite struct ClusterHistoryTests {
    private func event(_ at: Int64, _ text: String, _ kind: EventKind = "k") -> NodeEvent {
        .init(wallMillis: at, kind: kind, broker: "b", id: 0, text: text)
    }

    /// What several nodes say in the same words at nearly the same time is one line; everything is in order.
    @Test func severalNodesTellOneStory() {
        let history = ClusterHistory([
            ("ns-2", [event(1_500, "a"), event(9_000, "a"), event(9_100, "a")]),
            ("ns-1", [event(1_000, "a"), event(2_000, "c")]),
            ("ns-3", [event(3_100, "a"), event(500, "z")]),
        ])
        #expect(
            history.events.map { "\($0.wallMillis) \($0.nodes.joined(separator: "+")) \($0.text)" } == [
                "500 ns-3 z", "1000 ns-2+ns-1 a", "2000 ns-1 c", "3100 ns-3 a", "9000 ns-2 a", "9100 ns-2 a",
            ])
        #expect(history.nodeCount == 3)
    }

    @Test(arguments: ["", "{}", "[]", #"{"events":[{}],"traffic":[]}"#])
    func whatIsNoAnswer(_ body: String) {
        #expect(
            CallResult.success(RemotingCommand(request: 0, body: Array(body.utf8))).document(NodeHistory.self) == nil)
    }

    @Test func anAnswer() throws {
        let body = #"{"events":[{"wallMillis":1,"kind":"k","text":"t"}],"traffic":[[1,2,3,4]],"next":7,"new":true}"#
        let history = try #require(
            CallResult.success(RemotingCommand(request: 0, body: Array(body.utf8))).document(NodeHistory.self))
        #expect(history.events == [.init(wallMillis: 1, kind: "k", text: "t")] && history.traffic == [[1, 2, 3, 4]])
        #expect(history.next == 7)
    }

    @Test func topicsOfRocketMQItself() {
        let topics = SystemTopics(of: ClusterModel(cluster: "x", readings: [ours(1, [broker("broker-a", 0, age: 1)])]))
        for topic in ["TBW102", "C", "broker-a", "C_REPLY_TOPIC", "%RETRY%group", "rmq_sys_wheel_timer"] {
            #expect(topics.contains(topic), "\(topic)")
        }
        for topic in ["Orders", "broker-b", "REPLY_TOPIC", "retry"] { #expect(!topics.contains(topic), "\(topic)") }
    }
}
