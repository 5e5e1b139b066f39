import Basics

/// One doubt about one replica.
///
/// | bytes | meaning |
/// |---|---|
/// | 8 | keyed hash of the replica's identity |
/// | 1 | `Doubt` |
package struct DoubtReport: Hashable, Sendable {
    /// Keyed hash of the replica's identity.
    package var replica: UInt64
    /// What has happened.
    package var doubt: Doubt

    /// Puts the parts together.
    package init(replica: UInt64, doubt: Doubt) { (self.replica, self.doubt) = (replica, doubt) }
}

extension GossipMessage {
    /// Doubts that the sender has now. They carry no age: the receiver dates them when they arrive and then asks the broker, so
    /// that only an answer that is surely newer clears them.
    ///
    /// | bytes | meaning |
    /// |---|---|
    /// | varint, 9 each | `DoubtReport`, at most 1,024 |
    package struct Doubts: Hashable, Sendable {
        /// At most `WireLimits.asks`.
        package var reports: [DoubtReport]

        /// Puts the parts together.
        package init(reports: [DoubtReport]) { self.reports = reports }
    }
}

extension DoubtReport: WireCodable {
    func encode(into output: inout ByteWriter) {
        output.append(bigEndian: replica)
        output.append(doubt.rawValue)
    }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        replica = try reader.readWord("replica")
        doubt = try reader.readCase("doubt")
    }
}

extension GossipMessage.Doubts: WireCodable {
    func encode(into output: inout ByteWriter) { output.append(list: reports, atMost: WireLimits.asks, "doubts") }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        reports = try reader.readList(atMost: WireLimits.asks, of: 9, "doubts")
    }
}
