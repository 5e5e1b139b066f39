import Basics
import Platform

/// Decides from when to when the history counts a process as running.
///
/// A JVM needs up to a minute to start and several seconds to stop, and serves nobody meanwhile. If that time counted as running,
/// every node would be charged for a missing broker. Processes that are ready at once run from their start to their exit.
final class ProcessStates {
    /// Four times the longest start of a broker on two busy cores.
    static let startLimit = Duration.seconds(180)

    /// Gets each change for the history.
    var onState: (Party, HistoryEvent.ProcessState) -> Void = { _, _ in }
    /// Called if a process is not ready within `startLimit`.
    var onTimeout: (Party) -> Void = { _ in }
    /// Those that are not ready yet, in the order of their start.
    var starting: [Party] { starts.map(\.party) }
    /// When a process was last seen starting.
    private(set) var lastStarting = Instant.zero

    private struct Start {
        var party: Party
        var readiness: Launch.Readiness
        var deadline: Instant
        var state = HistoryEvent.ProcessState.up
    }

    private let platform: any Platform
    private let output: (Party) -> String
    private var starts: [Start] = []
    /// Those that have become ready after a start, and will stop slowly too.
    private var slow: Set<Party> = []
    /// Those that already count as down, and have not exited yet.
    private var ending: Set<Party> = []
    private lazy var timer = platform.makeTimer { [weak self] in self?.look() }

    private static let interval = Duration.milliseconds(50)

    /// - Parameter output: the end of what a party's process has printed.
    init(platform: any Platform, output: @escaping (Party) -> String) {
        (self.platform, self.output) = (platform, output)
    }

    /// Called before the party's process is started.
    func willStart(_ party: Party, readiness: Launch.Readiness) {
        guard readiness != .atOnce else { return }
        starts.append(Start(party: party, readiness: readiness, deadline: platform.now + Self.startLimit))
        timer.start(at: platform.now)
    }

    /// Ends the party's start, if it is starting.
    func markReady(_ party: Party) {
        guard let index = starting.firstIndex(of: party) else { return }
        slow.insert(party)
        onState(party, starts.remove(at: index).state)
    }

    /// Called before the party's process gets a signal that ends it.
    func willEnd(_ party: Party) {
        if let index = starting.firstIndex(of: party) {
            starts.remove(at: index)
            ending.insert(party)
        } else if slow.remove(party) != nil {
            ending.insert(party)
            onState(party, .down)
        }
    }

    /// Takes what the operating system says of the party's process.
    func take(_ state: HistoryEvent.ProcessState, of party: Party) {
        if state == .down { willEnd(party) }
        if let index = starting.firstIndex(of: party) {
            (starts[index].state, starts[index].deadline) = (state, platform.now + Self.startLimit)
        } else if !ending.contains(party) {
            onState(party, state)
        }
        if state == .down { ending.remove(party) }
    }

    func stop() {
        starts = []
        timer.cancel()
    }

    private func look() {
        lastStarting = platform.now
        for start in starts {
            if case .prints(let text) = start.readiness, output(start.party).contains(text) {
                markReady(start.party)
            } else if start.state == .up, platform.now >= start.deadline {
                return onTimeout(start.party)
            }
        }
        if !starts.isEmpty { timer.start(at: platform.now + Self.interval) }
    }
}
