import Basics
import EventLoop
import Glibc
import Synchronization

private let receivedSignals = Atomic(0)

/// Catches SIGINT, SIGTERM and SIGHUP from its creation until `end`.
///
/// An event loop cannot do that for an arm. It drops a signal that comes while it stops.
final class StopRequest {
    /// How many objects catch the signals now, and the actions that the signals had before the first.
    private static let catching = Locked<(count: Int, former: [Int32: sigaction])>((0, [:]))

    private let earlierSignals = receivedSignals.load(ordering: .relaxed)

    /// Whether such a signal has come.
    var hasCome: Bool { receivedSignals.load(ordering: .relaxed) != earlierSignals }

    init() {
        Self.catching.withLock { state in
            state.count += 1
            guard state.count == 1 else { return }
            state.former = [:]
            for number in stopSignals(and: SIGINT, SIGHUP) {
                var action = sigaction()
                sigaction(number, nil, &action)
                state.former[number] = action
                signal(number) { _ in receivedSignals.wrappingAdd(1, ordering: .relaxed) }
            }
        }
    }

    /// Gives the signals their former actions. `hasCome` is final afterwards.
    func end() {
        Self.catching.withLock { state in
            state.count -= 1
            guard state.count == 0 else { return }
            for (number, var action) in state.former { sigaction(number, &action, nil) }
        }
    }
}
