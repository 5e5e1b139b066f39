/// A registration's body that was read once: tells another one that says the same, without reading it.
package struct RememberedBody: Hashable, Sendable {
    /// Its CRC-32 has zero bytes in place of the unread digits. Its Adler-32 is then that of what stands in front of them: the
    /// DataVersion, without which the topics behind them do not change.
    private var fingerprint: BodyFingerprint
    private let unread: UnreadDigits?

    /// Remembers a body.
    ///
    /// - Parameter unread: what was found in it that may differ; nil for nothing.
    package init(_ fingerprint: BodyFingerprint, unread: UnreadDigits?) {
        self.fingerprint = fingerprint
        self.unread = unread
        guard let unread else { return }
        self.fingerprint.crc32 ^= unread.share
        self.fingerprint.adler32 = unread.front
    }

    /// Whether a body is the remembered one, but for the unread digits.
    ///
    /// - Parameter crc32: the body's, all bits.
    package func isRepeated(by body: UnsafeRawBufferPointer, crc32: UInt32) -> Bool {
        guard body.count == fingerprint.length else { return false }
        guard let unread else { return crc32 == fingerprint.crc32 && Checksum.adler32(body) == fingerprint.adler32 }
        guard let share = unread.share(of: UnsafeRawBufferPointer(rebasing: body[unread.place])) else { return false }
        let front = UnsafeRawBufferPointer(rebasing: body[..<unread.place.lowerBound])
        return crc32 ^ share == fingerprint.crc32 && Checksum.adler32(front) == fingerprint.adler32
    }
}
