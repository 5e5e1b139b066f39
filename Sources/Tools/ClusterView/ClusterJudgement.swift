// What is wrong with a cluster, decided once: `hearsay status` and `diff`, the page and the live screen show the same list.
//
//   nodes that do not answer, that do not fit together, that cannot write     (what they say, and what differs)
//   groups that nobody can write to, brokers that nobody hears, that are gone (all nodes' tables together)

import Basics
import Remoting
import TerminalText

/// What follows from all that is known of a cluster. A pure function of the model.
struct ClusterJudgement {
    /// A broker or node this young may simply not have brought everybody along yet: one and a half of RocketMQ's registration
    /// periods.
    static let settledAfter = ReplicaWords.settledUptime

    /// Of its timeout, how long a broker may be silent before somebody should look. It may be told to register every 60 s only
    /// (registerNameServerPeriod), which is half of it.
    static let silenceEighths: Int64 = 5

    private let model: ClusterModel
    private let readings: [NodeReading]

    init(_ model: ClusterModel) {
        self.model = model
        readings = model.nodes.map(\.reading)
    }

    /// The gravest first, then by subject.
    var findings: [ClusterFinding] {
        (readings.flatMap(node) + misfits + oldLists + brokers + Self.routing(readings)).sorted {
            ($0.kind, $0.subject, $0.cluster ?? "") < ($1.kind, $1.subject, $1.cluster ?? "")
        }
    }

    // MARK: Nodes

