// Lists what is wrong with a cluster: `hearsay status` and `diff`, the page and the live screen show the same findings.
// `Diagnosis` decides which part each of them is blamed on.

import Basics
import NodeReport
import ProblemCatalogue
import TerminalText

/// What follows from all that is known of a cluster. A pure function of the model.
struct ClusterJudgement {
    let model: ClusterModel
    let readings: [NodeReading]
    let diagnosis: Diagnosis
    let reports: [FindingReport]

    /// - Parameter diagnosis: that of the model's readings, if the caller has it already.
    init(_ model: ClusterModel, _ diagnosis: Diagnosis? = nil) {
        let readings = model.nodes.map(\.reading)
        (self.model, self.readings, self.diagnosis) = (model, readings, diagnosis ?? Diagnosis(readings))
        reports = FindingReport.all(of: readings)
    }

    /// The gravest first, then by subject.
    var findings: [ClusterFinding] {
        let rows = model.brokers
        // A misfit is the reason why a node has no peer.
        let lists = oldLists + (misfits.isEmpty ? Self.loneNodes(readings) : [])
        let nodes = allNodesDown + readings.flatMap(node) + misfits + lists
        let settings = Self.differingSettings(readings, besides: misfits)
        let topics = outages(rows) + droppedTopics + differingRoutes(model.differences)
        let groups = brokers(rows) + unprobed(rows) + merged
        // A topic that has lost its route is more than a name that clients ask for in vain.
        let lost = Set(topics.filter { $0.kind != .staleQueues }.flatMap { $0.members ?? [] })
        return (nodes + settings + topics + groups).filter {
            $0.kind != .missingTopic || $0.level != .notice || !lost.contains($0.statement.values[.subject] ?? "")
        }.sorted {
            ($0.rank, $0.subject, $0.cluster ?? "", $0.text) < ($1.rank, $1.subject, $1.cluster ?? "", $1.text)
        }
    }

    // MARK: Nodes

    /// A single node has only its own line.
    private var allNodesDown: [ClusterFinding] {
        guard readings.count > 1, readings.allSatisfy({ !$0.isUp && $0.failure == .nodeDown }) else { return [] }
        let names = readings.map(\.name)
        return [ClusterFinding(Statement(.allNodesDown, "nodes", [.nodes: names.listed]), members: names)]
    }

    private func node(_ reading: NodeReading) -> [ClusterFinding] {
        let (name, address) = (reading.name, reading.address)
        if let broken = diagnosis.nodes.brokenPart(reading), let statement = broken.statement {
            return [ClusterFinding(statement, blaming: broken)]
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
            if problem == .noBrokers { return lackOfBrokers(at: name, statement) }
            return ClusterFinding(statement, blaming: isIsolated ? diagnosis.isolation(of: name) ?? .undecided : nil)
        }
    }

    private func lackOfBrokers(at node: String, _ reported: Statement) -> ClusterFinding {
        let blamed = diagnosis.lackOfBrokers(at: node)
        guard let cut = diagnosis.cutBrokers[node] else { return ClusterFinding(reported, blaming: blamed) }
        let missed = model.differences.filter { $0.cause == .noHeartbeats && $0.there.contains(node) }
        var statement = reported
        (statement.problem, statement.values[.number]) = (.allBrokersCut, "\(cut.count)")
        return ClusterFinding(
            statement, since: missed.compactMap(\.sinceMillis).max(), members: cut.map(\.description), blaming: blamed)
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
                statement, since: $0.sinceMillis, members: $0.kind == .link ? $0.here + $0.there : nil,
                blaming: $0.blamed)
            (finding.subject, finding.advice) = ($0.subject, $0.advice)
            if $0.statement == nil { finding.text = "\($0.subject), as its peers report: \($0.text)" }
            return finding
        }
    }

    // MARK: Brokers

    /// The brokers that do not work, and the groups that have only slaves.
    private func brokers(_ rows: [ClusterModel.BrokerRow]) -> [ClusterFinding] {
        diagnosis.brokers.values.joined().flatMap { broker in
            let failure = broker.failure.map {
                ClusterFinding($0.statement, since: $0.sinceMillis, cluster: $0.cluster, blaming: broker.brokenPart)
            }
            let vacancy = broker.vacancy.map { problem in
                ClusterFinding(
                    broker.statement(ofVacancy: problem), since: departure(of: broker.key),
                    cluster: rows.first { $0.name == broker.key.name && $0.id != 0 }?.cluster,
                    blaming: broker.brokenPart)
            }
            return [failure, vacancy].compactMap { $0 }
        }
    }

    /// How long ago the broker left the routes; nil when no node remembers it.
    private func departure(of key: ReplicaKey) -> Int64? {
        readings.compactMap { reading in
            reading.lost(key)?.duration
                ?? reading.lastEvent(of: key, ReplicaWords.departures.union([.putAside]))?.ago
        }.min()
    }

    /// The brokers whose ports have never answered any node that probes them.
    private func unprobed(_ rows: [ClusterModel.BrokerRow]) -> [ClusterFinding] {
        let probed = readings.flatMap { $0.status?.brokers ?? [] }.filter { $0.isProbingEnabled }
        let reports = Dictionary(grouping: probed) { [$0.name, "\($0.id)", $0.address] }
        return rows.compactMap { row in
            guard let all = reports[[row.name, "\(row.id)", row.address]], all.allSatisfy({ $0.unprobed == true })
            else { return nil }
            let problem: Problem = all.contains { $0.probe == .rejectsCertificate } ? .rejectedProbes : .unprobedBroker
            return ClusterFinding(Statement(problem, "\(row.name):\(row.id)"), cluster: row.cluster)
        }
    }
}
