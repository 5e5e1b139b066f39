// A node keeps a topic's queues after their master has stopped registering the topic. A node that has restarted lacks these stale
// queues, or has them read-only. Only a restart of the other nodes ends that difference, so it must not stop a rolling restart.

import NodeReport
import ProblemCatalogue
import TerminalText

/// Differences in one broker group that only stale queues cause. They are a notice, and no `ClusterDifference`.
///
/// This type decides which differences those are, for `hearsay diff` and for `hearsay status`.
struct StaleQueues: Sendable {
    /// The queues that one node has of one topic at the group.
    struct Holder {
        var shape: QueueShape
        /// Whether the node reports that the group's master does not register the topic.
        var isUnregistered: Bool
    }

    var broker: String
    /// In any order. Empty if only digests were compared.
    var topics: [String] = []
    /// The indices of the nodes that report stale queues.
    var nodes: Set<Int> = []

    /// Whether they explain the difference in one topic. The nodes that lack the queues are not among `holders`.
    ///
    /// One node must report the queues as stale, and so must each node that has them writable.
    static func explain(_ holders: [Holder]) -> Bool {
        guard let stale = holders.first(where: \.isUnregistered) else { return false }
        return holders.allSatisfy {
            $0.shape.writability(besides: stale.shape) != nil && ($0.isUnregistered || !$0.shape.isWritable)
        }
    }

    /// Whether they explain different digests of one group. That is for groups whose queues are too many to list.
    static func explain(_ digests: [TopicReport.Digest]) -> Bool {
        Set(digests.map(\.digest)).count > 1 && Set(digests.map { $0.registered ?? $0.digest }).count == 1
    }

    /// - Parameter readings: those that `nodes` refers to.
    func notice(_ readings: [NodeReading]) -> ClusterFinding {
        let topics = topics.isEmpty ? nil : topics.sorted()
        var statement = Statement(
            .staleQueues, broker,
            [.topics: topics.map { $0.listed(of: $0.count) }, .nodes: nodes.sorted().map { readings[$0].name }.listed])
        if let topic = topics?.first, topics?.count == 1,
            readings.contains(where: { $0.status?.topics?.deleted?[topic] != nil })
        {
            statement.values[.deletion] =
                "\(ShellCommand("hearsay admin topic delete", [topic], options: ["-n", readings.addressList]))"
        }
        var finding = ClusterFinding(statement, members: topics)
        finding.isAboutBroker = true
        return finding
    }
}
