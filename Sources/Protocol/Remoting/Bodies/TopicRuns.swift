// What is remembered of a broker's table, so that the next registration is read only where it says something new.
//
//     remembered   │ 4 topics │ 4 topics │ 4 topics │ 4 topics │          12 bytes a run: length, hash, its first name's mark
//                       =          ≠          =          =
//     next text    │ kept     │ read, 5  │ kept     │ kept     │
//
// A run is found by the name of its first topic, wherever it has moved to, and is the same if its text has the same length and
// hash. Nobody who does not know the hash's key can make two texts that it takes for one.

/// Hashes of a table's text by runs of topics, in the table's order.
package struct TopicRuns: Hashable, Sendable {
    struct Run: Hashable {
        private var hashLow: UInt32
        private var hashHigh: UInt32
        /// Bytes, and in the lowest bits topics. Without bytes nothing is known but how many topics there are.
        private var sizes: UInt16
        /// See `mark`.
        let mark: UInt16

        static let mostTopics = 15
        static let mostBytes = 4_095

        init(_ text: UnsafeRawBufferPointer, topics: Int, mark: UInt16) {
            let isShort = text.count <= Self.mostBytes
            let hash = isShort ? UniversalHash.hash(text) : 0
            (hashLow, hashHigh) = (UInt32(truncatingIfNeeded: hash), UInt32(truncatingIfNeeded: hash >> 32))
            sizes = UInt16((isShort ? text.count : 0) << 4 | topics)
            self.mark = mark
        }

        /// Topics of which nothing is known.
        init(unknown topics: Int) { (hashLow, hashHigh, sizes, mark) = (0, 0, UInt16(topics), 0) }

        var topics: Int { Int(sizes & 15) }
        var bytes: Int { Int(sizes >> 4) }

        /// Whether a text of its length is the remembered one.
        @inline(__always)
        func isText(_ text: UnsafeRawBufferPointer) -> Bool {
            UniversalHash.hash(text) == UInt64(hashHigh) << 32 | UInt64(hashLow)
        }
    }

    private(set) var runs: ContiguousArray<Run> = []

    /// Nothing of no topics.
    package init() {}

    /// Nothing of so many topics.
    package init(unknown topics: Int) {
        var rest = topics
        while rest > 0 {
            runs.append(Run(unknown: min(rest, Run.mostTopics)))
            rest -= Run.mostTopics
        }
    }

    /// How many topics there are.
    package var topicCount: Int { runs.reduce(0) { $0 + $1.topics } }

    /// Whether anything can be found again.
    package var isKnown: Bool { runs.contains { $0.bytes > 0 } }

    /// Others follow.
    package mutating func append(_ others: TopicRuns) {
        if runs.isEmpty { runs = others.runs } else { runs += others.runs }
    }

    mutating func append(_ run: Run) { runs.append(run) }

    mutating func append(_ others: ArraySlice<Run>) {
        others.withUnsafeBufferPointer { runs.append(contentsOf: $0) }
    }

    /// Makes room for about as many as others are.
    mutating func expect(_ others: TopicRuns) { runs.reserveCapacity(others.runs.count + 4) }

    /// Gives back the memory that growing took.
    package mutating func trim() {
        guard runs.capacity > runs.count + runs.count / 8 + 4 else { return }
        var tight: ContiguousArray<Run> = []
        tight.reserveCapacity(runs.count)
        tight += runs
        runs = tight
    }

    /// These topics, ascending places in the table, are no part of it any more, or not as they were.
    ///
    /// - Parameter isRemoved: whether their places are gone, too.
    package mutating func forget(_ places: ContiguousArray<Int>, isRemoved: Bool) {
        var (index, end, kept) = (0, runs.first?.topics ?? 0, 0)
        var left = end
        /// Writes the run back that has been looked at.
        func settle(_ runs: inout ContiguousArray<Run>) {
            let run = runs[index]
            if left == run.topics { runs[kept] = run } else { runs[kept] = Run(unknown: left) }
            if left > 0 { kept += 1 }
        }
        for place in places {
            while place >= end {
                settle(&runs)
                index += 1
                left = runs[index].topics
                end += left
            }
            if isRemoved { left -= 1 } else { runs[index] = Run(unknown: runs[index].topics) }
        }
        while index < runs.count {
            settle(&runs)
            index += 1
            if index < runs.count { left = runs[index].topics }
        }
        runs.removeSubrange(kept...)
    }

    /// Tells names apart, mostly: what a run is looked for by.
    @inline(__always)
    static func mark(of name: UnsafeRawBufferPointer) -> UInt16 {
        // Names differ at their ends more than at their beginnings.
        guard let start = name.baseAddress, name.count > 0 else { return 0 }
        let last = name.count >= 8 ? word(start, name.count - 8) : UInt64(name[name.count - 1])
        return UInt16(truncatingIfNeeded: ((last &+ UInt64(name.count)) &* 0x9E37_79B9_7F4A_7C15) >> 48)
    }
}

/// Topics in a row that a registration says as the one before did; they were not read again.
package struct KeptTopics: Hashable, Sendable {
    /// How many topics that were read stand in front of them.
    package let readBefore: Int
    /// The first one's place in the remembered table.
    package let first: Int
    /// How many they are.
    package internal(set) var count: Int

    /// The place behind the last one.
    package var end: Int { first + count }
}

extension ContiguousArray<KeptTopics> {
    /// The topics at these places were kept, too.
    package mutating func append(_ places: Range<Int>, readBefore: Int) {
        if let last, last.readBefore == readBefore, last.end == places.lowerBound {
            self[count - 1].count += places.count
        } else {
            append(KeptTopics(readBefore: readBefore, first: places.lowerBound, count: places.count))
        }
    }
}

