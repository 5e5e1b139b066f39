/// Which topics of one broker are ordered or FIFO. The automatic drain spares those, and a registration image does not name them.
///
/// Only hashes of the names are kept. A collision makes a topic count as ordered, which is the safe side.
package struct OrderedTopics: Hashable, Sendable {
    /// The most that a handover carries for one broker: 8 KiB, so that its entry always fits a frame.
    package static let limit = 1_024

    /// In ascending order.
    package private(set) var hashes: [UInt64]

    /// The key is fixed, so that the hashes outlast a rotation of the gossip key.
    package static func hash(_ name: UnsafeRawBufferPointer) -> UInt64 { KeyedHash(low: 0, high: 0).hash(name) }

    /// Nil for more than `limit`.
    package init?(hashes: [UInt64]) {
        guard hashes.count <= Self.limit else { return nil }
        self.hashes = hashes.sorted()
    }

    package func contains(_ name: UnsafeRawBufferPointer) -> Bool {
        !hashes.isEmpty && hashes.contains(Self.hash(name))
    }
}
