import Glibc

/// Bytes in a block of their own: the part of a frame that has arrived, with or without TLS, or what was written before the
/// stream was up. It has no memory while it is empty. Its owner frees it.
@usableFromInline package struct HeldBytes {
    @usableFromInline var base: UnsafeMutableRawPointer?
    /// Four bytes each, because every idle connection has them. Streams limit a block to far less than 4 GiB.
    @usableFromInline var length: UInt32 = 0
    @usableFromInline var size: UInt32 = 0

    package init() {}

    @inlinable package var count: Int { Int(length) }
    @inlinable package var capacity: Int { Int(size) }

    /// Valid until the next change.
    @inlinable package var bytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: base, count: count) }

    package var block: UnsafeMutableRawBufferPointer { UnsafeMutableRawBufferPointer(start: base, count: capacity) }

    /// The unused end of the block.
    package var room: UnsafeMutableRawBufferPointer { UnsafeMutableRawBufferPointer(rebasing: block[count...]) }

    /// Keeps exactly these bytes, in a block of exactly their size. They may lie inside the block, at its end.
    package mutating func keep(_ bytes: UnsafeRawBufferPointer) {
        guard let source = bytes.baseAddress, bytes.count > 0 else { return free() }
        if bytes.count > capacity { resize(to: bytes.count) }
        base!.copyMemory(from: source, byteCount: bytes.count)
        length = UInt32(bytes.count)
        if capacity > count { resize(to: count) }
    }

    /// Makes room for `more` bytes. A block that must grow at least doubles, but not beyond `needed`.
    package mutating func reserve(_ more: Int, needed: Int) {
        if capacity - count < more { resize(to: max(count + more, min(needed, 2 * (count + more)))) }
    }

    package mutating func append(_ bytes: UnsafeRawBufferPointer, needed: Int) {
        reserve(bytes.count, needed: needed)
        room.copyMemory(from: bytes)
        filled(bytes.count)
    }

    /// Room at the end to read into. What a peer announces (`needed`) is believed only as far as twice what it sent.
    package mutating func room(needed: Int) -> UnsafeMutableRawBufferPointer {
        if capacity == count { resize(to: needed > count ? min(needed, 2 * count) : 2 * count) }
        return room
    }

    /// `length` bytes were read into the room.
    package mutating func filled(_ length: Int) { self.length += UInt32(length) }

    /// Moves into a larger block from `malloc`, and takes ownership of it.
    package mutating func move(into block: UnsafeMutableRawBufferPointer) {
        block.copyMemory(from: bytes)
        Glibc.free(base)
        base = block.baseAddress
        size = UInt32(block.count)
    }

    package mutating func free() {
        Glibc.free(base)
        self = HeldBytes()
    }

    private mutating func resize(to size: Int) {
        guard let block = realloc(base, size) else { fatalError("no memory for \(size) bytes of a frame") }
        base = block
        self.size = UInt32(size)
    }
}
