import Basics
import FailureDetector
import NameServerCore
import Remoting
import Testing

/// Brokers that take each other's id, and registrations that count as a new DataVersion.
@Suite struct DisplacementTests {
    private static let elected = Registration().with { $0.actingMaster = "false" }
    /// The former master, with other queues under the same DataVersion.
    private static let former = elected.with {
        ($0.address, $0.topics) = ("10.0.0.2:10911", [Registration.topic("A", 2, 2), Registration.topic("B")])
    }

    private func queues(_ node: CoreNode) -> QueueData? { node.routeData("A")?.queueDatas.first }

    /// The node keeps the broker, because it has a port to probe.
    private func resetConnection(at node: CoreNode, hasLightHeartbeat: Bool) {
        node.detect(
            .broker(.of(node.token()!), .connected(ProbeTarget(Address(host: "10.0.0.1", port: 10_911)))))
        node.close(1)
        if hasLightHeartbeat {
            _ = node.call(
                RequestCode.brokerHeartbeat,
                ["clusterName": "C", "brokerAddr": "10.0.0.1:10911", "brokerName": "broker-a"], from: 2)
        }
    }

    private func displaced(_ detector: consuming FailureDetector = FailureDetector()) -> CoreNode {
        let node = CoreNode(tracking: Hearsay.key, detector: detector)
        node.register(Self.elected, from: 1)
        let port = ProbeTarget(Address(host: "10.0.0.1", port: 10_911))
        node.detect(.broker(.of(node.token(of: Self.elected)!), .connected(port)))
        node.pass(.seconds(1))
        _ = node.takeDirectives()
        node.register(Self.former, from: 2)
        return node
    }

    @Test func gossipIsToldWhenAnEntryLosesAndRegainsItsID() throws {
        let node = displaced()
        let token = try #require(node.token(of: Self.elected))
        #expect(node.changes.contains(.registered(token)) && node.core.hearing(of: token)?.isDisplaced == true)
        _ = node.takeDirectives()
        node.register(Self.elected, from: 1)
        #expect(node.changes.contains(.registered(token)) && node.core.hearing(of: token)?.isDisplaced == false)
    }

    @Test func aLearnedRegistrationReplacesADisplacedEntry() {
        let node = displaced()
        #expect(node.learn(Hearsay().with { $0.id = 1 }) == .learned)
        #expect(node.group() == [0: "10.0.0.2:10911", 1: "10.0.0.1:10911"] && node.token(of: Self.elected) == nil)
    }

    @Test func aBrokerThatRegainsItsIDOverwritesTheQueues() {
        let node = displaced()
        #expect(queues(node)?.writeQueueNums == 2)
        node.register(Self.elected, from: 1)
        #expect(queues(node)?.writeQueueNums == 8)
    }

