// What `status`, `diff` and the page say about drained brokers, address views and topics that are asked for in vain.

import Basics
import NodeReport
import ProblemCatalogue
import TerminalText

extension ClusterJudgement {
    var routing: [ClusterFinding] {
        let (nodes, statuses) = (readings.filter { $0.status != nil }, readings.compactMap(\.status))
        let drained = findings(.drained, at: nodes) { $0.status?.drained?.map(\.name) }
        let silent = findings(.autoDrained, at: nodes) {
            $0.obstacles.filter { $0.obstacle == .autoDrained }.map(\.broker)
        }
        return drained + silent + findings(.wiped, at: nodes) { $0.status?.wiped } + Self.views(statuses)
            + Self.viewOutages(statuses) + brokenOrders + Self.missingTopics(statuses)
    }

    /// One finding for each broker group that a node lists. It names the nodes that do, unless all do.
    private func findings(_ problem: Problem, at nodes: [NodeReading], groups: (NodeReading) -> [String]?)
        -> [ClusterFinding]
    {
        let lists = nodes.map { Set(groups($0) ?? []) }
        return Set(lists.joined()).map { name in
            let some = zip(nodes, lists).filter { $1.contains(name) }.map(\.0.name)
            let marks = problem == .drained ? nodes.compactMap { $0.status?.drain(of: name) } : []
            var statement = Statement(problem, name, [.argument: commandArgument(name)])
            if some.count < nodes.count { statement.values[.nodes] = some.listed }
            if !marks.allSatisfy(\.isForced) { statement.values[.unforced] = "true" }
            let blamed = problem == .autoDrained ? diagnosis.brokenPart(from: name, to: some) ?? .undecided : nil
            return ClusterFinding(statement, since: marks.compactMap(\.sinceMillis).max(), blaming: blamed)
        }
    }

    private static func views(_ statuses: [NodeStatus]) -> [ClusterFinding] {
        Dictionary(grouping: statuses.flatMap { $0.views ?? [] }, by: \.name).flatMap {
            name, views -> [ClusterFinding] in
            let (unmapped, clashes) = (Set(views.flatMap(\.unmapped)).sorted(), Set(views.flatMap(\.clashes)).sorted())
            let omitted = ClusterFinding(
                Statement(.unmappedBroker, name, [.brokers: unmapped.listed]), noun: "view", members: unmapped)
            let clash = ClusterFinding(
                Statement(.addressClash, name, [.detail: shortened(clashes).joined(separator: "; ")]), noun: "view")
            let groups = Set(views.flatMap { $0.changedIDs ?? [] }).sorted()
            let changed = ClusterFinding(
                Statement(.changedBrokerID, name, [.brokers: groups.listed]), noun: "view", members: groups)
            return [(omitted, unmapped), (clash, clashes), (changed, groups)].filter { !$0.1.isEmpty }.map {
                finding, _ in
                var finding = finding
                let wrong = views.filter { !$0.clashes.isEmpty || $0.changedIDs != nil }
                if wrong.allSatisfy({ $0.isAsked == false }) { finding.level = .warning }
                return finding
            }
        }
    }

    private static func viewOutages(_ statuses: [NodeStatus]) -> [ClusterFinding] {
        Dictionary(grouping: statuses.flatMap { $0.views ?? [] }, by: \.name).compactMap { name, views in
            let reports = views.compactMap(\.outage)
            guard let since = reports.map(\.sinceMillis).max() else { return nil }
            let topics = Set(reports.flatMap(\.topics)).sorted()
            let outage = NodeStatus.ViewOutage(
                topics: topics, count: reports.map(\.count).reduce(topics.count, max),
                brokers: Set(reports.flatMap(\.brokers)).sorted(), sinceMillis: since)
            var statement = outage.statement(view: name)
            statement.values[.argument] = commandArgument(name)
            var finding = ClusterFinding(statement, noun: "view", since: since, members: topics)
            finding.unnamedMembers = outage.count - topics.count
            return finding
        }
    }

    /// A node that is still warming up lacks brokers anyway, so its report does not count.
    private var brokenOrders: [ClusterFinding] {
        let orders = readings.filter { $0.gossip?.state != .warming }.flatMap { reading in
            (reading.status?.brokenOrders ?? []).map { (node: reading.name, order: $0) }
        }
        return Dictionary(grouping: orders, by: \.order.topic).flatMap { topic, orders in
            let paths = Set(orders.flatMap(\.order.missing)).sorted().map { group in
                let nodes = orders.filter { $0.order.missing.contains(group) }.map(\.node)
                return (group: group, blamed: diagnosis.brokenPart(from: group, to: nodes))
            }
            // Each cause gets a finding, because the advice to start a group must not include one that runs.
            return grouped(paths) { [$0.blamed?.causeKey] }.map {
                brokenOrder(of: topic, lacking: $0.map(\.group), blaming: $0[0].blamed)
            }
        }
    }

    private func brokenOrder(of topic: String, lacking groups: [String], blaming blamed: BrokenPart?) -> ClusterFinding
    {
        ClusterFinding(
            Statement(.orderedTopic, topic, [.brokers: groups.listed]), noun: "topic", members: groups, blaming: blamed)
    }

    private static func missingTopics(_ statuses: [NodeStatus]) -> [ClusterFinding] {
        Dictionary(grouping: statuses.flatMap { $0.missingTopics ?? [] }, by: \.name).map { name, misses in
            let hosts = Set(misses.flatMap(\.hosts)).sorted().listed
            return ClusterFinding(
                Statement(.missingTopic, name, [.addresses: hosts, .argument: commandArgument(name)]),
                noun: "topic", since: misses.map(\.sinceMillis).max())
        }
    }
}

/// The first ten, and how many more there are.
package func shortened(_ words: [String]) -> [String] {
    words.count <= 11 ? words : words.prefix(10) + ["\(words.count - 10) more"]
}

extension ClusterComparison {
    /// Drain marks and views in which Hearsay's nodes differ.
    static func routing(_ readings: [NodeReading]) -> [ClusterDifference] {
        let nodes = readings.filter { $0.isUp && $0.status != nil }
        let drained = Set(nodes.flatMap { $0.status?.drained ?? [] }.map(\.name)).sorted()
        let views = Set(nodes.flatMap { $0.status?.views ?? [] }.map(\.name)).sorted()
        return drained.compactMap { name in
            let broker = commandArgument(name)
            return difference(
                .keyValue, "\(DrainMark.namespace)/\(name)", among: nodes,
                Statement(.drainDiffers, name, [.argument: broker])
            ) { $0.drain(of: name).map { $0.isForced ? "drained with --force" : "drained" } ?? "not drained" }
        }
            + views.compactMap { name in
                difference(
                    .configuration, "view \(name)", among: nodes, Statement(.viewDiffers, name)
                ) { $0.views?.first { $0.name == name }?.rules ?? "no such view" }
            }
    }

    private static func difference(
        _ kind: ClusterDifference.Kind, _ subject: String, among nodes: [NodeReading], _ statement: Statement,
        in value: (NodeStatus) -> String
    ) -> ClusterDifference? {
        let sides = sides(nodes) { $0.status.map(value) }
        guard sides.count > 1 else { return nil }
        let text = sides.map { "\(enumeration($0.members.map(\.name))): \($0.value)" }.joined(separator: "; ")
        var difference = ClusterDifference(
            kind, subject, here: sides[0].members.map(\.name), there: sides.dropFirst().flatMap(\.members).map(\.name),
            statement)
        difference.text = text
        return difference
    }
}
