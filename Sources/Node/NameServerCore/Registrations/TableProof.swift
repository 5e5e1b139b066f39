// A registration does not say whether it is a broker's whole table, a piece or an increment, and no window of time shows that:
// a slow or paused broker looks like one that has lost topics. But a broker never sends the same piece or increment twice in a row.
// So a registration is the whole table if its master repeats it on one connection, and sends no other one in between.
//
// The repetition must span half a heartbeat period. A broker that has been paused can send several registrations at once.

import Basics

/// How far a master has proved that its last registration is its whole table.
enum TableProof: Equatable {
    /// The next registration begins the proof.
    case none
    /// It has sent only this registration since then.
    case repeating(since: Instant)
    /// Further repetitions show nothing new: the proof has been applied, or this registration cannot give one.
    case settled(since: Instant)

    var isSettled: Bool { if case .settled = self { true } else { false } }

    var start: Instant? {
        switch self {
        case .none: nil
        case .repeating(let since), .settled(let since): since
        }
    }
}
