// What is wrong with a cluster, decided once: `hearsay status` and `diff`, the page and the live screen show the same list.
//
//   nodes that do not answer, that do not fit together, that cannot write     (what they say, and what differs)
//   groups that nobody can write to, brokers that nobody hears, that are gone (all nodes' tables together)

import Basics
import NodeReport
import ProblemCatalogue
import Remoting
import TerminalText

/// What follows from all that is known of a cluster. A pure function of the model.
struct ClusterJudgement {
    private let model: ClusterModel
    private let readings: [NodeReading]

    init(_ model: ClusterModel) {
        self.model = model
        readings = model.nodes.map(\.reading)
    }

    /// The gravest first, then by subject.
    var findings: [ClusterFinding] {
        let (rows, majority) = (model.brokersByID, unreachableMajority)
        // A misfit is the reason why a node has no peer.
        let lists = oldLists + (misfits.isEmpty ? Self.loneNodes(readings) : [])
        let nodes = readings.flatMap(node) + misfits + unseenPeers + lists + Self.reported(readings)
        let topics =
            Self.outages(readings, rows, model.differences) + Self.droppedTopics(readings)
            + RouteComparison(readings).findings(model.differences)
        let groups = brokers(rows, mayBePartitioned: !majority.isEmpty) + Self.routing(readings)
        // A topic that has lost its route is more than a name that clients ask for in vain.
        let lost = Set(topics.flatMap { $0.members ?? [] })
        return (majority + nodes + topics + groups).filter {
            $0.kind != .missingTopic || $0.level != .notice || !lost.contains($0.statement.values[.subject] ?? "")
        }.sorted {
            ($0.rank, $0.subject, $0.cluster ?? "") < ($1.rank, $1.subject, $1.cluster ?? "")
        }
    }

    // MARK: Nodes

    /// A finding if half of the cluster's nodes or more cannot be reached, from here or by gossip from the nodes that were asked.
    private var unreachableMajority: [ClusterFinding] {
        let down = readings.filter { !$0.isUp && $0.failure == .nodeDown }.map(\.name)
        if down.count == readings.count {
            return down.count < 2
                ? [] : [ClusterFinding(Statement(.allNodesDown, "nodes", [.nodes: down.listed]), members: down)]
        }
        // A node that does not answer may be one of these peers, under its address.
        let asked = readings.names
        let peers = Dictionary(
            grouping: readings.flatMap { $0.gossip?.peers ?? [] }.filter { !asked.contains($0.name) }, by: \.label)
        let silent = peers.filter { $1.allSatisfy { !$0.connected && $0.downMillis ?? 0 >= Waits.connectingMillis } }
            .keys.sorted()
        let unreachable = silent.count > down.count ? silent : down
        let total = max(readings.count, readings.map { 1 + ($0.gossip?.peers.count ?? 0) }.max() ?? 0)
        guard 2 * unreachable.count >= total else { return [] }
        return [ClusterFinding(Statement(.mostNodesDown, "nodes", [.nodes: unreachable.listed]), members: unreachable)]
    }

    private func node(_ reading: NodeReading) -> [ClusterFinding] {
        let (name, address) = (reading.name, reading.address)
        if reading.isHung { return [ClusterFinding(Statement(.nodeHung, name, [.host: address.host]))] }
        if let error = reading.error {
            return [ClusterFinding(Statement(reading.failure, name, [.detail: error, .address: "\(address)"]))]
        }
        return (reading.status?.warnings ?? []).compactMap { warning in
            // `misfits` gives the reason why a node is shut out.
            guard let problem = warning.problem, problem != .shutOut else { return nil }
            let isIsolated = problem == .notReady && reading.gossip?.state == .isolated
            var statement = Statement(isIsolated ? .isolated : problem, name, [.detail: warning.text])
            if let reported = Statement(parameters: warning.parameters ?? [:]), reported.problem.kind == problem {
                statement = reported
            }
            statement.values[.subject] = name
            statement.values[.address] = "\(address)"
            return ClusterFinding(statement)
        }
    }

    /// Peers that were not asked, and to which an asked node has no connection. They may well be running.
    private var unseenPeers: [ClusterFinding] {
        // A node that does not answer may be such a peer, under its address.
        guard readings.allSatisfy(\.isUp) else { return [] }
        let known = readings.names.union(model.differences.filter(\.isMisfit).map(\.subject))
        return readings.compactMap { reading in
            let peers = (reading.gossip?.peers ?? []).filter {
                !$0.connected && !known.contains($0.name) && $0.downMillis ?? 0 >= Waits.connectingMillis
            }
            if peers.isEmpty { return nil }
            let names = peers.map { $0.label }
            return ClusterFinding(
                Statement(.unseenPeer, reading.name, [.nodes: names.listed]),
                since: peers.compactMap(\.downMillis).max())
        }
    }

