// Time as a value. Nothing in this module reads a clock: the Platform does, and hands the reading down.

import Glibc

/// A reading of a monotonic clock that also counts suspend (`CLOCK_BOOTTIME`), in nanoseconds.
///
/// Two instants of different processes or machines cannot be compared.
public struct Instant: Hashable, Comparable, Sendable {
    /// Nanoseconds since an arbitrary origin, at least 0 in practice.
    public var nanoseconds: Int64

    /// Wraps a raw reading.
    @inlinable public init(nanoseconds: Int64) { self.nanoseconds = nanoseconds }

    /// The origin of the clock.
    public static let zero = Instant(nanoseconds: 0)
    /// Later than every instant that can be reached.
    public static let distantFuture = Instant(nanoseconds: .max)

    /// Whether the first reading came earlier.
    @inlinable public static func < (left: Instant, right: Instant) -> Bool { left.nanoseconds < right.nanoseconds }

    /// The instant `duration` later; saturates instead of overflowing.
    @inlinable public static func + (instant: Instant, duration: Duration) -> Instant {
        let (sum, overflow) = instant.nanoseconds.addingReportingOverflow(duration.wholeNanoseconds)
        if overflow { return duration < .zero ? Instant(nanoseconds: .min) : .distantFuture }
        return Instant(nanoseconds: sum)
    }

    /// The time from `earlier` to `later`, negative when they are the other way round.
    @inlinable public static func - (later: Instant, earlier: Instant) -> Duration {
        Duration(wholeNanoseconds: later.nanoseconds - earlier.nanoseconds)
    }

    /// Whole milliseconds from `earlier` to this instant.
    @inlinable public func milliseconds(since earlier: Instant) -> Int64 {
        (nanoseconds - earlier.nanoseconds) / 1_000_000
    }
}

/// A reading of the wall clock, in milliseconds since 1970-01-01 UTC.
///
/// For people and for fields of the RocketMQ protocol only; no decision about liveness looks at it.
public struct WallTime: Hashable, Comparable, Sendable {
    /// Milliseconds since 1970-01-01 UTC.
    public var milliseconds: Int64

    /// Wraps a raw reading.
    @inlinable public init(milliseconds: Int64) { self.milliseconds = milliseconds }

    /// Whether the first reading is the smaller one.
    @inlinable public static func < (left: WallTime, right: WallTime) -> Bool { left.milliseconds < right.milliseconds }

    /// The time in UTC, in a format of `strftime` that gives at most 63 bytes.
    package func utcText(_ format: String) -> String {
        var (seconds, parts) = (time_t(milliseconds / 1_000), tm())
        gmtime_r(&seconds, &parts)
        return String(unsafeUninitializedCapacity: 64) { text in
            text.withMemoryRebound(to: CChar.self) { strftime($0.baseAddress!, $0.count, format, &parts) }
        }
    }
}

extension Duration {
    /// As `.nanoseconds`, in one multiplication.
    @inlinable package init(wholeNanoseconds: Int64) {
        self.init(attoseconds: Int128(wholeNanoseconds) &* 1_000_000_000)
    }

    /// The duration in nanoseconds, saturated to 64 bits (292 years).
    @inlinable package var wholeNanoseconds: Int64 {
        // 10⁹ is 2⁹ × 5⁹: up to two hours and a half need no division of 128 bits.
        guard let short = UInt64(exactly: attoseconds >> 9) else { return Int64(clamping: attoseconds / 1_000_000_000) }
        return Int64(short / 1_953_125)
    }

    /// As the standard library's, which takes any kind of integer and is not specialised.
    @inlinable package static func * (duration: Duration, factor: Int) -> Duration {
        Duration(attoseconds: duration.attoseconds * Int128(factor))
    }

    /// See `*`.
    @inlinable package static func / (duration: Duration, divisor: Int) -> Duration {
        Duration(attoseconds: duration.attoseconds / Int128(divisor))
    }

    /// The duration in whole milliseconds, cut towards zero.
    @inlinable package var wholeMilliseconds: Int64 { wholeNanoseconds / 1_000_000 }
}

extension Instant {
    /// Earlier than every instant that can be reached.
    @inlinable public static var never: Instant { Instant(nanoseconds: .min) }

    /// That many nanoseconds later; saturates upwards.
    @inlinable public func advanced(byNanoseconds duration: Int64) -> Instant {
        let (sum, overflow) = nanoseconds.addingReportingOverflow(duration)
        return Instant(nanoseconds: overflow ? (duration < 0 ? .min : .max) : sum)
    }
}
