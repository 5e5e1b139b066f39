import Basics

/// The one thread on which a RocketMQ broker registers, refreshes its metadata and copies its master's tables.
///
/// As Java's `scheduleAtFixedRate` on one thread: tasks run one at a time, in the order in which they were due, and those
/// that were missed are made up for. So a silent NameServer or master delays what comes after it.
/// (broker/src/main/java/org/apache/rocketmq/broker/BrokerController.java, `scheduledExecutorService`)
struct BrokerThread: Hashable, Sendable {
    /// What it has to do again and again.
    enum Task: Hashable, Sendable {
        /// Register with every NameServer and wait for all of them.
        case register
        /// Ask one NameServer for the cluster's brokers.
        case refresh
        /// Ask the master for its tables (slaves only).
        case copy
    }

    private struct Plan: Hashable, Sendable {
        var task: Task
        var due: Instant
        var period: Duration
    }

    /// Missed runs of one task that are made up for. Our clock goes on while the machine sleeps, Java's does not.
    static let catchUpLimit = 1_000

    /// What it does now; nil while it waits.
    private(set) var running: Task?
    private var plans: [Plan] = []

    /// Whether anything is planned yet.
    var isPlanned: Bool { !plans.isEmpty }
    /// When it takes up something, if nothing is running.
    var nextDeadline: Instant {
        running == nil ? plans.reduce(.distantFuture) { min($0, $1.due) } : .distantFuture
    }

    /// When a task is due again.
    func due(_ task: Task) -> Instant? { plans.first { $0.task == task }?.due }

    /// Runs a task from `first` on.
    mutating func plan(_ task: Task, first: Instant, every period: Duration) {
        plans.append(Plan(task: task, due: first, period: period))
    }

    /// Starts what has been due for longest; nil while something runs or nothing is due.
    mutating func takeUp(now: Instant) -> Task? {
        guard running == nil, let next = plans.indices.min(by: { plans[$0].due < plans[$1].due }),
            plans[next].due <= now
        else { return nil }
        let earliest = now + plans[next].period * -BrokerThread.catchUpLimit
        plans[next].due = max(plans[next].due, earliest) + plans[next].period
        running = plans[next].task
        return running
    }

    /// Begins a task that is not planned: the first registration.
    mutating func begin(_ task: Task) { running = task }

    /// What it did is done.
    mutating func finish() { running = nil }

    /// Nothing is planned any more.
    mutating func clear() { plans.removeAll() }
}
