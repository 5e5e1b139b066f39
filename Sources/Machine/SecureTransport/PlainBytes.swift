import Glibc
import Platform

/// Decrypted bytes that the handler has not consumed, in a block of their own; no memory while there are none.
struct PlainBytes: ~Copyable {
    /// A frame gets the loop's spare block only after this many bytes, so that small frames leave it to large ones.
    private static let largeBytes = 64 << 10

    /// The stream below, if it reuses the blocks of large frames.
    var source: (any LargeFrameStream)?
    private var base: UnsafeMutableRawPointer?
    private(set) var count = 0
    private var capacity = 0

    /// Valid until the next change.
    var bytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: base, count: count) }

    deinit { Glibc.free(base) }

    /// Room for `length` bytes at the end. Growing may copy the block, so it makes room for the `following` bytes that have
    /// arrived too, and grows fourfold towards the `expected` size. That size is only the peer's claim, and never allocated at once.
    mutating func room(_ length: Int, following: Int, expected: Int) -> UnsafeMutableRawBufferPointer {
        if capacity - count < length {
            let least = count + length + following
            if count >= Self.largeBytes, let spare = source?.takeSpare(atLeast: least) {
                spare.copyMemory(from: bytes)
                Glibc.free(base)
                (base, capacity) = (spare.baseAddress, spare.count)
            } else {
                resize(to: max(least, min(expected + length, 4 * capacity)))
            }
        }
        return UnsafeMutableRawBufferPointer(start: base! + count, count: capacity - count)
    }

    /// `length` bytes were put into the room.
    mutating func filled(_ length: Int) { count += length }

    /// Forgets the first `length` bytes, and the memory that the rest does not need.
    mutating func consume(_ length: Int) {
        guard length > 0 else { return }
        let old = UnsafeMutableRawBufferPointer(start: base, count: capacity)
        let rest = base! + length
        count -= length
        if capacity <= 2 * count { return base!.copyMemory(from: rest, byteCount: count) }
        (base, capacity) = (nil, 0)
        if count > 0 {
            resize(to: count)
            base!.copyMemory(from: rest, byteCount: count)
        }
        if let source { source.recycle(old) } else { Glibc.free(old.baseAddress) }
    }

    mutating func free() {
        Glibc.free(base)
        base = nil
        count = 0
        capacity = 0
    }

    private mutating func resize(to size: Int) {
        guard let block = realloc(base, size) else { fatalError("no memory for \(size) bytes of a frame") }
        base = block
        capacity = size
    }
}
