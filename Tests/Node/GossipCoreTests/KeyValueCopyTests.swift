import Basics
import Testing

@testable import GossipCore

/// Node a starts without a store, beside b and c.
@Suite struct KeyValueCopyTests {
    /// By default the values have no stamps, as in a store of Apache's NameServer.
    private func cluster(b: [String: String], c: [String: String], isStamped: Bool = false) -> CoreCluster {
        let cluster = CoreCluster(["a", "b", "c"], mode: .protect)
        for (name, values) in [("b", b), ("c", c)] {
            for (key, value) in values.sorted(by: <) {
                if isStamped {
                    cluster.put(value, at: key, cluster[name])
                } else {
                    cluster[name].tables.keyValues["n/\(key)"] = value
                }
            }
            if !isStamped { cluster.restore(cluster[name]) }
        }
        cluster.restart(cluster["a"], incarnation: 9)
        cluster["a"].core.copyKeyValuesAtStart()
        return cluster
    }

    private func keyValuesWhenReady(_ cluster: CoreCluster) -> [String: String]? {
        #expect(cluster.run(until: { cluster["a"].core.state == .ready }, limit: .seconds(14)))
        return cluster["a"].tables.keyValueTable["n"]
    }

    @Test func copiesOnlyWhatThePeersAgreeOn() {
        let cluster = cluster(b: ["same": "1", "other": "1", "one": "1"], c: ["same": "1", "other": "2"])
        #expect(keyValuesWhenReady(cluster) == ["same": "1"])
    }

    @Test(arguments: [false, true]) func copiesValuesLongerThanAFrameFromOnePeer(isStamped: Bool) {
        let values = ["long": String(repeating: "队列", count: 25_000), "empty": ""]
        let cluster = cluster(b: values, c: values, isStamped: isStamped)
        #expect(keyValuesWhenReady(cluster) == values)
        #expect(cluster.framesByKind[GossipMessage.Kind.keyValues.rawValue] == 3)
        #expect(cluster["a"].applied.contains { $0.hlc > 0 } == isStamped)
    }

    @Test(arguments: [false, true]) func copiesAllOfAStoreBeyondTheLimit(isStamped: Bool) {
        let values = ["k": "1", "l": "2", "m": "3"]
        let cluster = cluster(b: values, c: values, isStamped: isStamped)
        cluster.leaveRoom(for: 3, at: cluster["a"])
        #expect(keyValuesWhenReady(cluster) == values)
    }

    @Test func keepsWhatWasWrittenMeanwhile() {
        let values = ["set": "old", "deleted": "old", "kept": "old"]
        let cluster = cluster(b: values, c: values)
        cluster.put("new", at: "set", cluster["a"])
        cluster.put(nil, at: "deleted", cluster["a"])
        #expect(keyValuesWhenReady(cluster) == ["set": "new", "kept": "old"])
    }

    @Test func isNotReadyUntilALostAnswerIsRepeated() {
        let cluster = cluster(b: ["k": "v"], c: ["k": "v"])
        cluster.dropped = ["b 26", "c 26"]
        cluster.run(.seconds(4))
        #expect(cluster["a"].core.state == .warming)
        cluster.dropped = []
        #expect(keyValuesWhenReady(cluster) == ["k": "v"])
    }

    @Test func reportsIfNoPeerSendsThem() {
        let cluster = cluster(b: ["k": "v"], c: ["k": "v"])
        cluster.dropped = ["b", "c"].map { "\($0) \(GossipMessage.Kind.keyValues.rawValue)" }
        #expect(cluster.run(until: { cluster["a"].core.state == .ready }, limit: .seconds(70)))
        #expect(cluster["a"].events.contains { $0.level == .warning && $0.text.contains("kv import") })
    }

    @Test func advisesNoCopyIfThePeersHaveNone() {
        let cluster = cluster(b: [:], c: [:])
        #expect(keyValuesWhenReady(cluster) == [:])
        #expect(!cluster["a"].events.contains { $0.text.contains("kv import") })
    }

    @Test func aDamagedImageIsAnError() {
        let (image, peer) = (
            KeyValueCopy.image(of: ["n": ["k": "value"]]), Peer(number: 0, name: "b", isListed: true, now: .zero)
        )
        for length in 1..<image.count {
            var copy = KeyValueCopy()
            #expect(throws: GossipFormatError.self) {
                try image[..<length].withUnsafeBytes { try copy.add($0, of: peer) }
            }
        }
    }
}
