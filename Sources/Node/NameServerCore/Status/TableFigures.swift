import Basics
import FailureDetector

/// What monitoring wants to know of the tables.
public struct TableFigures: Hashable, Sendable {
    /// Replicas heard first-hand.
    public var brokers: Int
    /// Their broker groups.
    public var groups: Int
    /// Topics that they serve.
    public var topics: Int
    /// Their clusters.
    public var clusters: Int
    /// Replicas that are served by hearsay.
    public var learned: Int
    /// Replicas that would be gone, but for a hold.
    public var held: Int
    /// For how long the one of them would be gone that would be so for longest; zero for none.
    public var longestHold: Duration
    /// Replicas that are in doubt after a close or a refusal.
    public var closing: Int
    /// Replicas that answers leave out though their timeouts are not over.
    public var aside: Int
    /// Places in broker groups that several brokers claim.
    public var contested: Int
    /// Registrations that are being decoded on another thread.
    public var pendingRegistrations: Int
    /// Bytes of the key-value configuration.
    public var keyValueBytes: Int
    /// The last event's number.
    public var lastEvent: UInt64
}
