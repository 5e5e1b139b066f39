// What is wrong with the brokers as a whole: groups that nobody can write to, and brokers that left without a word. Monitoring
// asks for both; no request does.

import Basics
import Remoting

/// What a shell knows of its node that needs somebody's hands though routes are as good as ever.
public struct NodeWarning: Hashable, Sendable {
    /// For programs, for example `storage`.
    public var reason: String
    /// For people.
    public var text: String

    /// Puts the two together.
    public init(reason: String, text: String) { (self.reason, self.text) = (reason, text) }
}

/// Why a served broker group has no master.
public enum MasterAbsence: String, Hashable, Sendable {
    /// Its topics are there to be written to, and nobody can.
    case lost
    /// A slave acts as master (`enableActingMaster`, protocol.md 4.8): readers are served, writers go to other groups.
    case acting
    /// It has topics, and none of them may be written to: nobody is missed.
    case readOnly
}
