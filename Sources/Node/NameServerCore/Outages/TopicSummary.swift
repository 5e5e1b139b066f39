import Basics
import NodeReport
import Serving

/// What the findings and the status report about topics: the results of the `TopicScan`, combined with the clients' lookups.
///
/// Making it takes time for each topic that has a problem. If there are many, requests read the one that `renewTopicSummary` keeps.
struct TopicSummary {
    /// With at most so many topics, a summary costs about as much as the rest of a status, and each request makes its own.
    static let smallSize = 100
    /// Clients choose the names of missing topics, so only so many are findings at a time.
    private static let missingLimit = 100
    /// The missing topics that a status lists with their counts.
    private static let mostMissedLimit = 20

    private(set) var outages: [TopicReport.Outage]
    private(set) var partialOutages: [TopicReport.Outage]
    /// See `TopicReport` for these two.
    let closed: [UInt32], idleOutages: [String]
    /// The oldest ones, so that the choice does not change with every request.
    private(set) var missing: [NodeStatus.MissingTopic]
    private(set) var mostMissed: [NodeStatus.MissingTopic]
    let brokenOrders: [BrokenOrders.Listed]
    /// By broker name.
    let orderedQueues: [String: OrderedQueues]
    /// When it was made, and `TopicScan.readCount` at that time.
    fileprivate let madeAt: Instant, readCount: Int

    fileprivate init(_ node: borrowing NameServer, now: Instant, wallTime: WallTime) {
        (madeAt, readCount) = (now, node.topicScan.readCount)
        outages = node.topicOutages(now: now, wallTime: wallTime)
        partialOutages = node.partialOutages(now: now, wallTime: wallTime).map { node.markedIfClosed($0) }
        (closed, idleOutages) = (node.closedTopics(now: now), node.idleOutages(now: now))
        let all = CallerReport.missingTopics(now: now, node)
        missing = all.sorted { ($0.misses.first, $0.name) < ($1.misses.first, $1.name) }.prefix(Self.missingLimit).map {
            CallerReport.report(ofMissing: $0, now: now, node)
        }
        mostMissed = all.prefix(Self.mostMissedLimit).map { CallerReport.report(ofMissing: $0, now: now, node) }
        brokenOrders = node.topicScan.brokenOrders.listed
        orderedQueues = OrderedQueues.all(at: node)
    }

    /// The same with the durations as of `now`.
    fileprivate func aged(to now: Instant) -> TopicSummary {
        let age = now.milliseconds(since: madeAt)
        var summary = self
        for list in [\TopicSummary.outages, \.partialOutages] {
            for index in self[keyPath: list].indices {
                summary[keyPath: list][index].sinceMillis? += age
                summary[keyPath: list][index].openedMillis? += age
            }
        }
        for index in missing.indices { summary.missing[index].sinceMillis += age }
        for index in mostMissed.indices { summary.mostMissed[index].sinceMillis += age }
        return summary
    }
}

extension NameServer {
    /// The number of topics that making a summary reads.
    private var summarySize: Int {
        let ordered = registry.tables.topics.ordered.count + (keyValues[KeyValueStore.orderTopicNamespace]?.count ?? 0)
        return (registry.excludesNobody ? 0 : ordered) + topicScan.outages.count + topicScan.partialOutages.count
            + topicScan.closed.count
            + topicScan.brokenOrders.missing.count + callers.misses.count
    }

    func topicSummary(now: Instant, wallTime: WallTime) -> TopicSummary {
        guard summarySize > TopicSummary.smallSize, let keptSummary else {
            return TopicSummary(self, now: now, wallTime: wallTime)
        }
        return keptSummary.aged(to: now)
    }

    /// Call it once a second, after `scanTopics`. It renews a large summary if the scan has read a topic. Otherwise only lookups
    /// and time can have changed it, and it waits 1 s for each 1,000 topics, at most 5 s.
    package mutating func renewTopicSummary(now: Instant, wallTime: WallTime) {
        guard summarySize > TopicSummary.smallSize else {
            keptSummary = nil
            return
        }
        if let keptSummary, keptSummary.readCount == topicScan.readCount,
            now - keptSummary.madeAt < .seconds(min(5, summarySize / 1_000))
        {
            return
        }
        keptSummary = TopicSummary(self, now: now, wallTime: wallTime)
    }
}
