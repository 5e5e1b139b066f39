// Brokers from 5.0 on write the moment's time into `mappingDataVersion` of each registration, which no NameServer reads
// (protocol.md 3.7). So their heartbeats differ in 13 digits and in nothing else:
//
//     {..."dataVersion":{...},"mappingDataVersion":{...,"timestamp":1797615967964},"topicConfigTable":{...}}}
//     └─────────────────────────── the same ───────────────────┘└── digits ─┘└──────── the same ────────┘
//
// A CRC is a sum over the bytes, each carried over all that follow it. What the digits add can therefore be taken off
// afterwards: one plain pass over the body serves the protocol's check and the comparison.

import CDeflate

/// Where in a body the digits of a number stand that says nothing to its reader.
///
/// Whatever digits another body has in this place, it says the same if it is the same everywhere else. Anything but digits there
/// could say something.
package struct UnreadDigits: Hashable, Sendable {
    /// A time in milliseconds has 13. What has more than 18 may be no number to some reader.
    private static let digitCounts = 1...18

    /// Offsets in the body.
    package let place: Range<Int>
    /// Carries a remainder over the bytes behind the digits.
    private let carry: CRC32Power
    /// What the digits that were found add to the body's CRC-32.
    private(set) var share: UInt32 = 0
    /// The Adler-32 of what stands in front of them.
    let front: UInt32

    /// Nil when there is anything but digits in this place of the body.
    init?(_ place: Range<Int>, in body: UnsafeRawBufferPointer) {
        guard Self.digitCounts.contains(place.count) else { return nil }
        self.place = place
        carry = CRC32Power(bytes: body.count - place.upperBound)
        front = Checksum.adler32(UnsafeRawBufferPointer(rebasing: body[..<place.lowerBound]))
        guard let share = share(of: UnsafeRawBufferPointer(rebasing: body[place])) else { return nil }
        self.share = share
    }

    /// What these bytes would add in this place; nil when they are not as many digits.
    func share(of bytes: UnsafeRawBufferPointer) -> UInt32? {
        guard bytes.count == place.count, bytes.allSatisfy({ $0.isDigit }) else { return nil }
        // Begun with all ones and turned round, a CRC is the plain remainder.
        return carry.times(~libdeflate_crc32(.max, bytes.baseAddress, bytes.count))
    }

    /// For senders: the CRC-32 of the body in which the digits were found, `crc32`, once others have taken their place.
    package func crc32(from crc32: UInt32, with digits: UnsafeRawBufferPointer) -> UInt32 {
        guard let new = share(of: digits) else { preconditionFailure("not \(place.count) digits") }
        return crc32 ^ share ^ new
    }
}
