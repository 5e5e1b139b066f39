import Basics

/// The topics that have queues in several RocketMQ clusters. A topic has one route, so those clusters share its messages.
///
/// `TopicScan` notes each topic that it reads. Topics with the same clusters make one `SharedTopics.Report`.
struct SharedTopics {
    /// The topics in use that the same RocketMQ clusters have.
    struct Report: Equatable {
        /// Sorted; at least two.
        var clusters: [String]
        var count = 0
        /// The first `nameLimit` of them.
        var topics: [String] = []
        /// By cluster: the groups that have queues of `topics`, sorted.
        var groups: [String: [String]] = [:]
    }

    /// The topics that one report names.
    static let nameLimit = 200
    /// The most reports. Each needs another combination of clusters.
    private static let reportLimit = 100
    /// How often the reports are renewed without a change, because topics become idle unnoticed.
    private static let renewalInterval = Duration.seconds(5)

    /// As of the last `renew`, in the order of their clusters.
    private(set) var reports: [Report] = []
    /// By topic, idle ones too: its clusters, sorted.
    private(set) var clusters: [String: [String]] = [:]

    /// The last list that was stored. Most topics have the same one, and share its memory.
    private var last: [String] = []
    private var renewsAt = Instant.never

    /// Replaces what is known of the topic.
    ///
    /// - Parameter found: the clusters that have its queues, each once.
    mutating func note(_ topic: String, in found: [String]) {
        guard found.count > 1, !Self.isOfRocketMQ(topic) else {
            if !clusters.isEmpty, clusters.removeValue(forKey: topic) != nil { renewsAt = .never }
            return
        }
        let sorted = found.sorted()
        if sorted != last { last = sorted }
        (clusters[topic], renewsAt) = (last, .never)
    }

    /// The topic has come into use.
    mutating func noteUse(of topic: String) { if !clusters.isEmpty, clusters[topic] != nil { renewsAt = .never } }

    /// Every cluster may have these, besides the topics that `TopicScan` skips. Proxies create the first one.
    private static func isOfRocketMQ(_ topic: String) -> Bool {
        topic == "DefaultHeartBeatSyncerTopic" || topic.hasSuffix("_REPLY_TOPIC")
    }

    /// Brings `reports` up to date, if that is due.
    mutating func renew(_ node: borrowing NameServer, _ watch: GroupWatch, now: Instant) {
        guard now >= renewsAt else { return }
        renewsAt = now + Self.renewalInterval
        var inUse: [[String]: [String]] = [:]
        for (topic, clusters) in clusters where topic.withBytes({ node.callers.isInUse($0, now: now) }) {
            inUse[clusters, default: []].append(topic)
        }
        reports = []
        for (clusters, topics) in inUse.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }).prefix(
            Self.reportLimit)
        {
            var report = Report(clusters: clusters, count: topics.count, topics: topics.first(Self.nameLimit))
            var seen: Set<Int> = []
            for name in report.topics {
                guard let topic = name.withBytes({ node.registry.routedTopic(named: $0) }) else { continue }
                node.registry.forEachQueue(of: topic) { queue in
                    guard seen.insert(queue.group.index).inserted, let cluster = watch.cluster(of: queue.group) else {
                        return
                    }
                    report.groups[cluster, default: []].append(node.registry.text(of: queue.group))
                }
            }
            report.groups = report.groups.mapValues { $0.sorted() }
            reports.append(report)
        }
    }
}
