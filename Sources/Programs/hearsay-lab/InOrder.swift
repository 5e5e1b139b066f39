import Basics
import Dispatch
import Glibc
import Synchronization

/// How many threads can run at once.
var processorCount: Int { max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN))) }

/// Works on the numbers from 0 to `count - 1` on several threads, and hands over what came of each in their order, on this thread.
func inOrder<Outcome: Sendable>(
    _ count: Int, threads: Int, work: @escaping @Sendable (Int) -> Outcome, take: (Int, Outcome) throws -> Void
) rethrows {
    guard threads > 1, count > 1 else {
        for number in 0..<count { try take(number, work(number)) }
        return
    }
    try inBackground(count, threads: threads, check: {}, work: work, take: take)
}

/// As `inOrder`, but this thread only waits. It calls `check` ten times a second, which throws to end the wait.
func inBackground<Outcome: Sendable>(
    _ count: Int, threads: Int, check: () throws -> Void, work: @escaping @Sendable (Int) -> Outcome,
    take: (Int, Outcome) throws -> Void
) rethrows {
    let shared = Shared<Outcome>()
    for _ in 0..<min(threads, count) {
        DispatchQueue.global().async {
            while let number = shared.next(below: count) { shared.add(number, work(number)) }
        }
    }
    for number in 0..<count { try take(number, shared.outcome(of: number, check)) }
}

/// What the threads of one call of `inOrder` share.
private final class Shared<Outcome: Sendable>: Sendable {
    private let started = Atomic(0)
    private let outcomes = Locked<[Int: Outcome]>([:])
    private let isAdded = DispatchSemaphore(value: 0)

    func next(below count: Int) -> Int? {
        let number = started.wrappingAdd(1, ordering: .relaxed).oldValue
        return number < count ? number : nil
    }

    func add(_ number: Int, _ outcome: Outcome) {
        outcomes.withLock { $0[number] = outcome }
        isAdded.signal()
    }

    func outcome(of number: Int, _ check: () throws -> Void) rethrows -> Outcome {
        while true {
            if let outcome = outcomes.withLock({ $0.removeValue(forKey: number) }) { return outcome }
            try check()
            _ = isAdded.wait(timeout: .now() + .milliseconds(100))
        }
    }
}
