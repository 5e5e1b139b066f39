// Merges the nodes' lists of findings: one for each problem and subject. TopicFindings.swift adds the advice for outages.

import NodeReport
import ProblemCatalogue
import TerminalText

/// One entry of one node's list.
struct FindingReport {
    var node: String
    var finding: NodeFinding

    /// The lists of all nodes. A node that is the subject gets the name by which it was asked.
    static func all(of readings: [NodeReading]) -> [FindingReport] {
        readings.flatMap { reading in
            (reading.status?.openFindings.items ?? []).compactMap { finding in
                // A node that is still warming up lacks brokers anyway.
                if finding.problem == .orderedTopic, reading.gossip?.state == .warming { return nil }
                var finding = finding
                if finding.subject == reading.status?.node, finding.noun == nil, finding.broker == nil {
                    finding.head.values[.subject] = reading.name
                }
                return FindingReport(node: reading.name, finding: finding)
            }
        }
    }
}

extension [NodeFinding] {
    /// The array must not be empty.
    var merged: NodeFinding { dropFirst().reduce(self[0]) { $0.merged(with: $1) } }
}

extension Problem {
    /// Whether one node's finding is only a symptom. The diagnosis decides from the facts of all nodes what is reported.
    fileprivate var isSymptom: Bool {
        switch self {
        case .masterless, .actingMaster, .silentAtNode, .excludedBroker, .silentPort, .lostBroker,
            .contested, .contestedSlave, .noHeartbeats, .noLink, .shutOut:
            true
        default: [.notReady, .noBrokers, .storage, .unprobedBroker].contains(kind)
        }
    }
}

extension ClusterJudgement {
    /// The findings other than outages that need only be merged.
    var merged: [ClusterFinding] {
        let plain = reports.filter {
            !$0.finding.problem.isSymptom && ![.topicOutage, .droppedTopics].contains($0.finding.problem.kind)
        }
        let answering = readings.count { $0.status != nil }
        // A line has one host and one reason, so nodes that give different ones keep their own lines.
        let alike = grouped(plain) { report -> [String?]? in
            [report.finding.problem.rawValue] + [.subject, .host, .detail].map { report.finding.head.values[$0] }
        }
        return alike.flatMap { reports in
            var (finding, nodes) = (reports.map(\.finding).merged, reports.map(\.node))
            if finding.problem == .orderedTopic { return brokenOrders(finding, reports) }
            if finding.problem == .absentMaster, let group = finding.broker {
                // A node may have missed the master's return, or the drain.
                if readings.contains(where: { $0.masters[group] != nil || $0.status?.drain(of: group) != nil }) {
                    return []
                }
                finding.head.values[.argument] = commandArgument(group)
            }
            if nodes.count < answering, finding.noun == nil { finding.head.values[.nodes] = nodes.listed }
            if [.drained, .autoDrained, .wiped, .viewOutage, .missingTopic].contains(finding.problem) {
                finding.head.values[.argument] = commandArgument(finding.subject)
            }
            if finding.problem.kind == .refusedBroker {
                let broker = diagnosis.brokers.values.joined().first {
                    $0.state == .refused && "\($0.key)" == finding.subject
                }
                return [ClusterFinding(finding, blaming: broker?.brokenPart)]
            }
            let isSilent = finding.problem == .autoDrained
            let blamed = isSilent ? diagnosis.brokenPart(from: finding.subject, to: nodes) ?? .undecided : nil
            return [ClusterFinding(finding, blaming: blamed)]
        }
    }

    /// Each cause gets a finding, because the advice to start a group must not include one that runs.
    private func brokenOrders(_ order: NodeFinding, _ reports: [FindingReport]) -> [ClusterFinding] {
        let paths = order.members.map { group in
            let nodes = reports.filter { $0.finding.members.contains(group) }.map(\.node)
            return (group: group, blamed: diagnosis.brokenPart(from: group, to: nodes))
        }
        return grouped(paths) { [$0.blamed?.causeKey] }.map {
            var part = order
            part.members = $0.map(\.group)
            return ClusterFinding(part, blaming: $0[0].blamed)
        }
    }
}

extension ClusterFinding {
    init(_ finding: NodeFinding, blaming blamed: BrokenPart?) {
        let statement = finding.statement
        let hasBrokers = !finding.members.isEmpty && statement.values[.brokers] != nil
        self.init(
            statement, noun: finding.noun, since: finding.sinceMillis,
            members: finding.topicCount > 0 ? finding.topics : hasBrokers ? finding.members : nil, blaming: blamed)
        unnamedMembers = finding.topicCount - finding.topics.count
        unlisted = finding.unlisted ?? 0
        isAboutBroker = finding.broker != nil
        (level, severity) = (finding.level, finding.level.severity)
    }
}
