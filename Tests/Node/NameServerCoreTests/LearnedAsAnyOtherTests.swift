import Basics
import FailureDetector
import Remoting
import Testing

@testable import NameServerCore

/// Learned brokers replace outdated entries, and are cached, probed and reported as first-hand ones are.
@Suite struct LearnedAsAnyOtherTests {
    private let node = CoreNode(tracking: Hearsay.key, detector: FailureDetector(policy: .protect))
    private static let readOnly = Hearsay(topics: [Hearsay.topic("A", 8, 8, perm: 4), Hearsay.topic("New")])

    private func permission(_ topic: String = "A") -> Int32? { node.routeData(topic)?.queueDatas.first?.perm }

    @Test func aLaterRegistrationReplacesAFirstHandOneInOneStep() throws {
        _ = node.call(RequestCode.updateNameServerConfig, body: "notifyMinBrokerIdChanged=true")
        node.register(Registration().with { $0.actingMaster = "true" })
        node.register(Registration.slave(acting: "true"), from: 2)
        let target = ProbeTarget(Address(host: "10.9.9.9", port: 10_911), isSecure: true)
        for event in [
            BrokerEvent.connected(target), .probeOpened(serial: 1), .probeAnswered(serial: 1, isAccessDenied: false),
        ] {
            node.detect(.broker(.of(try #require(node.token())), event))
        }
        var later = Self.readOnly.registration(at: node.now)
        #expect(node.learn(later) == .isFirstHand && permission() == 6)
        _ = node.takeDirectives()

        later.replica.laterThan = [Self.readOnly.identity]
        #expect(node.learn(later) == .learned)
        #expect(permission() == 4 && permission("New") == 6 && node.group().count == 2)
        #expect(node.eventKinds == [.replaced, .learned])
        #expect(node.token() == nil && node.notifications.isEmpty && node.closed.isEmpty)
        #expect(node.directives.contains { if case .learned(_, _, target) = $0 { true } else { false } })
        node.close(1)
        let found = node.core.brokerID(of: later.summary.identity)
        let id = try #require(found)
        #expect(node.core.detector.report(id)?.state == .inDoubt, "the learned entry has kept the connection")
    }

    @Test func aLearnedMasterOutranksAFirstHandSlave() {
        node.learn(Self.readOnly)
        node.register(Registration.slave(acting: "false"), from: 2)
        #expect(permission() == 4 && permission("B") == nil)
    }

    /// After a kill, a broker can register another permission under a DataVersion that it has used before.
    @Test(arguments: [false, true]) func onlyAnOperatorsPermissionIsInherited(isAsRegistered: Bool) {
        var learned = Self.readOnly.registration(at: node.now)
        learned.replica.isAsRegistered = isAsRegistered
        #expect(node.learn(learned) == .learned)
        node.register()
        #expect(permission() == (isAsRegistered ? 6 : 4))
    }

    @Test(arguments: [false, true]) func aHandedOverPermissionLastsUntilTheNextDataVersion(isNext: Bool) {
        var handed = Self.readOnly.registration(at: node.now)
        (handed.replica.isFromHandover, handed.replica.isWiped) = (true, true)
        #expect(node.learn(handed) == .learned)
        var fetched = Hearsay(stateVersion: isNext ? 1 : 0).registration(at: node.now)
        fetched.replica.isAsRegistered = true
        for _ in 0..<2 {
            #expect(node.learn(fetched) == .learned)
            #expect(permission() == (isNext ? 6 : 4) && permission("B") == 6)
        }
    }

    /// The permissions that a peer serves for a slave may be those of a master that has left.
    @Test func aSlaveIsFetchedAsItIsRegistered() {
        node.learn(Self.readOnly.with { $0.id = 1 })
        var fetched = Hearsay(id: 1).registration(at: node.now)
        fetched.replica.isAsRegistered = true
        #expect(node.learn(fetched) == .learned)
        #expect(node.core.learned(fetched.summary.identity)?.summary == fetched.summary)
    }

    @Test func routesAreCachedUntilALearnedBrokerChanges() {
        node.learn()
        #expect([permission(), permission()] == [6, 6] && node.core.counters.cachedRoutes == 1)
        node.learn(Self.readOnly)
        #expect(permission() == 4)
        node.register(Registration.slave(), from: 2)
        #expect(node.routeData("A")?.brokerDatas.first?.brokerAddrs.count == 2)
    }

    @Test(arguments: [false, true]) func aLearnedBrokerThatDisappearsIsLost(unregisters: Bool) {
        node.learn()
        if unregisters { node.unregister() }
        node.pass(.seconds(61))
        node.scan()
        #expect(node.core.lostBrokers(at: node.wallTime) == (unregisters ? [] : [Hearsay().identity]))
    }

    /// The first source reports no probe target.
    @Test func aRefusalCountsAtATargetFromTheSecondSource() throws {
        let address = Address(host: "10.0.0.1", port: 10_911)
        node.learn()
        var second = Hearsay().registration(at: node.now)
        second.replica.probeTarget = ProbeEndpoint(address, isSecure: false)
        #expect(node.learn(second) == .learned)
        let id = node.core.brokerID(of: Hearsay().identity)
        for event in [BrokerEvent.target(ProbeTarget(address)), .probeEnded(serial: 1, .refused)] {
            node.detect(.broker(try #require(id), event))
        }
        node.pass(.seconds(1))
        node.scan()
        #expect(node.routeData("A") == nil)
    }

    @Test func aLearnedGroupWithoutAMasterIsAProblem() {
        node.learn(Hearsay(id: 1, actingMaster: false))
        #expect(node.core.troubles(at: node.wallTime).masterless == 1)
        node.learn(Hearsay(address: "10.0.0.2:10911"))
        #expect(node.core.masterlessGroups.isEmpty)
    }

    @Test(arguments: [false, true]) func anotherNameAtItsAddressRaisesADoubt(isLearned: Bool) throws {
        if isLearned { node.learn() } else { node.register() }
        let id = node.core.brokerID(of: Registration().identity)
        node.detect(.broker(try #require(id), .portWitnessed))
        node.register(Registration().with { $0.name = "broker-x" }, from: 2)
        node.pass(.seconds(1))
        node.scan()
        #expect(node.routeData("A")?.brokerDatas.map(\.brokerName) == ["broker-x"])
        #expect(node.core.excludedBrokers == [Registration().identity])
        _ = node.call(
            RequestCode.brokerHeartbeat, ["clusterName": "C", "brokerName": "broker-a", "brokerAddr": "10.0.0.1:10911"])
        #expect(node.routeData("A")?.brokerDatas.count == 2)
    }
}