/// Finds the remembered runs in the order in which they stand, so that none is found twice.
struct RunFinder {
    private let runs: ContiguousArray<TopicRuns.Run>
    /// What stands between two runs of a text.
    private let separator: UInt8?
    /// The first run that may still come, and the place of its first topic.
    private var next = 0
    private var place = 0
    /// Topics read since a run was found, and before the first; as many runs may be missing.
    private var missed = 0
    private var found = 0
    private var mistaken = 0
    /// What the last run was followed by, which is not the next one's text.
    private var refused: UnsafeRawPointer?
    private(set) var kept: ContiguousArray<KeptTopics> = []

    init(_ known: TopicRuns, separator: UInt8?) { (runs, self.separator) = (known.runs, separator) }

    /// Whether it is no use to go on: nearly everything is new.
    var isHopeless: Bool { mistaken > 16 + 2 * found }

    /// The run that begins with this name and this text, and those with which the text goes on. `read` topics were read before.
    ///
    /// - Returns: the runs, and the place behind them in the text.
    @inline(__always)
    mutating func find(
        _ name: UnsafeRawBufferPointer, _ text: UnsafeRawBufferPointer, read: Int
    ) -> (runs: ArraySlice<TopicRuns.Run>, end: Int)? {
        // Topics that the broker has dropped are unknown runs. There can be any number of them, so they do not count as missing.
        while next < runs.count, runs[next].bytes == 0 { (next, place) = (next + 1, place + runs[next].topics) }
        guard next < runs.count, let start = text.baseAddress else { return nil }
        let mark = TopicRuns.mark(of: name)
        var (index, first) = (next, place)
        let limit = min(runs.count, next + 2 + min(missed, Self.window))
        while index < limit {
            let run = runs[index]
            if run.mark == mark, run.bytes > 0, run.bytes <= text.count {
                if start != refused, run.isText(UnsafeRawBufferPointer(start: start, count: run.bytes)) {
                    (next, place, missed) = (index + 1, first + run.topics, 0)
                    let end = follow(start + run.bytes, to: start + text.count) - start
                    kept.append(first..<place, readBefore: read)
                    found += next - index
                    return (runs[index..<next], end)
                }
                mistaken += 1
                if isHopeless { next = runs.count }
                break
            }
            first += run.topics
            index += 1
        }
        missed += 1
        return nil
    }

    /// Runs that may be missing at one place.
    private static let window = 64

    /// Finds the next runs, as long as each begins where the one before it ended.
    private mutating func follow(_ former: UnsafeRawPointer, to limit: UnsafeRawPointer) -> UnsafeRawPointer {
        var end = former
        while next < runs.count {
            let run = runs[next]
            var start = end
            if let separator {
                guard start < limit, start.load(as: UInt8.self) == separator else { break }
                start += 1
            }
            guard run.bytes > 0, run.bytes <= limit - start else { break }
            guard run.isText(UnsafeRawBufferPointer(start: start, count: run.bytes)) else {
                refused = start
                break
            }
            next += 1
            place += run.topics
            end = start + run.bytes
        }
        return end
    }
}

/// Makes the runs of a table while it is read.
struct RunRecorder {
    /// Where a run begins.
    private struct Beginning {
        let start: UnsafeRawPointer
        let mark: UInt16
    }

    private(set) var runs = TopicRuns()
    /// The topics that are in no run yet: where they begin, and where the run behind the usual one would.
    private var first: Beginning?
    private var second: Beginning?
    private var count = 0
    /// Behind the last of them, and behind the last that the usual run would have.
    private var end: UnsafeRawPointer?
    private var usualEnd: UnsafeRawPointer?

    /// More would be read for each change, fewer would cost more memory and time to find again.
    private static let usualTopics = 4
    /// So many are a run and half of another; no run is left that is much smaller than that.
    private static let mostTopics = 6

    /// Makes room for a table that is mostly a remembered one.
    mutating func expect(_ known: TopicRuns) { runs.expect(known) }

    /// A topic was read, from `start` to `end`.
    @inline(__always)
    mutating func read(_ name: UnsafeRawBufferPointer, from start: UnsafeRawPointer, to end: UnsafeRawPointer) {
        if count == Self.mostTopics { endUsual() }
        if let first, end - first.start > TopicRuns.Run.mostBytes { finish() }
        if count == 0 {
            first = Beginning(start: start, mark: TopicRuns.mark(of: name))
        } else if count == Self.usualTopics {
            second = Beginning(start: start, mark: TopicRuns.mark(of: name))
            usualEnd = self.end
        }
        count += 1
        self.end = end
    }

    /// Remembered runs follow.
    mutating func keep(_ others: ArraySlice<TopicRuns.Run>) {
        finish()
        runs.append(others)
    }

    /// What was read last ends a run.
    mutating func finish() {
        if let first, let end { append(first, to: end, topics: count) }
        (first, count) = (nil, 0)
    }

    private mutating func endUsual() {
        if let first, let usualEnd { append(first, to: usualEnd, topics: Self.usualTopics) }
        (first, count) = (second, count - Self.usualTopics)
    }

    private mutating func append(_ first: Beginning, to end: UnsafeRawPointer, topics: Int) {
        let text = UnsafeRawBufferPointer(start: first.start, count: end - first.start)
        runs.append(TopicRuns.Run(text, topics: topics, mark: first.mark))
    }
}
