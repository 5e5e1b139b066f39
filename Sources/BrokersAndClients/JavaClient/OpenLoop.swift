import Basics
import Platform
import RouteClient

/// A message that a broker has accepted.
package struct Delivery {
    package var queue: MessageQueue
    /// nil if the client does not say.
    package var address: Address?
    /// 1 if the first attempt succeeded.
    package var attempts: Int

    package init(queue: MessageQueue, address: Address? = nil, attempts: Int) {
        (self.queue, self.address, self.attempts) = (queue, address, attempts)
    }
}

/// Sends messages each at its time, whether or not earlier ones were answered; latency counts from that time, so a stall is
/// seen by every message that it delays (no coordinated omission).
package final class OpenLoop {
    /// Sends the message with this number, and calls back at most once.
    package typealias Transmit = (Int, @escaping (Result<Delivery, SendFailure>) -> Void) -> Void

    /// The number of each message, how it ended, and how long after its intended time.
    package var onEnd: ((Int, Result<Delivery, SendFailure>, Duration) -> Void)?
    /// While it is set, every message fails at once with this reason.
    package var refusal: RouteClientError?

    private let platform: any Platform
    private let interval: Double
    private let transmit: Transmit
    private let startedAt: Instant
    package private(set) var started = 0
    private let seed: UInt64
    private var underWay = 0
    private var isStopped = false
    private lazy var timer = platform.makeTimer { [weak self] in self?.advance() }

    /// Messages under way at most; a message above it is given up at once. A send lasts 3 s at most, so that this many
    /// means far more a second than one client of an experiment sends.
    static let limit = 10_000

    /// - Parameters:
    ///   - rate: messages a second of the platform's time, above 0.
    ///   - phase: 0 up to 1: which part of the interval passes before the first one.
    package init(platform: any Platform, rate: Double, phase: Double, seed: UInt64, transmit: @escaping Transmit) {
        precondition(rate > 0, "a rate of \(rate)")
        self.platform = platform
        (self.transmit, self.seed) = (transmit, seed)
        interval = 1e9 / rate
        startedAt = platform.now + .nanoseconds(Int64(phase * interval))
    }

    package func start() { timer.start(at: due(0)) }

    /// Starts no more, and tells nothing any more.
    package func stop() {
        onEnd = nil
        isStopped = true
        timer.cancel()
    }

    private func advance() {
        let now = platform.now
        while !isStopped, due(started) <= now {
            started += 1
            send(started - 1, intended: due(started - 1))
        }
        if !isStopped { timer.start(at: due(started)) }
    }

    /// Each message is up to a tenth of the interval late. On an exact grid, sends and timeouts of 3 s coincide at some rates, and
    /// the order of the two then decides how many sends fail.
    private func due(_ index: Int) -> Instant {
        var random = SeededGenerator(seed: seed &+ UInt64(index))
        return startedAt
            + .nanoseconds(
                Int64(((Double(index) + Double.random(in: 0..<0.1, using: &random)) * interval).rounded(.up)))
    }

    private func send(_ index: Int, intended: Instant) {
        if let reason = underWay < Self.limit ? refusal : .limit("\(Self.limit) messages in flight") {
            onEnd?(index, .failure(SendFailure(reason: reason, attempts: 0)), platform.now - intended)
            return
        }
        underWay += 1
        transmit(index) { [weak self] result in
            guard let self else { return }
            underWay -= 1
            onEnd?(index, result, platform.now - intended)
        }
    }
}
