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
        /// Its place among all readings.
        var index: Int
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
    /// The groups that the nodes serve with different queues, or that only some serve. Those whose digests differ only in stale
    /// queues come last, so that the others get the room in the lists.
    private let differing: [String]
    /// As many of them as one request can name.
    var suspects: [String] { Array(differing.prefix(TopicReport.groupLimit)) }

    init(_ readings: [NodeReading]) {
        let nodes: [Node] = readings.enumerated().compactMap { index, reading in
            guard reading.isUp, reading.state ?? .ready == .ready, let report = reading.status?.topics else {
                return nil
            }
            return Node(
                index: index, reading: reading, digests: Dictionary(report.digests.map { ($0.broker, $0) }) { $1 },
                lists: Dictionary((report.groups ?? []).map { ($0.broker, $0) }) { $1 })
        }
        self.nodes = nodes
        let differing = Set(nodes.flatMap(\.digests.keys)).filter { name in
            nodes.contains { $0.digests[name]?.digest != nodes[0].digests[name]?.digest }
        }.sorted()
        let stale = Set(
            differing.filter { name in
                let digests = nodes.compactMap { $0.digests[name] }
                return digests.count == nodes.count && StaleQueues.explain(digests)
            })
        self.differing = differing.filter { !stale.contains($0) } + differing.filter(stale.contains)
    }

    /// The field `topicsOf` of the next request for the status; nil if the nodes agree.
    var question: String? { suspects.isEmpty ? nil : suspects.joined(separator: "\n") }

    /// By the index of its reading, the topics that a node must explain, so that stale queues can be recognised. Sorted.
    var topicsToExplain: [Int: [String]] {
        var topics: [Int: Set<String>] = [:]
        for name in suspects {
            let serving = serving(name)
            let comparison = TopicComparison(groups: serving.map { _ in [name] })
            for (topic, answers) in differingAnswers(name, at: serving) ?? [] {
                for node in comparison.witnesses(answers) { topics[serving[node].index, default: []].insert(topic) }
            }
        }
        return topics.mapValues { $0.sorted() }
    }

    /// The topics that differ between the nodes that serve a group. A group that a node lacks is a difference of brokers.
    var differences: [ClusterDifference] { differing.flatMap { compare($0).differences } }

    private func serving(_ name: String) -> [Node] { nodes.filter { $0.digests[name] != nil } }

    private func compare(_ name: String) -> (differences: [ClusterDifference], notices: [ClusterFinding]) {
        let serving = serving(name)
        let (readings, digests) = (serving.map(\.reading), serving.compactMap { $0.digests[name] })
        let sides = ClusterComparison.sides(serving) { $0.digests[name]?.digest }
        guard sides.count > 1, let since = digests.map(\.sinceMillis).min() else { return ([], []) }
        guard let answers = differingAnswers(name, at: serving) else {
            // The lists were too long, or have not been requested yet.
            if serving.allSatisfy({ $0.lists.isEmpty }) { return ([], []) }
            if StaleQueues.explain(digests) {
                let holders = Set(digests.indices.filter { digests[$0].registered != nil })
                return ([], [StaleQueues(broker: name, nodes: holders).notice(readings)])
            }
            if since < Waits.settlingMillis { return ([], []) }
            let there = sides.dropFirst().flatMap(\.members).map(\.reading.name)
            let difference = ClusterDifference(
                .topic, name, broker: name, here: sides[0].members.map(\.reading.name), there: there,
                since: since, Statement(.topic, name))
            return ([difference], [])
        }
        var comparison = TopicComparison(groups: serving.map { _ in [name] })
        for (topic, answers) in answers {
            let reports = readings.indices.map { ($0, readings[$0].unregistered[topic] ?? []) }
            comparison.add(topic, answers, unregistered: Dictionary(uniqueKeysWithValues: reports))
        }
        let differences = comparison.differences(readings).map { difference in
            var difference = difference
            difference.sinceMillis = difference.sinceMillis ?? since
            return difference
        }
        return (differences, comparison.notices(readings))
    }

    /// What each node has of the group's topics that differ; nil unless all nodes have listed all its queues.
    private func differingAnswers(_ name: String, at serving: [Node]) -> [(topic: String, answers: [TopicAnswer])]? {
        guard serving.allSatisfy({ $0.lists[name]?.omitted == 0 }) else { return nil }
        // Nobody sends to a group without a master, whatever its write bit says.
        let hasMaster = serving.allSatisfy { $0.reading.replicas[ReplicaKey(name: name, id: 0)] != nil }
        let lists = serving.map { $0.lists[name]?.queues ?? [:] }
        return Set(lists.flatMap(\.keys)).filter { topic in lists.contains { $0[topic] != lists[0][topic] } }.map {
            topic in
            let answers = lists.map { list -> TopicAnswer in
                guard var shape = list[topic].flatMap(QueueShape.init) else { return .none }
                if !hasMaster { shape.perm &= ~PermissionBits.write }
                return .queues([name: shape])
            }
            return (topic, answers)
        }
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
    /// ask for them. A node that clients ask in vain differs from every node that has the topic. Stale queues do not count:
    /// each group in which they differ has a notice instead.
    ///
    /// - Parameter differences: all that have lasted; they say since when.
    func findings(_ differences: [ClusterDifference]) -> [ClusterFinding] {
        if suspects.isEmpty { return [] }
        let notices = differing.flatMap { compare($0).notices }
        let inUse = nodes.map { Set($0.reading.status?.topics?.inUse ?? []) }
        let statuses = nodes.compactMap(\.reading.status)
        let explained = statuses.flatMap {
            ($0.topics?.outages ?? []).flatMap(\.topics) + ($0.topics?.deleted ?? [:]).keys
        }
        let inVain = Set(statuses.flatMap { $0.missingTopics ?? [] }.map(\.name)).subtracting(explained)
        let split: [ClusterFinding] = suspects.compactMap { name in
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
            let stale = notices.first { $0.subject == name }?.members ?? []
            let topics = Set(lists.flatMap { ($0 ?? [:]).keys }).subtracting(stale).filter { topic in
                let key = TopicReport.key(topic.utf8)
                let asked = zip(lists, inUse).compactMap { $1.contains(key) || inVain.contains(topic) ? $0 : nil }
                return Set(asked.map { $0[topic].flatMap(QueueShape.init)?.readable ?? 0 }).count > 1
            }.sorted()
            if topics.isEmpty { return nil }
            return ClusterFinding(
                Statement(.routesDiffer, name, [.topics: topics.listed(of: topics.count)]), since: since,
                members: topics)
        }
        return split + notices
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
