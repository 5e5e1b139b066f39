import Basics
import NodeReport
import ProblemCatalogue
import Remoting

/// Compares what the ready nodes serve, without a request for each topic.
///
/// Each node's status has a digest of every broker group's queues. Where digests differ, the next request names these `suspects`,
/// and the nodes list their queues. Only those lists count, because a digest can be a few seconds old.
struct RouteComparison {
    private struct Node {
        var reading: NodeReading
        var digests: [String: TopicReport.Digest]
        var lists: [String: TopicReport.Group]

        /// Nil if the node serves the group, and has not listed enough of its queues.
        func readableQueues(of topic: String, at group: String) -> Int32? {
            if digests[group] == nil { return 0 }
            return lists[group]?.queues[topic].flatMap(QueueShape.init)?.readable
                ?? (lists[group]?.omitted == 0 ? 0 : nil)
        }
    }

    private let nodes: [Node]
    /// The groups that the nodes serve with different queues, or that only some serve.
    let suspects: [String]

    init(_ readings: [NodeReading]) {
        let nodes: [Node] = readings.compactMap { reading in
            guard reading.isUp, reading.state ?? .ready == .ready, let report = reading.status?.topics else {
                return nil
            }
            return Node(
                reading: reading, digests: Dictionary(report.digests.map { ($0.broker, $0) }) { $1 },
                lists: Dictionary((report.groups ?? []).map { ($0.broker, $0) }) { $1 })
        }
        self.nodes = nodes
        let differing = Set(nodes.flatMap(\.digests.keys)).filter { name in
            nodes.contains { $0.digests[name]?.digest != nodes[0].digests[name]?.digest }
        }
        suspects = Array(differing.sorted().prefix(TopicReport.groupLimit))
    }

    /// The field `topicsOf` of the next request for the status; nil if the nodes agree.
    var question: String? { suspects.isEmpty ? nil : suspects.joined(separator: "\n") }

    /// The topics that differ between the nodes that serve a group. A group that a node lacks is a difference of brokers.
    var differences: [ClusterDifference] {
        suspects.flatMap { name -> [ClusterDifference] in
            let serving = nodes.filter { $0.digests[name] != nil }
            let sides = ClusterComparison.sides(serving) { $0.digests[name]?.digest }
            guard sides.count > 1, let since = serving.compactMap({ $0.digests[name]?.sinceMillis }).min() else {
                return []
            }
            guard serving.allSatisfy({ $0.lists[name]?.omitted == 0 }) else {
                // The lists were too long, or have not been requested yet.
                if since < Waits.settlingMillis || serving.allSatisfy({ $0.lists.isEmpty }) { return [] }
                let there = sides.dropFirst().flatMap(\.members).map(\.reading.name)
                return [
                    ClusterDifference(
                        .topic, name, broker: name, here: sides[0].members.map(\.reading.name), there: there,
                        since: since, Statement(.topic, name))
                ]
            }
            return compare(name, at: serving).map { difference in
                var difference = difference
                difference.sinceMillis = difference.sinceMillis ?? since
                return difference
            }
        }
    }

    private func compare(_ name: String, at serving: [Node]) -> [ClusterDifference] {
        // Nobody sends to a group without a master, whatever its write bit says.
        let hasMaster = serving.allSatisfy { $0.reading.replicas[ReplicaKey(name: name, id: 0)] != nil }
        var comparison = TopicComparison(groups: serving.map { _ in [name] })
        let lists = serving.map { $0.lists[name]?.queues ?? [:] }
        for topic in Set(lists.flatMap(\.keys)) where lists.contains(where: { $0[topic] != lists[0][topic] }) {
            comparison.add(
                topic,
                lists.map { list in
                    guard var shape = list[topic].flatMap(QueueShape.init) else { return .none }
                    if !hasMaster { shape.perm &= ~PermissionBits.write }
                    return .queues([name: shape])
                })
        }
        return comparison.differences(serving.map(\.reading))
    }

    /// The topics whose readable queues differ between the nodes now, however briefly.
    var splitTopics: [String] {
        suspects.flatMap { name in
            Set(nodes.flatMap { ($0.lists[name]?.queues ?? [:]).keys }).filter { topic in
                Set(nodes.compactMap { $0.readableQueues(of: topic, at: name) }).count > 1
            }.sorted()
        }
    }

    /// One finding for each group whose readable queues of topics in use have differed for long, between nodes that clients
    /// ask for them. A node that clients ask in vain differs from every node that has the topic.
    ///
    /// - Parameter differences: all that have lasted; they say since when.
    func findings(_ differences: [ClusterDifference]) -> [ClusterFinding] {
        if suspects.isEmpty { return [] }
        let inUse = nodes.map { Set($0.reading.status?.topics?.inUse ?? []) }
        let statuses = nodes.compactMap(\.reading.status)
        let explained = statuses.flatMap {
            ($0.topics?.outages ?? []).flatMap(\.topics) + ($0.topics?.deleted ?? [:]).keys
        }
        let inVain = Set(statuses.flatMap { $0.missingTopics ?? [] }.map(\.name)).subtracting(explained)
        return suspects.compactMap { name in
            let causes = differences.filter { $0.broker == name && ($0.kind == .missing || !$0.topics.isEmpty) }
            // The time of a lost broker includes its silence, during which the routes still had it.
            let removals = nodes.filter { $0.digests[name] == nil }.flatMap { $0.reading.status?.lost ?? [] }.filter {
                $0.name == name
            }
            guard let oldest = causes.compactMap(\.sinceMillis).max() else { return nil }
            let since = removals.map(\.sinceMillis).reduce(oldest, min)
            guard since >= Waits.settlingMillis else { return nil }
            let lists: [[String: [Int32]]?] = nodes.map { node in
                node.digests[name] == nil ? [:] : node.lists[name].flatMap { $0.omitted == 0 ? $0.queues : nil }
            }
            let topics = Set(lists.flatMap { ($0 ?? [:]).keys }).filter { topic in
                let key = TopicReport.key(topic.utf8)
                let asked = zip(lists, inUse).compactMap { $1.contains(key) || inVain.contains(topic) ? $0 : nil }
                return Set(asked.map { $0[topic].flatMap(QueueShape.init)?.readable ?? 0 }).count > 1
            }.sorted()
            if topics.isEmpty { return nil }
            return ClusterFinding(
                Statement(.routesDiffer, name, [.topics: topics.listed(of: topics.count)]), since: since,
                members: topics)
        }
    }
}

extension QueueShape {
    /// Reads an entry of `TopicReport.Group.queues`.
    package init?(_ numbers: [Int32]) {
        guard numbers.count >= 4 else { return nil }
        (read, write, perm, sysFlag) = (numbers[0], numbers[1], numbers[2], numbers[3])
    }

    package var data: QueueData {
        QueueData(readQueueNums: read, writeQueueNums: write, perm: perm, topicSysFlag: sysFlag)
    }

    /// The queues that consumers divide among themselves.
    fileprivate var readable: Int32 { perm & PermissionBits.read == 0 ? 0 : read }
}
