import Basics
import EventLoop
import Platform
import Remoting
import TestSupport
import Testing

@testable import Migration

/// Collects the moments shortly ahead for which a timer was started.
private final class PauseCounter: ForwardingPlatform {
    private final class Timer: PlatformTimer {
        let base: any PlatformTimer
        let counter: PauseCounter

        init(_ base: any PlatformTimer, _ counter: PauseCounter) { (self.base, self.counter) = (base, counter) }

        func start(at instant: Instant) {
            let now = counter.now
            if instant > now, instant < now + .seconds(1) { counter.pauses.insert(instant) }
            base.start(at: instant)
        }

        func cancel() { base.cancel() }
    }

    let base: any Platform
    private(set) var pauses: Set<Instant> = []

    init(_ base: any Platform) { self.base = base }

    func makeTimer(_ handler: @escaping () -> Void) -> any PlatformTimer { Timer(base.makeTimer(handler), self) }
}

@Suite struct ReplayPauseTests {
    /// Ten connections send one request each. A slow host can only shorten the list of pauses, and only lengthen the replay.
    @Test(arguments: [
        (RequestCode.getRouteInfoByTopic, true, false, 0), (RequestCode.getRouteInfoByTopic, false, false, 10),
        (RequestCode.brokerHeartbeat, true, false, 10), (RequestCode.brokerHeartbeat, true, true, 1),
    ])
    func onlyACloseThatOthersCanNoticeCausesAPause(code: Int32, isAnswered: Bool, closeTogether: Bool, pauses: Int)
        throws
    {
        var (kinds, closes) = ([(UInt32, RecordedEvent.Kind)](), [(UInt32, RecordedEvent.Kind)]())
        for id in UInt32(1)...10 {
            let frame = RawRequest(code, ["topic": "A"]).frame(opaque: 1)
            let answer = RemotingCommand.response(to: try #require(RemotingCommand(frame: frame)), code: 0)
            kinds += [(id, .opened(client: "c")), (id, .toServer(frame))]
            if isAnswered { kinds.append((id, .toClient(answer.encoded()))) }
            if closeTogether { closes.append((id, .closedByClient)) } else { kinds.append((id, .closedByClient)) }
        }
        let events = (kinds + closes + [(0, .ended(""))]).map {
            RecordedEvent(connection: $0, microseconds: 0, kind: $1)
        }
        var bytes = Optional(recording(events))
        let (node, loop) = (try NameServerProcess(), try EventLoop())
        var (options, report) = (ReplayOptions(), ReplayReport?.none)
        (options.speed, options.timeout) = (nil, .seconds(600))
        let counter = PauseCounter(loop)
        let replay = Replay(
            platform: counter, target: Address(host: "127.0.0.1", port: node.port),
            reader: try RecordingReader { bytes.take() }, options: options
        ) {
            report = $0
            loop.stop()
        }
        replay.start()
        if report == nil { loop.run() }
        withExtendedLifetime((replay, node)) {}
        #expect(replay.progress.sent == 10 && counter.pauses.count <= pauses)
        #expect(try #require(report).elapsedMicroseconds >= 20_000 * pauses)
    }
}
