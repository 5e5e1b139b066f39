import Basics
import CLibuv
import Platform

/// Keeps the memory of a long-running process near what it uses.
package final class Heap {
    /// The time between two trims. After a slow one it is up to three times as long.
    private static let interval = Duration.seconds(20)

    private let platform: any Platform
    private lazy var timer = platform.makeTimer { [unowned self] in trim() }

    /// Call it before any other thread starts. Otherwise each one reserves 64 MiB of addresses, which ends a process under
    /// `ulimit -v`, and keeps what it has freed for itself.
    package static func shareAmongThreads() { mallopt(M_ARENA_MAX, 1) }

    /// Returns free pages to the system as long as this object lives. glibc alone returns only those at the end of the heap.
    package init(trimmingOn platform: any Platform) {
        self.platform = platform
        timer.start(at: platform.now + Self.interval)
    }

    private func trim() {
        let start = platform.now
        malloc_trim(0)
        let now = platform.now
        timer.start(at: now + min(Self.interval * 3, max(Self.interval, (now - start) * 1_000)))
    }
}
