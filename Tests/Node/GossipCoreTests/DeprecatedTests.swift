import Basics
import GossipCore
import Testing

/// The names of release 0.1.0 that still work. A test is deprecated itself, so that it may use them without a warning.
@Suite struct DeprecatedTests {
    @available(*, deprecated)
    @Test("Only a write that may have waited through a long pause is backdated", arguments: [0, 2, 40])
    func stamping(pause: Int64) {
        var settings = GossipSettings(
            node: "a", label: "test", mode: .replicate, hash: KeyedHash(low: 1, high: 2), salt: 3)
        settings.period = .milliseconds(200)
        let start = Instant(nanoseconds: 1_000_000_000)
        let (now, wallTime) = (start + .seconds(100), WallTime(milliseconds: 1_800_000_000_000))
        var gossip = Gossip(settings, incarnation: 1, seed: 1, now: start)
        if pause > 0 { gossip.stoodStill(for: .seconds(pause), now: now) }
        let (stamp, later) = (
            gossip.stamping(readAt: now, wallTime), gossip.stamping(readAt: now + .seconds(2), wallTime)
        )
        // The node last read its sockets up to one period before the pause.
        #expect(wallTime.milliseconds - stamp.milliseconds == (pause == 40 ? 40_200 : 0))
        #expect(later == wallTime)
    }
}
