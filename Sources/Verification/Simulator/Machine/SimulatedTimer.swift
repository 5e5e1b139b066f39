import Basics
import Platform

/// All running timers of one process, on its host's clock.
final class SimulatedTimerQueue: TimerOwner {
    /// Until its process ends. (Not weak: weak references make every count of the platform's references slow.)
    var platform: SimulatedPlatform?
    private var heap = TimerHeap()
    private var isFiring = false

    var first: HeapTimer? { heap.first }

    func start(_ timer: HeapTimer, at deadline: Instant) {
        guard let platform, platform.isAlive else { return }
        if deadline == .distantFuture { return heap.cancel(timer) }
        if heap.start(timer, at: deadline), !isFiring { platform.arm() }
    }

    func cancel(_ timer: HeapTimer) { heap.cancel(timer) }

    func removeAll() { heap.cancelAll() }

    /// Calls all that is due, except what a handler starts meanwhile; false when nothing was.
    func fire(now: Instant) -> Bool {
        isFiring = true
        let start = heap.lastStart
        var hasFired = false
        while let timer = heap.takeDue(now, upTo: start) {
            hasFired = true
            timer.handler()
        }
        isFiring = false
        return hasFired
    }
}

typealias SimulatedTimer = HeapTimer
