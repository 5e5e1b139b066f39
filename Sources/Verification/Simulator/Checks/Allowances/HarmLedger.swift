import BrokerAgent

/// For how long clients were worse off than under Apache's rule, and for how long they were better off.
///
/// The sums show when a change of the code changes what clients get. They depend on the mix of faults, and so describe no real cluster.
package struct HarmLedger: Sendable {
    /// What the clients of one node get at one instant.
    ///
    /// A route counts once for each broker and use, however many topics and clients it affects. A refusal counts once for the
    /// node, and is never a gain, because a refused client keeps the route that it had.
    struct Entries {
        fileprivate var routes: Set<RouteEntry> = []
        /// If several rows allow refusals at this instant, the first in the order of the table.
        fileprivate var refusal: IntendedDifference?

        mutating func addHarm(_ difference: RouteDifference, row: IntendedDifference) {
            guard Self.affectsClients(difference) else { return }
            if difference.isRefused {
                refusal = IntendedDifference.allCases.first { $0 == row || $0 == refusal }
            } else {
                routes.insert(RouteEntry(broker: difference.broker.index, use: difference.use, row: row))
            }
        }

        /// - Parameter isByOrder: whether an operator caused it. That check is slow, so it is evaluated only for a new entry.
        mutating func addGain(_ difference: RouteDifference, unless isByOrder: @autoclosure () -> Bool) {
            let gain = RouteEntry(broker: difference.broker.index, use: difference.use)
            guard Self.affectsClients(difference), !difference.isRefused, !routes.contains(gain), !isByOrder() else {
                return
            }
            routes.insert(gain)
        }

        /// TBW102 only lets producers create topics. No consumer reads it.
        private static func affectsClients(_ difference: RouteDifference) -> Bool {
            difference.use == .send || difference.topic != TopicTable.defaultTopic
        }
    }

    fileprivate struct RouteEntry: Hashable {
        var broker: Int
        var use: QueueUse
        /// Nil if clients are better off.
        var row: IntendedDifference?
    }

    private var nanoseconds: [IntendedDifference?: Int64] = [:]

    package init() {}

    package var betterSeconds: Int { seconds(nil) }
    package func worseSeconds(_ row: IntendedDifference) -> Int { seconds(row) }

    package mutating func add(_ other: HarmLedger) { nanoseconds.merge(other.nanoseconds, uniquingKeysWith: +) }

    mutating func add(_ entries: Entries, nanoseconds length: Int64) {
        for entry in entries.routes { nanoseconds[entry.row, default: 0] += length }
        if let row = entries.refusal { nanoseconds[row, default: 0] += length }
    }

    private func seconds(_ row: IntendedDifference?) -> Int {
        Int((nanoseconds[row, default: 0] + 500_000_000) / 1_000_000_000)
    }
}
