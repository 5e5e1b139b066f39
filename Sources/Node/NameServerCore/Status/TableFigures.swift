import Basics
import FailureDetector

/// What monitoring wants to know of the tables.
package struct TableFigures: Hashable, Sendable {
    /// Replicas heard first-hand.
    package var brokers: Int
    /// The topics with a route, also those of copies.
    package var topics: Int
    /// Replicas that are served by hearsay.
    package var learned: Int
    /// Replicas that would be gone, but for a hold.
    package var held: Int
    /// For how long the one of them would be gone that would be so for longest; zero for none.
    package var longestHold: Duration
    /// Replicas that are in doubt after a close or a refusal.
    package var closing: Int
    /// Replicas that answers leave out though their timeouts are not over.
    package var aside: Int
    /// Places in broker groups that several brokers claim.
    package var contested: Int
    /// Registrations that are being decoded on another thread.
    package var pendingRegistrations: Int
    /// Bytes of the key-value configuration.
    package var keyValueBytes: Int
    /// The last event's number.
    package var lastEvent: UInt64
}
