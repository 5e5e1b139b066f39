import Basics
import Serving
import Testing

@Suite struct ServingTimerTests {
    /// 13/24 of these timeouts is not always a whole number of nanoseconds.
    @Test(arguments: [7, 20, 120]) func itsOwnTimersEndTheFirstStart(expiry: Int) throws {
        var (settings, peers) = (ServingSettings(), PeerProgress())
        settings.timeouts = ServingTimeouts(heartbeat: .seconds(expiry) / 4, expiry: .seconds(expiry))
        peers.hasPeers = true
        var state = ServingState(settings, known: KnownGroups(), peers: peers, now: .zero)
        _ = state.handle(.timer, now: .zero)
        for _ in 0..<2 {
            #expect(state.phase == .warming)
            _ = state.handle(.timer, now: try #require(state.nextTimer))
        }
        #expect(state.phase == .serving)
    }
}
