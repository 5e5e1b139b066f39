import Basics
import FailureDetector
import Remoting
import TestTraits
import Testing

@testable import NameServerCore

/// One node receives a broker's registrations and another learns them from it. Operators send their requests to both, as
/// mqadmin does. After every change both nodes answer alike, and so does a third one that has just been filled by either.
@Suite struct LearnedChangesTests {
    /// A learned entry has replaced the first-hand one, whose connection closes before or after that, or stays open.
    @Test(arguments: [(false, false, 4), (true, false, 6), (false, true, 6)] as [(Bool, Bool, Int32)])
    func aRegistrationAfterACloseEndsAWipe(closesBefore: Bool, closesAfter: Bool, expected: Int32) throws {
        let node = CoreNode.protecting()
        node.register(Registration().with { $0.version.counter = 0 }, from: 1)
        let port = ProbeTarget(Address(host: "10.0.0.1", port: 10_911))
        node.detect(.broker(.of(try #require(node.token())), .connected(port)))
        if closesBefore { node.close(1) }
        var later = Hearsay().with { $0.laterThan = [$0.identity] }.registration(at: node.now)
        later.replica.isAsRegistered = true
        #expect(node.learn(later) == .learned)
        let learned = node.core.brokerID(of: later.summary.identity)
        node.detect(.broker(try #require(learned), .target(port)))
        _ = node.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        if closesAfter { node.close(1) }
        #expect(node.routeData("A")?.queueDatas.map(\.perm) == [4])
        node.register(from: 2)
        #expect(node.routeData("A")?.queueDatas.map(\.perm) == [expected])
    }

    private static let topics = (0..<8).map { "T\($0)" }

    private struct Broker {
        var topics = ["T0": 4, "T1": 4, "T2": 4, "T3": 4] as [String: Int32]
        /// The epoch of each static topic.
        var epochs: [String: Int64] = [:]
        var counter: Int64 = 1

        var registration: Registration {
            let mappings = epochs.sorted { $0.key < $1.key }.map { topic, epoch in
                var info = TopicQueueMappingInfo()
                (info.bname, info.topic, info.epoch, info.totalQueues) = ("broker-a", topic, epoch, 2)
                info.currIdMap = [0: Int32(epoch % 2), 1: Int32(1 - epoch % 2)]
                return TopicQueueMapping(topic: topic, info: info)
            }
            let body = RegistrationBody.encode(
                topics: topics.sorted { $0.key < $1.key }.map { Registration.topic($0.key, $0.value, $0.value) },
                dataVersion: DataVersion(counter: counter, timestamp: 1_700_000_000_000), mappingInfos: mappings)
            return Registration().with { $0.body = body }
        }
    }

    @Test(.slow, arguments: 0..<40 as Range<UInt64>) func aLearnedBrokerIsServedAsAFirstHandOne(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let (source, learner) = (CoreNode.tracking(), CoreNode.tracking())
        var broker = Broker()
        source.register(broker.registration)
        fetch(from: source, to: learner)
        for step in 0..<40 {
            let what = change(&broker, source: source, learner: learner, &random)
            fetch(from: source, to: learner)
            let expected = answers(source)
            let restarted = [source, learner].map { filled(by: $0) }
            for (node, name) in zip([learner] + restarted, ["learner", "filled by source", "filled by learner"])
            where answers(node) != expected {
                Issue.record("step \(step), \(what), \(name): \(answers(node).filter { !expected.contains($0) })")
                return
            }
        }
    }

    /// Nodes that began under another key end with the hashes of nodes that never had it.
    @Test(.slow, arguments: 0..<20 as Range<UInt64>) func rehashingGivesTheHashesOfTheNewKey(seed: UInt64) {
        let hashes = [Hearsay.key, KeyedHash(low: seed, high: 9)].map { first -> [UInt64?] in
            var random = SeededGenerator(seed: seed)
            let (source, learner) = (CoreNode(tracking: first), CoreNode(tracking: first))
            var broker = Broker()
            source.register(broker.registration)
            _ = source.call(RequestCode.putKVConfig, ["namespace": "n", "key": "k", "value": "v"])
            for step in 0..<20 {
                fetch(from: source, to: learner)
                _ = change(&broker, source: source, learner: learner, &random)
                if step == 17 { for node in [source, learner] { node.core.rehash(with: Hearsay.key) } }
                if step == 17, let served = learner.core.served(from: 0) {
                    #expect(filled(by: learner).core.served(from: 0)?.summary == served.summary)
                }
            }
            return [source, learner].map { $0.core.served(from: 0)?.summary.registrationHash }
                + [source.core.keyValueDigest(hash: Hearsay.key)]
        }
        #expect(hashes[0] == hashes[1] && !hashes[0].contains(nil))
    }

    private func change(
        _ broker: inout Broker, source: CoreNode, learner: CoreNode, _ random: inout SeededGenerator
    ) -> String {
        let topic = Self.topics[Int.random(in: 2..<Self.topics.count, using: &random)]
        func register() {
            broker.counter += 1
            source.register(broker.registration)
        }
        func request(_ code: Int32, _ fields: KeyValuePairs<String, String>) {
            let answers = [source, learner].map { $0.send(RemotingCommand(request: code, fields: fields))?.fields }
            #expect(answers[0] == answers[1])
        }
        switch Int.random(in: 0..<6, using: &random) {
        case 0, 1:
            broker.topics[topic] = Int32.random(in: 1...8, using: &random)
            register()
            return "set \(topic)"
        case 2:
            broker.topics[topic] = broker.topics[topic] ?? 2
            broker.epochs[topic] = broker.counter
            register()
            return "mapped \(topic)"
        case 3 where broker.epochs[topic] == nil:
            // mqadmin asks the broker first, but its registration may reach the nodes after the request.
            let isRegisteredFirst = Bool.random(using: &random)
            broker.topics[topic] = nil
            if isRegisteredFirst { register() }
            if Bool.random(using: &random) { fetch(from: source, to: learner) }
            request(RequestCode.deleteTopicInNameServer, ["topic": topic, "clusterName": "C"])
            #expect(answers(filled(by: source)) == answers(source))
            if !isRegisteredFirst { register() }
            return "deleted \(topic)"
        case 4:
            request(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
            return "wiped"
        default:
            request(RequestCode.addWritePermOfBroker, ["brokerName": "broker-a"])
            return "granted"
        }
    }

    @Test(arguments: [false, true]) func aWipeOutlastsARestartUntilTheNextDataVersion(hasChanged: Bool) {
        var broker = Broker()
        let source = CoreNode.tracking()
        source.register(broker.registration)
        _ = source.call(RequestCode.wipeWritePermOfBroker, ["brokerName": "broker-a"])
        let restarted = filled(by: source)
        for _ in 0..<3 {
            if hasChanged { broker.counter += 1 }
            for node in [source, restarted] { node.register(broker.registration) }
            #expect(answers(restarted) == answers(source))
            #expect(restarted.core.wipedBrokers == (hasChanged ? [] : ["broker-a"]))
            #expect(
                restarted.core.administrationDigest(hash: Hearsay.key)
                    == source.core.administrationDigest(hash: Hearsay.key))
        }
    }

    /// The peer was not asked to delete the topic, and sends it again.
    @Test func aPeerDoesNotUndoADeletionUntilTheBrokerHasHadTimeToNameItsTopics() {
        let (source, learner) = (CoreNode.tracking(), CoreNode.tracking())
        source.register(Broker().registration)
        fetch(from: source, to: learner)
        _ = learner.call(RequestCode.deleteTopicInNameServer, ["topic": "T1", "clusterName": "other"])
        #expect(learner.route("T1").code == 0)
        _ = learner.call(RequestCode.deleteTopicInNameServer, ["topic": "T1"])
        for (seconds, code) in [(64, ResponseCode.topicNotExist), (2, ResponseCode.success)] {
            learner.pass(.seconds(seconds))
            learner.scan()
            let asksAgain = learner.takeDirectives().contains { if case .learnedChanged = $0 { true } else { false } }
            fetch(from: source, to: learner)
            #expect(learner.route("T1").code == code && asksAgain == (code == ResponseCode.success))
        }
    }

    @Test func aDeletionAlsoEndsWhileTheCopySeemsDead() throws {
        let (source, learner) = (CoreNode.tracking(), CoreNode.protecting())
        source.register(Broker().registration)
        fetch(from: source, to: learner)
        _ = learner.call(RequestCode.deleteTopicInNameServer, ["topic": "T1"])
        let copy = learner.core.brokerID(of: Broker().registration.identity)
        let id = try #require(copy)
        learner.detect(.connectedPeers(2))
        for report in [
            PeerEvidence.connection(isOpen: true), .doubt(.closed), .connectionConfirmed(askedAt: learner.now),
        ] {
            learner.detect(.broker(id, .peer(report)))
        }
        learner.pass(.seconds(66))
        learner.scan()
        let seemsDead = learner.core.learnedCount == 1 && learner.core.served(from: 0) == nil
        #expect(seemsDead)
        #expect(learner.takeDirectives().contains { if case .learnedChanged = $0 { true } else { false } })
    }

    /// As in mode replicate: the registration, without what requests changed at the source.
    private func fetch(from source: CoreNode, to learner: CoreNode) {
        let tokens = source.core.firstHandTokens
        var images = ByteWriter()
        source.core.encodeImages(of: tokens, into: &images)
        learn(tokens.compactMap { source.core.summary(of: $0) }, images.array(), at: learner)
    }

    private func filled(by source: CoreNode) -> CoreNode {
        let node = CoreNode(tracking: source.core.registry.imageHash)
        #expect(node.takeHandover(from: source).allSatisfy { $0 == .learned })
        return node
    }

    private func learn(_ summaries: [RegistrationSummary], _ images: [UInt8], at node: CoreNode) {
        let replicas = summaries.map {
            LearnedReplica(summary: $0, origin: "ns-1", state: .witnessed(until: node.now + .seconds(120)))
        }
        #expect(node.learn(replicas, images: images) == [.learned])
    }

    private func answers(_ node: CoreNode) -> [String] {
        node.everything(topics: Self.topics, groups: ["broker-a"], clusters: ["C"])
    }
}
