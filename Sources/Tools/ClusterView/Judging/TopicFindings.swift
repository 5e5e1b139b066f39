import NodeReport
import ProblemCatalogue
import TerminalText

// What `status` says about the topics that clients cannot write, and about the problems that nodes word themselves.

extension ClusterJudgement {
    /// One finding for each broker group. It names the nodes if others still reach the master.
    static func outages(_ readings: [NodeReading], _ rows: [ClusterModel.BrokerRow], _ differences: [ClusterDifference])
        -> [ClusterFinding]
    {
        // A deletion is an order, whichever node has received it.
        let deleted = Dictionary(
            readings.flatMap { $0.status?.topics?.deleted ?? [:] }.map { ($0, $1) }, uniquingKeysWith: min)
        var reports: [(node: String, outage: TopicReport.Outage)] = []
        var missed: [String: [String]] = [:]
        for reading in readings {
            for var outage in reading.status?.topics?.outages ?? [] {
                let ordered = Set(outage.topics.filter { deleted[$0] ?? .max < outage.openedMillis ?? .max })
                for topic in ordered { missed[topic, default: []].append(reading.name) }
                outage.topics.removeAll(where: ordered.contains)
                outage.count -= ordered.count
                if outage.count > 0 { reports.append((reading.name, outage)) }
            }
        }
        let deletions = missed.map { topic, nodes in
            var finding = ClusterFinding(
                Statement(
                    .missingTopic, topic, [.nodes: nodes.listed, .argument: shellArguments([topic], options: [])]),
                noun: "topic", since: deleted[topic], members: [topic])
            finding.level = .warning
            return finding
        }
        return deletions
            + Dictionary(grouping: reports, by: \.outage.broker).map { broker, reports in
                let topics = Set(reports.flatMap(\.outage.topics)).sorted()
                let count = reports.map(\.outage.count).reduce(topics.count, max)
                let isServed = rows.contains {
                    $0.name == broker && $0.id == 0 && $0.sights.contains { $0.isServed == true }
                }
                // A node that receives the master's registrations knows better than one that lacks the master.
                let reported = reports.compactMap(\.outage.problem.problem)
                let isUnregistered = reported.contains(.unregisteredTopics) && !reported.contains(.unreachableTopics)
                var problem = isUnregistered ? .unregisteredTopics : reported.min() ?? .topicOutage
                // Deletion is no advice for a topic that other nodes may still serve.
                let isGone =
                    problem == .unregisteredTopics && !broker.isEmpty
                    || !rows.contains { $0.name == broker || broker.isEmpty }
                let nodes = reports.map(\.node)
                let mayBeCut = broker.isEmpty || ![.unreachableTopics, .unregisteredTopics].contains(problem)
                if mayBeCut, isCut(broker, from: nodes, readings, rows, differences) {
                    problem = .cutOffTopics
                } else if broker.isEmpty {
                    problem = .brokerlessTopics
                }
                let namesNodes = isServed || [.unregisteredTopics, .cutOffTopics, .brokerlessTopics].contains(problem)
                let unrouted = isGone ? reports.compactMap(\.outage.unrouted).filter(topics.contains).min() : nil
                let repair = StoreRepair([broker], topics: count == topics.count ? topics : [], spreads: false)
                let statement = Statement(
                    problem, broker,
                    [
                        .number: "\(count)", .topics: topics.listed(of: count), .nodes: namesNodes ? nodes.listed : nil,
                        .unlisted: problem == .cutOffTopics && broker.isEmpty ? "true" : nil,
                        .argument: unrouted.map { shellArguments([$0], options: []) },
                        .commands: problem == .unregisteredTopics ? repair.commands : nil,
                    ])
                var finding = ClusterFinding(
                    statement, since: reports.compactMap(\.outage.sinceMillis).max(), members: topics)
                finding.unnamedMembers = count - topics.count
                return finding
            }
    }

    /// Whether none of these nodes receives the heartbeats of the group's master on time, and another node does.
    ///
    /// - Parameter group: empty for any group.
    private static func isCut(
        _ group: String, from nodes: [String], _ readings: [NodeReading], _ rows: [ClusterModel.BrokerRow],
        _ differences: [ClusterDifference]
    ) -> Bool {
        let masters = rows.filter { $0.id == 0 && ($0.name == group || group.isEmpty) }
        let receiving = readings.indices.filter { node in
            masters.contains { row in
                if case .heard = row.sights[node] { !row.isLate(at: node) } else { row.sights[node] == .listed }
            }
        }.map { readings[$0].name }
        // Gossip also reports the nodes that were not asked.
        let reported = differences.filter { $0.cause == .noHeartbeats && $0.subject == "\(group):0" }.flatMap(\.here)
        let others = receiving + reported.filter { !readings.names.contains($0) }
        return !others.isEmpty && !others.contains(where: nodes.contains)
    }

