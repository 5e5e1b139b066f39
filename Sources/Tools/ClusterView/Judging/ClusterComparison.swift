// Who lacks what: from each node's answers to a sorted list of differences. Pure; the asking is NodeReader's.
//
//   readings ──┬─▶ nodes that do not answer
//              ├─▶ nodes that answer and do not compare                        (LinkComparison)
//              ├─▶ replicas: missing, late, two addresses, two clusters        (this file)
//              ├─▶ key-values                                                  (KeyValueComparison)
//              ├─▶ digests of the routes                                       (RouteComparison)
//              ├─▶ drain marks and views                                       (RoutingFindings)
//              └─▶ what the nodes' gossip reports, with since                  (GossipFindings)
//   routes of all topics, one topic at a time ──▶ TopicComparison, which leaves out StaleQueues
//   all of them ──▶ merged by kind and subject, and blamed on a part     (DifferenceBlame)

import Basics
import NodeReport
import ProblemCatalogue
import Remoting
import TerminalText

/// Compares what nodes say, and what they say of each other.
package enum ClusterComparison {
    /// All differences, the gravest first.
    ///
    /// - Parameter topics: the compared routes; nil when none were.
    package static func differences(
        _ readings: [NodeReading], topics: TopicComparison? = nil
    ) -> [ClusterDifference] {
        let diagnosis = Diagnosis(readings)
        let direct =
            unreachable(readings, diagnosis) + links(readings) + replicas(readings, diagnosis) + keyValues(readings)
            + routing(readings)
            + (topics?.differences(readings) ?? [])
        return merged(direct, with: reported(readings), readings, diagnosis).map { difference in
            // The nodes advise to run `hearsay diff`. If their report is still here, it has found no details.
            guard difference.isReportedByNodes, difference.broker == nil else { return difference }
            var difference = difference
            if difference.subject == wholeStore {
                difference.advice =
                    "the keys could not be compared from here; compare the output of hearsay admin kv export for each node"
            } else if difference.subject == allPermissions {
                difference.advice =
                    "the compared routes do not show it; compare all topics, or repeat the last hearsay admin perm or "
                    + "topic command on every node"
            }
            return difference
        }
    }

    /// The differences that the nodes' status shows, without a request for each topic: for screens that ask often.
    package static func brokerDifferences(_ readings: [NodeReading]) -> [ClusterDifference] {
        brokerDifferences(readings, Diagnosis(readings))
    }

    static func brokerDifferences(_ readings: [NodeReading], _ diagnosis: Diagnosis) -> [ClusterDifference] {
        merged(
            links(readings) + replicas(readings, diagnosis) + routing(readings) + RouteComparison(readings).differences,
            with: reported(readings), readings, diagnosis)
    }

    /// Those of `later` that were there in `earlier` too: what changes from one reading to the next is under way.
    ///
    /// A node counts as lacking something only if it lacked it both times.
    static func lasting(_ earlier: [ClusterDifference], _ later: [ClusterDifference]) -> [ClusterDifference] {
        let before = Dictionary(earlier.map { ($0.key, $0) }, uniquingKeysWith: { first, _ in first })
        return later.compactMap { difference in
            let key = difference.key
            guard let old = before[key] ?? key.sibling.flatMap({ before[$0] }) else { return nil }
            // Between mere opinions, which side is which may turn; that there are two is what lasts.
            guard difference.kind.hasClearSides else { return difference }
            var kept = difference
            kept.there = difference.there.filter(old.there.contains)
            return kept.there.isEmpty ? nil : kept
        }
    }

    private static func unreachable(_ readings: [NodeReading], _ diagnosis: Diagnosis) -> [ClusterDifference] {
        readings.compactMap { node in
            guard let broken = diagnosis.nodes.brokenPart(node), var statement = broken.statement else { return nil }
            statement.values[.subject] = node.place
            var difference = ClusterDifference(
                .unreachable, node.name, here: readings.filter(\.isUp).map(\.name), there: [node.name], statement)
            difference.blamed = broken
            return difference
        }
    }

    // MARK: Replicas

    private static func replicas(_ readings: [NodeReading], _ diagnosis: Diagnosis) -> [ClusterDifference] {
        let tables = readings.map(\.replicas)
        var differences: [ClusterDifference] = []
        for key in Set(tables.flatMap(\.keys)).sorted() {
            let listed = zip(readings, tables).filter(\.0.isUp).map { ReplicaView(node: $0, replica: $1[key]) }
            let claimants = diagnosis.brokers[key] ?? []
            let broker =
                claimants.first { one in listed.contains { $0.replica?.address == one.address } }
                ?? diagnosis.broker(key)
            // The brokers of a contested id take turns, so it does not matter which of them a node has now.
            let isContested = broker.state == .contested
            let views = isContested ? listed : listed.map { $0.limited(to: broker.address) }
            let cut = (isContested ? claimants : [broker]).flatMap { $0.nodes(whoseLinkIs: .cut) }
            differences += missing(broker, views) + late(key, views, cut: cut) + contested(broker, views)
        }
        return differences + clusterNames(readings)
    }

    private static func missing(_ broker: BrokerDiagnosis, _ views: [ReplicaView]) -> [ClusterDifference] {
        let (key, here) = (broker.key, views.filter { !$0.sight.isNotFirstHand })
        // A node that has another master in its place sends its producers there, which is worse than having none.
        let astray = views.filter { key.id == 0 && $0.otherAddress != nil }
        if !astray.isEmpty {
            let others = distinct(astray.compactMap(\.otherAddress)).listed
            let split = ClusterDifference(
                .duplicateID, "\(key)", broker: key.name, here: views.filter { $0.replica != nil }.map(\.node.name),
                there: astray.map(\.node.name),
                Statement(.duplicateID, "\(key)", [.address: broker.address, .addresses: others]))
            return missing(broker, views.filter { $0.otherAddress == nil }) + [split]
        }
        let there = views.filter(\.sight.isNotFirstHand)
        guard !there.isEmpty, !here.isEmpty else { return [] }
        let names = there.map(\.node.name)
        let (words, cause) = (ReplicaWords(key: key, here: here, there: there), broker.cause(at: names))
        let isCopied = cause == .justStarted && there.allSatisfy { $0.sight.isServed == true && $0.node.hasJustStarted }
        let isCut = names.contains { broker.links[$0] == .cut }
        return [
            ClusterDifference(
                kind: .missing, subject: "\(key)", broker: key.name, here: here.map(\.node.name), there: names,
                sinceMillis: words.missingSince, text: words.missingText,
                advice: words.missingAdvice(cause, isCut: isCut),
                cause: cause, statement: isCopied ? Statement(.copiedBrokers, "\(key)", [.nodes: names.listed]) : nil)
        ]
    }

    /// The nodes that still have a broker whose link to them is cut.
    private static func late(_ key: ReplicaKey, _ views: [ReplicaView], cut: [String]) -> [ClusterDifference] {
        let having = views.filter { !$0.sight.isNotFirstHand }
        let there = having.filter { cut.contains($0.node.name) }
        let here = having.filter { !cut.contains($0.node.name) }
        guard !there.isEmpty, !here.isEmpty else { return [] }
        let words = ReplicaWords(key: key, here: here, there: there)
        var difference = ClusterDifference(
            .late, "\(key)", broker: key.name, here: here.map(\.node.name), there: there.map(\.node.name),
            Statement(.noHeartbeats, "\(key)"))
        (difference.cause, difference.statement) = (.noHeartbeats, nil)
        // Otherwise a node's entry is that of another broker with the same name and id.
        if there.allSatisfy(\.isLate) {
            (difference.text, difference.advice) = (words.lateText, words.lateAdvice)
            difference.sinceMillis = there.compactMap { $0.sight.firstHand?.age }.max()
        }
        return [difference]
    }

    /// Several brokers that register under one name and id.
    private static func contested(_ broker: BrokerDiagnosis, _ views: [ReplicaView]) -> [ClusterDifference] {
        guard broker.state == .contested, let statement = broker.brokenPart?.statement else { return [] }
        let told = views.compactMap { view in view.node.contest(over: broker.key).map { (view.node.name, $0) } }
        return [
            ClusterDifference(
                .duplicateID, "\(broker.key)", broker: broker.key.name, there: told.map(\.0),
                since: told.map(\.1.sinceMillis).max(), isReported: true, statement)
        ]
    }

    private static func clusterNames(_ readings: [NodeReading]) -> [ClusterDifference] {
        let nodes = readings.filter(\.isUp)
        let names = Set(nodes.flatMap(\.clusters.keys)).sorted()
        return names.compactMap { name in
            let sides = sides(nodes) { $0.clusters[name] }
            guard sides.count > 1 else { return nil }
            let text = sides.map { "in \($0.value) at \(enumeration($0.members.map(\.name)))" }.joined(separator: "; ")
            return ClusterDifference(
                kind: .content, subject: name, broker: name, here: sides[0].members.map(\.name),
                there: sides.dropFirst().flatMap(\.members).map(\.name), text: "\(name) is listed \(text)",
                advice: "check brokerClusterName in the broker.conf of every replica of \(name), "
                    + "then restart those that were wrong")
        }
    }

    /// Splits by value those that have one; the largest side first, of equal ones the first in order.
    package static func sides<Member, Value: Hashable>(
        _ members: [Member], by value: (Member) -> Value?
    ) -> [(value: Value, members: [Member])] {
        var sides: [(value: Value, members: [Member])] = []
        for member in members {
            guard let value = value(member) else { continue }
            if let index = sides.firstIndex(where: { $0.value == value }) {
                sides[index].members.append(member)
            } else {
                sides.append((value, [member]))
            }
        }
        return sides.enumerated()
            .sorted { ($1.element.members.count, $0.offset) < ($0.element.members.count, $1.offset) }.map(\.element)
    }

    // MARK: Merging

    /// One row per kind and subject, nodes in the order of the cluster.
    private static func merged(
        _ direct: [ClusterDifference], with reported: [ClusterDifference], _ readings: [NodeReading],
        _ diagnosis: Diagnosis
    ) -> [ClusterDifference] {
        var rows: [ClusterDifference.Key: ClusterDifference] = [:]
        for difference in direct {
            var row = difference
            // A group may be wiped in two ways, at one node for these topics and at another for those.
            if rows[row.key] != nil { row.subject += " at \(row.there.joined(separator: ","))" }
            rows[row.key] = row
        }
        for difference in reported {
            if explain(difference, in: &rows) { continue }
            guard var row = rows[difference.key] else {
                rows[difference.key] = difference
                continue
            }
            row.there += difference.there.filter { !row.there.contains($0) }
            row.here += difference.here.filter { !row.here.contains($0) }
            row.here.removeAll(where: row.there.contains)
            row.sinceMillis = [row.sinceMillis, difference.sinceMillis].compactMap { $0 }.max()
            row.isReportedByNodes = true
            rows[difference.key] = row
        }
        // The row of a broker or of a drain mark already says why the group takes no sends.
        let troubled = Set(rows.values.filter { $0.cause != nil }.map(\.broker))
        rows = rows.filter { _, row in
            guard let obstacle = row.obstacle, let broker = row.broker, !row.isReportedByNodes else { return true }
            if obstacle != .drained { return obstacle == .readOnly || !troubled.contains(broker) }
            return rows[.init(kind: .keyValue, subject: "\(DrainMark.namespace)/\(broker)")] == nil
        }
        // A master that answers no node, and is excluded where it is listed, still serves its own topics there. So a node that
        // lacks it gives other routes. That is expected only for the seconds in which the nodes remove it one after another.
        let excluding = { (group: String) in readings.filter { $0.obstacle(of: group) == .excluded }.map(\.name) }
        rows = rows.filter { _, row in
            guard row.cause != nil, let group = row.broker, row.subject == "\(group):0"
            else { return true }
            let master = diagnosis.master(of: group)
            if master.hasWitness || !Set(row.here).isSubset(of: excluding(group)) { return true }
            return readings.contains {
                row.there.contains($0.name) && $0.isUp && $0.replicas[master.key] == nil
                    && $0.lost(master.key)?.sinceMillis ?? .max > BrokerRule.simultaneous
            }
        }
        let order = readings.map(\.name)
        func place(_ name: String) -> (Int, String) { (order.firstIndex(of: name) ?? order.count, name) }
        return MissedElection.explain(rows.values.sorted { $0.key < $1.key }, readings).map { row in
            var row = diagnosis.blaming(row)
            if row.cause == .noHeartbeats, let broker = row.broker, row.subject == "\(broker):0",
                readings.count(where: { row.there.contains($0.name) && $0.obstacle(of: broker) == .cutOff })
                    == row.there.count
            {
                (row.obstacle, row.text) = (.cutOff, "\(row.text); \(SendObstacle.cutOff.sentence(about: broker))")
            }
            row.here.sort { place($0) < place($1) }
            row.there.sort { place($0) < place($1) }
            return row
        }
    }
}

