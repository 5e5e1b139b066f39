// The problems in the tables by name, for the history and the metrics. No request uses them, except GET_NODE_STATUS.

import Basics
import FailureDetector
import NodeReport
import ProblemCatalogue
import Remoting
import Serving

extension NameServer {
    /// The broker groups that have no master, sorted.
    package var masterlessGroups: [(name: String, why: MasterAbsence)] {
        registry.masterless().map { ($0.group.name, $0.why) }
    }

    /// Whether the group is drained, and has no master because that has unregistered, or was lost before the drain.
    package func isStoppedAsPlanned(_ name: String, at wallTime: WallTime) -> Bool {
        keyValues.drains[name] != nil && !hasMaster(name)
            && !registry.events.lost.missed(at: wallTime).contains {
                $0.replica.name == name && $0.replica.id == 0 && !$0.isDrained
            }
    }

    /// The masters that have unregistered without a drain, and whose groups have had no master since their timeout.
    func absentMasters(at wallTime: WallTime) -> [StoppedMasters.Entry] {
        registry.events.stopped.overdue(at: wallTime).filter {
            !hasMaster($0.master.name) && registry.listedClusters?.contains($0.master.cluster) != false
        }
    }

    /// For each address that brokers of several groups have registered over open connections: those brokers, and whether each has
    /// sent a heartbeat since the newest of them arrived.
    package var brokersAtOneAddress: [[(broker: ReplicaIdentity, connection: UInt64, overlaps: Bool)]] {
        BrokerList.atOneAddress(in: registry.tables)
    }

    /// The brokers that disappeared without unregistering in the last hour, in the order in which they did.
    package func lostBrokers(at wallTime: WallTime) -> [ReplicaIdentity] {
        registry.events.lost.missed(at: wallTime).map(\.replica)
    }

    /// The names and ids that several brokers use, sorted.
    package var contestedBrokers: [(name: String, id: Int64)] {
        registry.contested.proven.map { ($0.name, $0.id) }
    }

    /// The drain marks, by name.
    func drains(at wallTime: WallTime) -> [NodeStatus.Drain] {
        keyValues.drains.sorted { $0.key < $1.key }.prefix(limits.brokers).map { name, mark in
            let since = mark.since.milliseconds
            return NodeStatus.Drain(
                name: name, isForced: mark.isForced,
                sinceMillis: since > 0 ? max(0, wallTime.milliseconds - since) : nil)
        }
    }

    /// Why groups take no sends.
    func obstacles(wiped: [String]) -> [GroupObstacle] {
        responder.obstacles(
            awaited: serving.awaitedGroups, wiped: wiped, readOnly: topicScan.groups.readOnlyGroups, registry, keyValues
        )
    }

    /// Whether the broker group is drained with `--force`.
    package func isDrainForced(_ name: String) -> Bool { keyValues.drains[name]?.isForced == true }

    /// Whether the last scan has found that the topic's `orderTopicConf` lists a broker group that its route lacks.
    package func hasBrokenOrder(_ topic: String) -> Bool { topicScan.brokenOrders.missing[topic] != nil }

    /// Whether the topic has a route.
    package func hasRoute(_ topic: String) -> Bool { topic.withBytes { registry.routedTopic(named: $0) != nil } }

    /// Whether clients are sent to a broker with this name and id.
    package func serves(_ name: String, id: Int64) -> Bool {
        registry.includedReplicas(of: name).contains { $0.id == id }
    }

    /// Counts the groups that have lost their master (`MasterAbsence.lost`) unplanned, and the brokers that disappeared without
    /// unregistering in the last hour and have not returned. Iterates over all groups.
    package func troubles(at wallTime: WallTime) -> (masterless: Int, lost: Int) {
        (
            masterlessFindings(at: wallTime).count { $0.problem == .masterless },
            registry.events.lost.missed(at: wallTime).count { !$0.isDrained }
        )
    }

    /// How many brokers are marked as drained.
    package var drainedCount: Int { keyValues.drains.count }