    /// Nodes that have not been given the list of nodes that was asked.
    ///
    /// Unless some node has that very list, it may as well be a selection, or the addresses as seen from elsewhere. Then it is
    /// only a notice, and only if the list is that of a cluster.yaml.
    private var oldLists: [ClusterFinding] {
        let asked = readings.map(\.address.description)
        let isInUse = readings.contains { Set($0.gossip?.nodeList ?? []) == Set(asked) }
        guard isInUse || !model.cluster.isEmpty else { return [] }
        return readings.compactMap { reading in
            guard let list = reading.gossip?.nodeList, !list.isEmpty, Set(list) != Set(asked) else { return nil }
            let (lacking, extra) = (asked.filter { !list.contains($0) }, list.filter { !asked.contains($0) })
            var finding = ClusterFinding(
                Statement(.oldNodeList, reading.name, [.nodes: lacking.listed, .others: extra.listed]))
            if !isInUse { finding.level = .notice }
            return finding
        }
    }

    /// Nodes that are up and keep to themselves. Of one that fits with no other each of the two says that it is the other's fault:
    /// it is told once, of the one that more nodes complain of.
    private var misfits: [ClusterFinding] {
        let all = model.differences.filter(\.isMisfit)
        let odd = all.filter { one in
            let parties = one.here + one.there
            return !all.contains { parties.contains($0.subject) && $0.here.count + $0.there.count > parties.count }
        }
        // Each link of a copy reports the same sentence.
        return grouped(odd) { $0.statement?.problem == .duplicateNode ? $0.statement : nil }.compactMap(\.first).map {
            let statement = $0.statement ?? Statement(.nodeMisfit, $0.subject, [.detail: $0.text])
            var finding = ClusterFinding(
                statement, since: $0.sinceMillis, members: $0.kind == .link ? $0.here + $0.there : nil)
            (finding.subject, finding.advice) = ($0.subject, $0.advice)
            if $0.statement == nil { finding.text = "\($0.subject), as its peers report: \($0.text)" }
            return finding
        }
    }

    // MARK: Brokers

    private struct Group: Hashable {
        var cluster: String
        var name: String
    }

    private func brokers(_ rows: [ClusterModel.BrokerRow], mayBePartitioned: Bool) -> [ClusterFinding] {
        let groups = Dictionary(grouping: rows) { Group(cluster: $0.cluster, name: $0.name) }
        let found =
            groups.compactMap { masterless($0.key, $0.value, mayBePartitioned) } + rows.compactMap(silent) + lost(rows)
            + ports(rows)
        // A broker is running if a node that was not asked receives its heartbeats.
        let asked = readings.names
        let running = Set(
            model.differences.filter { $0.cause == .noHeartbeats && !asked.isSuperset(of: $0.here) }.map(\.subject))
        // Nodes that have missed an election still have the group's former entries.
        var former: Set<String> = []
        for election in model.differences where election.problem == .missedElection {
            for row in rows where row.name == election.broker {
                let isCurrent = zip(readings, row.sights).contains {
                    $0.isUp && $1 != .missing && !election.there.contains($0.name)
                }
                if !isCurrent { former.insert("\(row.name):\(row.id)") }
            }
        }
        return found.filter {
            !running.contains($0.kind == .masterless ? "\($0.subject):0" : $0.subject) && !former.contains($0.subject)
        }
    }

    private func masterless(_ group: Group, _ rows: [ClusterModel.BrokerRow], _ mayBePartitioned: Bool)
        -> ClusterFinding?
    {
        let served = rows.filter { $0.sights.contains { $0.isServed == true } }
        guard !served.isEmpty, !served.contains(where: { $0.id == 0 }) else { return nil }
        let reports = readings.flatMap { ($0.status?.masterless ?? []).filter { $0.name == group.name } }
        let reasons = reports.map(\.why)
        if reasons.contains(.readOnly) { return nil }
        let isActing =
            reasons.contains(.acting) || readings.contains { $0.groups?[group.name]?.enableActingMaster == true }
        if isActing {
            return ClusterFinding(
                Statement(.actingMaster, group.name), since: masterGone(group), cluster: group.cluster)
        }
        let since = masterGone(group)
        if since == nil, served.allSatisfy(isNew) { return nil }
        // A node that has restarted since the master crashed does not know that.
        let master = ReplicaKey(name: group.name, id: 0)
        let hasCrashed = rows.contains { $0.id == 0 } || readings.contains { $0.lost(master) != nil }
        let isPlanned = reports.contains { $0.isPlanned == true } && (!hasCrashed || hasUnregistered(master))
        let problem: Problem = isPlanned ? .stoppedMaster : mayBePartitioned ? .masterOutOfReach : .masterless
        return ClusterFinding(Statement(problem, group.name), since: since, cluster: group.cluster)
    }

