// A registration does not say whether it is a broker's whole table, a piece or an increment, and no window of time shows that:
// a slow or paused broker looks like one that has lost topics. But a piece lacks the topics of the other pieces. So a registration
// is the whole table if it names everything that an earlier one and all registrations since have named, on one connection.
//
// The two must be half a heartbeat period apart. A broker that has been paused can send several registrations at once.

import Basics

/// How far a master has proved that its last registration is its whole table.
enum TableProof: Equatable {
    /// The next table begins the proof.
    case none
    /// Since then, each table has named all topics of the registrations before it.
    case running(since: Instant)
    /// Repetitions of the last registration show nothing new: the proof has been applied, or that registration is no table.
    case settled(since: Instant?)

    var isSettled: Bool { if case .settled = self { true } else { false } }

    var start: Instant? {
        switch self {
        case .none: nil
        case .running(let since): since
        case .settled(let since): since
        }
    }
}

/// Another connection over which a master's name and id were registered, as by a copy of its broker.conf. While one is in use,
/// nobody knows whose table is that of the broker which clients reach.
struct RivalConnection {
    /// The entry that had the place; nil if the registration was ignored.
    let entry: LiveID?
    let connection: UInt64
    let registeredAt: Instant
}
