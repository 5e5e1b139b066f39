import Basics
import Testing

@testable import GossipCore

@Suite struct GossipBacklogTests {
    /// The age that a node reports for a heartbeat that it reads at the end of a pause of 40 s.
    private func reportedAge() -> Duration {
        let cluster = CoreCluster(["a"], mode: .protect)
        cluster.run(.seconds(60))
        let node = cluster["a"]
        let now = cluster.clock(node)
        cluster.input(node) { $0.stoodStill(for: .seconds(40), now: now) }
        return node.core.clocks.reportedAge(heardAt: now, now: now)
    }

    @Test func aHeartbeatThatWaitedIsAsOldAsThePause() {
        #expect(reportedAge() >= .seconds(40))
    }
}