    /// A node that has received the unregistration knows better than those that have not.
    private func hasUnregistered(_ key: ReplicaKey) -> Bool {
        readings.contains { $0.lastEvent(of: key, ReplicaWords.departures)?.event.kind == .unregistered }
    }

    /// How long ago the group's master left; nil when no node remembers one.
    private func masterGone(_ group: Group) -> Int64? {
        let key = ReplicaKey(name: group.name, id: 0)
        return readings.compactMap { reading in
            reading.lost(key)?.duration
                ?? reading.lastEvent(of: key, ReplicaWords.departures.union([.putAside]))?.ago
        }.min()
    }

    /// Whether every node that tells when it heard the broker first did so a moment ago: its master may be on its way.
    private func isNew(_ row: ClusterModel.BrokerRow) -> Bool {
        let key = ReplicaKey(name: row.name, id: row.id)
        return zip(readings, row.sights).allSatisfy { reading, sight in
            guard sight.isServed == true else { return true }
            guard let status = reading.status else { return false }
            return status.uptimeMillis < Waits.settlingMillis
                || (reading.lastEvent(of: key, [.registered]).map { $0.ago < Waits.settlingMillis } ?? false)
        }
    }

    private func silent(_ row: ClusterModel.BrokerRow) -> ClusterFinding? {
        let isHeard = row.sights.contains { sight in
            switch sight {
            case .heard(let age, let timeout): age <= Lateness.certain(timeout: timeout)
            // Kept because a peer hears it, which need not be among those asked.
            case .listed, .protected, .learned: true
            case .aside, .missing, .unknown: false
            }
        }
        let ages = row.sights.compactMap { $0.firstHand?.age }
        guard !isHeard, let age = ages.min() else { return nil }
        let isAside = row.sights.contains { $0.isServed == false && $0 != .missing }
        return ClusterFinding(
            Statement(
                isAside ? .excludedBroker : .silentBroker, "\(row.name):\(row.id)", [.host: "\(host(of: row.address))"]),
            since: age, cluster: row.cluster)
    }

    /// The brokers whose ports answer none of the nodes that probe them.
    private func ports(_ rows: [ClusterModel.BrokerRow]) -> [ClusterFinding] {
        let probed = readings.flatMap { $0.status?.brokers ?? [] }.filter { $0.isProbingEnabled }
        let reports = Dictionary(grouping: probed) { [$0.name, "\($0.id)", $0.address] }
        return rows.compactMap { row in
            guard let all = reports[[row.name, "\(row.id)", row.address]],
                all.allSatisfy({ $0.unprobed == true || $0.portSilentMillis != nil })
            else { return nil }
            let since = all.compactMap(\.portSilentMillis).min()
            let statement = Statement(
                since == nil ? .unprobedBroker : .silentPort, "\(row.name):\(row.id)",
                [.host: "\(host(of: row.address))"])
            return ClusterFinding(statement, since: since, cluster: row.cluster)
        }
    }

    private func lost(_ rows: [ClusterModel.BrokerRow]) -> [ClusterFinding] {
        var lost: [ReplicaKey: NodeStatus.Lost] = [:]
        for one in readings.flatMap({ $0.status?.lost ?? [] }) {
            let key = ReplicaKey(name: one.name, id: one.id)
            if lost[key].map({ $0.isReplaced == one.isReplaced ? $0.duration < one.duration : one.isReplaced == true })
                ?? true
            {
                lost[key] = one
            }
        }
        if lost.isEmpty { return [] }
        let taken = Set(rows.map { ReplicaKey(name: $0.name, id: $0.id) })
        return lost.compactMap { key, one in
            if taken.contains(key), one.isReplaced != true { return nil }
            // It runs under another id.
            if rows.contains(where: { $0.name == one.name && $0.address == one.address }) { return nil }
            if hasUnregistered(key) { return nil }
            return ClusterFinding(
                Statement(
                    one.isReplaced == true ? .replacedMaster : .lostBroker, "\(key)",
                    [.host: "\(host(of: one.address))", .address: one.address]), since: one.duration,
                cluster: one.cluster)
        }
    }
}
