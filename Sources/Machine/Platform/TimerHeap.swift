import Basics

/// A platform's running timers, in the order of their deadlines, equal ones in the order of their starts (a binary heap).
///
/// It does not retain them: a timer that is released is cancelled.
package struct TimerHeap {
    private var timers: [Unmanaged<HeapTimer>] = []
    private var starts: UInt64 = 0

    /// No timers.
    package init() {}

    /// Whose deadline is the earliest.
    package var first: HeapTimer? { timers.first?.takeUnretainedValue() }

    /// The number of the last start, for `takeDue`.
    package var lastStart: UInt64 { starts }

    /// Starts a timer, anew if it runs; answers whether it is the first now.
    package mutating func start(_ timer: HeapTimer, at deadline: Instant) -> Bool {
        cancel(timer)
        timer.deadline = deadline
        starts += 1
        timer.order = starts
        timers.append(.passUnretained(timer))
        timer.position = timers.count - 1
        siftUp(from: timers.count - 1)
        return timer.position == 0
    }

    /// Stops a timer, if it runs.
    package mutating func cancel(_ timer: HeapTimer) {
        guard let position = timer.position else { return }
        timer.position = nil
        let last = timers.removeLast()
        guard position < timers.count else { return }
        place(last, at: position)
        siftUp(from: position)
        siftDown(from: position)
    }

    /// Stops all.
    package mutating func cancelAll() {
        for timer in timers { timer._withUnsafeGuaranteedRef { $0.position = nil } }
        timers.removeAll()
    }

    /// Takes the first timer if it is due and its start was not later than `start`: what a handler starts waits for the next
    /// turn, so that streams get theirs.
    package mutating func takeDue(_ now: Instant, upTo start: UInt64) -> HeapTimer? {
        guard let first, first.deadline <= now, first.order <= start else { return nil }
        cancel(first)
        return first
    }

    private mutating func place(_ timer: Unmanaged<HeapTimer>, at position: Int) {
        timers[position] = timer
        timer._withUnsafeGuaranteedRef { $0.position = position }
    }

    private func precedes(_ left: Int, _ right: Int) -> Bool {
        timers[left]._withUnsafeGuaranteedRef { left in
            timers[right]._withUnsafeGuaranteedRef { right in
                (left.deadline, left.order) < (right.deadline, right.order)
            }
        }
    }

    private mutating func swap(_ left: Int, _ right: Int) {
        let timer = timers[left]
        place(timers[right], at: left)
        place(timer, at: right)
    }

    private mutating func siftUp(from start: Int) {
        var position = start
        while position > 0, precedes(position, (position - 1) / 2) {
            swap(position, (position - 1) / 2)
            position = (position - 1) / 2
        }
    }

    private mutating func siftDown(from start: Int) {
        var position = start
        while true {
            var least = position
            let child = 2 * position + 1
            if child < timers.count, precedes(child, least) { least = child }
            if child + 1 < timers.count, precedes(child + 1, least) { least = child + 1 }
            if least == position { return }
            swap(position, least)
            position = least
        }
    }
}

/// Whoever lets the timers of a `TimerHeap` run.
package protocol TimerOwner: AnyObject {
    /// Starts a timer, anew if it runs.
    func start(_ timer: HeapTimer, at deadline: Instant)
    /// Stops a timer, if it runs.
    func cancel(_ timer: HeapTimer)
}

/// A timer that has a place in a heap while it runs; it costs memory only.
package final class HeapTimer: PlatformTimer {
    /// When it is due, if it runs.
    package fileprivate(set) var deadline = Instant.zero
    /// What is called then.
    package let handler: () -> Void
    private let owner: any TimerOwner
    /// Counts starts: equal deadlines fire in the order they were started.
    fileprivate var order: UInt64 = 0
    /// Where in the heap; nil = not running.
    fileprivate var position: Int?

    /// A timer that does not run.
    package init(_ owner: any TimerOwner, _ handler: @escaping () -> Void) {
        (self.owner, self.handler) = (owner, handler)
    }

    deinit { owner.cancel(self) }

    /// See `PlatformTimer`.
    package func start(at instant: Instant) { owner.start(self, at: instant) }
    /// See `PlatformTimer`.
    package func cancel() { owner.cancel(self) }
}
