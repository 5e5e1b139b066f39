import NodeReport
import Serving

/// The ordered topics whose `orderTopicConf` lists broker groups that their routes lack. RocketMQ's proxy fails for the whole topic
/// then, and other producers fail for the queues of those groups.
///
/// `TopicScan` notes each topic that it reads.
struct BrokenOrders {
    /// A topic that is a finding.
    struct Listed {
        var order: NodeStatus.BrokenOrder
        /// See `NodeFinding.unlisted`.
        var unlisted = 0

        var finding: NodeFinding {
            var finding = order.finding
            if unlisted > 0 { finding.unlisted = unlisted }
            return finding
        }
    }

    /// One master can break thousands of topics, and each finding costs time in every status and scrape.
    static let listLimit = 100

    /// By topic: the groups that its route lacks, sorted.
    private(set) var missing: [String: [String]] = [:]

    mutating func forget(_ topic: String) { if !missing.isEmpty { missing[topic] = nil } }

    /// - Parameter groups: those that the topic's `orderTopicConf` lists.
    mutating func note(_ name: String, _ topic: TopicID, listing groups: Set<String>, _ node: borrowing NameServer) {
        // After a restart the brokers register one by one.
        guard node.serving.phase != .awaiting else { return }
        let lacking = groups.subtracting(node.route(of: topic, for: Audience()).shown.map(\.group.served.name))
        if !lacking.isEmpty { missing[name] = lacking.sorted() }
    }

    /// The first `listLimit` topics by name, and as many more that lack other groups than those, so that one cause hides no other.
    /// Each other topic is counted at the first one that lacks the same groups, or else at the last one.
    var listed: [Listed] {
        var causes: [[String]: (first: String, count: Int)] = [:]
        for (topic, groups) in missing {
            let known = causes[groups] ?? (topic, 0)
            causes[groups] = (min(topic, known.first), known.count + 1)
        }
        var names = missing.keys.first(Self.listLimit)
        names += Set(causes.values.map(\.first)).subtracting(names).first(Self.listLimit)
        let orders = names.map { NodeStatus.BrokenOrder(topic: $0, missing: missing[$0] ?? []) }
        for order in orders { causes[order.missing]?.count -= 1 }
        var listed = orders.map { Listed(order: $0, unlisted: causes.removeValue(forKey: $0.missing)?.count ?? 0) }
        for cause in causes.values { listed[listed.count - 1].unlisted += cause.count }
        return listed
    }
}
