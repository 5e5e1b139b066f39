import NodeReport
import ProblemCatalogue

// What `status` says about the topics that clients cannot write, and about the problems that nodes word themselves.

extension ClusterJudgement {
    /// What one node reports about one group, and the part that the diagnosis blames for it.
    private struct Report {
        var node: String
        var outage: TopicReport.Outage
        var blamed: BrokenPart?
        /// Whether only a minority of the nodes fails to probe a master that runs.
        var isHarmless = false

        struct Key: Hashable {
            var broker: String
            var cause: BrokenPart.CauseKey?
            var isHarmless: Bool
        }

        var key: Key { Key(broker: outage.broker, cause: blamed?.causeKey, isHarmless: isHarmless) }
    }

    private func report(_ outage: TopicReport.Outage, from node: String) -> Report {
        Report(
            node: node, outage: outage, blamed: diagnosis.brokenPart(from: outage.broker, to: [node]),
            isHarmless: diagnosis.refutes(outage, at: node))
    }

    /// One finding for each broker group and cause, and one for each topic whose deletion some nodes have missed.
    func outages(_ rows: [ClusterModel.BrokerRow]) -> [ClusterFinding] {
        // A deletion is an order, whichever node has received it.
        let deleted = Dictionary(
            readings.flatMap { $0.status?.topics?.deleted ?? [:] }.map { ($0, $1) }, uniquingKeysWith: min)
        var reports: [Report] = []
        var missed: [String: [String]] = [:]
        for reading in readings {
            for var outage in reading.status?.topics?.outages ?? [] {
                let ordered = Set(outage.topics.filter { deleted[$0] ?? .max < outage.openedMillis ?? .max })
                for topic in ordered { missed[topic, default: []].append(reading.name) }
                outage.topics.removeAll(where: ordered.contains)
                outage.count -= ordered.count
                if outage.count > 0 { reports.append(report(outage, from: reading.name)) }
            }
        }
        let deletions = missed.map { topic, nodes in
            var finding = ClusterFinding(
                Statement(
                    .missingTopic, topic, [.nodes: nodes.listed, .argument: commandArgument(topic)]),
                noun: "topic", since: deleted[topic], members: [topic])
            finding.level = .warning
            return finding
        }
        return deletions + grouped(reports, by: \.key).map { outage($0, rows) }
    }

    private func outage(_ reports: [Report], _ rows: [ClusterModel.BrokerRow]) -> ClusterFinding {
        let (first, broker) = (reports[0], reports[0].outage.broker)
        var problem =
            broker.isEmpty ? .brokerlessTopics : reports.compactMap(\.outage.problem.problem).min() ?? .topicOutage
        if first.blamed?.state.isCutOff == true { problem = .cutOffTopics }
        if first.isHarmless { problem = .unansweringMaster }
        let topics = Set(reports.flatMap(\.outage.topics)).sorted()
        let count = reports.map(\.outage.count).reduce(topics.count, max)
        let group = rows.filter { $0.name == broker || broker.isEmpty }
        let namesNodes =
            group.contains { $0.id == 0 && $0.sights.contains { $0.isServed == true } }
            || [.unregisteredTopics, .cutOffTopics, .unansweringMaster, .brokerlessTopics].contains(problem)
        // Deletion is no advice for a topic that other nodes may still serve.
        let isGone = problem == .unregisteredTopics || group.isEmpty
        let unrouted = isGone ? reports.compactMap(\.outage.unrouted).filter(topics.contains).min() : nil
        let repair = storeRepair(of: broker, topics: count == topics.count ? topics : [], spreads: false)
        let statement = Statement(
            problem, broker,
            [
                .number: "\(count)", .topics: topics.listed(of: count),
                .nodes: namesNodes ? reports.map(\.node).listed : nil,
                .argument: unrouted.map { commandArgument($0) },
                .commands: problem == .unregisteredTopics ? repair.commands : nil,
                .addresses: problem == .unregisteredTopics ? repair.slaveList : nil,
                .deletion: problem == .unregisteredTopics && unrouted == nil ? repair.deletion : nil,
            ])
        var finding = ClusterFinding(
            statement, since: reports.compactMap(\.outage.sinceMillis).max(), members: topics, blaming: first.blamed)
        finding.unnamedMembers = count - topics.count
        if first.blamed == nil, !broker.isEmpty {
            finding.blamed =
                [.unregisteredTopics, .orderedOutage].contains(problem) ? .store(of: broker, statement) : .undecided
        }
        return finding
    }