    /// The brokers that are drained because their master is silent, by name.
    package var autoDrainedBrokers: [String] {
        detector.drainedCount == 0
            ? []
            : registry.sortedShownGroups().filter { registry.served($0).master?.isSilent == true }.map {
                registry.text(of: $0)
            }
    }

    /// For each view, the replicas without an outer address and the outer addresses that lead to the wrong broker.
    private var viewFaults: [(view: AddressView, unmapped: [String], clashes: [String])] {
        if views.isEmpty { return [] }
        let replicas = registry.sortedShownGroups().flatMap { group in
            registry.served(group).included.map {
                (name: registry.text(of: group), id: $0.id, address: $0.address)
            }
        }
        return views.map { view in
            let outer = replicas.map {
                (
                    label: "\($0.name):\($0.id)",
                    address: view.outerAddress(name: $0.name, id: $0.id, advertised: $0.address)
                )
            }
            let clashes = AddressView.clashes(outer.compactMap { one in one.address.map { (one.label, $0) } })
            return (view, outer.filter { $0.address == nil }.map(\.label), clashes)
        }
    }

    /// The brokers that register although their ports have stopped answering this node, and those that have never answered its
    /// regular probes.
    package func portProblems(now: Instant) -> (silent: [ReplicaIdentity], unprobed: [ReplicaIdentity]) {
        let (silent, unprobed) = detector.portProblems(now: now)
        return (silent.map { registry.identity(of: $0) }, unprobed.map { registry.identity(of: $0) })
    }

    /// Whether every broker that has never answered a probe has rejected the node's TLS.
    func rejectsAllUnanswered(now: Instant) -> Bool {
        detector.portProblems(now: now).unprobed.allSatisfy { detector.report($0)?.probe == .rejectsCertificate }
    }

    /// The brokers that are excluded from routes.
    package var excludedBrokers: [ReplicaIdentity] { registry.excludedBrokers }

    /// Whether a broker with this name and id is registered first-hand.
    package func isRegistered(_ name: String, id: Int64) -> Bool { lastHeartbeat(of: name, id: id) != nil }

    /// The time of the last first-hand heartbeat of the broker with this name and id.
    package func lastHeartbeat(of name: String, id: Int64, at address: String? = nil) -> Instant? {
        guard let group = name.withBytes({ registry.knownGroup(named: $0) }),
            let slot = registry.tables.groups[group].slot(id), let live = registry.tables.live(of: slot, in: group),
            address == nil || registry.tables.identity(of: live).address == address
        else { return nil }
        return registry.tables.live[live].isCopy ? nil : registry.tables.live[live].times.lastHeard
    }

    /// The brokers whose write permission is wiped (205), sorted. Topics that they have registered since may be writable.
    package var wipedBrokers: [String] { registry.tables.orders.keys.filter { registry.isWiped($0) }.sorted() }

    /// The views that map a group by id although its ids have changed, so that clients may be sent to the wrong replica.
    package var viewsWithChangedIDs: [(view: String, groups: [String])] {
        views.compactMap { view in
            let groups = registry.groupsWithChangedIDs.sorted().filter { name in
                registry.includedReplicas(of: name).contains {
                    view.mapsByID(name: name, id: $0.id, advertised: $0.address)
                }
            }
            return groups.isEmpty ? nil : (view.name, groups)
        }
    }

    /// Each view with its faults.
    package func viewReports(now: Instant) -> [NodeStatus.View] {
        let changed = viewsWithChangedIDs
        return viewFaults.map { view, unmapped, clashes in
            var report = NodeStatus.View(
                name: view.name, port: view.port, rules: view.rules, unmapped: unmapped, clashes: clashes,
                changedIDs: changed.first { $0.view == view.name }?.groups)
            if !clashes.isEmpty || report.changedIDs != nil {
                report.isAsked = callers.isAsked(view: view.name, now: now)
            }
            report.outage = viewWatch.outage(in: view.name, now: now)
            return report
        }
    }
}
