import NodeReport
import ProblemCatalogue

// What `status` says about the topics that clients cannot write.

extension ClusterJudgement {
    /// What one node reports about one group, and the part that the diagnosis blames for it.
    private struct Report {
        var node: String
        var finding: NodeFinding
        var blamed: BrokenPart?
        /// Whether only a minority of the nodes fails to probe a master that runs.
        var isHarmless = false

        struct Key: Hashable {
            var broker: String
            var cause: BrokenPart.CauseKey?
            var isHarmless: Bool
        }

        var key: Key { Key(broker: finding.subject, cause: blamed?.causeKey, isHarmless: isHarmless) }
    }

    private func report(_ finding: NodeFinding, from node: String) -> Report {
        Report(
            node: node, finding: finding, blamed: diagnosis.brokenPart(from: finding.subject, to: [node]),
            isHarmless: diagnosis.refutes(finding, at: node))
    }

    /// One finding for each broker group and cause, and one for each topic whose deletion some nodes have missed.
    func outages(_ rows: [ClusterModel.BrokerRow]) -> [ClusterFinding] {
        // A deletion is an order, whichever node has received it.
        let deleted = Dictionary(
            readings.flatMap { $0.status?.topics?.deleted ?? [:] }.map { ($0, $1) }, uniquingKeysWith: min)
        var outages: [Report] = []
        var missed: [String: [String]] = [:]
        for reported in reports where reported.finding.problem.kind == .topicOutage {
            var outage = reported.finding
            let ordered = Set(outage.topics.filter { deleted[$0] ?? .max < outage.openedMillis ?? .max })
            for topic in ordered { missed[topic, default: []].append(reported.node) }
            outage.topics.removeAll(where: ordered.contains)
            outage.topicCount -= ordered.count
            if outage.unrouted.map(outage.topics.contains) == false { outage.unrouted = nil }
            if outage.topicCount > 0 { outages.append(report(outage, from: reported.node)) }
        }
        let deletions = missed.map { topic, nodes in
            var finding = ClusterFinding(
                Statement(
                    .missingTopic, topic, [.nodes: nodes.listed, .argument: commandArgument(topic)]),
                noun: "topic", since: deleted[topic], members: [topic])
            finding.level = .warning
            return finding
        }
        return deletions + grouped(outages, by: \.key).map { outage($0, rows) }
    }

    private func outage(_ reports: [Report], _ rows: [ClusterModel.BrokerRow]) -> ClusterFinding {
        var (first, outage) = (reports[0], reports.map(\.finding).merged)
        if first.blamed?.state.isCutOff == true { outage.head.problem = .cutOffTopics }
        if first.isHarmless { outage.head.problem = .unansweringMaster }
        let (broker, problem) = (outage.subject, outage.problem)
        let group = rows.filter { $0.name == broker || broker.isEmpty }
        let namesNodes =
            group.contains { $0.id == 0 && $0.sights.contains { $0.isServed == true } }
            || [.unregisteredTopics, .cutOffTopics, .unansweringMaster, .brokerlessTopics].contains(problem)
        // Deletion is no advice for a topic that other nodes may still serve.
        let isGone = problem == .unregisteredTopics || group.isEmpty
        let unrouted = isGone ? outage.unrouted : nil
        outage.head.values[.nodes] = namesNodes ? affectedNodes(reports, problem).listed : nil
        outage.head.values[.argument] = unrouted.map { commandArgument($0) }
        if problem == .unregisteredTopics {
            let repair = storeRepair(for: outage, spreads: false)
            (outage.head.values[.commands], outage.head.values[.addresses]) = (repair.commands, repair.slaveList)
            if unrouted == nil { outage.head.values[.deletion] = repair.deletion }
        }
        var finding = ClusterFinding(outage, blaming: first.blamed)
        if first.blamed == nil, !broker.isEmpty {
            finding.blamed =
                [.unregisteredTopics, .orderedOutage].contains(problem)
                ? .store(of: broker, finding.statement) : .undecided
        }
        return finding
    }

    /// The nodes of the reports, and those that have the same fault but no client that asks for the topics.
    private func affectedNodes(_ reports: [Report], _ problem: Problem) -> [String] {
        let (first, broker) = (reports[0], reports[0].finding.subject)
        let reporter = readings.first { $0.name == first.node }
        func isAlike(_ node: ClusterModel.Node) -> Bool {
            guard !first.isHarmless, let topics = node.status?.topics, let reporter,
                topics.outages?.contains(where: { $0.broker == broker }) != true,
                diagnosis.brokenPart(from: broker, to: [node.name])?.causeKey == first.blamed?.causeKey
            else { return false }
            if node.groupsWithFailingSends.contains(broker) { return true }
            switch problem {
            case .unregisteredTopics:
                return node.reading.digest(of: broker).map { $0 == reporter.digest(of: broker) } == true
            case .topicOutage, .cutOffTopics:
                let masters = node.reading.masters
                return !broker.isEmpty && masters[broker] == nil
                    && Set(masters.keys).isSubset(of: reporter.masters.keys)
            default: return false
            }
        }
        let reporting = Set(reports.map(\.node))
        return model.nodes.filter { reporting.contains($0.name) || isAlike($0) }.map(\.name)
    }

    /// One finding for each master to which routes lead topics that it no longer has. Other findings report a master that has failed.
    var droppedTopics: [ClusterFinding] {
        let dropped = reports.filter { $0.finding.problem == .droppedTopics }.map { report($0.finding, from: $0.node) }
        return grouped(dropped, by: \.key).map { reports in
            var finding = reports.map(\.finding).merged
            let (broker, unrouted) = (finding.subject, finding.unrouted)
            var repair = storeRepair(for: finding, spreads: true)
            repair.cluster = Self.cluster(of: broker, readings)
            // The commands of a spread would lift a forced drain from the topics that have no other master.
            let isForced = readings.contains { $0.status?.drain(of: broker)?.isForced == true }
            finding.head = Statement(
                .droppedTopics, broker,
                [
                    .addresses: repair.slaveList, .argument: unrouted.map { commandArgument($0) },
                    .deletion: unrouted != nil && finding.topicCount == 1 ? nil : repair.deletion,
                    .commands: isForced ? nil : repair.commands,
                ])
            return ClusterFinding(finding, blaming: reports[0].blamed ?? .store(of: broker, finding.statement))
        }
    }

    private func storeRepair(for outage: NodeFinding, spreads: Bool) -> StoreRepair {
        let (group, topics) = (outage.subject, outage.topicCount == outage.topics.count ? outage.topics : [])
        var repair = StoreRepair([group], topics: topics, spreads: spreads)
        let brokers = readings.flatMap { $0.status?.brokers ?? [] }
        repair.mqadminServers = readings.addressList
        repair.slaves = brokers.filter { $0.name == group && $0.id != 0 }.map(\.address)
        return repair
    }

    /// The groups for which consumers get different queues from different nodes, and those that differ in stale queues.
    func differingRoutes(_ differences: [ClusterDifference]) -> [ClusterFinding] {
        RouteComparison(readings).findings(differences).map { finding in
            if finding.level == .notice { return finding }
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
}
