import Basics
import FailureDetector
import NameServerCore
import Remoting
import Testing

/// A master has registered over connection 2 with the DataVersion counter 5, and another registration of it arrives.
@Suite struct OvertakenRegistrationTests {
    @Test(
        arguments: [
            (1, 4, "0", false), (1, 5, "1", false), (1, 6, "0", true), (1, 6, "1", true),
            (2, 4, "0", true), (2, 5, "1", true), (3, 1, "0", true),
        ] as [(UInt64, Int64, String, Bool)])
    func onlyAnOlderOneOverAnOlderConnectionIsIgnored(connection: UInt64, counter: Int64, id: String, isApplied: Bool) {
        let node = CoreNode()
        node.register(Registration().with { $0.version.counter = 5 }, from: 2)
        let before = node.route("A").text
        let other = Registration().with { ($0.version.counter, $0.id, $0.topics[0].perm) = (counter, id, 4) }
        #expect(node.register(other, from: connection).code == 0)
        #expect((node.route("A").text != before) == isApplied)
    }

    @Test func theUnregistrationBehindAnIgnoredOneIsIgnoredToo() {
        let node = CoreNode()
        node.register(Registration().with { $0.version.counter = 5 }, from: 2)
        node.register(Registration().with { $0.version.counter = 4 }, from: 1)
        node.unregister(from: 1)
        #expect(node.group() == [0: "10.0.0.1:10911"])
        node.unregister(from: 2)
        #expect(node.group() == [:])
    }

    /// The learned entry has the counter 1.
    @Test(arguments: [(2, 0, false), (2, 1, true), (3, 0, true)] as [(UInt64, Int64, Bool)], [1, Int64.max / 2])
    func anOlderOneDoesNotReplaceTheLearnedEntry(row: (UInt64, Int64, Bool), timestamp: Int64) {
        let (connection, counter, isApplied) = row
        let node = CoreNode(tracking: Hearsay.key, detector: FailureDetector(policy: .protect))
        let old = Registration().with { ($0.version.counter, $0.version.timestamp) = (0, timestamp) }
        node.register(old, from: 2)
        var later = Hearsay(topics: [Hearsay.topic("A", perm: 4)]).registration(at: node.now)
        later.replica.laterThan = [later.summary.identity]
        #expect(node.learn(later) == .learned)
        #expect(node.register(old.with { $0.version.counter = counter }, from: connection).code == 0)
        #expect(node.routeData("A")?.queueDatas.first?.perm == (isApplied ? 6 : 4))
    }
}
