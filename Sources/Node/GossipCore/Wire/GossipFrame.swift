import Basics

/// The envelope of every gossip message.
///
/// | bytes | meaning |
/// |---|---|
/// | 4 | bytes of the whole frame, these included, big-endian: 8 to 65,536 |
/// | 1 | version: 2 for a handover, 3 for answers to probes, 4 for doubts; 5 for key-values, and if a record has a probe target; 6 or 7 if a handover has the fields below; 8 for marks; otherwise 1 |
/// | 1 | kind (`GossipMessage.Kind`) |
/// | 1 | flags, 0 |
/// | 1 | reserved, 0 |
/// | rest | payload, as its kind says |
///
/// A frame of a version above 1 whose kind is unknown in that version is skipped. The handshake always has version 1.
package enum GossipFrame {
    /// The version byte of every frame that has none of the contents below.
    package static let version: UInt8 = 1
    /// Handovers.
    static let handoverVersion: UInt8 = 2
    /// Questions about answers to probes.
    static let signsVersion: UInt8 = 3
    /// Doubts.
    static let doubtsVersion: UInt8 = 4
    /// Probe targets in item answers and handovers, and the copy of key-values.
    static let targetsVersion: UInt8 = 5
    /// Wiped brokers in handovers.
    static let wipesVersion: UInt8 = 6
    /// Silent brokers in handovers.
    static let silenceVersion: UInt8 = 7
    /// Marks in images, and their digests.
    static let marksVersion: UInt8 = 8
    /// The version of the last release. A peer whose handshake does not name it is refused.
    package static let oldestVersion: UInt8 = marksVersion
    /// The version of the protocol.
    package static let newestVersion: UInt8 = marksVersion
    /// Bytes before the payload.
    package static let headerBytes = 8

    /// What stands at the front of a stream of bytes.
    package enum Progress: Hashable, Sendable {
        /// No whole frame yet; there must be at least `needed` bytes in all, more than there are now.
        case incomplete(needed: Int)
        /// The first so many bytes are one frame.
        case frame(length: Int)
    }

    /// Looks for one frame at the front of `bytes`.
    ///
    /// Throws `.limit` when the length is impossible: the stream is lost then. Looks at nothing but the length.
    package static func first(in bytes: UnsafeRawBufferPointer) throws(GossipFormatError) -> Progress {
        guard bytes.count >= 4 else { return .incomplete(needed: headerBytes) }
        let length = Int(UInt32(bigEndian: bytes.loadUnaligned(as: UInt32.self)))
        guard (headerBytes...WireLimits.frameBytes).contains(length) else {
            throw GossipFormatError(.limit, isTLS(length) ? tlsAdvice : "frame length")
        }
        return bytes.count < length ? .incomplete(needed: length) : .frame(length: length)
    }

    /// Whether the four bytes begin a TLS record: its type and the version 3.x, far above any length.
    private static func isTLS(_ word: Int) -> Bool {
        (0x14...0x17).contains(word >> 24) && (word >> 16) & 0xFF == 3
    }

    private static let tlsAdvice =
        "the peer uses TLS and this node does not: give both the same gossip.preSharedKeys, or certificates"
}
