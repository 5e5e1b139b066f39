import Basics
import Platform

/// A platform whose clock, timers and connect timeouts run faster than those of another. It scales all timeouts of a client at once.
final class FastPlatform: ForwardingPlatform {
    let base: any Platform
    private let clock: FastClock

    /// - Parameter rate: how many times faster; at least 1.
    init(_ base: any Platform, rate: Int) {
        self.base = base
        clock = FastClock(origin: base.now, rate: rate)
    }

    var now: Instant { clock.origin + (base.now - clock.origin) * clock.rate }

    func makeTimer(_ handler: @escaping () -> Void) -> any PlatformTimer {
        FastTimer(base.makeTimer(handler), clock: clock)
    }

    func connect(
        to address: Address, timeout: Duration, options: StreamOptions, handler: any StreamHandler
    ) -> any ByteStream {
        base.connect(to: address, timeout: clock.real(timeout), options: options, handler: handler)
    }
}

private struct FastClock {
    /// The instant at which both clocks agree.
    let origin: Instant
    let rate: Int

    /// Rounds up, so that no timer fires before its time.
    func real(_ duration: Duration) -> Duration { (duration + .nanoseconds(rate - 1)) / rate }
}

private final class FastTimer: PlatformTimer {
    private let base: any PlatformTimer
    private let clock: FastClock

    init(_ base: any PlatformTimer, clock: FastClock) { (self.base, self.clock) = (base, clock) }

    func start(at instant: Instant) {
        let isAhead = instant > clock.origin && instant < .distantFuture
        base.start(at: isAhead ? clock.origin + clock.real(instant - clock.origin) : instant)
    }

    func cancel() { base.cancel() }
}