    /// One finding for each master to which routes lead topics that it no longer has. Other findings report a master that has failed.
    static func droppedTopics(_ readings: [NodeReading]) -> [ClusterFinding] {
        let reports = readings.flatMap { $0.status?.topics?.partialOutages ?? [] }.filter {
            $0.problem.problem == .droppedTopics
        }
        return grouped(reports, by: \.broker).map { reports in
            let topics = Set(reports.flatMap(\.topics)).sorted()
            let count = reports.map(\.count).reduce(topics.count, max)
            var repair = StoreRepair([reports[0].broker], topics: count == topics.count ? topics : [], spreads: true)
            repair.cluster = cluster(of: reports[0].broker, readings)
            let statement = Statement(
                .droppedTopics, reports[0].broker,
                [.number: "\(count)", .topics: topics.listed(of: count), .commands: repair.commands])
            var finding = ClusterFinding(statement, since: reports.compactMap(\.sinceMillis).max(), members: topics)
            finding.unnamedMembers = count - topics.count
            return finding
        }
    }

    /// Nil unless there are several clusters, so that `admin topic create` needs the name.
    private static func cluster(of group: String, _ readings: [NodeReading]) -> String? {
        let brokers = readings.flatMap { $0.status?.brokers ?? [] }
        let cluster = brokers.first { $0.name == group }?.cluster
        return brokers.contains { $0.cluster != cluster } ? cluster : nil
    }

    /// One finding for each problem and subject. It names the nodes that report it, unless all do.
    static func reported(_ readings: [NodeReading]) -> [ClusterFinding] {
        let reports = readings.flatMap { reading in
            (reading.status?.findings ?? []).compactMap {
                finding -> (node: String, statement: Statement, since: Int64?)? in
                guard var statement = Statement(parameters: finding.parameters) else { return nil }
                if statement.values[.subject] == reading.status?.node { statement.values[.subject] = reading.name }
                return (reading.name, statement, finding.sinceMillis)
            }
        }
        let answering = readings.count { $0.status != nil }
        return grouped(reports) { [$0.statement.problem.rawValue, $0.statement.values[.subject]] }.map { reports in
            var statement = reports[0].statement
            if reports.count < answering { statement.values[.nodes] = reports.map(\.node).listed }
            return ClusterFinding(statement, since: reports.compactMap(\.since).max())
        }
    }
}

extension ClusterModel {
    /// How many topics clients ask for, and how many of them work at all their masters and have the same readable queues at all nodes.
    /// Nil if no node reports it.
    package var topicsInUse: (count: Int, healthy: Int)? {
        let reports = nodes.compactMap { $0.status?.topics }
        if reports.isEmpty { return nil }
        let broken = findings.filter { $0.statement.values[.topics] != nil }
        let inUse = Set(reports.flatMap(\.inUse))
        let split = RouteComparison(nodes.map(\.reading)).splitTopics.map { TopicReport.key($0.utf8) }
        let partial = reports.flatMap { $0.partialOutages ?? [] }.flatMap(\.topics)
        let deleted = reports.flatMap { ($0.deleted ?? [:]).keys }.map { TopicReport.key($0.utf8) }
        let missing = nodes.flatMap { $0.status?.missingTopics ?? [] }.map(\.name)
        let named = inUse.intersection(split + deleted).union(
            (broken.flatMap { $0.members ?? [] } + partial + missing).map { TopicReport.key($0.utf8) })
        let count = reports.map(\.inUseCount).reduce(named.union(inUse).count, max)
        return (count, max(0, count - named.count - broken.map(\.unnamedMembers).reduce(0, +)))
    }
}

extension NodeReading {
    /// The groups to which this node's routes lead sends that fail, sorted.
    package var groupsWithFailingSends: [String] {
        let topics = status?.topics
        let routed = (topics?.outages ?? []).filter {
            $0.problem.problem == .unreachableTopics || $0.problem.problem == .unregisteredTopics && $0.unrouted == nil
        }
        let failed = obstacles.filter { $0.obstacle == .masterFailed }.map(\.broker)
        return Set((routed + (topics?.partialOutages ?? [])).map(\.broker) + failed).sorted()
    }
}
