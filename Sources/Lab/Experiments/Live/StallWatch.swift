import Basics
import Platform

/// Notices when this process did not get to run: then the nodes, brokers and clients probably did not either, and what was
/// measured says more about the machine than about them.
final class StallWatch {
    /// From one look to the next.
    private static let interval = Duration.milliseconds(25)
    /// Lateness that is told: above what a busy but usable machine shows, below what makes a broker miss a heartbeat.
    static let limit = Duration.milliseconds(500)

    /// How the note about a stall begins.
    static let note = "this machine was overloaded"

    private let platform: any Platform
    private let threshold: Duration
    private let onStall: (Duration) -> Void
    private var due = Instant.distantFuture
    private lazy var timer = platform.makeTimer { [weak self] in self?.look() }

    /// - Parameters:
    ///   - sendTimeout: in real time. Every longer stall is reported, because it can fail a send.
    ///   - onStall: called with the lateness, once for each stall.
    init(platform: any Platform, sendTimeout: Duration = .seconds(3), onStall: @escaping (Duration) -> Void) {
        (self.platform, self.onStall, threshold) = (platform, onStall, min(Self.limit, sendTimeout - Self.interval))
    }

    /// Looks from now on, unless it does already.
    func start() { if due == .distantFuture { schedule() } }

    private func schedule() {
        due = platform.now + Self.interval
        timer.start(at: due)
    }

    /// Looks no more.
    func stop() {
        timer.cancel()
        due = .distantFuture
    }

    private func look() {
        let late = platform.now - due
        if late >= threshold { onStall(late) }
        schedule()
    }
}
