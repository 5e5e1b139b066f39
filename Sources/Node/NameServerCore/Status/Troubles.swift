// Values for monitoring: the warnings of a node, and the reasons why a group has no master. They do not affect routes.

import Basics
import ProblemCatalogue
import Remoting

/// A problem that the shell has found. It needs an operator's attention, although routes are not affected.
package struct NodeWarning: Hashable, Sendable {
    /// A stable identifier for programs, for example `storage`.
    package var reason: String
    /// The message for operators.
    package var text: String
    /// The problem with its parameters.
    package var statement: Statement

    package init(_ reason: WarningReason, _ statement: Statement) {
        (self.reason, text, self.statement) = (reason.rawValue, statement.sentence, statement)
    }
}

extension Statement {
    /// Adds the member `parameters`.
    package func encode(to json: inout JSONWriter) {
        json.member("parameters", encoding: parameters)
    }
}

/// Why a served broker group has no master.
package enum MasterAbsence: String, Hashable, Sendable {
    /// The master is missing or excluded, so producers cannot send to the group's writable topics.
    case lost
    /// A slave acts as master (`enableActingMaster`, protocol.md 4.8): readers are served, writers go to other groups.
    case acting
    /// It has topics and all are read-only, so producers need no master.
    case readOnly
}
