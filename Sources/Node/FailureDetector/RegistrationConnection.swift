import Basics

/// The connection of a broker's last registration at this node, and its timeout. Apache's rule needs nothing else.
struct RegistrationConnection {
    enum State {
        /// A refused probe is silence, because a process that ends also closes its connections.
        case open
        /// It closed while the broker waited for the others of its cluster. A refusal is silence until any of them is back.
        case closedAsIdle
        /// The probe connection stands in for it, so a refusal counts. A learned broker begins here.
        case closed
    }

    private(set) var state = State.closed
    /// A learned broker does not expire by it, but by `Observations.lease`.
    private(set) var timeout = Duration.zero
    /// When this node read the last heartbeat, plus the pauses of this node that the broker answered after.
    private(set) var timeoutStart = Instant.never

    /// From when on Apache's rule does not list the broker. Until then it stays in the tables.
    var unlistedAt: Instant { state == .open ? (timeoutStart + timeout).advanced(byNanoseconds: 1) : .never }

    func isListedByApache(at now: Instant) -> Bool { now < unlistedAt }

    mutating func opened() { state = .open }
    mutating func closed(asIdle: Bool) { state = asIdle ? .closedAsIdle : .closed }
    mutating func clusterIsBack() { if state == .closedAsIdle { state = .closed } }
    mutating func registered(timeout: Duration) { self.timeout = timeout }
    mutating func heartbeatRead(at now: Instant) { timeoutStart = max(timeoutStart, now) }
    mutating func excuse(_ pauses: Duration, until end: Instant) { heartbeatRead(at: min(end, timeoutStart + pauses)) }
}
