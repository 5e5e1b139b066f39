import Basics
import FailureDetector
import NameServerCore
import NodeReport
import ProblemCatalogue
import Remoting
import Testing

/// What exclusion does to the routes of ordered topics. broker-a is silent, and broker-b works.
@Suite struct OrderedExclusionTests {
    enum Marking: CaseIterable { case order, fifo, orderTopicConf }

    private static let silent = Registration().with { $0.topics = ["Plain", "Steps"].map { Registration.topic($0) } }
    private static let working = silent.with { ($0.name, $0.address) = ("broker-b", "10.0.1.1:10911") }

    private func cluster(_ marking: Marking = .fifo, slave: Registration? = nil) -> CoreNode {
        var timeouts = DetectorTimeouts()
        timeouts.unreachable = .zero
        let node = CoreNode(
            tracking: Hearsay.key, detector: FailureDetector(policy: .protect, timeouts: timeouts, outageShare: 100))
        var master = Self.silent.with { $0.actingMaster = slave?.actingMaster }
        switch marking {
        case .order: master.topics[1].order = true
        case .fifo: master.topics[1].attributes = ["message.type": "FIFO"]
        case .orderTopicConf:
            _ = node.call(RequestCode.putKVConfig, ["namespace": "ORDER_TOPIC_CONFIG", "key": "Steps", "value": "x:4"])
        }
        node.register(master, from: 1)
        if let slave { node.register(slave, from: 2) }
        node.register(Self.working, from: 3)
        node.pass(.seconds(1))
        node.exclude(Self.silent)
        return node
    }

    private func addresses(_ node: CoreNode, _ topic: String) -> [Int64: String]? {
        node.routeData(topic)?.brokerDatas.first { $0.brokerName == "broker-a" }?.brokerAddrs
    }

    /// The topics that the finding about broker-a names.
    private func named(_ node: CoreNode) -> [String] {
        node.core.findings(now: node.now, wallTime: node.wallTime).filter { $0.problem == .excludedBroker }
            .flatMap(\.topics)
    }

    @Test(arguments: Marking.allCases, [true, false]) func itKeepsItsQueues(marking: Marking, hasMajority: Bool) {
        let node = cluster(marking)
        node.core.hasMajority = hasMajority
        #expect(node.writers("Steps") == "AB" && node.writers("Plain") == (hasMajority ? "B" : "aB"))
        #expect(named(node) == ["Steps"])
    }

    @Test(arguments: [nil, "false", "true"]) func aSlaveThatDoesNotActChangesNothing(acting: String?) {
        let node = cluster(slave: .slave(acting: acting))
        #expect(node.writers("Steps") == "AB" && node.writers("Plain") == "aB")
        #expect(addresses(node, "Steps")?.count == 2 && addresses(node, "Steps") == addresses(node, "Plain"))
    }

    @Test func anActingSlaveTakesItsPlace() {
        let node = cluster(slave: .slave(acting: "true"))
        _ = node.call(RequestCode.updateNameServerConfig, body: "supportActingMaster=true")
        #expect(node.writers("Steps") == "aB" && addresses(node, "Steps") == [0: "10.0.0.2:10911"])
        #expect(named(node).isEmpty)
        node.exclude(.slave(acting: "true"))
        #expect(node.writers("Steps") == "AB" && addresses(node, "Steps")?[0] == Self.silent.address)
    }

    @Test(arguments: ["1", "1 force"]) func aDrainTakesItOut(mark: String) {
        let node = cluster()
        node.setMark(mark, of: "broker-a")
        #expect(node.writers("Steps") == "B" && named(node).isEmpty)
    }

    @Test func aReportedKillTakesItOut() throws {
        let node = cluster()
        #expect(node.writers("Steps") == "AB")
        let id = BrokerID.of(try #require(node.token(of: Self.silent)))
        node.detect(.broker(id, .peer(.doubt(.refused))))
        node.pass(.seconds(1))
        node.scan()
        #expect(node.writers("Steps") == "B" && named(node).isEmpty)
    }

    @Test func anElectedMasterTakesItsPlace() {
        let node = cluster(slave: .slave(acting: "false"))
        node.register(Self.silent.with { $0.address = "10.0.0.2:10911" }, from: 2)
        #expect(node.writers("Steps") == "AB" && addresses(node, "Steps") == [0: "10.0.0.2:10911"])
        #expect(named(node).isEmpty)
    }

    @Test func itLeavesAtItsTimeout() {
        let node = cluster()
        for (seconds, expected) in [(60, "AB"), (58, "AB"), (2, "B")] {
            node.pass(.seconds(seconds))
            node.register(Self.working, from: 3)
            node.scan()
            #expect(node.writers("Steps") == expected)
        }
    }

    @Test func aCachedRouteFollowsTheMarking() {
        let node = cluster(.orderTopicConf)
        #expect(node.writers("Steps") == "AB")
        _ = node.call(RequestCode.deleteKVConfig, ["namespace": "ORDER_TOPIC_CONFIG", "key": "Steps"])
        #expect(node.writers("Steps") == "B")
    }
}