extension ClusterComparison {
    /// Whether rows found here say all that the nodes' report does, which only counts or compares digests: they name the
    /// topics, or the keys. They learn since when.
    private static func explain(
        _ report: ClusterDifference, in rows: inout [ClusterDifference.Key: ClusterDifference]
    ) -> Bool {
        let named = rows.filter { key, row in
            switch report.kind {
            case .content, .residue: row.broker == report.broker && !row.topics.isEmpty
            case .permission: !row.topics.isEmpty && (report.broker == nil || report.broker == row.broker)
            case .keyValue: key.kind == .keyValue
            default: false
            }
        }.keys
        for key in named {
            let since = [rows[key]?.sinceMillis, report.sinceMillis].compactMap { $0 }.max()
            rows[key]?.sinceMillis = since
            rows[key]?.isReportedByNodes = true
        }
        return !named.isEmpty
    }
}

/// What one node that answered says of a replica.
struct ReplicaView {
    var node: NodeReading
    var replica: NodeReading.Replica?
    /// The address of another broker that the node has under this name and id.
    var otherAddress: String?

    func limited(to address: String?) -> ReplicaView {
        guard let address, let replica, replica.address != address else { return self }
        return ReplicaView(node: node, otherAddress: replica.address)
    }

    var sight: ReplicaSight { replica?.sight ?? .missing }
    var isLate: Bool { replica?.isLate == true }
}

extension ClusterDifference.Kind {
    /// Whether `there` is at fault, rather than merely of the other opinion.
    fileprivate var hasClearSides: Bool {
        switch self {
        case .unreachable, .missing, .late: true
        default: false
        }
    }
}
