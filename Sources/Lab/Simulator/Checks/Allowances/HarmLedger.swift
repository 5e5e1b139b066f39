/// For how long clients were worse off than under Apache's rule, and for how long they were better off.
///
/// Time counts once for each node, broker and use, however many topics and clients it affects.
package struct HarmLedger: Sendable {
    /// What the clients of one node get at one broker.
    struct Entry: Hashable {
        var broker: Int
        var use: QueueUse
        /// Nil if they are better off.
        var row: IntendedDifference?
    }

    private var nanoseconds: [IntendedDifference?: Int64] = [:]

    package init() {}

    package var betterSeconds: Int { seconds(nil) }
    package func worseSeconds(_ row: IntendedDifference) -> Int { seconds(row) }

    package mutating func add(_ other: HarmLedger) { nanoseconds.merge(other.nanoseconds, uniquingKeysWith: +) }

    mutating func add(_ entries: Set<Entry>, nanoseconds length: Int64) {
        for entry in entries { nanoseconds[entry.row, default: 0] += length }
    }

    private func seconds(_ row: IntendedDifference?) -> Int {
        Int((nanoseconds[row, default: 0] + 500_000_000) / 1_000_000_000)
    }
}
