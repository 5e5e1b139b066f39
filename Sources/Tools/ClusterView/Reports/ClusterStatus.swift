import Basics
import NodeReport
import ProblemCatalogue

/// A whole cluster at one moment, for `hearsay status`.
package struct ClusterStatus: Sendable, Encodable {
    /// One node.
    package struct Node: Sendable, Encodable {
        /// Its name.
        package var name: String
        /// Where it was asked.
        package var address: String
        /// Whether it answered.
        package var isUp: Bool
        /// Why it did not.
        package var error: String?
        /// Whether it took the connection all the same.
        package var isHung = false
        /// Its program and version.
        package var software: String?
        /// The commit that the program was built from.
        package var commit: String?
        /// `off`, `observe`, `protect` or `replicate`; nil when it has no gossip layer.
        package var mode: String?
        /// `warming`, `ready`, `unready`, …; nil for a ready node without gossip.
        package var state: NodePhase?
        /// Since its start.
        package var uptimeMillis: Int64?
        /// Brokers it sends clients to.
        package var brokers: Int?
        /// Topics it has routes for; nil when it does not say.
        package var topics: Int?
        /// Nodes it differs from; nil when it does not answer.
        package var differsFrom: [String]?
        /// How its peers are, as it sees them.
        package var peers: [Peer] = []
        /// The ids of its gossip keys, first the one that it dials with.
        var gossipKeys: [String]?
    }

    /// One peer of a node.
    package struct Peer: Sendable, Encodable {
        /// Its name.
        package var name: String
        /// Whether a session is up.
        package var isConnected: Bool
        /// Its mode.
        package var mode: String?
        /// Its state.
        package var state: NodePhase?
        /// Of the last exchange.
        package var roundTripMicros: Int64?
        /// Since the last exchange.
        package var lastExchangeMillis: Int64?
        /// Whether both heard the same.
        package var agrees: Bool?
        /// What is wrong with it.
        package var problem: String?
    }

    /// What one node knows of a broker.
    package struct Sight: Sendable, Encodable {
        /// `heard`, `protected`, `aside`, `learned`, `listed`, `missing` or `unknown`.
        package var kind: String
        /// Since it was heard by the node; of a learned one, by its origin.
        package var ageMillis: Int64?
        /// Silence after which it is dropped.
        package var timeoutMillis: Int64?
        /// Whether it has been silent for longer than brokers normally are.
        package var isLate: Bool?
        /// Whom it was learned from.
        package var origin: String?
        /// `probed`, or why the node cannot probe it.
        package var probe: ProbeState?
    }

    /// One broker across all nodes.
    package struct Broker: Sendable, Encodable {
        /// Cluster of the broker.
        package var cluster: String
        /// Its group.
        package var name: String
        /// 0 = master.
        package var id: Int64
        /// Where clients reach it.
        package var address: String
        /// By node name.
        package var nodes: [String: Sight]
    }

    /// The cluster's label.
    package var cluster: String
    /// All nodes, in configured order.
    package var nodes: [Node]
    /// All brokers, sorted by cluster, name and id.
    package var brokers: [Broker]
    /// Whether every node answers, none differs, and no problem is critical.
    package var isHealthy = false

    /// The broken parts, the gravest first, each with its effects.
    package var causes: [ClusterCause]
    /// What is wrong, the gravest first.
    package var findings: [ClusterFinding]
    /// The findings, with those that are alike in one line.
    package var problemGroups: [ProblemGroup]
    /// What the nodes differ in, likewise.
    package var differenceGroups: [DifferenceGroup]
    /// The level of the worst line, or `ok`.
    private var level = ""
    /// The result in one sentence: `OK: ...`, or `NOT OK: ` and the most severe cause.
    package var verdict = ""
    /// The nodes of the cluster that were not asked; nil for none.
    private var leftOut: [String]?

    /// It fails if a node does not answer or differs, or if a problem is critical.
    package var conclusion: Conclusion { conclusion(hasFault: !model.isHealthy || judged.level == .critical) }
    /// It also fails whenever the verdict is `NOT OK`.
    package var strictConclusion: Conclusion { conclusion(hasFault: !isHealthy || !judged.causes.isEmpty) }
    /// It fails only if a problem has this level or a worse one.
    package func conclusion(failingOn level: Problem.Level) -> Conclusion {
        conclusion(hasFault: judged.level.map { $0 >= level } == true)
    }

    /// A node that does not answer is a problem with a level, so the report covers it.
    private func conclusion(hasFault: Bool) -> Conclusion {
        Conclusion(.report, nodes.contains(where: \.isUp) ? .all : .nothing, hasFault: hasFault)
    }

    let judged: Verdict
    let model: ClusterModel

    private enum CodingKeys: CodingKey {
        case cluster, nodes, brokers, isHealthy, causes, findings, problemGroups, differenceGroups, level, verdict,
            leftOut
    }

    /// Puts together what the nodes say.
    package init(_ model: ClusterModel) {
        (cluster, self.model, judged) = (model.cluster, model, Verdict(model))
        nodes = Self.nodes(of: model)
        let probes = model.nodes.map(\.reading.probes)
        brokers = model.brokers.map { row in
            let sights = model.nodes.indices.map { node in
                var sight = Self.sight(row.sights[node], isLate: row.isLate(at: node))
                if row.sights[node] != .missing { sight.probe = probes[node][ReplicaKey(name: row.name, id: row.id)] }
                return (model.nodes[node].name, sight)
            }
            return Broker(
                cluster: row.cluster, name: row.name, id: row.id, address: row.address,
                nodes: Dictionary(sights, uniquingKeysWith: { first, _ in first }))
        }
        (causes, findings) = (judged.attribution.causes, judged.attribution.findings)
        (problemGroups, differenceGroups) = (judged.attribution.problemGroups, judged.attribution.differenceGroups)
        (level, verdict) = (judged.level?.rawValue ?? "ok", judged.sentence())
        leftOut = model.leftOut.isEmpty ? nil : model.leftOut
        isHealthy = conclusion.isOK
    }

    /// All nodes of a model, with whom each differs and how its peers are.
    package static func nodes(of model: ClusterModel) -> [Node] {
        let (opponents, starting) = (model.opponents, ClusterModel.servingCopies(model.nodes.map(\.reading)))
        return model.nodes.map { polled in
            var node = node(polled.reading, opponents[polled.name] ?? [])
            for index in node.peers.indices where node.peers[index].agrees == false {
                // Not yet, if what differs has only just come.
                let isLasting = model.disagreements.contains(NodePair(node.name, node.peers[index].name))
                let isExpected = starting.contains(node.name) || starting.contains(node.peers[index].name)
                if !isLasting, !isExpected { node.peers[index].agrees = nil }
            }
            return node
        }
    }

    private static func node(_ reading: NodeReading, _ opponents: [String]) -> Node {
        var node = Node(
            name: reading.name, address: reading.address.description, isUp: reading.isUp, error: reading.error,
            isHung: reading.isHung)
        guard reading.isUp else { return node }
        node.software = reading.software
        node.commit = reading.status?.commit
        node.mode = reading.gossip?.modeName
        node.gossipKeys = reading.gossip?.keys
        node.state = reading.state
        node.uptimeMillis = reading.status?.uptimeMillis
        node.brokers = reading.replicas.count
        node.topics = reading.topicCount
        node.differsFrom = opponents
        node.peers = (reading.gossip?.peers ?? []).map {
            Peer(
                name: $0.label, isConnected: $0.connected, mode: $0.mode,
                state: $0.state, roundTripMicros: $0.roundTripMicros, lastExchangeMillis: $0.lastExchangeMillis,
                agrees: $0.agrees, problem: $0.problem)
        }
        return node
    }

    private static func sight(_ sight: ReplicaSight, isLate: Bool) -> Sight {
        switch sight {
        case .unknown: return Sight(kind: "unknown")
        case .missing: return Sight(kind: "missing")
        case .listed: return Sight(kind: "listed")
        case .heard(let age, let timeout):
            return Sight(kind: "heard", ageMillis: age, timeoutMillis: timeout, isLate: isLate)
        case .protected(let age, let timeout, _):
            return Sight(kind: "protected", ageMillis: age, timeoutMillis: timeout, isLate: isLate)
        case .aside(let age, let timeout):
            return Sight(kind: "aside", ageMillis: age, timeoutMillis: timeout, isLate: isLate)
        case .learned(let age, let origin, _): return Sight(kind: "learned", ageMillis: age, origin: origin)
        }
    }
}