    /// One finding for each master to which routes lead topics that it no longer has. Other findings report a master that has failed.
    var droppedTopics: [ClusterFinding] {
        let reports = readings.flatMap { reading in
            (reading.status?.topics?.partialOutages ?? []).filter { $0.problem.problem == .droppedTopics }
                .map { report($0, from: reading.name) }
        }
        return grouped(reports, by: \.key).map { reports in
            let (broker, outages) = (reports[0].outage.broker, reports.map(\.outage))
            let topics = Set(outages.flatMap(\.topics)).sorted()
            let count = outages.map(\.count).reduce(topics.count, max)
            var repair = storeRepair(of: broker, topics: count == topics.count ? topics : [], spreads: true)
            repair.cluster = Self.cluster(of: broker, readings)
            // The commands of a spread would lift a forced drain from the topics that have no other master.
            let isForced = readings.contains { $0.status?.drain(of: broker)?.isForced == true }
            let unrouted = outages.compactMap(\.unrouted).min()
            let statement = Statement(
                .droppedTopics, broker,
                [
                    .number: "\(count)", .topics: topics.listed(of: count), .addresses: repair.slaveList,
                    .argument: unrouted.map { commandArgument($0) },
                    .deletion: unrouted != nil && count == 1 ? nil : repair.deletion,
                    .commands: isForced ? nil : repair.commands,
                ])
            var finding = ClusterFinding(
                statement, since: outages.compactMap(\.sinceMillis).max(), members: topics,
                blaming: reports[0].blamed ?? .store(of: broker, statement))
            finding.unnamedMembers = count - topics.count
            return finding
        }
    }

    private func storeRepair(of group: String, topics: [String], spreads: Bool) -> StoreRepair {
        var repair = StoreRepair([group], topics: topics, spreads: spreads)
        let brokers = readings.flatMap { $0.status?.brokers ?? [] }
        repair.mqadminServers = readings.addressList
        repair.slaves = brokers.filter { $0.name == group && $0.id != 0 }.map(\.address)
        return repair
    }

    /// The groups for which consumers get different queues from different nodes.
    func differingRoutes(_ differences: [ClusterDifference]) -> [ClusterFinding] {
        RouteComparison(readings).findings(differences).map { finding in
            var finding = finding
            finding.blamed = differences.first { $0.broker == finding.subject && $0.blamed != nil }?.blamed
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

extension ClusterModel.Node {
    /// Sets `obstacles` and `groupsWithFailingSends`.
    mutating func judgeSends(_ diagnosis: Diagnosis) {
        obstacles = reading.obstacles.filter { !diagnosis.refutes($0, at: name) }
        let routed = (status?.topics?.outages ?? []).filter {
            $0.problem.problem == .unreachableTopics || $0.problem.problem == .unregisteredTopics && $0.unrouted == nil
        }
        let outages = (routed + (status?.topics?.partialOutages ?? [])).filter { !diagnosis.refutes($0, at: name) }
        let failed = obstacles.filter { $0.obstacle == .masterFailed }
        // A drained group gets no sends for the topics that it has lost. Nodes of 0.10.0 do not report `isClosed`.
        let failing = outages.filter {
            $0.problem.problem != .droppedTopics || $0.isClosed != true && status?.drain(of: $0.broker) == nil
        }
        groupsWithFailingSends = Set(failing.map(\.broker) + failed.map(\.broker)).sorted()
    }
}
