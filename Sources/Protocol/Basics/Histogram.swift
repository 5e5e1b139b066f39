// Log-linear buckets after HdrHistogram (Gil Tene): every doubling of the values has the same number of buckets, so that the
// relative error is the same everywhere.
//
//   significantBits 4:   0 1 2 … 15 | 16-17 18-19 … 30-31 | 32-35 36-39 … 60-63 | 64-71 …

/// Counts whole numbers, nanoseconds for example, in memory that never grows, and finds quantiles among them.
///
/// A quantile is never below the one of the sorted numbers, and above it by less than one part in 2^(significantBits - 1).
package struct Histogram: Hashable, Sendable {
    /// Numbers from about 2^42 on, 73 minutes in nanoseconds, are counted together, and a quantile among them is `maximum`.
    package static let rangeBits = 42

    /// Binary digits that count: numbers of no more digits are counted one by one.
    package let significantBits: Int
    /// How many numbers were recorded.
    package private(set) var count = 0
    /// The largest of them, exactly; 0 when there is none.
    package private(set) var maximum: Int64 = 0
    private var buckets: [Int]

    /// Nothing recorded.
    ///
    /// - Parameter significantBits: 1 to 16. 11, the default, is three decimal digits in 264 KiB; 6 is 3 % in 9 KiB.
    package init(significantBits: Int = 11) {
        precondition((1...16).contains(significantBits), "\(significantBits) significant bits")
        self.significantBits = significantBits
        buckets = [Int](repeating: 0, count: (Self.rangeBits - significantBits + 2) << (significantBits - 1))
    }

    /// Counts one number; a negative one counts as 0.
    package mutating func record(_ value: Int64) {
        let value = max(0, value)
        count += 1
        maximum = max(maximum, value)
        buckets[bucket(of: value)] += 1
    }

    /// Adds what another histogram of the same precision counted.
    package mutating func add(_ other: Histogram) {
        precondition(significantBits == other.significantBits, "histograms of different precision")
        count += other.count
        maximum = max(maximum, other.maximum)
        for index in buckets.indices { buckets[index] += other.buckets[index] }
    }

    /// The number that `fraction` (0 to 1) of the recorded ones do not exceed; 0 when there is none.
    package func quantile(_ fraction: Double) -> Int64 {
        let rank = max(1, Int((fraction * Double(count)).rounded(.up)))
        var seen = 0
        for counted in counted {
            seen += counted.count
            if seen >= rank { return counted.values.upperBound }
        }
        return maximum
    }

    /// What was recorded, in order: ranges of numbers that count as equal, and how many there were of each.
    package var counted: some Sequence<(values: ClosedRange<Int64>, count: Int)> {
        buckets.indices.lazy.filter { buckets[$0] > 0 }.map { (values(in: $0), buckets[$0]) }
    }

    private func bucket(of value: Int64) -> Int {
        let value = min(value, (1 << Self.rangeBits) - 1)
        let dropped = max(0, Int64.bitWidth - value.leadingZeroBitCount - significantBits)
        return (dropped << (significantBits - 1)) + Int(value >> dropped)
    }

    /// Nothing above `maximum` was recorded, and the last bucket has no end of its own.
    private func values(in bucket: Int) -> ClosedRange<Int64> {
        let dropped = max(0, (bucket >> (significantBits - 1)) - 1)
        let first = Int64(bucket - (dropped << (significantBits - 1))) << dropped
        let last = bucket == buckets.count - 1 ? maximum : min(maximum, first + (1 << dropped) - 1)
        return first...last
    }
}
