import Basics

/// One replica of a handover: heard by the sender itself, or learned by it.
///
/// | bytes | meaning |
/// |---|---|
/// | 8 | item |
/// | 1 | 1 when connected, plus 2 when learned, plus 16 with a probe target, plus 32 when wiped, plus 64 when silent |
/// | rest | `ReplicaRecord` |
/// | text, 1 to 64 | only when learned: the node that told it to the sender |
/// | varint | only when silent: for how long, in milliseconds, rounded up |
///
/// Of a learned one both ages are the oldest that the last sign of life can be. They are no evidence.
package struct HandoverEntry: Hashable, Sendable {
    /// Its item in the registration set of whoever heard it.
    package var item: UInt64
    /// What and when.
    package var record: ReplicaRecord
    /// Who told it to the sender; nil when the sender heard it itself.
    package var origin: String?

    fileprivate static let (wipedFlag, silentFlag): (UInt8, UInt8) = (0x20, 0x40)

    /// Puts the parts together.
    package init(item: UInt64, record: ReplicaRecord, origin: String? = nil) {
        self.item = item
        self.record = record
        self.origin = origin
    }

    /// Bytes on the wire, exactly.
    package var encodedSize: Int {
        let optional = (origin.map(WireSize.text) ?? 0) + (record.silence.map(WireSize.span) ?? 0)
        return 9 + record.encodedSize + optional
    }

    /// The lowest version byte of a frame that carries it.
    var version: UInt8 {
        if record.silence != nil { return GossipFrame.silenceVersion }
        if record.isWiped { return GossipFrame.wipesVersion }
        return record.probeTarget == nil ? GossipFrame.handoverVersion : GossipFrame.targetsVersion
    }

    static let leastBytes = 9 + ReplicaRecord.leastBytes
}

extension GossipMessage {
    /// Asks a ready node for all that it serves, part by part.
    ///
    /// | bytes | meaning |
    /// |---|---|
    /// | 8 | nonce |
    /// | 8 | clock, nanoseconds |
    /// | 8 | cursor |
    /// | varint | from where on the image at the cursor is wanted, at most 64 MiB |
    package struct HandoverRequest: Hashable, Sendable {
        /// Fresh and random; the answer must echo it.
        package var nonce: UInt64
        /// The sender's clock as it writes this.
        package var clock: Instant
        /// 0 to begin, then what the last part said.
        package var cursor: UInt64
        /// How much of the image at the cursor is there already; 0 but for one that comes in parts.
        package var imageOffset: Int

        /// Puts the parts together.
        package init(nonce: UInt64, clock: Instant, cursor: UInt64 = 0, imageOffset: Int = 0) {
            self.nonce = nonce
            self.clock = clock
            self.cursor = cursor
            self.imageOffset = imageOffset
        }
    }

    /// Part of all that the sender serves: what it heard first-hand, then what it learned, marked as such.
    ///
    /// | bytes | meaning |
    /// |---|---|
    /// | 8 | nonce of the request |
    /// | 8 | clock, nanoseconds |
    /// | 8 | cursor of what follows, 0 at the end |
    /// | varint, `HandoverEntry` each | at most 1,024 |
    /// | varint, bytes | one run of images (`encodeImages`) of the entries, in their order |
    /// | 0, or 1 and `ImageChunk` | instead of the run: part of the one entry's image, which is too long for a frame |
    ///
    /// The sender fills it up to `WireLimits.frameBytes`: `overhead`, each entry's `encodedSize`, and the images, or
    /// `ImageChunk.overhead` and the part.
    package struct Handover: Hashable, Sendable {
        /// The nonce of the frame it answers.
        package var echo: UInt64
        /// The sender's clock as it writes this: after it received the request.
        package var clock: Instant
        /// What to ask for when all of this part is there; 0 at the end.
        package var nextCursor: UInt64
        /// At most `WireLimits.handoverEntries`.
        package var entries: [HandoverEntry]
        /// The entries' images; empty with `part`.
        package var images: [UInt8]
        /// Part of the image of the only entry.
        package var part: ImageChunk?

        /// Puts the parts together; with `part` there must be exactly one entry, and no images.
        package init(
            echo: UInt64, clock: Instant, nextCursor: UInt64, entries: [HandoverEntry], images: [UInt8],
            part: ImageChunk? = nil
        ) {
            self.echo = echo
            self.clock = clock
            self.nextCursor = nextCursor
            self.entries = entries
            self.images = images
            self.part = part
        }

        /// Bytes of the frame without entries, images and part, at most.
        package static let overhead = GossipFrame.headerBytes + 30

        var isConsistent: Bool { part.map { entries.count == 1 && images.isEmpty && $0.isConsistent } ?? true }
    }
}

extension HandoverEntry: WireCodable {
    func encode(into output: inout ByteWriter) {
        output.append(bigEndian: item)
        var flags = record.flags | (record.isWiped ? Self.wipedFlag : 0)
        flags |= record.silence != nil ? Self.silentFlag : 0
        output.append((record.hearing.isConnected ? 1 : 0) | (origin != nil ? 2 : 0) | flags)
        record.encode(into: &output)
        if let origin { output.append(text: origin, atMost: WireLimits.nodeBytes, "origin") }
        if let silence = record.silence { output.append(span: silence) }
    }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        item = try reader.readWord("item")
        let flags = try reader.readByte("entry flags")
        guard flags & 0x8C == 0 else { throw GossipFormatError(.value, "entry flags") }
        record = try ReplicaRecord(decoding: &reader, isConnected: flags & 1 != 0, flags: flags)
        record.isWiped = flags & Self.wipedFlag != 0
        if flags & 2 != 0 { origin = try reader.readText(atMost: WireLimits.nodeBytes, atLeast: 1, "origin") }
        if flags & Self.silentFlag != 0 { record.silence = try reader.readSpan("silence") }
    }
}

extension GossipMessage.HandoverRequest: WireCodable {
    func encode(into output: inout ByteWriter) {
        output.append(bigEndian: nonce)
        output.append(clock: clock)
        output.append(bigEndian: cursor)
        output.append(count: imageOffset, atMost: WireLimits.imageBytes, "image offset")
    }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        nonce = try reader.readWord("nonce")
        clock = try reader.readClock("clock")
        cursor = try reader.readWord("cursor")
        imageOffset = try reader.readCount(atMost: WireLimits.imageBytes, "image offset")
    }
}

extension GossipMessage.Handover: WireCodable {
    func encode(into output: inout ByteWriter) {
        precondition(isConsistent, "image part for \(entries.count) entries and \(images.count) bytes of images")
        output.append(bigEndian: echo)
        output.append(clock: clock)
        output.append(bigEndian: nextCursor)
        output.append(list: entries, atMost: WireLimits.handoverEntries, "entries")
        output.append(count: images.count, atMost: WireLimits.frameBytes, "images")
        output.append(images)
        output.append(flag: part != nil)
        part?.encode(into: &output)
    }

    init(decoding reader: inout ByteReader) throws(GossipFormatError) {
        echo = try reader.readWord("echo")
        clock = try reader.readClock("clock")
        nextCursor = try reader.readWord("next cursor")
        entries = try reader.readList(atMost: WireLimits.handoverEntries, of: HandoverEntry.leastBytes, "entries")
        images = [UInt8](try reader.readRun(atMost: WireLimits.frameBytes, "images"))
        part = try reader.readFlag("image part") ? try ImageChunk(decoding: &reader) : nil
        guard isConsistent else { throw GossipFormatError(.contradiction, "image part") }
    }
}