    private func node(_ reading: NodeReading) -> [ClusterFinding] {
        if reading.isHung {
            return [
                ClusterFinding(
                    kind: .nodeHung, subject: reading.name,
                    text: "\(reading.name) accepts connections but does not answer",
                    advice:
                        "check whether its process on \(reading.address.host) is stopped, short of CPU or waiting for a "
                        + "disk; restart it if it does not recover")
            ]
        }
        if let error = reading.error {
            return [
                ClusterFinding(
                    kind: .nodeDown, subject: reading.name, text: "\(reading.name) does not answer: \(error)",
                    advice: "start it, or check the network from here to \(reading.address)")
            ]
        }
        return (reading.status?.warnings ?? []).compactMap {
            switch $0.reason {
            case "storage":
                ClusterFinding(
                    kind: .storage, subject: reading.name, text: $0.text,
                    advice: "free disk space, or make its data directory writable; the node recovers by itself")
            case "noBrokers":
                ClusterFinding(
                    kind: .noBrokers, subject: reading.name, text: "\(reading.name) is not ready: \($0.text)",
                    advice:
                        "add \(reading.address) to namesrvAddr of every broker, or fix the network from the brokers to it"
                )
            case "notReady":
                ClusterFinding(
                    kind: .notReady, subject: reading.name, text: "\(reading.name) is not ready: \($0.text)",
                    advice: reading.gossip?.state == "isolated"
                        ? "check the network of \(reading.address.host), and keep clients away from it"
                        : "the wait ends by itself; restart no other node until then")
            default: nil
            }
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
            let clauses =
                (lacking.isEmpty ? [] : ["lacks \(enumeration(lacking))"])
                + (extra.isEmpty ? [] : ["still has \(enumeration(extra))"])
            return ClusterFinding(
                kind: .oldNodeList, severity: isInUse ? .critical : .notice, subject: reading.name,
                text: "the node list of \(reading.name) \(clauses.joined(separator: " and "))",
                advice: "give it the new list and reload it (SIGHUP); a list in a variable or a flag needs a restart")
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
        return odd.map {
            ClusterFinding(
                kind: .nodeMisfit, subject: $0.subject, sinceMillis: $0.sinceMillis, text: $0.text, advice: $0.advice,
                members: $0.kind == .link ? $0.here + $0.there : nil)
        }
    }

    // MARK: Brokers

    private struct Group: Hashable {
        var cluster: String
        var name: String
    }

    private var brokers: [ClusterFinding] {
        let rows = model.brokers
        let groups = Dictionary(grouping: rows) { Group(cluster: $0.cluster, name: $0.name) }
        return groups.compactMap { masterless($0.key, $0.value) } + rows.compactMap(silent) + lost(rows)
    }

    private func masterless(_ group: Group, _ rows: [ClusterModel.BrokerRow]) -> ClusterFinding? {
        let served = rows.filter { $0.sights.contains { $0.isServed == true } }
        guard !served.isEmpty, !served.contains(where: { $0.id == 0 }) else { return nil }
        let reasons = readings.flatMap { reading in
            (reading.status?.masterless ?? []).filter { $0.name == group.name }.map(\.why)
        }
        if reasons.contains("readOnly") { return nil }
        let isActing =
            reasons.contains("acting") || readings.contains { $0.groups?[group.name]?.enableActingMaster == true }
        if isActing {
            return ClusterFinding(
                kind: .actingMaster, severity: .notice, subject: group.name, sinceMillis: masterGone(group),
                text: "a slave acts as master in broker group \(group.name)",
                advice:
                    "start \(group.name):0; until then, consumers read from the slave and producers use other groups",
                cluster: group.cluster)
        }
        let since = masterGone(group)
        if since == nil, served.allSatisfy(isNew) { return nil }
        return ClusterFinding(
            kind: .masterless, subject: group.name, sinceMillis: since,
            text: "broker group \(group.name) has no master, so producers cannot send to it",
            advice: "start \(group.name):0, or promote a slave; if the group is meant to be read-only, set "
                + "brokerPermission=4 in its broker.conf", cluster: group.cluster)
    }

    /// How long ago the group's master left; nil when no node remembers one.
    private func masterGone(_ group: Group) -> Int64? {
        let key = ReplicaKey(name: group.name, id: 0)
        return readings.compactMap { reading in
            reading.status?.lost?.first { $0.name == key.name && $0.id == 0 }?.sinceMillis
                ?? reading.lastEvent(of: key, ReplicaWords.departures.union(["putAside"]))?.ago
        }.min()
    }

    /// Whether every node that tells when it heard the broker first did so a moment ago: its master may be on its way.
    private func isNew(_ row: ClusterModel.BrokerRow) -> Bool {
        let key = ReplicaKey(name: row.name, id: row.id)
        return zip(readings, row.sights).allSatisfy { reading, sight in
            guard sight.isServed == true else { return true }
            guard let status = reading.status else { return false }
            return status.uptimeMillis < Self.settledAfter
                || (reading.lastEvent(of: key, ["registered"]).map { $0.ago < Self.settledAfter } ?? false)
        }
    }

    private func silent(_ row: ClusterModel.BrokerRow) -> ClusterFinding? {
        let isHeard = row.sights.contains { sight in
            switch sight {
            case .heard(let age, let timeout): age <= timeout / 8 * Self.silenceEighths
            // Kept because a peer hears it, which need not be among those asked.
            case .listed, .protected, .learned: true
            case .aside, .missing, .unknown: false
            }
        }
        let ages = row.sights.compactMap { $0.firstHand?.age }
        guard !isHeard, let age = ages.min() else { return nil }
        let isAside = row.sights.contains { $0.isServed == false && $0 != .missing }
        return ClusterFinding(
            kind: .silentBroker, subject: "\(row.name):\(row.id)", sinceMillis: age,
            text: isAside
                ? "\(row.name):\(row.id) answers no node, and is excluded from routes"
                : "no node receives heartbeats from \(row.name):\(row.id)",
            advice: "check its process and its log on \(host(of: row.address)), and the network from that host",
            cluster: row.cluster)
    }

    private func lost(_ rows: [ClusterModel.BrokerRow]) -> [ClusterFinding] {
        var lost: [ReplicaKey: NodeStatus.Lost] = [:]
        for one in readings.flatMap({ $0.status?.lost ?? [] }) {
            let key = ReplicaKey(name: one.name, id: one.id)
            if lost[key].map({ $0.sinceMillis < one.sinceMillis }) ?? true { lost[key] = one }
        }
        if lost.isEmpty { return [] }
        for row in rows { lost[ReplicaKey(name: row.name, id: row.id)] = nil }
        return lost.compactMap { key, one in
            // Whoever heard its goodbye knows better than those who did not.
            if readings.contains(where: { $0.lastEvent(of: key, ReplicaWords.departures)?.event.kind == "unregistered" }
            ) {
                return nil
            }
            return ClusterFinding(
                kind: .lostBroker, subject: "\(key)", sinceMillis: one.sinceMillis,
                text: "\(key) disappeared without unregistering",
                advice:
                    "check its process and its log on \(host(of: one.address)); if it was removed on purpose, this line "
                    + "goes away after an hour", cluster: one.cluster)
        }
    }
}
