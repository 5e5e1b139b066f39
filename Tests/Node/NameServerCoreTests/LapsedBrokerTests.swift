import Basics
import FailureDetector
import Remoting
import Testing

@testable import NameServerCore

/// A broker that misses its own short timeout leaves on time, and is back at its next light heartbeat.
@Suite struct LapsedBrokerTests {
    private static let master = Registration().with {
        ($0.timeoutMillis, $0.actingMaster, $0.zone, $0.filterServers) = (10_000, "true", "z0", ["10.0.0.1:7000"])
    }

    private func lapse(_ node: CoreNode) {
        node.pass(.seconds(11))
        node.scan()
        #expect(node.group()[0] == nil)
    }

    @discardableResult private func beat(_ node: CoreNode, code: Int32 = RequestCode.brokerHeartbeat, id: String = "0")
        -> RemotingCommand
    {
        node.call(
            code, ["clusterName": "C", "brokerName": "broker-a", "brokerAddr": "10.0.0.1:10911", "brokerId": id],
            from: 7)
    }

    private func answers(_ node: CoreNode) -> [String] {
        node.everything(topics: ["A", "B"], groups: ["broker-a"], clusters: ["C"]) + [
            "\(String(describing: node.summary(of: Self.master)))",
            "\(node.core.administrationDigest(hash: Hearsay.key))",
        ]
    }

    @Test(arguments: [RequestCode.brokerHeartbeat, RequestCode.queryDataVersion], [false, true])
    func everyAnswerIsRestored(code: Int32, hasSlave: Bool) {
        for node in [CoreNode(), CoreNode.tracking()] {
            if hasSlave { node.register(Registration.slave(acting: "true"), from: 2) }
            node.register(Self.master)
            let before = answers(node)
            for _ in 0..<2 {
                lapse(node)
                beat(node, code: code)
                #expect(answers(node) == before)
            }
            node.close(7)
            beat(node, code: code)
            #expect(node.group()[0] == nil, "a killed broker must register again")
        }
    }

    @Test(arguments: [RequestCode.wipeWritePermOfBroker, RequestCode.deleteTopicInNameServer], [false, true])
    func anOperatorsChangeStays(code: Int32, isDuringPause: Bool) {
        let (node, steady) = (CoreNode.tracking(), CoreNode.tracking())
        for one in [node, steady] { one.register(Self.master) }
        if isDuringPause { lapse(node) }
        for one in [node, steady] { _ = one.call(code, ["brokerName": "broker-a", "topic": "A"]) }
        if !isDuringPause { lapse(node) }
        beat(node)
        #expect(answers(node) == answers(steady))
        for one in [node, steady] { one.register(Self.master) }
        #expect(answers(node) == answers(steady))
    }

    /// A heartbeat that waited in a socket during the node's pause counts from when it is read.
    @Test func theDefaultTimeoutIsFinalAlsoAfterAPause() {
        let node = CoreNode()
        node.register()
        let start = node.now
        node.pass(.seconds(300))
        node.detect(.resumed(pausedSince: start))
        node.register()
        node.pass(.seconds(120))
        node.scan()
        #expect(node.group()[0] != nil)
        lapse(node)
        beat(node)
        #expect(node.group().isEmpty)
    }

    @Test func aTopicThatWasAddedByRequestStays() {
        let node = CoreNode.tracking()
        node.register(Self.master)
        let body = #"{"queueDatas":[{"brokerName":"broker-a","readQueueNums":2,"writeQueueNums":2,"perm":6}]}"#
        _ = node.call(RequestCode.registerTopicInNameServer, ["topic": "Added"], body: body)
        let before = answers(node)
        lapse(node)
        beat(node)
        #expect(answers(node) == before && node.routeData("Added") != nil)
    }

    @Test(arguments: ["unregistered", "id taken", "id learned", "other id", "usual expiry", "stock"])
    func itStaysAway(_ cause: String) {
        let node = CoreNode(tracking: Hearsay.key, detector: FailureDetector(policy: cause == "stock" ? .apache : .off))
        node.register(Self.master)
        lapse(node)
        switch cause {
        case "unregistered": node.unregister()
        case "id taken":
            node.register(Registration.slave(0), from: 2)
            node.close(2)
        case "id learned": node.learn(Hearsay(address: "10.0.0.2:10911"))
        case "usual expiry": node.pass(.seconds(110))
        default: break
        }
        for code in [RequestCode.queryDataVersion, RequestCode.brokerHeartbeat] {
            beat(node, code: code, id: cause == "other id" ? "1" : "0")
        }
        #expect(node.group()[0] != "10.0.0.1:10911")
        node.pass(.seconds(120))
        node.scan()
        #expect(node.core.registry.tables.names.topics.count == 0 && node.core.registry.lapsed.count == 0)
    }
}
