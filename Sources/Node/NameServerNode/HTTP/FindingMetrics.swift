// The metrics that count or name the node's findings.

import Basics
import NodeReport
import ProblemCatalogue

extension HTTPShell {
    /// The number of brokers that `hearsay_broker_problem` names for each problem. The alert rules name up to five.
    static let namedBrokerLimit = 10
    /// The number of series of `hearsay_finding`. Clients choose some of the names, and each series costs memory in Prometheus.
    private static let findingLimit = 100

    func appendFindings(_ text: inout MetricsText, namesTopics: Bool) {
        let findings = node.findings.all()
        Self.appendCounts(of: findings, &text)
        Self.appendBrokerProblems(of: findings, &text)
        Self.appendEach(of: namesTopics ? findings : findings.map(\.withoutTopicNames), &text)
    }

    private static func appendCounts(of findings: [NodeFinding], _ text: inout MetricsText) {
        func count(_ problem: Problem) -> Int { findings.count { $0.problem == problem } }
        text.single(
            "hearsay_masterless_groups", .gauge, count(.masterless),
            "Broker groups that have writable topics but no master, and no slave that acts as master. A drained master that has unregistered does not count."
        )
        let outages = findings.filter { $0.problem.kind == .topicOutage || $0.problem == .viewOutage }
        text.family("hearsay_critical_problems", .gauge, "Critical problems that this node has found by itself.")
        text.sample(outages.count, ["problem": Problem.topicOutage.rawValue])
        for problem in [Problem.contested, .sharedAddress, .addressClash, .changedBrokerID] {
            text.sample(
                findings.count { $0.problem == problem && $0.level == .critical }, ["problem": problem.rawValue])
        }
        text.single(
            "hearsay_unwritable_topics", .gauge, outages.reduce(0) { $0 + $1.topicCount },
            "Topics that applications ask this node for, and that have no working master although no operator ordered that. A topic also counts for each address view in use that omits all its working masters."
        )
        text.single(
            "hearsay_lost_brokers", .gauge, count(.lostBroker) + count(.absentMaster),
            "Brokers that disappeared without unregistering in the last hour and have not returned, and masters that have stayed away since they unregistered without a drain."
        )
        text.single("hearsay_drained_brokers", .gauge, count(.drained), "Broker groups that are marked as drained.")
        text.single("hearsay_wiped_brokers", .gauge, count(.wiped), "Broker groups whose write permission is wiped.")
    }

    private static func appendBrokerProblems(of findings: [NodeFinding], _ text: inout MetricsText) {
        text.family(
            "hearsay_broker_problem", .gauge,
            "1 for a broker with a problem: masterless, lost, excluded, silentPort, contested, or cut (only peers receive its heartbeats). At most 10 brokers per problem."
        )
        let sameLabel: [Problem: Problem] = [.contestedSlave: .contested, .absentMaster: .lostBroker]
        for problem in [Problem.masterless, .lostBroker, .excludedBroker, .silentPort, .contested, .noHeartbeats] {
            let brokers = findings.filter { (sameLabel[$0.problem] ?? $0.problem) == problem }
                .map { ($0.broker ?? "", $0.id ?? 0, $0.cluster ?? "") }
            var shown: [(String, Int64)] = []
            for (name, id, cluster) in brokers.sorted(by: <) where shown.count < namedBrokerLimit {
                if let last = shown.last, last == (name, id) { continue }
                shown.append((name, id))
                text.sample(
                    1, ["problem": problem.metricLabel, "broker": name, "id": "\(id)", "rocketmq_cluster": cluster])
            }
        }
    }

    /// The labels of one series of `hearsay_finding`.
    private struct Series: Hashable {
        var problem: Problem
        var level: Problem.Level
        var subject: String, topic: String, broker: String, cluster: String
    }

    private static func appendEach(of findings: [NodeFinding], _ text: inout MetricsText) {
        let (shown, omitted) = series(of: findings)
        text.family(
            "hearsay_finding", .gauge,
            "1 for each open finding of this node, and for each topic that it names. A label is empty if it does not apply, and so is a topic's name for a reader outside access.lookup.networks. At most 100 series, the gravest first."
        )
        for one in shown {
            text.sample(
                1,
                [
                    "problem": one.problem.rawValue, "level": one.level.rawValue, "subject": one.subject,
                    "topic": one.topic, "broker": one.broker, "rocketmq_cluster": one.cluster,
                ])
        }
        text.family("hearsay_findings_omitted", .gauge, "The series that hearsay_finding leaves out, by problem.")
        for (problem, count) in omitted.sorted(by: { $0.key < $1.key }) where count > 0 {
            text.sample(count, ["problem": problem.rawValue])
        }
    }

    /// Within a level each finding gets one series before any gets a second, so that a broker with many topics hides no other.
    private static func series(of findings: [NodeFinding]) -> (shown: [Series], omitted: [Problem: Int]) {
        var shown: [Series] = []
        var omitted: [Problem: Int] = [:]
        for finding in findings {
            omitted[finding.problem.kind, default: 0] +=
                max(1, finding.topicCount, finding.topics.count) + (finding.unlisted ?? 0)
        }
        var seen: Set<Series> = []
        for level in Problem.Level.allCases.sorted(by: >) {
            var rest = findings.filter { $0.level == level }.sorted { $0.problem.kind.rank < $1.problem.kind.rank }
            var place = 0
            while !rest.isEmpty, shown.count < findingLimit {
                for finding in rest where shown.count < findingLimit {
                    let own = finding.noun == "topic" ? finding.subject : ""
                    let series = Series(
                        problem: finding.problem.kind, level: level, subject: finding.subject,
                        topic: finding.topics.isEmpty ? own : finding.topics[place], broker: finding.broker ?? "",
                        cluster: finding.cluster ?? "")
                    omitted[series.problem, default: 0] -= 1
                    if seen.insert(series).inserted { shown.append(series) }
                }
                place += 1
                rest.removeAll { $0.topics.count <= place }
            }
        }
        return (shown, omitted)
    }
}

extension NodeFinding {
    /// It keeps the number of its topics, so the alerts that count them still fire.
    fileprivate var withoutTopicNames: NodeFinding {
        var finding = self
        (finding.topicCount, finding.topics) = (max(topicCount, topics.count), [])
        if noun == "topic" || problem == .unreadQueues { finding.head.values[.subject] = nil }
        return finding
    }
}
