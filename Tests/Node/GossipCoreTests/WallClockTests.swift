import Basics
import Testing

@testable import GossipCore

@Suite struct WallClockTests {
    @Test(arguments: ["a", "b"], [-3_600, 2, 180, 864_000]) func aStepChangesNoLease(name: String, seconds: Int) throws
    {
        let cluster = CoreCluster(["a", "b"], mode: .protect)
        cluster.register(1, at: cluster["a"])
        cluster.restart(cluster["b"], incarnation: 99)
        cluster.run(.seconds(5))
        let lease = try #require(cluster["b"].learned.values.first?.usableUntil)
        cluster[name].wallError = .seconds(seconds)
        cluster.run(.seconds(10))
        #expect(cluster["b"].learned.values.first?.usableUntil == lease)
        #expect(!cluster[name].events.contains { $0.kind == .stalled })
    }
}
