/// The state of one part of a cluster. `status --json` shows the raw values, so they must not change.
///
/// A *witness* of a broker is a node that receives its heartbeats on time.
package enum PartState: String, Sendable, Encodable {
    // MARK: Nodes

    case up
    /// It does not answer here, but it gossips with a node that does.
    case unseenFromHere
    /// Its host refuses the connection.
    case down
    /// It accepts the connection, and answers neither here nor a peer.
    case hung
    /// The connection times out, or fails on the way.
    case unreachable
    /// It runs, and rejects the requests or closes the connection.
    case refusing

    // MARK: Brokers

    /// It has a witness.
    case running
    /// Several brokers register under its name and id.
    case contested
    /// It has a witness, but its port answers no probe.
    case portSilent
    /// An election has given it another id, or it has moved to another address.
    case reassigned
    /// It has unregistered, with a drain mark or without one.
    case drainedAndStopped, stopped
    /// Its connection closed while it was on time.
    case gone
    /// It has no witness, but a node that could not be read may be one.
    case outOfSight
    /// It has no witness.
    case silent
    /// It runs without topics that clients use.
    case lacksTopics

    // MARK: Links from a broker that has a witness to a node

    case ok
    /// The node has just started, and the broker's registration is not due yet.
    case awaited
    /// The node has refused the registration. It is also the state of a broker that has no witness and that any node refuses.
    case refused
    /// The node has missed a heartbeat that a witness has received.
    case cut

    // MARK: Links between nodes

    /// Both nodes answer, and have no connection to each other.
    case noGossip
    /// A node has no peer. It receives no heartbeats, or only those of its own side.
    case isolated, partition

    /// The evidence does not decide yet, for a broker or a link.
    case undecided

    /// Whether a broker in this state is known to run.
    package var isAlive: Bool { [.running, .contested, .portSilent].contains(self) }

    /// Whether heartbeats do not reach a node because of the network.
    package var isCutOff: Bool { [.cut, .isolated, .partition].contains(self) }
}
