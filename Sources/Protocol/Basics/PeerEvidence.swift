/// Why a node wants a broker to be asked now.
package enum Doubt: UInt8, Hashable, Sendable, CaseIterable {
    /// The node still waits for an answer after an earlier doubt. This is no evidence against the broker.
    case unresolved = 0
    /// A connection to the broker closed.
    case closed = 1
    /// Its listen port, which has answered before, refused a connection.
    case refused = 2
}

/// What gossip brings the failure detector about one broker. Instants are on this node's clock, and never too new.
package enum PeerEvidence: Hashable, Sendable {
    /// The newest heartbeat that enough peers have received; nil for none. It replaces the previous one, even a newer one.
    case heartbeat(Instant?)
    /// The last heartbeat or answer at one peer, and the last answer at the listen port if that peer probes it.
    case sign(Instant, portAnswer: Instant?)
    /// The peer with this number has this doubt now.
    case doubt(Doubt, peer: Int = 0)
    /// Whether a connected peer has the registration connection of a learned broker. It is reported at each doubt.
    case connection(isOpen: Bool)
    /// A peer that has that connection has answered a request which this node sent at that time.
    case connectionConfirmed(askedAt: Instant)
}

/// What is silent about an unreachable broker. The names are values in JSON.
package enum AsideReason: UInt8, Hashable, Sendable, CaseIterable {
    /// Its host does not accept connections.
    case machineSilent
    /// Its host accepts connections, but the process does not answer.
    case processHung
}
