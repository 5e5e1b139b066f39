import Basics
import EventLoop
import Platform
import Simulator
import TestSupport
import Testing

/// The two worlds a node can live in.
enum PlatformKind: CaseIterable { case eventLoop, simulated }

/// One platform to try the contract on, with itself as its peer.
final class Workbench {
    let platform: any Platform
    private let loop: EventLoop?
    private let world: World?
    private var isStopped = false
    private var repetition: (any PlatformTimer)?
    /// Virtual or real time after which a test has failed.
    private static let limit = Duration.seconds(20)

    init(_ kind: PlatformKind) throws {
        switch kind {
        case .eventLoop:
            let loop = try EventLoop()
            (platform, self.loop, world) = (loop, loop, nil)
        case .simulated:
            let world = World(seed: 1)
            let host = world.makeHost("here", ip: "127.0.0.1")
            (platform, loop, self.world) = (SimulatedPlatform(on: host, seed: 1), nil, world)
        }
    }

    func stop() {
        isStopped = true
        loop?.stop()
    }

    /// Runs until `stop`.
    func run(sourceLocation: SourceLocation = #_sourceLocation) {
        if let loop {
            let watchdog = loop.makeTimer { [unowned self] in
                Issue.record("still running after \(Workbench.limit)", sourceLocation: sourceLocation)
                stop()
            }
            watchdog.start(at: loop.now + Workbench.limit)
            loop.run()
        }
        guard let world else { return }
        let end = Workbench.limit.wholeNanoseconds
        while !isStopped, world.step(until: end) {}
        if !isStopped { Issue.record("nothing more happens", sourceLocation: sourceLocation) }
        world.tearDown()
    }

    /// Listens on a free loopback port.
    func listen(
        _ options: StreamOptions = .init(), _ make: @escaping (any ByteStream) -> (any StreamHandler)?
    ) throws -> any Listener {
        try platform.listen(
            at: Address(host: "127.0.0.1", port: 0), options: options, handler: TestAcceptor(make))
    }

    @discardableResult
    func connect(
        _ address: Address, _ handler: Recorder, timeout: Duration = .seconds(10)
    ) -> any ByteStream {
        platform.connect(to: address, timeout: timeout, options: StreamOptions(), handler: handler)
    }

    /// A started timer; keep it.
    func after(_ delay: Duration, _ handler: @escaping () -> Void) -> any PlatformTimer {
        let timer = platform.makeTimer(handler)
        timer.start(at: platform.now + delay)
        return timer
    }

    /// Calls again and again, a little later each time, until `stop`.
    func repeatedly(_ handler: @escaping () -> Void) {
        repetition = after(.milliseconds(10)) { [unowned self] in
            handler()
            repetition = nil
            if !isStopped { repeatedly(handler) }
        }
    }
}

/// Checks in what order a platform calls.
final class Recorder: TestHandler {
    private var depth = 0

    override func streamOpened(_ stream: any ByteStream) {
        enter()
        #expect(reasons.isEmpty && calls == 0)
        super.streamOpened(stream)
        depth -= 1
    }

    override func stream(
        _ stream: any ByteStream, received bytes: UnsafeRawBufferPointer, output: inout ByteWriter
    ) -> Consumption {
        enter()
        #expect(reasons.isEmpty && opened == 1)
        defer { depth -= 1 }
        return super.stream(stream, received: bytes, output: &output)
    }

    override func streamClosed(_ stream: any ByteStream, reason: CloseReason) {
        enter()
        #expect(reasons.isEmpty)
        super.streamClosed(stream, reason: reason)
        depth -= 1
    }

    private func enter() {
        depth += 1
        #expect(depth == 1, "a callback inside a callback")
    }
}
