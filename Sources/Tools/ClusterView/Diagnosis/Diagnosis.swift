// One state for each node, broker and link, from the evidence of all nodes. Everything that blames a part asks here first.
//
//   readings ──▶ NodeStates ─────────────────────────────┐
//            └─▶ Sighting ──▶ BrokerRule ──▶ BrokerDiagnosis ──▶ Diagnosis ──▶ BrokenPart of a symptom ──▶ Attribution
//
// A symptom names a broker group and a node. It belongs to the first broken part on its path: name, master, port, link, store.

import NodeReport
import ProblemCatalogue

/// The states of a cluster's parts. It is a pure function of one reading of each node.
package struct Diagnosis: Sendable {
    let nodes: NodeStates
    /// All brokers that a node has or remembers, and the master of each of their groups. Of the brokers with one name and id, the
    /// one that holds the id comes first.
    private(set) var brokers: [ReplicaKey: [BrokerDiagnosis]] = [:]
    /// By node: see `NodeReading.failedGroups`.
    private var reported: [String: Set<String>] = [:]
    /// The node that has no peer, if heartbeats are missed too.
    private var split: (node: String, state: PartState)?
    private let answering: [NodeReading]
    /// By node: the brokers whose links to it are cut, sorted.
    private(set) var cutBrokers: [String: [ReplicaKey]] = [:]

    package init(_ readings: [NodeReading]) {
        (nodes, answering) = (NodeStates(readings), readings.filter(\.isUp))
        var sightings = Sighting.all(in: readings)
        for key in sightings.keys { sightings[ReplicaKey(name: key.name, id: 0), default: []] += [] }
        let rules = sightings.flatMap { BrokerRule.all($0, $1, answering) }
        lazy var served = Dictionary(
            grouping: readings.flatMap { $0.replicas.filter { $1.sight.isServed == true }.keys }, by: \.name)
        for (name, group) in Dictionary(grouping: rules, by: \.key.name) {
            func hasOnlySlaves() -> Bool { served[name]?.allSatisfy { $0.id != 0 } ?? false }
            for rule in group.sorted(by: { $0.rank(in: group) < $1.rank(in: group) }) {
                let isHolder = brokers[rule.key] == nil
                let state = rule.state(in: group, isHolder: isHolder, hasBlindSpot: nodes.hasBlindSpot)
                brokers[rule.key, default: []].append(
                    BrokerDiagnosis(rule, state, isHolder: isHolder, hasOnlySlaves: hasOnlySlaves()))
            }
        }
        addLinksToUnreadPeers()
        for (key, claimants) in brokers {
            for node in Set(claimants.flatMap { $0.nodes(whoseLinkIs: .cut) }) {
                cutBrokers[node, default: []].append(key)
            }
        }
        cutBrokers = cutBrokers.mapValues { $0.sorted() }
        reported = Dictionary(answering.map { ($0.name, $0.failedGroups) }) { $1 }
        split = findSplit()
    }

    /// A witness reports a peer that lacks the broker only when that has lasted.
    private mutating func addLinksToUnreadPeers() {
        let names = answering.names
        for node in answering {
            for told in node.gossip?.divergences ?? []
            where told.isReported && [.missingThere, .lateThere].contains(told.kind) && !names.contains(told.peer) {
                let key = ReplicaKey(name: told.broker ?? "", id: told.id ?? 0)
                guard let index = brokers[key]?.firstIndex(where: { $0.links[node.name] == .ok }) else { continue }
                let isStarting = node.gossip?.peers.contains { $0.name == told.peer && $0.state == .warming } == true
                brokers[key]?[index].links[told.peer] = isStarting ? .awaited : .cut
            }
        }
    }

    private func findSplit() -> (node: String, state: PartState)? {
        // In a migration, the listed peers answer and do not gossip.
        guard answering.count(where: { $0.gossip?.isOn == true }) > 1 || nodes.hasBlindSpot else { return nil }
        let alone = answering.filter { $0.hasNoPeer && (!cutBrokers.isEmpty || $0.gossip?.state == .isolated) }
        let deaf = alone.first { node in !brokers.values.joined().contains { $0.links[node.name] == .ok } }
        return deaf.map { ($0.name, .isolated) } ?? alone.first.map { ($0.name, .partition) }
    }

    // MARK: Questions

    /// The broker that holds the id, also if no node remembers it.
    func broker(_ key: ReplicaKey) -> BrokerDiagnosis {
        if let known = brokers[key]?.first { return known }
        let rule = BrokerRule(key, at: nil, [], answering)
        let state = rule.state(in: [], isHolder: true, hasBlindSpot: nodes.hasBlindSpot)
        return BrokerDiagnosis(rule, state, isHolder: true, hasOnlySlaves: false)
    }

    func master(of group: String) -> BrokerDiagnosis { broker(ReplicaKey(name: group, id: 0)) }

    package func state(ofMasterOf group: String) -> PartState { master(of: group).state }

    func refutes(_ outage: NodeFinding, at node: String) -> Bool {
        outage.problem == .unreachableTopics && isOutvoted(node, about: outage.subject)
    }

    func refutes(_ group: GroupObstacle, at node: String) -> Bool {
        group.obstacle == .masterFailed && isOutvoted(node, about: group.broker)
    }

    /// Whether the node routes to a master that runs, and fewer than half of the answering nodes report it or are cut from it.
    /// Only then is it likely that clients reach the master, because they may share the network of the nodes that do not.
    private func isOutvoted(_ node: String, about group: String) -> Bool {
        let routed = brokers[ReplicaKey(name: group, id: 0)]?.first { $0.listedAt.contains(node) } ?? master(of: group)
        let against = answering.count { reported[$0.name]?.contains(group) == true || routed.links[$0.name] == .cut }
        return routed.state == .running && 2 * max(1, against) < answering.count
    }

    /// The first broken part on the path from a group's master to these nodes. Nil if all are sound, so that only its store is left.
    ///
    /// - Parameter group: empty for a node that has no broker at all. Then it is nil if no broker runs.
    package func brokenPart(from group: String, to nodes: [String]) -> BrokenPart? {
        guard group.isEmpty else {
            let master = master(of: group)
            if master.state == .undecided, !master.isKnown, answering.allSatisfy(\.hasJustStarted) {
                return BrokenPart(
                    .awaited, [], Statement(.justStarted, "\(master.key)", [.nodes: answering.map(\.name).listed]))
            }
            return master.brokenPart ?? brokenLink(from: master.key, to: nodes)
        }
        if let key = nodes.lazy.compactMap({ cutBrokers[$0]?.first }).first { return brokenLink(from: key, to: nodes) }
        return self.nodes.hasBlindSpot || brokers.values.joined().contains { $0.state.isAlive } ? .undecided : nil
    }

    /// For a node's own report that it has no broker. Its advice holds only if the nodes that it names were not read.
    /// If they were, and no link is cut, their brokers have failed.
    func lackOfBrokers(at node: String) -> BrokenPart? {
        let isOutdated = answering.contains { $0.name != node } && !brokers.isEmpty
        return brokenPart(from: "", to: [node]) ?? (isOutdated ? .undecided : nil)
    }

    /// The worst link to these nodes from a broker with this name and id; nil if they are sound, or have no state.
    func brokenLink(from key: ReplicaKey, to nodes: [String]) -> BrokenPart? {
        let links = (brokers[key] ?? []).flatMap { broker in nodes.map { (broker: broker, state: broker.links[$0]) } }
        let worst = [PartState.cut, .refused, .awaited].compactMap { state in links.first { $0.state == state } }.first
        guard let broker = worst?.broker, let state = worst?.state else {
            return links.contains { $0.state == .undecided } ? .undecided : nil
        }
        let affected = broker.nodes(whoseLinkIs: state)
        let names = state == .awaited ? [] : affected.map { "link \(key) \($0)" }
        if state == .cut, let split, split.state == .partition || affected.contains(split.node) {
            return brokenNetwork(names)
        }
        let problem: Problem = state == .cut ? .noHeartbeats : state == .refused ? .refused : .justStarted
        return BrokenPart(state, names, Statement(problem, "\(key)", [.nodes: affected.listed]))
    }

    /// For two nodes that have no gossip connection.
    func brokenGossip(_ one: String, _ other: String, _ statement: Statement) -> BrokenPart {
        let names = ["peers " + [one, other].sorted().joined(separator: " ")]
        return (split?.node == one || split?.node == other ? brokenNetwork(names) : nil)
            ?? BrokenPart(.noGossip, names, statement)
    }

    /// For what a node reports about its own lack of peers; nil if the diagnosis does not confirm that.
    func isolation(of node: String) -> BrokenPart? { split?.node == node ? brokenNetwork([]) : nil }

    private func brokenNetwork(_ names: [String]) -> BrokenPart? {
        split.map { BrokenPart($1, names, Statement($1 == .isolated ? .isolated : .partition, $0)) }
    }
}

extension NodeReading {
    /// The groups for which it reports an outage, or a master that does not answer.
    fileprivate var failedGroups: Set<String> {
        let outages = (status?.topics?.outages ?? []) + (status?.topics?.partialOutages ?? [])
        let failed = obstacles.filter { [.masterFailed, .excluded].contains($0.obstacle) }
        return Set(outages.map(\.broker) + failed.map(\.broker))
    }

    /// Whether it has had time to connect, has no connection to any peer, and knows no setting that explains it.
    fileprivate var hasNoPeer: Bool {
        guard let gossip, gossip.isOn, !gossip.peers.isEmpty else { return false }
        return !gossip.peers.contains(where: \.connected) && status?.uptimeMillis ?? 0 >= Waits.connectingMillis
            && !gossip.divergences.contains { [.configuration, .duplicateID].contains($0.commonKind) }
    }
}
