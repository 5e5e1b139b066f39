// Places in a replica's record of its topics (`ReplicaTopics.ids`): finding them, and moving topics by ranges of them.

import Remoting

/// Finds the topics of a body among the first `end` topics of a record. Brokers keep their order, so it is usually the next one.
struct PlaceFinder {
    /// After so many linear searches, an index is faster.
    private static let searchLimit = 8

    private let end: Int
    private var next = 0, nextKept = 0, searches = 0
    /// The index, with open addressing: a place plus 1, or 0 for a free slot. A `Dictionary` takes ten times as long to fill.
    private var slots: ContiguousArray<UInt32> = []

    init(end: Int) { self.end = end }

    /// The next places that were recognised by their text, if they come before this topic of the body.
    mutating func skipKept(of body: RegistrationBody, before index: Int) -> Range<Int>? {
        guard nextKept < body.kept.count, body.kept[nextKept].readBefore == index else { return nil }
        (next, nextKept) = (body.kept[nextKept].end, nextKept + 1)
        return body.kept[nextKept - 1].first..<next
    }

    mutating func place(of id: TopicID, in ids: ContiguousArray<TopicID>) -> Int? {
        if next >= end || ids[next] != id {
            guard let found = search(id, in: ids) else { return nil }
            next = found
        }
        next += 1
        return next - 1
    }

    private mutating func search(_ id: TopicID, in ids: ContiguousArray<TopicID>) -> Int? {
        searches += 1
        if searches < Self.searchLimit { return ids[..<end].firstIndex(of: id) }
        if slots.isEmpty {
            // A power of two, and less than half of the slots are used.
            slots = ContiguousArray(repeating: 0, count: 2 << (Int.bitWidth - end.leadingZeroBitCount))
            for place in 0..<end { slots[slot(of: ids[place], in: ids)] = UInt32(place + 1) }
        }
        let found = slots[slot(of: id, in: ids)]
        return found == 0 ? nil : Int(found) - 1
    }

    /// The slot that holds the topic's place, or the free one where it belongs.
    @inline(__always)
    private func slot(of id: TopicID, in ids: ContiguousArray<TopicID>) -> Int {
        let mask = slots.count - 1
        // The node itself gives out the numbers, densely, and the golden ratio spreads such numbers almost without collisions.
        var slot = Int((UInt64(id.number) &* 0x9E37_79B9_7F4A_7C15) &>> UInt64(mask.leadingZeroBitCount))
        while slots[slot] != 0, ids[Int(slots[slot]) - 1] != id { slot = (slot + 1) & mask }
        return slot
    }
}

extension [Range<Int>] {
    /// Appends the range, or extends the last one by it.
    mutating func join(_ range: Range<Int>) {
        guard let last, last.upperBound == range.lowerBound else { return append(range) }
        self[count - 1] = last.lowerBound..<range.upperBound
    }

    /// The same places in ascending order, and joined. The ranges must not overlap.
    func ascending(below limit: Int) -> Self {
        // Two ranges that touch toggle the same bit, so only the bounds of the joined ranges remain.
        var bounds = ContiguousArray<UInt64>(repeating: 0, count: limit / 64 + 1)
        for range in self {
            bounds[range.lowerBound / 64] ^= 1 &<< UInt64(range.lowerBound % 64)
            bounds[range.upperBound / 64] ^= 1 &<< UInt64(range.upperBound % 64)
        }
        var (ranges, start): (Self, Int?) = ([], nil)
        for (word, var bits) in bounds.enumerated() {
            while bits != 0 {
                let bound = 64 * word + bits.trailingZeroBitCount
                if let lower = start.take() { ranges.append(lower..<bound) } else { start = bound }
                bits &= bits - 1
            }
        }
        return ranges
    }
}

extension ContiguousArray {
    /// Keeps only these ranges, in this order.
    mutating func keep(_ ranges: [Range<Int>]) {
        self = Self(unsafeUninitializedCapacity: ranges.reduce(0) { $0 + $1.count }) { kept, filled in
            withUnsafeBufferPointer { all in
                for range in ranges {
                    filled = kept[filled...].initialize(fromContentsOf: UnsafeBufferPointer(rebasing: all[range]))
                }
            }
        }
    }
}
