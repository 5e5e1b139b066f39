import Basics

/// Every wait of `ServingState`. The times in brackets are those of the default settings.
package struct ServingTimeouts: Hashable, Sendable {
    /// How long a listed node has to accept a connection and answer request 106. It allows for one lost SYN.
    package static let answer = Duration.seconds(2)

    /// How long after the start a handover may hold back all routes (15 s): half of the clients' usual poll period.
    package let handover: Duration
    /// How long after the start a group's member list waits for its master (30 s): the time between two registrations.
    package let members: Duration
    /// How long a group is expected, summed over restarts (65 s). RocketMQ's longest registration period is half the expiry.
    package let group: Duration
    /// How long a gossiping node is not ready if nothing shows which brokers exist (65 s). It follows a shorter heartbeat too.
    package let firstStart: Duration
    /// How long other nodes must have brokers before this node reports that it has none, and how often it asks them (5 s).
    /// A shorter difference may be a registration in transit, or an old digest.
    package let recheck: Duration
    /// How often the waited time is stored (1 s), so that a node that is killed does not lose it.
    package var store: Duration { group / 65 }

    /// The waits for `timings.heartbeat`, `timings.expiry` and `gossip.period`.
    package init(heartbeat: Duration = .seconds(30), expiry: Duration = .seconds(120), period: Duration = .seconds(1)) {
        // An instant has no fraction of a nanosecond, so a timer for such a wait would fire before its end.
        func rounded(_ wait: Duration) -> Duration { .nanoseconds(wait.wholeNanoseconds) }
        handover = rounded(heartbeat / 2)
        members = heartbeat
        group = rounded(expiry * 13 / 24)
        firstStart = rounded(max(heartbeat * 7 / 6, min(heartbeat * 13 / 6, group)))
        recheck = max(heartbeat / 6, period * 3)
    }
}