    /// A light heartbeat over the new connection may come before the registration.
    @Test(arguments: [false, true], [false, true])
    func aRegistrationAfterACloseCountsAsNew(isWiped: Bool, hasLightHeartbeat: Bool) {
        let node = CoreNode()
        let readOnly = Registration().with { $0.topics[0].perm = 4 }
        node.register(isWiped ? Registration() : readOnly, from: 1)
        if isWiped { _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"]) }
        node.register(from: 1)
        #expect(queues(node)?.perm == 4)
        resetConnection(at: node, hasLightHeartbeat: hasLightHeartbeat)
        #expect(queues(node)?.perm == 4)
        node.register(from: 2)
        #expect(queues(node)?.perm == 6)
    }

    @Test func aWipeEndsAfterACloseAlthoughAnIncrementComesFirst() {
        let node = CoreNode()
        node.register(from: 1)
        _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        resetConnection(at: node, hasLightHeartbeat: false)
        node.register(Registration().with { $0.topics = [$0.topics[1]] }, from: 2)
        #expect(queues(node)?.perm == 4)
        node.register(from: 2)
        #expect(queues(node)?.perm == 6)
    }

    @Test(arguments: [false, true]) func learnedTopicsWaitForPiecesUnlessRegistrationsDelete(deletes: Bool) {
        let node = CoreNode.tracking()
        _ = node.call(RequestCode.updateNameServerConfig, body: "deleteTopicWithBrokerRegistration=\(deletes)")
        node.learn(Hearsay().with { $0.topics.append(Hearsay.topic("Dropped")) })
        node.register()
        #expect((node.routeData("Dropped") == nil) == deletes)
    }

    @Test(arguments: [false, true]) func anIncrementAfterTheTimeoutRemovesNoTopic(deletes: Bool) {
        let node = CoreNode()
        _ = node.call(RequestCode.updateNameServerConfig, body: "deleteTopicWithBrokerRegistration=\(deletes)")
        node.register()
        node.pass(.seconds(121))
        let increment = Registration().with { ($0.topics, $0.version.counter) = ([Registration.topic("New")], 2) }
        #expect(node.register(increment).code == (deletes ? 1 : 0))
        #expect(node.routeData("A") != nil)
    }

    @Test(arguments: [false, true], [false, true])
    func anIncrementAfterACloseRemovesNoTopic(deletes: Bool, hasLightHeartbeat: Bool) {
        let node = CoreNode()
        _ = node.call(RequestCode.updateNameServerConfig, body: "deleteTopicWithBrokerRegistration=\(deletes)")
        node.register(from: 1)
        resetConnection(at: node, hasLightHeartbeat: hasLightHeartbeat)
        let increment = Registration().with { ($0.topics, $0.version.counter) = ([Registration.topic("New")], 2) }
        #expect(node.register(increment, from: 2).code == (deletes ? 1 : 0))
        #expect(node.routeData("A") != nil)
        #expect((node.routeData("New") == nil) == deletes)
    }

    // MARK: An id that was taken only for a moment

    /// The answer counts only if the node has asked.
    private func answerProbe(at node: CoreNode) {
        let id = BrokerID.of(node.token(of: Self.elected)!)
        for case .probePort(.dial(let probe, _)) in node.directives where probe.broker == id {
            node.detect(.broker(id, .probeOpened(serial: probe.serial)))
            node.detect(.broker(id, .probeAnswered(serial: probe.serial, isAccessDenied: false)))
        }
    }

    @Test(arguments: [DetectorPolicy.off, .observe, .protect])
    func aMasterThatHasBeenSilentSinceDoesNotGetItBack(policy: DetectorPolicy) {
        let node = displaced(FailureDetector(policy: policy))
        node.pass(.seconds(5))
        node.register(Self.former.with { $0.id = "1" }, from: 2)
        #expect(node.group() == [1: "10.0.0.2:10911"])
    }

    @Test(arguments: ["false", "true"]) func theElectedMasterGetsItsIDBack(acting: String) {
        let node = displaced()
        answerProbe(at: node)
        node.pass(.seconds(30))
        node.register(Self.former.with { ($0.id, $0.actingMaster) = ("1", acting) }, from: 2)
        #expect(node.group() == [0: "10.0.0.1:10911", 1: "10.0.0.2:10911"] && queues(node)?.perm == 6)
        #expect(node.eventTexts.contains { $0.contains("10.0.0.1:10911 is the master again") })
        #expect(node.core.hearing(of: node.token(of: Self.elected)!)?.isDisplaced == false)
        #expect(node.core.contestedBrokers.isEmpty && node.core.lostBrokers(at: node.wallTime).isEmpty)
        node.register(Self.elected, from: 1)
        #expect(queues(node)?.writeQueueNums == 8)
    }

    enum Obstacle: CaseIterable {
        case tooLate, idIsTaken, becameSlave, laterElection, disconnected, suspect, unregistered, stockRemoval
    }

    @Test(arguments: Obstacle.allCases) func itDoesNotGetItBack(_ obstacle: Obstacle) throws {
        let policy: DetectorPolicy = obstacle == .stockRemoval ? .apache : .protect
        let node = displaced(FailureDetector(policy: policy))
        let id = BrokerID.of(try #require(node.token(of: Self.elected)))
        var slave = Self.former.with { $0.id = "1" }
        answerProbe(at: node)
        switch obstacle {
        case .tooLate: node.pass(.milliseconds(30_001))
        case .idIsTaken: node.register(Self.elected.with { $0.address = "10.0.0.3:10911" }, from: 3)
        case .becameSlave: node.register(Self.elected.with { $0.id = "2" }, from: 1)
        case .laterElection: slave.version.stateVersion += 1
        case .disconnected: node.close(1)
        case .suspect:
            node.pass(.seconds(11))
            node.detect(.broker(id, .peer(.sign(node.now + .seconds(-11), portAnswer: node.now + .seconds(-11)))))
        case .unregistered: node.unregister(from: 1)
        case .stockRemoval: break
        }
        node.register(slave, from: 2)
        #expect(node.group()[0] == (obstacle == .idIsTaken ? "10.0.0.3:10911" : nil))
    }
}
