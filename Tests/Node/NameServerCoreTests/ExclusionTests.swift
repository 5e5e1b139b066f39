import Basics
import FailureDetector
import NameServerCore
import Remoting
import Testing

/// An excluded broker is left out of answers, loses nothing, and comes back as before. `ReferenceModelTests` does it at random.
@Suite struct ExclusionTests {
    private static let topics = ["A", "B", "Only"]

    /// broker-a with a slave, and broker-b, which alone has a topic, the last of them in a cluster of its own.
    private func cluster(acting: String? = nil) -> CoreNode {
        let node = CoreNode(tracking: Hearsay.key, detector: .excludingAtOnce)
        node.register(Registration().with { $0.actingMaster = acting }, from: 1)
        node.register(Registration.slave(acting: acting), from: 2)
        node.register(Self.other, from: 3)
        _ = node.takeDirectives()
        node.pass(.seconds(1))
        return node
    }

    private static let other = Registration().with {
        ($0.name, $0.address, $0.cluster) = ("broker-b", "10.0.1.1:10911", "D")
        $0.topics.append(Registration.topic("Only"))
        $0.filterServers = ["10.0.1.1:7000"]
    }

    private func answers(_ node: CoreNode) -> [String] {
        node.everything(topics: Self.topics, groups: ["broker-a", "broker-b"], clusters: ["C", "D"])
    }

    private func knowledge(_ node: CoreNode) -> [String] {
        node.core.firstHandTokens.map { "\(String(describing: node.core.summary(of: $0)))" }
    }

    @Test("Only a route that has no other broker names it, and its return restores every answer")
    func putsAsideAndBack() {
        let node = cluster()
        let (before, known, only) = (answers(node), knowledge(node), node.route("Only").text)
        node.exclude(Self.other)
        #expect(!node.route("A").text.contains("10.0.1.1") && node.route("A").text.contains("10.0.0.1"))
        #expect(!node.clusterInfo().contains("broker-b"))
        #expect(node.route("Only").text == only && node.topicList().contains("Only"))
        #expect(node.eventKinds == [.putAside])
        #expect(node.changes.isEmpty && knowledge(node) == known)
        #expect(node.core.hearing(of: node.token(of: Self.other)!)?.aside == .machineSilent)
        #expect(node.core.figures(now: node.now).aside == 1)
        node.include(Self.other)
        #expect(answers(node) == before && knowledge(node) == known)
        #expect(node.eventKinds == [.putAside, .broughtBack])
        #expect(node.core.hearing(of: node.token(of: Self.other)!)?.aside == nil)
    }

    @Test("A slave acts for an excluded master as for one that has left") func leavesSlave() {
        let (node, gone) = (cluster(acting: "true"), cluster(acting: "true"))
        for node in [node, gone] { _ = node.call(RequestCode.updateNameServerConfig, body: "supportActingMaster=true") }
        let before = answers(node)
        node.exclude(Registration())
        gone.unregister(from: 9)
        #expect(answers(node) == answers(gone))
        #expect(node.group() == [1: "10.0.0.2:10911"])
        node.include(Registration())
        #expect(answers(node) == before)
    }

    @Test("With every broker excluded the routes stay whole") func putsAllAside() {
        let node = cluster()
        let (before, routes) = (answers(node), Self.topics.map { node.route($0).text })
        for one in [Registration(), Registration.slave(), Self.other] { node.exclude(one) }
        #expect(node.clusterInfo() == #"{"brokerAddrTable":{},"clusterAddrTable":{}}"#)
        #expect(Self.topics.map { node.route($0).text } == routes)
        for one in [Self.other, Registration.slave(), Registration()] { node.include(one) }
        #expect(answers(node) == before)
    }

