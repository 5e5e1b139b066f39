import Basics
import Glibc
import LocalSystem
import Platform

/// Notices that the process that started us has ended, however it ended, so that `hearsay run` leaves nothing behind
/// even when it is killed.
package final class ParentWatch {
    /// How soon it is noticed.
    static let interval = Duration.milliseconds(500)
    /// The variable in which a parent gives its process id. Without it, a child misses a parent that ends while the child starts.
    package static let variable = "EXIT_WITH_PARENT_PID"

    private let platform: any Platform
    private let parent = environment(variable).flatMap { pid_t($0) } ?? getppid()
    private let onGone: () -> Void
    private lazy var timer = platform.makeTimer { [weak self] in self?.look() }

    package init(platform: any Platform, onGone: @escaping () -> Void) {
        self.platform = platform
        self.onGone = onGone
    }

    package func start() { timer.start(at: platform.now + Self.interval) }

    private func look() {
        if getppid() == parent { start() } else { onGone() }
    }
}
