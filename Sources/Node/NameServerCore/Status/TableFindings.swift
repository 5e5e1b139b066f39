// The findings that follow from the tables. `NodeFindings` adds those of the node itself, and the start of those that have none.

import Basics
import FailureDetector
import NodeReport
import ProblemCatalogue
import Remoting

extension NameServer {
    /// The findings about brokers and topics. Their cost does not grow with the topics, which `TopicScan` has searched.
    package func findings(now: Instant, wallTime: WallTime) -> [NodeFinding] {
        let summary = topicSummary(now: now, wallTime: wallTime)
        var found = masterlessFindings(at: wallTime) + outageFindings(summary, now: now)
        // A group without a master, or an outage, is the more precise finding.
        let reported = Set(found.filter { $0.problem != .actingMaster }.compactMap(\.broker))
        found += absentMasters(at: wallTime).filter { !reported.contains($0.master.name) }.map {
            NodeFinding(
                .absentMaster, $0.master, [.address: $0.master.address],
                sinceMillis: wallTime.age(of: $0.at.milliseconds))
        }
        found += brokerFindings(summary, now: now, wallTime: wallTime) + drains(at: wallTime).map(\.finding)
        if detector.drainedCount > 0 { found += obstacles(wiped: wipedBrokers).compactMap(\.finding) }
        return found + sharedTopics + summary.missing.map(\.finding) + summary.brokenOrders.map(\.finding)
    }

    /// The findings about wipes and views. They read every broker for each view, and change only with the tables or the views.
    package func routeFindings(now: Instant) -> [NodeFinding] {
        wipedBrokers.map { NodeFinding(.wiped, broker: $0) } + viewReports(now: now).flatMap(\.faults)
    }

    /// The RocketMQ cluster of a broker group that is in the tables.
    package func cluster(ofGroup name: String) -> String? {
        name.withBytes { registry.knownGroup(named: $0) }.map { registry.served($0).cluster }
    }

    func masterlessFindings(at wallTime: WallTime) -> [NodeFinding] {
        masterlessGroups.filter { $0.why != .readOnly && !isStoppedAsPlanned($0.name, at: wallTime) }.map {
            NodeFinding($0.why == .lost ? .masterless : .actingMaster, broker: $0.name)
        }
    }

    private func outageFindings(_ summary: TopicSummary, now: Instant) -> [NodeFinding] {
        let dropped = summary.partialOutages.filter(\.isOfDroppedTopics)
        let (node, isInMinority) = (name, isInMinority)
        return (summary.outages + dropped).map {
            var finding = $0.finding
            if isInMinority || $0.problem.problem == .unregisteredTopics { finding.head.values[.nodes] = node }
            return finding
        } + viewOutages(now: now).map { $1.finding(view: $0) }
    }

    private func brokerFindings(_ summary: TopicSummary, now: Instant, wallTime: WallTime) -> [NodeFinding] {
        var found = BrokerList.silent(in: registry.tables, now: now).map {
            NodeFinding(.silentAtNode, $0, [.seconds: $1.inSeconds], sinceMillis: $1.wholeMilliseconds)
        }
        found += excludedBrokers.map { broker in
            var finding = NodeFinding(.excludedBroker, broker)
            if broker.id == 0, let kept = summary.orderedQueues[broker.name] {
                (finding.topics, finding.topicCount) = (kept.topics, kept.count)
            }
            return finding
        }
        let (silent, unprobed) = portProblems(now: now)
        found += silent.map { NodeFinding(.silentPort, $0) }
        // One firewall usually hides all brokers, so they are one problem.
        if let first = unprobed.first {
            let count = unprobed.count > 1 ? "\(unprobed.count)" : nil
            let problem: Problem = rejectsAllUnanswered(now: now) ? .rejectedProbes : .unprobedBroker
            found.append(NodeFinding(Statement(problem, first.label, [.count: count])))
        }
        found += registry.events.lost.missed(at: wallTime).filter { !$0.isDrained }.map {
            NodeFinding(.lostBroker, $0.replica, sinceMillis: max(0, wallTime.milliseconds - $0.at.milliseconds))
        }
        return found
            + registry.contested.reports(now: now, registry.tables).map {
                NodeFinding(
                    $0.id == 0 ? .contested : .contestedSlave, broker: $0.name, id: $0.id,
                    [.number: "\($0.addresses.count)", .addresses: $0.addresses.listed], sinceMillis: $0.sinceMillis)
            }
    }
}

extension NodeFinding {
    package init(
        _ problem: Problem, _ broker: ReplicaIdentity, _ values: [Statement.Parameter: String?] = [:],
        sinceMillis: Int64? = nil
    ) {
        self.init(problem, broker: broker.name, id: broker.id, values, sinceMillis: sinceMillis)
        cluster = broker.cluster
    }
}
