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
}
