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
    /// All brokers that a node has or remembers, and the master of each of their groups.
    private(set) var brokers: [ReplicaKey: BrokerDiagnosis] = [:]
    /// The node that has no peer, if heartbeats are missed too.
    private var split: (node: String, state: PartState)?
    private let answering: [NodeReading]
    /// By node: the brokers whose links to it are cut, sorted.
    private(set) var cutBrokers: [String: [ReplicaKey]] = [:]

    package init(_ readings: [NodeReading]) {
        (nodes, answering) = (NodeStates(readings), readings.filter(\.isUp))
        var sightings = Sighting.all(in: readings)
        for key in sightings.keys { sightings[ReplicaKey(name: key.name, id: 0), default: []] += [] }
        let rules = sightings.map { BrokerRule($0, $1, answering) }
        var served: [String: [ReplicaKey]]?
        for group in Dictionary(grouping: rules, by: \.key.name).values {
            for rule in group {
                func hasOnlySlaves() -> Bool {
                    served = served ?? Self.served(at: readings)
                    return served?[rule.key.name]?.allSatisfy { $0.id != 0 } ?? false
                }
                let state = rule.state(siblings: group.flatMap(\.witnesses), hasBlindSpot: nodes.hasBlindSpot)
                brokers[rule.key] = BrokerDiagnosis(rule, state, hasOnlySlaves: hasOnlySlaves())
            }
        }
        addLinksToUnreadPeers()
        for key in brokers.filter({ $1.links.values.contains(.cut) }).keys.sorted() {
            for node in brokers[key]?.nodes(whoseLinkIs: .cut) ?? [] { cutBrokers[node, default: []].append(key) }
        }
        split = findSplit()
    }

    private static func served(at readings: [NodeReading]) -> [String: [ReplicaKey]] {
        Dictionary(grouping: readings.flatMap { $0.replicas.filter { $1.sight.isServed == true }.keys }, by: \.name)
    }

    /// A witness reports a peer that lacks the broker only when that has lasted.
    private mutating func addLinksToUnreadPeers() {
        let names = answering.names
        for node in answering {
            for told in node.gossip?.divergences ?? []
            where told.isReported && [.missingThere, .lateThere].contains(told.kind) && !names.contains(told.peer) {
                let key = ReplicaKey(name: told.broker ?? "", id: told.id ?? 0)
                guard brokers[key]?.links[node.name] == .ok else { continue }
                let isStarting = node.gossip?.peers.contains { $0.name == told.peer && $0.state == .warming } == true
                brokers[key]?.links[told.peer] = isStarting ? .awaited : .cut
            }
        }
    }

    private func findSplit() -> (node: String, state: PartState)? {
        guard answering.count > 1 || nodes.hasBlindSpot else { return nil }
        let alone = answering.filter { $0.hasNoPeer && (!cutBrokers.isEmpty || $0.gossip?.state == .isolated) }
        let deaf = alone.first { node in !brokers.values.contains { $0.links[node.name] == .ok } }
        return deaf.map { ($0.name, .isolated) } ?? alone.first.map { ($0.name, .partition) }
    }

    // MARK: Questions

    /// Also for a broker that no node remembers.
    func broker(_ key: ReplicaKey) -> BrokerDiagnosis {
        if let known = brokers[key] { return known }
        let rule = BrokerRule(key, [], answering)
        return BrokerDiagnosis(rule, rule.state(siblings: [], hasBlindSpot: nodes.hasBlindSpot), hasOnlySlaves: false)
    }

    func master(of group: String) -> BrokerDiagnosis { broker(ReplicaKey(name: group, id: 0)) }

    package func state(ofMasterOf group: String) -> PartState { master(of: group).state }

    /// Whether the node that reports it only gets no answer from a master that runs. Its routes to that master still work.
    func refutes(_ outage: TopicReport.Outage) -> Bool {
        outage.problem.problem == .unreachableTopics && state(ofMasterOf: outage.broker) == .running
    }

    func refutes(_ group: GroupObstacle) -> Bool {
        group.obstacle == .masterFailed && state(ofMasterOf: group.broker) == .running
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
        return self.nodes.hasBlindSpot || brokers.values.contains { $0.state.isAlive } ? .undecided : nil
    }

    /// For a node's own report that it has no broker. Its advice holds only if the nodes that it names were not read.
    /// If they were, and no link is cut, their brokers have failed.
    func lackOfBrokers(at node: String) -> BrokenPart? {
        let isOutdated = answering.contains { $0.name != node } && !brokers.isEmpty
        return brokenPart(from: "", to: [node]) ?? (isOutdated ? .undecided : nil)
    }

    /// Whether a node that lacks a broker may be missing from its namesrvAddr. A node that has had the broker is listed. If the
    /// node does not answer here either, the network is the likelier cause.
    func mayBeUnlisted(_ node: String, by key: ReplicaKey) -> Bool {
        guard let reading = answering.first(where: { $0.name == node }) else { return nodes.byName[node] == nil }
        return reading.lost(key) == nil && reading.lastEvent(of: key, ReplicaWords.departures) == nil
    }

    /// The worst of a broker's links to these nodes; nil if they are sound, or have no state.
    func brokenLink(from key: ReplicaKey, to nodes: [String]) -> BrokenPart? {
        guard let broker = brokers[key] else { return nil }
        let states = nodes.compactMap { broker.links[$0] }
        guard let state = [.cut, .refused, .awaited].first(where: states.contains) else {
            return states.contains(.undecided) ? .undecided : nil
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
    /// Whether it has had time to connect, has no connection to any peer, and knows no setting that explains it.
    fileprivate var hasNoPeer: Bool {
        guard let gossip, gossip.isOn, !gossip.peers.isEmpty else { return false }
        return !gossip.peers.contains(where: \.connected) && status?.uptimeMillis ?? 0 >= Waits.connectingMillis
            && !gossip.divergences.contains { [.configuration, .duplicateID].contains($0.commonKind) }
    }
}
