import NodeReport
import ProblemCatalogue

/// The topics that clients ask for, and which of them are not healthy.
///
/// A healthy topic has a writable queue, works at all its masters, and has the same readable queues at all nodes.
package struct TopicsInUse: Sendable {
    package let count: Int
    package let healthy: Int
    /// Those that have a working writable queue, at every node that their clients ask.
    package let takingSends: Int
    /// The kinds of notice that can explain why the others take none, the most likely first.
    let reasons: [Problem]
    /// `TopicReport.key` of those that are not healthy. A finding about hundreds of topics names only some.
    private let unhealthy: Set<UInt32>

    /// Nil if no node reports its topics in use.
    init?(_ model: ClusterModel) {
        let reports = model.nodes.compactMap { $0.status?.topics }
        if reports.isEmpty { return nil }
        let broken = model.findings.filter { $0.statement.values[.topics] != nil && $0.level != .notice }
        let inUse = Set(reports.flatMap(\.inUse))
        let split = RouteComparison(model.nodes.map(\.reading)).splitTopics.map { TopicReport.key($0.utf8) }
        let partial = reports.flatMap { $0.partialOutages ?? [] }.flatMap(\.topics)
        let deleted = reports.flatMap { ($0.deleted ?? [:]).keys }.map { TopicReport.key($0.utf8) }
        let missing = model.nodes.flatMap { $0.status?.missingTopics ?? [] }.map(\.name)
        let named = (broken.flatMap { $0.members ?? [] } + partial + missing).map { TopicReport.key($0.utf8) }
        unhealthy = inUse.intersection(split + deleted).union(named).union(reports.flatMap { $0.closed ?? [] })
        count = reports.map(\.inUseCount).reduce(unhealthy.union(inUse).count, max)
        healthy = max(0, count - unhealthy.count - broken.map(\.unnamedMembers).reduce(0, +))

        let outages = broken.filter { $0.level == .critical && [.topicOutage, .viewOutage].contains($0.kind) }
        let closed = reports.flatMap { $0.closed ?? [] }
        let failing = inUse.intersection(deleted).union(closed)
            .union((outages.flatMap { $0.members ?? [] } + missing).map { TopicReport.key($0.utf8) })
        takingSends = max(0, count - failing.count - outages.map(\.unnamedMembers).reduce(0, +))
        reasons = (closed.isEmpty ? [] : [.drained, .wiped]) + (missing.isEmpty ? [] : [.missingTopic])
    }

    package func isUnhealthy(_ topic: String) -> Bool {
        !unhealthy.isEmpty && unhealthy.contains(TopicReport.key(topic.utf8))
    }
}

extension ClusterModel {
    /// Nil if no node reports it.
    package var topicsInUse: TopicsInUse? { TopicsInUse(self) }
}
