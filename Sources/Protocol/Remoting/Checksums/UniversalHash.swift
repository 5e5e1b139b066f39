// A hash for what strangers choose: they cannot make two texts collide, for they do not know the key.
//
// It is NH (Black, Halevi, Krawczyk, Krovetz, Rogaway: "UMAC", CRYPTO 1999), for names on words of 64 bits, for longer texts on words
// of 32 and twice, which CUniversalHash does with vector instructions: of two different texts of one length the sums are equal for
// one key in 2⁶⁴. The sum of 128 bits is then multiplied by a secret odd number, whose upper half counts (Dietzfelbinger's universal
// hashing).

import CUniversalHash

/// Hashes of bytes under a key that each process draws anew and never shows.
package enum UniversalHash {
    /// Longer texts are hashed by Swift's `Hasher`, at a tenth of the speed.
    static let keyedBytes = 4_096
    /// Up to here a text is a name, for which a call costs more than it saves.
    private static let nameBytes = 64
    /// The last factor, and what a text of `keyedBytes` needs.
    private static let keyWords = 2 + (keyedBytes + Int(HEARSAY_SUM_KEY_REST)) / 8

    /// Lives as long as the process. No result depends on it but hashes, which decide about speed alone.
    nonisolated(unsafe) private static let key: UnsafePointer<UInt64> = {
        let words = UnsafeMutablePointer<UInt64>.allocate(capacity: keyWords)
        var random = SystemRandomNumberGenerator()
        for index in 0..<keyWords { (words + index).initialize(to: random.next()) }
        return UnsafePointer(words)
    }()

    /// The hash of a text; equal ones mean equal texts, but for chance.
    @inline(__always)
    package static func hash(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
        let count = bytes.count
        guard let start = bytes.baseAddress, count <= keyedBytes else { return unusual(bytes) }
        var key = key
        let factor = UInt128(key[0]) &<< 64 | UInt128(key[1] | 1)
        key += 2
        var sum = UInt128(UInt64(truncatingIfNeeded: count))
        if count > nameBytes {
            let sums = hearsay_sum(start, count, key)
            sum &+= UInt128(sums.second) &<< 64 | UInt128(sums.first)
        } else if count >= 16 {
            var next = start
            let last = start + (count - 16)
            while next < last {
                sum &+= product(word(next), word(next, 8), key)
                next += 16
                key += 2
            }
            // What is left, with bytes that were read already in front of it.
            sum &+= product(word(last), word(last, 8), key)
        } else if count >= 8 {
            sum &+= product(word(start), word(start, count - 8), key)
        } else if count >= 4 {
            let first = start.loadUnaligned(as: UInt32.self)
            let last = start.loadUnaligned(fromByteOffset: count - 4, as: UInt32.self)
            sum &+= product(UInt64(first), UInt64(last), key)
        } else if count > 0 {
            sum &+= product(UInt64(bytes[0]) << 8 | UInt64(bytes[count / 2]), UInt64(bytes[count - 1]), key)
        }
        return UInt64(truncatingIfNeeded: (sum &* factor) &>> 64)
    }

    @inline(__always)
    private static func product(_ first: UInt64, _ second: UInt64, _ key: UnsafePointer<UInt64>) -> UInt128 {
        let (high, low) = (first &+ key[0]).multipliedFullWidth(by: second &+ key[1])
        return UInt128(high) &<< 64 | UInt128(low)
    }

    @inline(never)
    private static func unusual(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
        var hasher = Hasher()
        hasher.combine(bytes: bytes)
        return UInt64(bitPattern: Int64(hasher.finalize()))
    }
}
