import Basics
import EventLoop
import Platform

/// Runs `body` on a fresh loop and then the loop, until `stop`. What `body` answers lives until then.
///
/// - Throws: when that takes far too long, or when the loop ends with open streams.
package func withLoop<Kept>(limit: Duration = .seconds(60), _ body: (EventLoop) throws -> Kept) throws {
    let loop = try EventLoop()
    var isLate = false
    let watchdog = loop.makeTimer { [unowned loop] in
        isLate = true
        loop.stop()
    }
    watchdog.start(at: loop.now + limit)
    do {
        let kept = try body(loop)
        loop.run()
        withExtendedLifetime((kept, watchdog)) {}
    } catch {
        loop.stop()
        loop.run()
        throw error
    }
    if isLate { throw TestSupportError("the loop still ran after \(limit)") }
    if loop.openStreams > 0 || loop.ownedBytes > 0 {
        throw TestSupportError(
            "the loop ended with \(loop.openStreams) open streams and \(loop.ownedBytes) bytes of them")
    }
}

/// A free port of loopback.
package let anyLoopbackPort = Address(host: "127.0.0.1", port: 0)

extension EventLoop {
    /// Listens on a free loopback port.
    package func listen(
        options: StreamOptions = .init(), _ make: @escaping (any ByteStream) -> (any StreamHandler)?
    ) throws(PlatformError) -> any Listener {
        try listen(at: anyLoopbackPort, options: options, handler: TestAcceptor(make))
    }

    /// Connects to loopback with a generous timeout.
    @discardableResult
    package func connect(
        to address: Address, options: StreamOptions = .init(), _ handler: any StreamHandler
    ) -> any ByteStream {
        connect(to: address, timeout: .seconds(10), options: options, handler: handler)
    }

    /// A started timer.
    package func after(_ delay: Duration, _ handler: @escaping () -> Void) -> any PlatformTimer {
        let timer = makeTimer(handler)
        timer.start(at: now + delay)
        return timer
    }
}
