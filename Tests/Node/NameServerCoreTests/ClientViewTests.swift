import Basics
import Remoting
import Testing

@testable import NameServerCore

extension CoreNode {
    /// broker-a with a slave, and broker-b. Both have the topic `both`, and each has one of its own.
    static func withTwoBrokers(kv: KVConfigFile = KVConfigFile()) -> CoreNode {
        let node = CoreNode(kv: kv)
        node.register(Registration().with { $0.topics = [Registration.topic("both"), Registration.topic("only-a")] })
        node.register(Registration.slave().with { $0.topics = [] }, from: 2)
        node.register(
            Registration().with {
                ($0.name, $0.address) = ("broker-b", "10.0.0.3:10921")
                $0.topics = [Registration.topic("both"), Registration.topic("only-b")]
            }, from: 3)
        return node
    }

    func setMark(_ value: String, of broker: String) {
        _ = call(RequestCode.putKVConfig, ["namespace": DrainMark.namespace, "key": broker, "value": value])
    }
}

@Suite struct ClientViewTests {
    private static func view(_ addresses: [String: String], _ template: String? = nil) -> AddressView {
        AddressView(name: "outside", port: 1, addresses: addresses.compactMapValues { Address($0) }, template: template)
    }

    private func addresses(_ brokers: [BrokerData]) -> [String] {
        brokers.flatMap { broker in broker.brokerAddrs.map { "\(broker.brokerName):\($0.key) \($0.value)" } }
            .sorted()
    }

    private static let views: [(AddressView, [String])] = [
        (
            view([:], "{name}-{id}.mq:{port}"),
            ["broker-a:0 broker-a-0.mq:10911", "broker-a:1 broker-a-1.mq:10911", "broker-b:0 broker-b-0.mq:10921"]
        ),
        (
            view(["broker-a:0": "x:1", "10.0.0.1:10911": "unused:1", "10.0.0.2:10911": "y:1"], "{host}:9"),
            ["broker-a:0 x:1", "broker-a:1 y:1", "broker-b:0 10.0.0.3:9"]
        ),
        (view(["broker-a:0": "[::1]:7"]), ["broker-a:0 [::1]:7"]),
        (view(["broker-a:1": "x:1", "broker-b:0": "y:1"]), ["broker-b:0 y:1"]),
        (view(["other:0": "x:1"]), []),
    ]

    @Test(arguments: views) func answersHaveOuterAddressesOnly(view: AddressView, expected: [String]) throws {
        let node = CoreNode.withTwoBrokers()
        let inner = (node.route("both").text, node.clusterInfo())
        node.core.change(views: [Self.view([:], "first:{port}"), view])
        let names = Set(expected.map { String($0.prefix(8)) }).sorted()
        // The second round is answered from the cache.
        for _ in 0..<2 {
            node.caller.view = 0
            #expect(node.route("both").text.contains("first:10921"))
            node.caller.view = 1
            let route = try #require(node.routeData("both"))
            #expect(addresses(route.brokerDatas) == expected)
            #expect(route.queueDatas.map(\.brokerName) == names)
            let info = try #require(try ClusterInfo.decode(node.call(RequestCode.getBrokerClusterInfo).body))
            #expect(addresses(Array(info.brokerAddrTable.values)) == expected)
            #expect(info.clusterAddrTable.values.flatMap { $0 }.sorted() == names)
            let system = try TopicList.decode(node.call(RequestCode.getSystemTopicListFromNameServer).body)
            #expect(system?.brokerAddr == expected.first.map { String($0.dropFirst(11)) })
            #expect(node.route("unknown").code == ResponseCode.topicNotExist)
            node.caller.view = .mainPort
            #expect((node.route("both").text, node.clusterInfo()) == inner)
        }
        #expect(node.core.counters.cachedRoutes == (expected.isEmpty ? 3 : 4))
    }

    @Test func newRulesCountAtOnce() {
        let node = CoreNode.withTwoBrokers()
        node.caller.view = 0
        for host in ["old", "new"] {
            node.core.change(views: [Self.view([:], host + ":{port}")])
            #expect(node.route("both").text.contains(host + ":10921"))
        }
    }

    @Test(arguments: [
        (["x:10", "x:11", "y:8"], []),
        (["x:10", "X:10"], ["b0 and b1 have the same outer address x:10"]),
        (["x:10", "x:8"], ["b1 has the outer address x:8, which VIP channel clients dial for b0 (port - 2)"]),
    ]) func clashes(outer: [String], expected: [String]) {
        let brokers = outer.compactMap { Address($0) }.enumerated().map { (label: "b\($0)", outer: $1) }
        #expect(AddressView.clashes(brokers) == expected)
    }

    private func writable(_ topic: String, at node: CoreNode) -> String {
        let queues = (node.routeData(topic)?.queueDatas ?? []).filter { $0.perm & PermissionBits.write != 0 }
        return queues.map { $0.brokerName.suffix(1) }.joined()
    }

    /// The marks of broker-a and broker-b, and who is then writable for `both`, `only-a` and `only-b`.
    @Test(arguments: [
        ("", "", ["ab", "a", "b"]), ("1", "", ["b", "a", "b"]), ("1 force", "", ["b", "", "b"]),
        ("1", "2", ["b", "a", "b"]), ("2", "1", ["a", "a", "b"]), ("1", "2 force", ["a", "a", ""]),
        ("1 force", "2 force", ["", "", ""]), ("written by hand", "", ["b", "a", "b"]),
    ]) func drainedBrokersLoseTheWriteBit(a: String, b: String, expected: [String]) {
        let node = CoreNode.withTwoBrokers()
        func all(_ node: CoreNode) -> [String] { ["both", "only-a", "only-b"].map { writable($0, at: node) } }
        #expect(all(node) == ["ab", "a", "b"])
        for (broker, mark) in [("broker-a", a), ("broker-b", b)] where !mark.isEmpty { node.setMark(mark, of: broker) }
        #expect(all(node) == expected)
        #expect(all(CoreNode.withTwoBrokers(kv: KVConfigFile(configTable: node.core.keyValueTable))) == expected)
        for broker in ["broker-a", "broker-b"] {
            _ = node.call(RequestCode.deleteKVConfig, ["namespace": DrainMark.namespace, "key": broker])
        }
        #expect(all(node) == ["ab", "a", "b"])
    }

    @Test func aDrainOutlastsRegistrationsAndYieldsWhenTheOtherBrokerLeaves() {
        let node = CoreNode.withTwoBrokers()
        node.setMark("1", of: "broker-b")
        node.unregister("10.0.0.3:10921", name: "broker-b", from: 3)
        let topics = [Registration.topic("both"), Registration.topic("TBW102", perm: 7)]
        node.register(Registration().with { ($0.topics, $0.version.counter) = (topics, 2) })
        node.register(
            Registration().with { ($0.name, $0.address, $0.topics) = ("broker-b", "10.0.0.4:1", topics) }, from: 4)
        #expect(node.routeData("TBW102")?.queueDatas.map(\.perm) == [7, 5])
        #expect(writable("both", at: node) == "a")
        // Only the slave is left, which takes no sends.
        node.unregister()
        #expect(writable("both", at: node).hasSuffix("b"))
    }

    @Test func theLastBrokerOfAViewStaysWritable() {
        let node = CoreNode.withTwoBrokers()
        node.setMark("1", of: "broker-a")
        node.core.change(views: [Self.view(["broker-a:0": "x:1"])])
        #expect(writable("both", at: node) == "b")
        node.caller.view = 0
        #expect(writable("both", at: node) == "a")
    }
}
