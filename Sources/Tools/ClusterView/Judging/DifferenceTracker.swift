import Basics
import NodeReport
import TerminalText

/// Follows differences from one look to the next: which stand, and which appeared or healed.
///
/// A broker's heartbeat reaches nodes milliseconds apart; what the nodes do not report themselves must last before it counts.
struct DifferenceTracker: Sendable {
    /// How long a difference must last before it counts.
    static let patience = Duration.seconds(2)

    private struct Entry: Sendable {
        var difference: ClusterDifference
        var firstSeen: Instant
        var isStanding = false
    }

    private var entries: [ClusterDifference.Key: Entry] = [:]

    /// Those that count, the gravest first, each with the time it has lasted.
    private(set) var standing: [ClusterDifference] = []

    /// Takes the current differences, and returns one event per cause for those that appeared or healed.
    ///
    /// - Parameters:
    ///   - up: the nodes that answer. A difference that ends because a node no longer answers has not healed.
    ///   - isReceived: whether a node receives a broker's heartbeats. A difference also ends when the broker dies.
    mutating func update(
        _ found: [ClusterDifference], up: [String], now: Instant, wallTime: WallTime,
        isReceived: (_ node: String, _ broker: String) -> Bool
    ) -> [ClusterModel.Event] {
        var appeared: [ClusterDifference] = []
        var healed: [ClusterDifference] = []
        var next: [ClusterDifference.Key: Entry] = [:]
        standing = []
        let continued = Set(ClusterComparison.lasting(entries.values.map(\.difference), found).map(\.key))
        for difference in found.sorted(by: { $0.key < $1.key }) {
            let earlier = continued.contains(difference.key) ? entries[difference.key] : nil
            var entry = earlier ?? Entry(difference: difference, firstSeen: now)
            let hasWorsened = entries[difference.key] == nil && isStanding(difference.key.sibling)
            entry.difference = difference
            let seen = now - entry.firstSeen
            if entry.difference.sinceMillis == nil { entry.difference.sinceMillis = seen.wholeMilliseconds }
            if !entry.isStanding, hasWorsened || difference.isReportedByNodes || seen >= Self.patience {
                entry.isStanding = true
                appeared.append(difference)
            }
            if entry.isStanding { standing.append(entry.difference) }
            next[difference.key] = entry
        }
        for (key, entry) in entries.sorted(by: { $0.key < $1.key }) where entry.isStanding && next[key] == nil {
            var difference = entry.difference
            guard difference.there.allSatisfy(up.contains), next[key.sibling ?? key] == nil else { continue }
            if !difference.there.allSatisfy({ isReceived($0, difference.subject) }) { difference.cause = nil }
            difference.sinceMillis = (now - entry.firstSeen).wholeMilliseconds
            healed.append(difference)
        }
        entries = next
        return Self.events(appeared, isHealed: false, at: wallTime) + Self.events(healed, isHealed: true, at: wallTime)
    }

    private static func events(_ differences: [ClusterDifference], isHealed: Bool, at time: WallTime)
        -> [ClusterModel.Event]
    {
        DifferenceGroup.partition(differences).map { differences in
            let group = DifferenceGroup(differences)
            let title = "\(group.kind.rawValue) \(group.subject ?? "(\(group.members.count))")"
            // The title already names the subject.
            let what = group.cause == nil && differences.count == 1 ? differences[0].text : group.headline
            let text =
                isHealed
                ? "HEALED \(title), seen for \(DurationText.short(group.sinceMillis ?? 0))"
                : "DIVERGENCE \(title): \(what): \(group.advice)"
            let record = ClusterHistory.Event(
                wallMillis: time.milliseconds, nodes: [], kind: isHealed ? .healed : .diverged, text: text,
                cause: EventCause(rawValue: group.kind.rawValue), subject: group.subject)
            guard group.cause == .noHeartbeats else { return ClusterModel.Event(seenAt: time, text, records: [record]) }
            let records = differences.map { difference in
                var record = record
                record.kind = isHealed ? .heartbeatsResumed : .heartbeatsStopped
                (record.nodes, record.broker, record.subject) = (difference.there, difference.subject, nil)
                return record
            }
            return ClusterModel.Event(seenAt: time, text, records: records)
        }
    }

    private func isStanding(_ key: ClusterDifference.Key?) -> Bool {
        key.flatMap { entries[$0] }?.isStanding ?? false
    }
}
