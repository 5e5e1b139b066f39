// What `status`, `diff` and the page say about drained brokers, address views and topics that are asked for in vain.

import Basics
import TerminalText

extension ClusterJudgement {
    static func routing(_ readings: [NodeReading]) -> [ClusterFinding] {
        let statuses = readings.compactMap { reading in reading.status.map { (node: reading.name, status: $0) } }
        return drained(statuses) + autoDrained(statuses) + wiped(statuses) + views(statuses.map(\.status))
            + brokenOrders(readings) + missingTopics(statuses.map(\.status))
    }

    private typealias Statuses = [(node: String, status: NodeStatus)]

    /// ` at ns-1 only`, unless these are all nodes.
    private static func place(_ some: Statuses, of all: Statuses) -> String {
        some.count == all.count ? "" : " at \(enumeration(some.map(\.node))) only"
    }

    private static func drained(_ statuses: Statuses) -> [ClusterFinding] {
        let marks = Dictionary(grouping: statuses.flatMap { $0.status.drained ?? [] }, by: \.name)
        return marks.map { name, marks in
            let nodes = statuses.filter { $0.status.drain(of: name) != nil }
            let extent = marks.allSatisfy(\.isForced) ? "" : ", unless it is a topic's last writable broker"
            return ClusterFinding(
                kind: .drained, severity: .notice, subject: name, sinceMillis: marks.compactMap(\.sinceMillis).max(),
                text: "\(name) is drained\(place(nodes, of: statuses)): producers do not send to it\(extent)",
                advice: "after the maintenance, run hearsay undrain \(shellArguments([name], options: []))")
        }
    }

    private static func autoDrained(_ statuses: Statuses) -> [ClusterFinding] {
        Set(statuses.flatMap { $0.status.autoDrained ?? [] }).map { name in
            let nodes = statuses.filter { $0.status.autoDrained?.contains(name) == true }
            return ClusterFinding(
                kind: .autoDrained, subject: name,
                text: "\(name) is drained automatically\(place(nodes, of: statuses)): its master does not answer",
                advice: "check the master's process and network; the drain ends with its first answer")
        }
    }

    private static func wiped(_ statuses: Statuses) -> [ClusterFinding] {
        Set(statuses.flatMap { $0.status.wiped ?? [] }).map { name in
            let nodes = statuses.filter { $0.status.wiped?.contains(name) == true }
            return ClusterFinding(
                kind: .wiped, severity: .notice, subject: name,
                text:
                    "the write permission of \(name) is wiped\(place(nodes, of: statuses)), until its topics next change",
                advice: "use hearsay drain to keep it read-only; to restore the permission, run hearsay admin perm add "
                    + shellArguments([name], options: []))
        }
    }

    private static func views(_ statuses: [NodeStatus]) -> [ClusterFinding] {
        Dictionary(grouping: statuses.flatMap { $0.views ?? [] }, by: \.name).flatMap {
            name, views -> [ClusterFinding] in
            let (unmapped, clashes) = (Set(views.flatMap(\.unmapped)).sorted(), Set(views.flatMap(\.clashes)).sorted())
            let omitted = ClusterFinding(
                kind: .unmappedBroker, subject: "view \(name)",
                text:
                    "view \(name) has no outer address for \(enumeration(shortened(unmapped)))",
                advice:
                    "add the addresses to the view, or give it a default, and reload the nodes; until then, the view's "
                    + "routes leave these brokers out", members: unmapped)
            let clash = ClusterFinding(
                kind: .addressClash, subject: "view \(name)", text: shortened(clashes).joined(separator: "; "),
                advice: "give each broker its own outer address; on one host, no two ports may be exactly 2 apart")
            let groups = Set(views.flatMap { $0.changedIDs ?? [] }).sorted()
            let changed = ClusterFinding(
                kind: .changedBrokerID, subject: "view \(name)",
                text: "view \(name) maps \(enumeration(shortened(groups))) by broker id, but the ids have changed",
                advice:
                    "let each of these brokers advertise a stable DNS name (brokerIP1), map it by that host:port instead "
                    + "of name:id or {id}, and reload the nodes; until then, the view's producers may be sent to a slave",
                members: groups)
            return [(omitted, unmapped), (clash, clashes), (changed, groups)].filter { !$0.1.isEmpty }.map(\.0)
        }
    }

    /// A node that is still warming up lacks brokers anyway, so its report does not count.
    private static func brokenOrders(_ readings: [NodeReading]) -> [ClusterFinding] {
        let orders = readings.filter { $0.gossip?.state != "warming" }.flatMap { $0.status?.brokenOrders ?? [] }
        return Dictionary(grouping: orders, by: \.topic).map { topic, orders in
            let missing = Set(orders.flatMap(\.missing)).sorted()
            return ClusterFinding(
                kind: .orderedTopic, subject: "topic \(topic)",
                text: "the order of topic \(topic) lists \(enumeration(shortened(missing))), which its route lacks",
                advice: "start the missing brokers, or remove them from the key \(topic) in ORDER_TOPIC_CONFIG; until "
                    + "then, sends to their queues fail, and RocketMQ's proxy fails for the whole topic",
                members: missing)
        }
    }

    private static func missingTopics(_ statuses: [NodeStatus]) -> [ClusterFinding] {
        Dictionary(grouping: statuses.flatMap { $0.missingTopics ?? [] }, by: \.name).map { name, misses in
            let hosts = shortened(Set(misses.flatMap(\.hosts)).sorted())
            return ClusterFinding(
                kind: .missingTopic, severity: .notice, subject: "topic \(name)",
                sinceMillis: misses.map(\.sinceMillis).max(),
                text: "topic \(name) has no route, but is requested repeatedly"
                    + (hosts.isEmpty ? "" : " by \(enumeration(hosts))"),
                advice: "to see the cause, run hearsay route \(shellArguments([name], options: []))")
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
            let broker = shellArguments([name], options: [])
            return difference(
                .keyValue, "\(DrainMark.namespace)/\(name)", among: nodes,
                advice: "repeat hearsay drain \(broker), or hearsay undrain \(broker), while all nodes run"
            ) { $0.drain(of: name).map { $0.isForced ? "drained with --force" : "drained" } ?? "not drained" }
        }
            + views.compactMap { name in
                difference(
                    .configuration, "view \(name)", among: nodes, advice: "give every node the same views, and reload"
                ) { $0.views?.first { $0.name == name }?.rules ?? "no such view" }
            }
    }

    private static func difference(
        _ kind: ClusterDifference.Kind, _ subject: String, among nodes: [NodeReading], advice: String,
        in value: (NodeStatus) -> String
    ) -> ClusterDifference? {
        let sides = sides(nodes) { $0.status.map(value) }
        guard sides.count > 1 else { return nil }
        let text = sides.map { "\(enumeration($0.members.map(\.name))): \($0.value)" }.joined(separator: "; ")
        return ClusterDifference(
            kind: kind, subject: subject, here: sides[0].members.map(\.name),
            there: sides.dropFirst().flatMap(\.members).map(\.name), text: text, advice: advice)
    }
}
