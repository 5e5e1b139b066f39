import Basics
import Platform

/// Looks a name up before a command connects to it, so that slow DNS does not use up the connection's timeout.
///
/// Each name gets its own thread, because libuv looks up only two at a time. `NameAnswers` keeps a slow answer for the connection.
package struct NameWait {
    /// Between two looks at the thread's result.
    private static let pause = Duration.milliseconds(5)

    private let loop: EventLoop

    package init(on loop: EventLoop) { self.loop = loop }

    /// Calls back with whether DNS has given any answer within `timeout`, or within `BlockingLookup.timeout` if that is longer.
    package func lookUp(_ address: Address, timeout: Duration, _ done: @escaping (Bool) -> Void) {
        if address.isNumeric || NameAnswers.last(for: address.host) != nil { return done(true) }
        let (lookup, deadline) = (BlockingLookup(address.host), loop.now + max(timeout, BlockingLookup.timeout))
        var timer: (any PlatformTimer)?
        timer = loop.makeTimer {
            let isAnswered = lookup.addresses(within: .zero) != nil
            if isAnswered || loop.now >= deadline {
                timer.take()?.cancel()
                done(isAnswered)
            } else {
                timer?.start(at: loop.now + Self.pause)
            }
        }
        timer?.start(at: loop.now + Self.pause)
    }
}
