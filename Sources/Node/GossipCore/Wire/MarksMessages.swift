import Basics

/// The digest of the marks in one replica's image.
///
/// | bytes | meaning |
/// |---|---|
/// | 8 | keyed hash of the replica's identity |
/// | 8 | digest |
package struct MarksReport: Hashable, Sendable {
    package var replica: UInt64
    package var digest: UInt64

    package init(replica: UInt64, digest: UInt64) { (self.replica, self.digest) = (replica, digest) }
}

extension GossipMessage {
    /// The digests of the sender's registrations that the receiver lacks, where they are not 0. It replaces the previous list.
    ///
    /// | bytes | meaning |
    /// |---|---|
    /// | varint, 16 each | `MarksReport`, at most 1,024 |
    package struct Marks: Hashable, Sendable {
        /// At most `WireLimits.asks`.
        package var reports: [MarksReport]

        package init(reports: [MarksReport]) { self.reports = reports }
    }
}

extension MarksReport: WireCodable {
    func encode(into output: inout ByteWriter) {
        output.append(bigEndian: replica)
        output.append(bigEndian: digest)
    }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        replica = try reader.readWord("replica")
        digest = try reader.readWord("digest of marks")
    }
}

extension GossipMessage.Marks: WireCodable {
    func encode(into output: inout ByteWriter) { output.append(list: reports, atMost: WireLimits.asks, "marks") }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        reports = try reader.readList(atMost: WireLimits.asks, of: 16, "marks")
    }
}
