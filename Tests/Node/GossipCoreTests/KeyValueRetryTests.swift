import Basics
import TestTraits
import Testing

@testable import GossipCore

/// Nodes whose key-values together are beyond the limit.
@Suite struct KeyValueRetryTests {
    /// With the namespace and a key of four bytes it has 32 KiB, so that a frame holds only one.
    private static let value = String(repeating: "v", count: 32_768 - 5)

    /// Nodes a and b have room for 8 keys. They have taken 5 each while they were cut off, and have met again.
    private func cluster() -> CoreCluster {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        cluster.run(.seconds(3))
        cluster.cut = ["a>b", "b>a"]
        for node in cluster.nodes {
            cluster.leaveRoom(for: 8 * 32_768, at: node)
            for number in 100..<105 { cluster.put(Self.value, at: "\(node.name)\(number)", node) }
        }
        cluster.cut = []
        cluster.run(.seconds(60))
        return cluster
    }

    private func reports(of name: String, _ cluster: CoreCluster) -> [String] {
        let node = cluster[name]
        return node.core.status(tables: node.tables, now: cluster.clock(node)).divergences.filter(\.isReported).map(
            \.text)
    }

    @Test(.slow) func aCopyThatDoesNotFitIsReportedAndNotReadAgainInVain() {
        let cluster = cluster()
        #expect(cluster.nodes.map(\.tables.keyValues.count) == [8, 8])
        let text = "n/b104 is not copied from b to a: the limit of 8388608 bytes of configuration is reached"
        #expect(reports(of: "a", cluster).contains(text))
        let bytes = cluster.bytes
        cluster.run(.seconds(30))
        #expect(cluster.bytes - bytes < Self.value.utf8.count)
    }

    @Test(.slow, arguments: ["a", "b"], [nil, "short"]) func aCopyArrivesWhenRoomIsMade(
        at name: String, by value: String?
    ) {
        let cluster = cluster()
        for number in 100..<103 { cluster.put(value, at: "a\(number)", cluster[name]) }
        cluster.run(.seconds(5))
        #expect(cluster.nodes.map(\.tables.keyValues.count) == (value == nil ? [7, 7] : [10, 10]))
        #expect(Set(cluster.nodes.map(\.tables.keyValues)).count == 1)
        #expect(reports(of: "a", cluster) + reports(of: "b", cluster) == [])
    }

    @Test func aNodeGetsAFullStoreThatHasReplacedItsOwnWhileItWasDown() {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        let (a, b) = (cluster["a"], cluster["b"])
        for number in 100..<104 { cluster.put(Self.value, at: "z\(number)", a) }
        cluster.run(.seconds(10))
        b.isDown = true
        for number in 100..<104 {
            cluster.put(nil, at: "z\(number)", a)
            cluster.put(Self.value, at: "k\(number)", a)
        }
        // After a restart the log is in the order of the keys, so the new keys come before the deletions that make room for them.
        cluster.restart(a, incarnation: 8, ready: true)
        b.isDown = false
        cluster.restart(b, incarnation: 9, ready: true)
        cluster.leaveRoom(for: 4 * 32_768, at: b)
        cluster.run(.seconds(10))
        #expect(b.core.counters.refusedOperations > 0)
        #expect(b.tables.keyValues.keys.sorted() == (100..<104).map { "n/k\($0)" })
    }
}
