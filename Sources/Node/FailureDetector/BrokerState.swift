/// What a node believes about a broker.
///
/// | from | to | when |
/// |---|---|---|
/// | `alive` | `suspect` | it could be probed, and no node has had a heartbeat or an answer for `suspect` |
/// | `suspect` | `unreachable` | the same for `unreachable` |
/// | `alive`, `suspect` | `inDoubt` | its registration connection closed at any node, or its port refuses a node that has none |
/// | `suspect`, `unreachable`, `inDoubt` | `alive` | a newer heartbeat or answer at any node |
/// | `inDoubt`, `unreachable` | `dead` | a doubt was not cleared within `closeGrace`, nothing shows that its process exists, and Apache's rule does not list it |
/// | `inDoubt` | `alive`, `suspect` | a doubt was not cleared, but a connection to it is still open |
/// | `inDoubt` | `unreachable` | it would be `dead`, but Apache's rule lists it; or another broker has its address, and no heartbeat came within `closeGrace` |
/// | any | `expired` | no node has had a heartbeat for its timeout; if its cluster's heartbeats stopped together, the last timeout counts |
///
/// `dead` and `expired` are final. The broker leaves the tables, and its next registration makes it a new one.
package enum BrokerState: String, Hashable, Sendable, CaseIterable {
    /// In the routes.
    case alive
    /// In the routes. Its host counts as silent if all brokers on it are.
    case suspect
    /// In the routes while every node asks it.
    case inDoubt
    /// Excluded from routes under `DetectorPolicy.protect`, unless there is an outage.
    case unreachable
    /// Its process has ended.
    case dead
    /// Its timeout has passed.
    case expired
}

/// Whether a broker is probed at its listen port, and if not, why.
package enum ProbeStatus: String, Hashable, Sendable, CaseIterable {
    /// It is probed regularly.
    case probed
    /// Its port has not answered since its last registration began, or stopped answering while the broker went on registering.
    case noAnswer
    /// It answers with the exception of ACL 1.0 and logs a stack trace each time, so it is probed only when in doubt or overdue.
    case accessControl
    /// It closes probe connections without an answer, so it is probed only when in doubt.
    case closesConnection
    /// Its TLS rejects the node, with the node's certificate and without. It logs that, so it is tried only once a minute.
    case rejectsCertificate
    /// Another broker has the same probe address, so an answer could come from either.
    case sharedAddress
    /// Probes are turned off, or its advertised address has no port.
    case disabled
}
