import Basics

/// What this process is measuring now. The measuring thread sets it, and the thread that prints progress reads it.
package enum Activity {
    private static let current = Locked<(subject: String, phase: String?)>(("starting", nil))

    /// Begins a workload, or another part of a command.
    package static func begin(_ subject: String) { current.withLock { $0 = (subject, nil) } }

    /// Begins a phase of the current subject.
    static func enter(_ phase: String) { current.withLock { $0.phase = phase } }

    /// For people, as in `fleet: repetition 2 of 5`.
    package static var text: String {
        let (subject, phase) = current.withLock { $0 }
        return phase.map { "\(subject): \($0)" } ?? subject
    }
}