    @Test("Its next word brings it back", arguments: ["registration", "changed registration", "904", "322"])
    func comesBackByItself(_ word: String) {
        let node = cluster()
        node.exclude(Self.other)
        let heartbeats = node.core.counters.heartbeats
        let fields: KeyValuePairs = ["clusterName": "D", "brokerAddr": "10.0.1.1:10911", "brokerName": "broker-b"]
        switch word {
        case "904": _ = node.call(RequestCode.brokerHeartbeat, fields)
        case "322": _ = node.call(RequestCode.queryDataVersion, fields, body: "{}")
        case "registration":
            node.register(Self.other, from: 3)
            #expect(node.core.counters.heartbeats == heartbeats + 1, "a repeated registration is still known as one")
        default: node.register(Self.other.with { $0.version.counter = 2 }, from: 3)
        }
        #expect(node.route("A").text.contains("10.0.1.1"))
        #expect(node.eventKinds.contains(.broughtBack))
    }

    @Test("Its own timeout removes it as ever, and nothing of it is left") func expires() {
        let node = cluster()
        node.exclude(Self.other)
        node.pass(.seconds(60))
        node.register(Registration(), from: 1)
        node.pass(.milliseconds(60_001))
        node.scan()
        #expect(node.eventKinds == [.putAside, .expired, .expired])
        #expect(node.core.figures(now: node.now).aside == 0)
        node.register(Self.other, from: 4)
        #expect(node.route("A").text.contains("10.0.1.1"))
    }

    @Test("A learned broker is excluded like any other, and an excluded broker is handed over with its silence")
    func excludesLearned() throws {
        let node = CoreNode(tracking: Hearsay.key, detector: .excludingAtOnce)
        node.register(Self.other, from: 3)
        #expect(node.learn() == .learned)
        let learned = node.core.brokerID(of: Registration().identity)
        let (before, id) = (answers(node), try #require(learned))
        node.detect(.broker(id, .peer(.sign(node.now, portAnswer: nil))))
        node.exclude(id)
        #expect(node.routeData("A")?.brokerDatas.map(\.brokerName) == ["broker-b"])
        #expect(!node.clusterInfo().contains("broker-a") && node.core.served(from: 1)?.silentSince != nil)
        node.exclude(Self.other)
        #expect(node.routeData("A")?.brokerDatas.count == 2 && node.core.served(from: 0)?.silentSince != nil)
        node.include(id)
        node.include(Self.other)
        #expect(answers(node) == before)
    }

    @Test("What a peer hears of its group still shows") func showsLearnedSlave() {
        let node = CoreNode(tracking: Hearsay.key, detector: .excludingAtOnce)
        node.register(from: 1)
        let slave = Hearsay().with { ($0.id, $0.address) = (1, "10.0.0.2:10911") }
        #expect(node.learn(slave) == .learned)
        let before = answers(node)
        node.exclude(Registration())
        #expect(node.group() == [1: "10.0.0.2:10911"])
        // The master is the last writable broker of the topic.
        #expect(node.routeData("A")?.brokerDatas.first?.brokerAddrs == [0: "10.0.0.1:10911", 1: "10.0.0.2:10911"])
        node.include(Registration())
        #expect(answers(node) == before)
    }
}

extension FailureDetector {
    /// Removes as RocketMQ does, and finds a broker unreachable as soon as a peer reports that it probes it.
    static var excludingAtOnce: FailureDetector {
        var timeouts = DetectorTimeouts()
        (timeouts.unreachable, timeouts.closeGrace) = (.zero, .zero)
        return FailureDetector(policy: .protect, timeouts: timeouts, outageShare: 100)
    }
}

/// For nodes with `FailureDetector.excludingAtOnce`.
extension CoreNode {
    func exclude(_ id: BrokerID) {
        detect(.broker(id, .peer(.sign(.never, portAnswer: lastSign(of: id) + .nanoseconds(1)))))
    }

    func include(_ id: BrokerID) {
        detect(.broker(id, .peer(.sign(lastSign(of: id) + .nanoseconds(1), portAnswer: nil))))
    }

    func exclude(_ registration: Registration) { exclude(.of(token(of: registration)!)) }
    func include(_ registration: Registration) { include(.of(token(of: registration)!)) }

    private func lastSign(of id: BrokerID) -> Instant { core.detector.report(id)!.lastSign }
}
