import Basics
import NameServerCore
import Remoting
import Serving
import Testing

/// Which routes a node refuses while it waits for the master of broker-a.
@Suite struct RefusalTests {
    private func waitingNode() -> CoreNode {
        let node = CoreNode()
        node.core.serving = ServingState(
            ServingSettings(), known: KnownGroups(names: ["broker-a"]), peers: PeerProgress(), now: node.now)
        _ = node.core.serving.handle(.timer, now: node.now)
        return node
    }

    private func register(
        _ name: String, id: Int64, acting: Bool = false, zone: String? = nil, _ topics: [TopicConfig], at node: CoreNode
    ) {
        var registration = Registration.slave(id, "\(name).example:10911", acting: "\(acting)")
        (registration.name, registration.zone, registration.topics) = (name, zone, topics + [Registration.topic(name)])
        #expect(node.register(registration).code == 0)
    }

    @Test(
        arguments: [
            ("onlyAtSlave", 1), ("unknown", 1), ("TBW102", 1), ("readOnlyElsewhere", 1),
            // Even a route that takes no sends would remove the master from a client's address table.
            ("readOnly", 1), ("noWriteQueue", 1), ("shared", 0), ("broker-b", 0), ("ofOtherSlave", 0),
            ("DefaultHeartBeatSyncerTopic", 17),
        ] as [(String, Int32)])
    func onlyWhatWouldMislead(topic: String, code: Int32) {
        let node = waitingNode()
        let plain = ["onlyAtSlave", "shared", "readOnlyElsewhere"].map { Registration.topic($0) }
        register(
            "broker-a", id: 1,
            plain + [Registration.topic("readOnly", perm: 4), Registration.topic("noWriteQueue", 4, 0)], at: node)
        register(
            "broker-b", id: 0,
            [
                Registration.topic("shared"), Registration.topic("TBW102"),
                Registration.topic("readOnlyElsewhere", perm: 4),
            ], at: node)
        register("broker-c", id: 1, [Registration.topic("ofOtherSlave")], at: node)
        #expect(node.route(topic).code == code)
        var output = ByteWriter()
        let view = node.core.encodeRoute(of: topic, now: node.now, into: &output)
        #expect((view == .notReady) == (code == 1))
        #expect(node.call(RequestCode.explainTopic, ["topic": topic]).text.contains("notReady") == (code == 1))
    }

    @Test func anActingSlaveHidesTheWriteBit() {
        let node = waitingNode()
        register("broker-a", id: 1, acting: true, [Registration.topic("A")], at: node)
        #expect(node.route("A").code == 1)
    }

    @Test(arguments: [("north", 1), ("south", 0), ("west", 1)] as [(String, Int32)])
    func onlyInZonesWithoutAnotherMaster(zone: String, code: Int32) {
        let node = waitingNode()
        register("broker-a", id: 1, zone: "north", [Registration.topic("A")], at: node)
        register("broker-b", id: 0, zone: "south", [Registration.topic("A")], at: node)
        #expect(
            node.call(RequestCode.getRouteInfoByTopic, ["topic": "A", "__ZONE_MODE": "true", "__ZONE_NAME": zone]).code
                == code)
    }
}
