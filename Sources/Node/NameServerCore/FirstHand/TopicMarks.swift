/// What a node knows about one topic of an image besides its registration. Marks are never hashed.
///
/// They share the byte of `order`: 1 is `order`, 2 and 4 are `ordering`, 8 and 16 are `presence`, and 32 is `isExtra`.
package struct TopicMarks: Hashable, Sendable {
    /// Whether any broker has registered the topic as ordered or FIFO. It is `unknown` if no broker registers the topic.
    package enum Ordering: UInt8, Sendable {
        case unknown, plain, ordered
    }

    /// Whether the group's master still has the topic.
    package enum Presence: UInt8, Sendable {
        /// Nothing shows that it does not.
        case assumed
        /// Its registrations have gone round its table without the topic.
        case unregistered
        /// It has proved that it lacks the topic (`TableProof`).
        case dropped
    }

    private(set) var bits: UInt8 = 0

    /// - Parameter isExtra: the group has the topic, but the registration does not. It counts neither in the hash nor as a topic.
    package init(ordering: Ordering = .unknown, presence: Presence = .assumed, isExtra: Bool = false) {
        bits = ordering.rawValue << 1 | presence.rawValue << 3 | (isExtra ? 32 : 0)
    }

    /// Nil for bits that mean nothing.
    init?(bits: UInt8) {
        guard bits & 0b1100_0001 == 0, bits >> 1 & 3 < 3, bits >> 3 & 3 < 3 else { return nil }
        self.bits = bits
    }

    package var ordering: Ordering { Ordering(rawValue: bits >> 1 & 3) ?? .unknown }
    package var presence: Presence { Presence(rawValue: bits >> 3 & 3) ?? .assumed }
    package var isExtra: Bool { bits & 32 != 0 }
    /// Whether the sender has only stale queues of the topic.
    package var isAbandoned: Bool { presence != .assumed && ordering == .unknown }
}
