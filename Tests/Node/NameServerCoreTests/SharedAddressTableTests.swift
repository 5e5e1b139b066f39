import Basics
import FailureDetector
import NameServerCore
import Remoting
import Serving
import Testing

/// A client has one table of addresses for all its topics, so every route gives a group the same addresses.
@Suite struct SharedAddressTableTests {
    private static let members = "rmq_sys_SYNC_BROKER_MEMBER_broker-a"
    private static let both: [Int64: String] = [0: "10.0.0.1:10911", 1: "10.0.0.2:10911"]
    private static let other = Registration().with { ($0.name, $0.address) = ("broker-b", "10.0.1.1:10911") }

    /// A replica of broker-a, which shares the topics A and B with broker-b.
    private func replica(_ registration: Registration, acting: String = "false") -> Registration {
        registration.with {
            $0.actingMaster = acting
            $0.topics += [Registration.topic("Own"), Registration.topic(Self.members, perm: 1)]
        }
    }

    private func addresses(_ topic: String, _ node: CoreNode) -> [Int64: String]? {
        node.routeData(topic)?.brokerDatas.first { $0.brokerName == "broker-a" }?.brokerAddrs
    }

    private func permission(_ topic: String, _ node: CoreNode) -> Int32? {
        node.routeData(topic)?.queueDatas.first { $0.brokerName == "broker-a" }?.perm
    }

    // MARK: An excluded master

    private func withExcludedMaster(acting: String, isSupported: Bool) -> CoreNode {
        let node = CoreNode(tracking: Hearsay.key, detector: .excludingAtOnce)
        _ = node.call(RequestCode.updateNameServerConfig, body: "supportActingMaster=\(isSupported)")
        node.register(replica(Registration(), acting: acting), from: 1)
        node.register(replica(.slave(), acting: acting), from: 2)
        node.register(Self.other, from: 3)
        node.pass(.seconds(1))
        node.exclude(Registration())
        return node
    }

    @Test(arguments: [("false", false), ("false", true), ("true", false)])
    func anExcludedMasterStaysListedWithoutTheWriteBit(acting: String, isSupported: Bool) {
        let node = withExcludedMaster(acting: acting, isSupported: isSupported)
        #expect(addresses("A", node) == Self.both && permission("A", node) == 4)
        #expect(addresses("Own", node) == Self.both && permission("Own", node) == 6)
        #expect(node.call(RequestCode.explainTopic, ["topic": "A"]).text.contains("master of broker-a does not answer"))
        node.include(Registration())
        #expect(addresses("A", node) == Self.both && permission("A", node) == 6)
    }

    @Test func anActingSlaveReplacesAnExcludedMaster() {
        let node = withExcludedMaster(acting: "true", isSupported: true)
        #expect(addresses("A", node) == [0: "10.0.0.2:10911"] && permission("A", node) == 4)
        #expect(addresses(Self.members, node) == [1: "10.0.0.2:10911"])
    }

    @Test func aGroupLeavesTheSharedRoutesWhenItsSlaveIsExcludedToo() {
        let node = withExcludedMaster(acting: "false", isSupported: false)
        node.exclude(Registration.slave())
        #expect(addresses("A", node) == nil && addresses("Own", node) == Self.both)
    }

    @Test(arguments: [false, true], [false, true]) func aMinorityTakesOnlyTheWriteBit(acts: Bool, hasSlave: Bool) {
        let node = withExcludedMaster(acting: "\(acts)", isSupported: acts)
        if !hasSlave { node.exclude(Registration.slave()) }
        let withMajority = node.route("A").text
        node.core.hasMajority = false
        #expect(addresses("A", node) == Self.both && permission("A", node) == 4)
        #expect(addresses("Own", node) == Self.both && permission("Own", node) == 6)
        node.core.hasMajority = true
        #expect(node.route("A").text == withMajority)
    }

    // MARK: An awaited master

    /// The slave of broker-a has registered over connection 2, and broker-b over 3.
    private func awaitingMaster(gate: ServingSettings.Gate = .whileBrokersAreMissing) -> CoreNode {
        let node = CoreNode()
        var settings = ServingSettings()
        settings.gate = gate
        node.core.serving = ServingState(
            settings, known: KnownGroups(names: ["broker-a"]), peers: PeerProgress(), now: node.now)
        _ = node.core.serving.handle(.timer, now: node.now)
        node.register(replica(.slave()), from: 2)
        node.register(Self.other, from: 3)
        return node
    }

    private func memberCodes(_ node: CoreNode, from connection: UInt64) -> [Int32] {
        [
            node.call(RequestCode.getRouteInfoByTopic, ["topic": Self.members], from: connection),
            node.call(
                RequestCode.getBrokerMemberGroup, ["clusterName": "C", "brokerName": "broker-a"], from: connection),
        ].map(\.code)
    }

    @Test(arguments: [true, false]) func anAwaitedGroupIsOmittedOrRefusedUntilTheWaitEnds(masterReturns: Bool) {
        let node = awaitingMaster()
        #expect(node.routeData("A")?.queueDatas.map(\.brokerName) == ["broker-b"] && addresses("A", node) == nil)
        #expect(node.route("Own").code == ResponseCode.systemError)
        if masterReturns { node.register(replica(Registration()), from: 4) } else { node.pass(.seconds(65)) }
        _ = node.core.serving.handle(masterReturns ? .master("broker-a", isFirstHand: true) : .timer, now: node.now)
        for topic in ["A", "Own"] {
            #expect(addresses(topic, node) == Self.both.filter { masterReturns || $0.key == 1 })
        }
    }

    @Test func aRouteThatNoGroupTakesSendsForIsRefused() {
        let node = awaitingMaster()
        _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-b"])
        #expect(node.route("A").code == ResponseCode.systemError)
    }

    @Test(
        arguments: [("broker-a:4;broker-b:4", true, true), ("broker-b:4", true, false), ("broker-a:4", false, false)],
        [true, false])
    func anOrderThatNamesAnAwaitedGroupIsRefused(
        order: (text: String, isEnabled: Bool, isRefused: Bool), hasSlave: Bool
    ) {
        let node = awaitingMaster()
        if !hasSlave { node.close(2) }
        _ = node.call(RequestCode.updateNameServerConfig, body: "orderMessageEnable=\(order.isEnabled)")
        _ = node.call(RequestCode.putKVConfig, ["namespace": "ORDER_TOPIC_CONFIG", "key": "A", "value": order.text])
        #expect(node.route("A").code == (order.isRefused ? 1 : 0) && node.route("B").code == 0)
        node.pass(.seconds(65))
        _ = node.core.serving.handle(.timer, now: node.now)
        #expect(node.route("A").code == 0)
    }

    @Test func aRegisteredBrokerGetsNoMemberListUntilTheMasterIsDue() {
        let node = awaitingMaster()
        node.pass(.milliseconds(29_999))
        #expect(memberCodes(node, from: 2) == [1, 1] && memberCodes(node, from: 9) == [0, 0])
        node.pass(.milliseconds(1))
        #expect(memberCodes(node, from: 2) == [0, 0])
    }

    @Test func withoutTheGateNothingIsWithheld() {
        let node = awaitingMaster(gate: .never)
        #expect(addresses("A", node) == [1: "10.0.0.2:10911"] && memberCodes(node, from: 2) == [0, 0])
    }
}
