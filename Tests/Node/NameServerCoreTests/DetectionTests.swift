import Basics
import FailureDetector
import Remoting
import Serving
import Testing

@testable import NameServerCore

/// What the tables make of the failure detector's verdicts. `FailureDetectorTests` has the rules.
@Suite struct DetectionTests {
    private static let id = BrokerID.of(ReplicaToken(number: 0))

    /// One broker, which the node would probe, and one peer.
    private func node() -> CoreNode {
        let node = CoreNode(tracking: Hearsay.key, detector: FailureDetector(policy: .protect))
        node.register()
        node.detect(.connectedPeers(1))
        node.detect(.broker(Self.id, .connected(ProbeTarget(Address(host: "10.0.0.1", port: 10_911)))))
        _ = node.takeDirectives()
        return node
    }

    private func status(_ node: CoreNode) -> String { node.call(RequestCode.getNodeStatus).text }

    @Test("A peer's heartbeat keeps a broker beyond its timeout, with one event at each end") func lease() {
        let node = node()
        node.detect(.broker(Self.id, .peer(.heartbeat(node.now + .seconds(30)))))
        #expect(!status(node).contains("held"))
        for seconds in [120, 1] {
            node.pass(.seconds(seconds))
            node.scan()
        }
        #expect(node.eventKinds == [.held] && status(node).contains(#""connected":true,"held":29000,"#))
        #expect(node.core.figures(now: node.now).longestHold == .seconds(1))
        node.register()
        #expect(node.eventKinds == [.held, .released] && node.core.figures(now: node.now).held == 0)
    }

    @Test("Brokers of one closed connection are judged each for itself") func closesEach() {
        let node = node()
        node.register(Registration.slave(), from: 1)
        node.close(1)
        #expect(status(node).contains(#""connected":false,"closing":true,"state":"inDoubt""#))
        node.register(Registration.slave(), from: 2)
        node.pass(.seconds(1))
        node.scan()
        #expect(node.group() == [1: "10.0.0.2:10911"])
    }

    /// Gossip copies no suspect broker. A peer that learned this one would serve it for another `closeGrace`.
    @Test func aBrokerThatIsInDoubtCountsAsSuspectForGossip() throws {
        let node = node()
        let token = try #require(node.token())
        #expect(node.core.hearing(of: token)?.isSuspect == false)
        node.close(1)
        #expect(node.core.hearing(of: token)?.isSuspect == true)
    }

    @Test("A light heartbeat binds a broker whose connection closed to the new one") func lightHeartbeat() {
        let node = node()
        node.close(1)
        _ = node.call(RequestCode.brokerHeartbeat, ["clusterName": "C", "brokerAddr": "10.0.0.1:10911"], from: 2)
        node.pass(.seconds(2))
        node.scan()
        #expect(node.group() == [0: "10.0.0.1:10911"] && node.core.hasBroker(on: 2))
    }

    @Test("An answer does not undo an unregistration") func unregistered() {
        let node = node()
        node.detect(.broker(Self.id, .probeOpened(serial: 1)))
        node.unregister()
        node.detect(.broker(Self.id, .probeAnswered(serial: 1, isAccessDenied: false)))
        #expect(node.group() == [:] && node.nextRemoval == nil)
    }

    @Test("A learned broker leaves when a peer finds it dead") func learnedDies() throws {
        let node = CoreNode(tracking: Hearsay.key, detector: FailureDetector(policy: .protect))
        node.detect(.connectedPeers(1))
        #expect(node.learn() == .learned)
        let learned = node.core.brokerID(of: Registration().identity)
        node.detect(.broker(try #require(learned), .peer(.doubt(.refused))))
        #expect(node.group() == [:] && node.eventKinds == [.learned, .learnedDropped])
    }

    @Test func onlyAGatedNodeRefusesUnknownTopics() {
        let node = CoreNode()
        #expect(!node.refusesUnknownTopics)
        for phase in [ServingPhase.serving, .warming] {
            node.assume(phase)
            #expect(node.refusesUnknownTopics == (phase == .warming))
        }
    }
}

extension CoreNode {
    fileprivate var refusesUnknownTopics: Bool { route("unknown").code == 1 }

    /// Puts the node into a phase, as with `gateUnknownTopics: true`.
    func assume(_ phase: ServingPhase) {
        var settings = ServingSettings()
        (settings.gate, settings.trustsGossip) = (.whileNotReady, true)
        core.serving = ServingState(phase, settings, now: now)
    }
}
