import Basics
import NameServerNode
import Platform
import Remoting

/// A machine in virtual time whose streams say what the test wants of the machines at their other ends.
final class QuietPlatform: Platform, TimerOwner {
    var now = Instant(nanoseconds: 1_000_000_000_000)
    let wallTime = WallTime(milliseconds: 0)
    var files: any FileStore { fatalError("no files") }
    private var timers = TimerHeap()
    fileprivate var acceptor: (any ListenerHandler)?

    func listen(
        at address: Address, options: StreamOptions, handler: any ListenerHandler
    ) throws(PlatformError) -> any Listener {
        acceptor = handler
        return QuietListener(address: address)
    }

    func connect(
        to address: Address, timeout: Duration, options: StreamOptions, handler: any StreamHandler
    ) -> any ByteStream { fatalError("nobody is dialled") }

    func resolve(_ address: Address, completion: @escaping (Swift.Result<[Address], PlatformError>) -> Void) {}

    func makeTimer(_ handler: @escaping () -> Void) -> any PlatformTimer { HeapTimer(self, handler) }
    func start(_ timer: HeapTimer, at deadline: Instant) { _ = timers.start(timer, at: deadline) }
    func cancel(_ timer: HeapTimer) { timers.cancel(timer) }

    func offload<Result: Sendable>(
        _ work: @escaping @Sendable () -> Result, completion: @escaping (Result) -> Void
    ) { completion(work()) }

    /// Lets time pass from timer to timer.
    func advance(by duration: Duration) {
        let end = now + duration
        while let next = timers.takeDue(end, upTo: .max) {
            now = max(now, next.deadline)
            next.handler()
        }
        now = end
    }

    /// This machine does nothing for a while.
    func sleep(for duration: Duration) { now = now + duration }

    /// The acceptor knows its node, and that knows this.
    func stop() {
        timers.cancelAll()
        acceptor = nil
    }
}

private final class QuietListener: Listener {
    let address: Address
    var idleTimeout: Duration?
    init(address: Address) { self.address = address }
    func close() {}
}

/// The accepted end of a broker's connection.
final class QuietStream: ByteStream {
    let id: UInt64
    let remoteAddress = Address(host: "10.0.0.9", port: 40_000)
    let localAddress: Address? = nil
    let unsentBytes = 0
    private let platform: QuietPlatform
    private var handler: (any StreamHandler)?

    /// When the broker's machine was last heard; nil while it answers a probe every 2 s.
    var silentSince: Instant?
    private var probedSince: Instant
    /// Whether anybody can tell.
    var canTell = true
    /// How often somebody has looked.
    private(set) var looks: [Instant] = []
    private(set) var isMachineWatched = false
    /// Codes of the requests that the node has sent.
    private(set) var asked: [RemotingCommand] = []

    init(_ id: UInt64, on platform: QuietPlatform) {
        (self.id, self.platform, probedSince) = (id, platform, platform.now)
        handler = platform.acceptor?.accept(self)
        handler?.streamOpened(self)
    }

    var machineSilence: Duration? {
        looks.append(platform.now)
        guard canTell, handler != nil else { return nil }
        return platform.now - lastHeard
    }

    /// When anything last came from the broker's machine.
    var lastHeard: Instant {
        let probes = (platform.now - probedSince).wholeNanoseconds / 2_000_000_000
        return silentSince ?? probedSince + .seconds(2 * probes)
    }

    /// From now on its machine is silent, or answers again.
    func fallSilent() { silentSince = lastHeard }
    func comeBack() { (silentSince, probedSince) = (nil, platform.now) }

    func watchMachine() { isMachineWatched = true }

    func write(_ bytes: UnsafeRawBufferPointer) {
        guard let result = try? Frame.first(in: bytes), case .frame(let frame) = result,
            let command = try? RemotingCommand(decoding: frame)
        else { preconditionFailure("the node writes something that is no frame") }
        asked.append(command)
    }

    /// The broker sends something.
    func receive(_ command: RemotingCommand) {
        var output = ByteWriter()
        command.encoded(as: .json).withUnsafeBytes { _ = handler?.stream(self, received: $0, output: &output) }
    }

    func end(_ reason: CloseReason) {
        let handler = handler
        self.handler = nil
        handler?.streamClosed(self, reason: reason)
    }

    func pauseReading() {}
    func resumeReading() {}
    func closeAfterWriting() { close() }
    func close() { end(.local) }
}
