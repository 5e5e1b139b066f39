import Basics

extension GossipMessage {
    /// Asks for a part of all the receiver's key-values.
    ///
    /// | bytes | meaning |
    /// |---|---|
    /// | 8 | nonce |
    /// | varint | offset in the image; 0 asks for a new image |
    package struct KeyValuesRequest: Hashable, Sendable {
        var nonce: UInt64
        var offset: Int
    }

    /// Answers `KeyValuesRequest`. The image has the namespace, the key and the value of each key as three texts.
    ///
    /// | bytes | meaning |
    /// |---|---|
    /// | 8 | nonce of the request |
    /// | `ImageChunk` | a part of the image |
    package struct KeyValues: Hashable, Sendable {
        var echo: UInt64
        var part: ImageChunk

        /// The longest part that fits a frame.
        static let partBytes = WireLimits.frameBytes - GossipFrame.headerBytes - 8 - ImageChunk.overhead
    }
}

extension GossipMessage.KeyValuesRequest: WireCodable {
    func encode(into output: inout ByteWriter) {
        output.append(bigEndian: nonce)
        output.append(count: offset, atMost: WireLimits.imageBytes, "image offset")
    }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        nonce = try reader.readWord("nonce")
        offset = try reader.readCount(atMost: WireLimits.imageBytes, "image offset")
    }
}

extension GossipMessage.KeyValues: WireCodable {
    func encode(into output: inout ByteWriter) {
        output.append(bigEndian: echo)
        part.encode(into: &output)
    }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        echo = try reader.readWord("echo")
        part = try ImageChunk(decoding: &reader)
    }
}
