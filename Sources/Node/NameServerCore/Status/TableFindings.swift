// The findings that follow from the tables. `NodeFindings` adds those of the node itself, and the start of those that have none.

import Basics
import FailureDetector
import NodeReport
import ProblemCatalogue
import Remoting

extension NameServer {
    /// Clients choose the names of missing topics, so only so many are findings at a time.
    private static let missingTopicLimit = 100

    /// The findings about brokers and topics. They are cheap enough to be searched once a second.
    package func findings(now: Instant, wallTime: WallTime) -> [NodeFinding] {
        masterlessFindings(at: wallTime) + outageFindings(now: now, wallTime: wallTime)
            + brokerFindings(now: now, wallTime: wallTime) + drains(at: wallTime).map(\.finding)
            + (detector.drainedCount == 0 ? [] : obstacles(wiped: wipedBrokers).compactMap(\.finding))
            + sharedTopics + missingTopicFindings(now: now)
    }

    /// The findings about routes. They are expensive to find, and change only with the tables or the views.
    package func routeFindings(now: Instant) -> [NodeFinding] {
        wipedBrokers.map { NodeFinding(.wiped, broker: $0) } + viewReports(now: now).flatMap(\.faults)
            + brokenOrders.map { NodeStatus.BrokenOrder(topic: $0, missing: $1).finding }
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

    private func outageFindings(now: Instant, wallTime: WallTime) -> [NodeFinding] {
        let dropped = partialOutages(now: now, wallTime: wallTime).filter(\.isOfDroppedTopics)
        let (node, isInMinority) = (name, isInMinority)
        return (topicOutages(now: now, wallTime: wallTime) + dropped).map {
            var finding = $0.finding
            if isInMinority || $0.problem.problem == .unregisteredTopics { finding.head.values[.nodes] = node }
            return finding
        } + viewOutages(now: now).map { $1.finding(view: $0) }
    }

    private func brokerFindings(now: Instant, wallTime: WallTime) -> [NodeFinding] {
        var found = BrokerList.silent(in: registry.tables, now: now).map {
            NodeFinding(.silentAtNode, $0, [.seconds: $1.inSeconds], sinceMillis: $1.wholeMilliseconds)
        }
        found += exclusionFindings
        let (silent, unprobed) = portProblems(now: now)
        found += silent.map { NodeFinding(.silentPort, $0) }
        // One firewall usually hides all brokers, so they are one problem.
        if let first = unprobed.first {
            let count = unprobed.count > 1 ? "\(unprobed.count)" : nil
            found.append(NodeFinding(Statement(.unprobedBroker, first.label, [.count: count])))
        }
        found += registry.events.lost.missed(at: wallTime).map {
            NodeFinding(.lostBroker, $0.replica, sinceMillis: max(0, wallTime.milliseconds - $0.at.milliseconds))
        }
        return found
            + registry.contested.reports(now: now, registry.tables).map {
                NodeFinding(
                    $0.id == 0 ? .contested : .contestedSlave, broker: $0.name, id: $0.id,
                    [.number: "\($0.addresses.count)", .addresses: $0.addresses.listed], sinceMillis: $0.sinceMillis)
            }
    }

    /// The oldest ones, so that the choice does not change with every request.
    private func missingTopicFindings(now: Instant) -> [NodeFinding] {
        CallerReport.missingTopics(now: now, self).sorted { ($0.misses.first, $0.name) < ($1.misses.first, $1.name) }
            .prefix(Self.missingTopicLimit).map { CallerReport.report(ofMissing: $0, now: now, self).finding }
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
