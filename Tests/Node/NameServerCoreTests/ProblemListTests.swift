import Basics
import NameServerCore
import NodeReport
import ProblemCatalogue
import Remoting
import Serving
import Testing

/// The lists from which a node's history records problems.
@Suite struct ProblemListTests {
    @Test func missingTopicsKeepTheirOrderWhileClientsPoll() {
        let node = CoreNode()
        node.caller.slot = node.core.addCaller(
            at: Address(host: "10.0.0.9", port: 1), language: 0, version: 515, view: .mainPort, now: node.now)
        for (topic, lookups) in [("older", 3), ("newer", 9)] {
            for _ in 0..<lookups { _ = node.route(topic) }
            node.pass(.seconds(1))
        }
        let names = node.core.findings(now: node.now, wallTime: node.wallTime).filter { $0.problem == .missingTopic }
            .map(\.subject)
        #expect(names == ["older", "newer"])
    }

    @Test func anOrderIsNotBrokenWhileBrokersReturnAfterARestart() {
        let node = CoreNode()
        _ = node.call(RequestCode.updateNameServerConfig, body: "orderMessageEnable=true")
        _ = node.call(
            RequestCode.putKVConfig, ["namespace": "ORDER_TOPIC_CONFIG", "key": "A", "value": "broker-a:8;broker-b:8"])
        node.register()
        func missing() -> [[String]] {
            node.core.scanTopics(now: node.now, wallTime: node.wallTime)
            return node.core.findings(now: node.now, wallTime: node.wallTime).filter { $0.problem == .orderedTopic }
                .map(\.members)
        }
        node.assume(.awaiting)
        #expect(missing().isEmpty)
        node.assume(.serving)
        #expect(missing() == [["broker-b"]])
    }
}
